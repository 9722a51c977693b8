import { describe, expect, it } from 'vitest';
import { simulateTrial } from '../../trial/simulate.ts';
import { parseSpec } from '../../trial/spec/spec.ts';

describe('the record of one client', () => {
  it.each([0, 400])('never shows two operations at the same time (rate %i)', async (ratePerSecond) => {
    const spec = parseSpec({ seed: 3, world: 'simulator', clients: 1, ratePerSecond, timeMs: 2000, faults: ['kill'] });
    const { recording, verdict } = await simulateTrial(spec, { details: false });
    const { operations } = recording;
    expect(operations.length).toBeGreaterThan(100);
    const touching = operations.filter(({ invokedAt }, at) => invokedAt <= (operations[at - 1]?.completedAt ?? -1));
    expect(touching).toEqual([]);
    expect(verdict.statistics.concurrencyMax).toBe(1);
  });
});
