import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { trial } from '../../index.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { saveProcessState } from '../process-state.ts';
import { LISTENER_URL } from '../series/listener.ts';

/** Plans 60 operations, but each takes so long that the three clients can begin at most 9 in the trial's time. */
function runSlowTrial() {
  let nextId = 0;
  const system = { name: 'slow', urls: [LISTENER_URL], client: () => ({ generate: () => sleep(60, nextId++) }) };
  const load = { workload: 'unique-ids', clients: 3, rate: 600, time: 100 };
  return trial({ system, ...load, seed: 1, faults: 'none', store: scratchDirectory() });
}

it('in these tests, a slow trial on processes goes on until half of its planned operations have succeeded', async () => {
  const { verdict } = await runSlowTrial();
  expect(verdict.coverage?.load?.ok).toBeGreaterThanOrEqual(30);
});

it("a user's trial ends on time, however little it has done", async () => {
  onTestFinished(saveProcessState());
  delete process.env.ORDEAL_SLOW_MACHINE;
  await expect(runSlowTrial()).rejects.toMatchObject({ outcome: 'vacuous' });
});
