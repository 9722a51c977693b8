/** Locates this machine's PostgreSQL and builds the command that starts a server in its own folder. */

import { execFile, execFileSync } from 'node:child_process';
import { chownSync, existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { requirePlatformFeature } from '../../runtime/platform.ts';
import { findProgram } from '../installed-server.ts';

/** Debian keeps its versions side by side here, outside of PATH. */
const DEBIAN_ROOT = '/usr/lib/postgresql';

/** The folder with the server's programs. Throws an Error that says how to get one. */
export function requirePostgresBinFolder(): string {
  const inPath = findProgram('initdb');
  if (inPath !== null) return path.dirname(inPath);
  const versions = existsSync(DEBIAN_ROOT) ? readdirSync(DEBIAN_ROOT).sort((a, b) => Number(b) - Number(a)) : [];
  const found = versions.map((version) => path.join(DEBIAN_ROOT, version, 'bin')).find(hasInitdb);
  const binFolder = found ?? findEmbeddedBinFolder();
  if (binFolder === null)
    throw new Error(
      'there is no PostgreSQL server on this machine; any of these brings one: apt-get install postgresql, brew install postgresql, npm install embedded-postgres',
    );
  return binFolder;
}

const hasInitdb = (folder: string): boolean => existsSync(path.join(folder, 'initdb'));

/** The programs in the embedded-postgres package, if the project in the working directory has it. */
function findEmbeddedBinFolder(): string | null {
  try {
    const embedded = createRequire(path.join(process.cwd(), 'package.json')).resolve('embedded-postgres');
    const entry = createRequire(embedded).resolve(`@embedded-postgres/${process.platform}-${process.arch}`);
    const folder = path.dirname(path.dirname(entry));
    // npm may have skipped the package's install script, which links the libraries.
    execFileSync(process.execPath, [path.join(folder, 'scripts', 'hydrate-symlinks.js')]);
    const binFolder = path.join(folder, 'native', 'bin');
    return hasInitdb(binFolder) ? binFolder : null;
  } catch {
    return null;
  }
}

/**
 * Runs initdb if needed, and then the server. `$0` is the data folder, and the remaining arguments are the two programs
 * and the server's settings. It trusts the whole subnet, because in a private network clients have addresses of their
 * own. A crash can leave the lock file empty, which the server refuses; Debian's start script removes it too.
 */
const START_SCRIPT = `[ -e "$0/PG_VERSION" ] ||
  { "$1" -D "$0" -U ordeal -A trust -N --locale=C -E UTF8 && echo 'host all all samenet trust' >>"$0/pg_hba.conf"; }
  [ ! -e "$0/postmaster.pid" ] || { read -r pid <"$0/postmaster.pid"; [ -n "$pid" ] || rm "$0/postmaster.pid"; }
  shift; exec "$@" -D "$0"`;
/** The id of the user "nobody". */
const NOBODY = 65_534;

/** Builds the command that starts a server on this data folder. The folder is created on the first start. */
export function buildPostgresCommand(directory: string, settings: readonly (string | number)[]): (string | number)[] {
  requirePlatformFeature('shell', 'PostgreSQL without --set url=…');
  const binFolder = requirePostgresBinFolder();
  const data = path.join(directory, 'data');
  const scriptArgs = [path.join(binFolder, 'initdb'), path.join(binFolder, 'postgres'), ...settings];
  if (process.getuid?.() !== 0) return ['sh', '-c', START_SCRIPT, data, ...scriptArgs];
  // The server refuses to run as root. Another user may be unable to traverse the path, so pass the folder as an open
  // descriptor.
  mkdirSync(data, { recursive: true, mode: 0o700 });
  chownSync(data, NOBODY, NOBODY);
  const asNobody = ['setpriv', `--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups'];
  // The same goes for the file that holds the offset of the fault "clock".
  const clockScript = `chown ${NOBODY} "$ORDEAL_CLOCK"; exec 8<"$ORDEAL_CLOCK"; ORDEAL_CLOCK=/proc/self/fd/8`;
  const script = `if [ -n "$ORDEAL_CLOCK" ]; then ${clockScript}; fi; exec 9<data; exec "$@"`;
  return ['sh', '-c', script, 'sh', ...asNobody, 'sh', '-c', START_SCRIPT, '/proc/self/fd/9', ...scriptArgs];
}

/**
 * Marks a running server's shared memory for removal when the server exits. Otherwise every killed server leaks a
 * segment, and the machine allows only a few thousand.
 */
export function releaseSharedMemory(directory: string): void {
  const lines = readFileSync(path.join(directory, 'data', 'postmaster.pid'), 'utf8').split('\n');
  // The seventh line holds the segment's key and its id.
  const [, segmentId = ''] = (lines[6] ?? '').trim().split(/ +/);
  execFile('ipcrm', ['-m', segmentId], () => {});
}
