import { expect, it, onTestFinished } from 'vitest';
import { TrialThreadPool } from '../../../series/executors/threads.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';

it('runs a waiting trial after the only thread was ended with another', async () => {
  const threads = new TrialThreadPool(1);
  onTestFinished(() => threads.close());
  const run = (timeMs: number, limitMs: number) =>
    threads.run(parseSpec({ seed: 1, world: 'simulator', faults: [], timeMs }), limitMs, undefined);
  await run(300, 90_000);
  const trials = await Promise.all([run(600_000, 1), run(300, 90_000)]);
  expect(trials.map((trial) => trial?.outcome)).toEqual(['broken', 'pass']);
});
