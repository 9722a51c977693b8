/** The tests start thousands of processes, which inherit this environment. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export function speedUpProcesses(): void {
  const { NODE_OPTIONS = '', PATH = '' } = process.env;
  // Node parses these certificates at every start, and no process leaves this machine.
  delete process.env.NODE_EXTRA_CA_CERTS;
  const preload = fileURLToPath(new URL('optimise-later.cjs', import.meta.url));
  process.env.NODE_OPTIONS = `${NODE_OPTIONS} --require ${JSON.stringify(preload)}`;
  // From version 22 on, Node can keep the modules that it has compiled.
  process.env.NODE_COMPILE_CACHE ??= folderForThisRun();
  // pyenv puts a script in the place of Python, which takes longer than Python's own start.
  const python = spawnSync('python3', ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' });
  if (python.status === 0 && !PATH.split(delimiter).includes(dirname(python.stdout)))
    process.env.PATH = dirname(python.stdout) + delimiter + PATH;
}

function folderForThisRun(): string {
  const folder = mkdtempSync(join(tmpdir(), 'compile-cache-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }));
  return folder;
}
