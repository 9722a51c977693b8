/** Runs before each test file. */

import type { ChildProcess } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import * as fc from 'fast-check';
import { afterAll, inject } from 'vitest';
import { saveProcessState } from './process-state.ts';

// Property tests use a fixed seed, so that results are repeatable. To try other cases: ORDEAL_TEST_SEED=7 npx vitest
// run test/cluster/raft
fc.configureGlobal({ seed: Number(process.env.ORDEAL_TEST_SEED ?? 1) });
afterAll(saveProcessState());
if (inject('tier') === 'unit') forbidChildProcesses();
// Trials on processes then end by a count of operations: see trial/phases/operation-quota.ts.
else process.env.ORDEAL_SLOW_MACHINE = '1';

/** Synchronous calls, such as those of git and esbuild, are not reported on this channel. */
function forbidChildProcesses(): void {
  const started: ChildProcess[] = [];
  const note = (message: unknown): void => void started.push((message as { process: ChildProcess }).process);
  subscribe('child_process', note);
  afterAll(() => {
    unsubscribe('child_process', note);
    const command = started[0]?.spawnargs.join(' ').slice(0, 200);
    if (command !== undefined)
      throw new Error(`A unit test started "${command}". Move it to a file named SUBJECT.integration.test.ts.`);
  });
}
