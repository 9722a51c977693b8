import { expect, it } from 'vitest';
import { because } from '../../history/reasons/reason.ts';
import { MemoryRecorder } from '../../history/store/memory-recorder.ts';
import { distrustFailuresWithoutSpace } from '../../trial/disk-watch.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { TrialRun } from '../../trial/trial-run.ts';

it.each([
  ['fallocate: No space left on device', 'broken'],
  ['ENOSPC: no space left on device (injected)', 'violation'],
  ['assertion failed', 'violation'],
])('a node that crashes with "%s" gives the outcome %s', async (cause, outcome) => {
  const run = new TrialRun(parseSpec({ seed: 1, faults: [] }), new MemoryRecorder());
  run.observer.failure(because('other', { cause }), { node: 'n1' });
  distrustFailuresWithoutSpace(run);
  expect(await run.conclude([], false)).toMatchObject({ outcome });
});
