import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpus } from 'node:os';
import { expect, it } from 'vitest';
import { COMMAND } from '../cli/command.ts';
import { lacks } from '../needs.ts';
import { lapsingProject } from './lapsing-store.ts';

const LOOPS_PER_CORE = 8;
/** Ends by itself if this process dies. */
const BUSY_LOOP = 'while kill -0 $PPID; do :; done';

// Only Linux tells how many threads wait for a processor.
it.skipIf(lacks('linux'))('an outage on a full machine runs again, and is then undecided', async () => {
  const { ORDEAL_IGNORE_OVERLOAD: _, ...env } = process.env;
  const words = 'run --time 500ms --seed 1 --op-timeout 30s --json'.split(' ');
  const command = spawn(process.execPath, [COMMAND, ...words], { cwd: lapsingProject('outage'), env });
  const loops: ChildProcess[] = [];
  const calmDown = (): void => {
    for (const loop of loops) loop.kill('SIGKILL');
  };
  let out = '';
  let err = '';
  command.stdout.on('data', (text) => {
    out += text;
  });
  // The load lasts from the announcement of the trial to that of its rerun.
  command.stderr.on('data', (text) => {
    err += text;
    while (loops.length < LOOPS_PER_CORE * cpus().length)
      loops.push(spawn('sh', ['-c', BUSY_LOOP], { stdio: 'ignore' }));
    if (err.includes('the recorded trial: replay 1')) calmDown();
  });
  const [code] = await once(command, 'close').finally(calmDown);
  expect({ code, out }, err).toEqual({ code: 2, out: expect.stringContaining('but not when the trial ran alone') });
});
