// Installs the pinned dependencies if they are missing or differ from package-lock.json, so that `npm start` and `npm
// test` work on a fresh clone. Plain JavaScript without dependencies: it runs before there are any.
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { canWrite } from '../runtime/writable-folder.mjs';

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const lock = readFileSync(join(root, 'package-lock.json'), 'utf8');
// SQLite and esbuild are native, and Windows and WSL may share one checkout.
const machine = `node-${process.versions.modules} ${process.platform}-${process.arch}`;
const expectedStamp = `${createHash('sha256').update(lock).digest('hex')} ${machine}\n`;
const stampFile = join(root, 'node_modules', '.installed-for');

if (readOrEmpty(stampFile) !== expectedStamp) {
  if (!isInstalled() || !canOpenSqlite()) install();
  if (canWrite(dirname(stampFile))) writeFileSync(stampFile, expectedStamp);
}

function install() {
  if (!canWrite(dirname(stampFile))) {
    console.error(
      `ordeal: ${root} is read-only, and lacks the dependencies for Node ${process.version} on this machine: ` +
        'run "npm ci" there as a user who can write to it, or use a writable copy',
    );
    process.exit(4);
  }
  console.error('ordeal: downloading and installing its npm packages, once …');
  // Standard output stays free for data: npm's own output goes to standard error.
  // In the foreground, scripts/node-gyp can say when it compiles SQLite.
  const { status } = spawnSync('npm ci --foreground-scripts --no-audit --no-fund --loglevel=error', {
    cwd: root,
    stdio: ['ignore', 2, 2],
    // On Windows npm is npm.cmd, which only a shell can run.
    shell: true,
  });
  if (status === 0 && canOpenSqlite()) return;
  // With ignore-scripts set, npm skips the script that fetches or compiles SQLite and still reports success.
  const problem =
    status === 0
      ? 'SQLite was not built: run  npm rebuild --ignore-scripts=false better-sqlite3'
      : 'npm ci failed; see above';
  console.error(
    `ordeal: ${problem}\nWhere SQLite has no prebuilt binary, as for Node 20, building it needs a C++ compiler and python3.\n` +
      "If Node's headers cannot be downloaded, set npm_config_nodedir to the folder that holds include/node, such as /usr.",
  );
  process.exit(4);
}

/** Whether node_modules matches the lock file, however it was installed. */
function isInstalled() {
  const installed = JSON.parse(
    readOrEmpty(join(root, 'node_modules', '.package-lock.json')) || '{"packages":{}}',
  ).packages;
  return Object.entries(JSON.parse(lock).packages).every(
    ([name, { version, optional }]) => name === '' || optional || installed[name]?.version === version,
  );
}

function canOpenSqlite() {
  try {
    const open = "new (require('better-sqlite3'))(':memory:')";
    execFileSync(process.execPath, ['--eval', open], { cwd: root, stdio: 'pipe' });
    return true;
  } catch {
    return false;
  }
}

function readOrEmpty(file) {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
