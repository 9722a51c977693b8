/** Where a read-only checkout keeps its build and its results. Plain JavaScript, because it runs before the build. */
import { accessSync, constants, existsSync, lstatSync, mkdirSync, mkdtempSync, realpathSync, rmdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { homedir, tmpdir } from 'node:os';
import { dirname, isAbsolute, join, resolve } from 'node:path';

export function canWrite(folder) {
  if (!existsSync(folder) && dirname(folder) !== folder) return canWrite(dirname(folder));
  try {
    // On Windows, access() ignores a folder's permissions.
    if (process.platform === 'win32') rmdirSync(mkdtempSync(join(folder, '.ordeal-')));
    else accessSync(folder, constants.W_OK | constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

export function ensureUserFolder(checkout) {
  // An import would slow the start of every checkout.
  const { createHash } = createRequire(import.meta.url)('node:crypto');
  const name = createHash('sha256').update(realpathSync(checkout)).digest('hex').slice(0, 12);
  const problems = [];
  for (const parent of [userCachePath, temporaryCachePath])
    try {
      return ensurePrivateFolder(join(ensurePrivateFolder(parent()), name));
    } catch (error) {
      problems.push(error.message);
    }
  throw new Error(
    `${resolve(checkout)} is read-only, and neither your cache nor the temporary folder can be used ` +
      `(${problems.join('; ')}): set XDG_CACHE_HOME to a folder that you can write to`,
  );
}

function userCachePath() {
  const cache = process.env.XDG_CACHE_HOME || process.env.LOCALAPPDATA || join(homedir(), '.cache');
  if (!isAbsolute(cache)) throw new Error(`${cache} is not an absolute path`);
  return join(cache, 'ordeal');
}

function temporaryCachePath() {
  return resolve(tmpdir(), `ordeal-cache-${process.getuid?.() ?? 'user'}`);
}

/** We run the code in this folder, so nobody else may change it. Windows gives each user a temporary folder. */
function ensurePrivateFolder(folder) {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const { uid, mode } = lstatSync(folder);
  if (process.getuid !== undefined && (uid !== process.getuid() || (mode & 0o022) !== 0))
    throw new Error(`another user can change ${folder}`);
  if (!canWrite(folder)) throw new Error(`${folder} is read-only`);
  return folder;
}
