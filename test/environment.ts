/** The tests start thousands of processes, which inherit this environment. */

import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';

/**
 * Gives a whole run a temporary folder of its own, for caches and for what killed commands leave. A plain `vitest` uses
 * the machine's caches, because a single file would otherwise spend most of its time compiling.
 */
export function confineFiles(): void {
  // Vitest loads its configuration once for each project.
  if (process.env.ORDEAL_TEST_OUTER_TMPDIR !== undefined) return;
  // On macOS the folder lies behind a link, and commands print its real path.
  process.env.TMPDIR = realpathSync(tmpdir());
  process.env.ORDEAL_TEST_OUTER_TMPDIR = tmpdir();
  const { npm_lifecycle_event: script = '', ORDEAL_TEST_RESULTS: results } = process.env;
  if (!script.startsWith('test') && results === undefined) return;
  const folder = folderForThisRun('ordeal-all-');
  // A server that root starts may switch to another user.
  chmodSync(folder, 0o755);
  Object.assign(process.env, {
    TMPDIR: folder,
    XDG_CACHE_HOME: join(folder, 'cache'),
    npm_config_cache: join(folder, 'npm'),
    // With an empty cache, npm would ask the registry for its newest version.
    npm_config_update_notifier: 'false',
  });
}

export function speedUpProcesses(): void {
  const { PATH = '' } = process.env;
  // Node parses these certificates at every start, and no process leaves this machine.
  delete process.env.NODE_EXTRA_CA_CERTS;
  process.env.NODE_COMPILE_CACHE ??= folderForThisRun('compile-cache-');
  // pyenv puts a script in the place of Python, which takes longer than Python's own start.
  const python = spawnSync('python3', ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' });
  if (python.status === 0 && !PATH.split(delimiter).includes(dirname(python.stdout)))
    process.env.PATH = dirname(python.stdout) + delimiter + PATH;
}

function folderForThisRun(prefix: string): string {
  const folder = mkdtempSync(join(tmpdir(), prefix));
  process.once('exit', () => {
    try {
      rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
    } catch (error) {
      console.warn(`could not remove ${folder}: ${(error as Error).message}`);
    }
  });
  return folder;
}
