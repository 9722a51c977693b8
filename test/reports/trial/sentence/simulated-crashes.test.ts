import { expect, it } from 'vitest';
import type { NodeEvent } from '../../../../history/trial-records.ts';
import { describeTrialVerdict } from '../../../../reports/trial/sentence/verdict.ts';
import { buildSequentialTrial } from '../../small-trial.ts';

it("a verdict names the simulator's crash between a write and the read that missed it, and no other", async () => {
  const data = await buildSequentialTrial({ model: 'register' }, ['write', 1], ['read', null, null]);
  const crashAt = (at: number) =>
    ({ ...data.nodeEvents[0], kind: 'exited', at, detail: { code: 'crash' } }) as NodeEvent;
  const sentenceWith = (...times: number[]) =>
    describeTrialVerdict({ ...data, nodeEvents: [...data.nodeEvents, ...times.map(crashAt)] });
  expect(sentenceWith(1e9, 5.5e9, 9e9)).toContain('the simulator crashed n1 at 5.500 s.');
  expect(sentenceWith(1e9, 9e9)).not.toContain('simulator');
});
