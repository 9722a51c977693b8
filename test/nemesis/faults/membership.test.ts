import { describe, expect, it } from 'vitest';
import type { FaultRecord } from '../../../history/trial-records.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { seriesLength } from '../../series-length.ts';

const votersIn = (fault: FaultRecord): string[][] => {
  const { summary } = fault.raw.asked as { summary: string };
  return [...summary.matchAll(/\{([^}]*)\}/g)].map(([, names]) => (names as string).split(','));
};

describe('membership changes', () => {
  it('resize a cluster of three to five and back while clients run, and are never no-ops', async () => {
    const sizes = new Set<string>();
    for (let seed = 1; seed <= seriesLength({ suite: 3, nightly: 8 }); seed++) {
      const { verdict, recording } = await simulateTrial(
        parseSpec({
          seed,
          world: 'simulator',
          nodes: 3,
          spares: 2,
          faults: ['membership'],
          timeMs: 8_000,
          ratePerSecond: 60,
        }),
      );
      expect({ seed, outcome: verdict.outcome, reasons: verdict.reasons }).toEqual({
        seed,
        outcome: 'pass',
        reasons: [],
      });
      for (const fault of recording.faults.filter(
        ({ raw: { asked } }) => asked !== null && typeof asked === 'object' && 'summary' in asked,
      )) {
        const [before, after] = votersIn(fault) as [string[], string[]];
        expect(after).not.toEqual(before);
        const { restored } = (fault.raw.effect as { whileItLasted: { restored: { accepted: boolean } } }).whileItLasted;
        if (fault.tookEffect && restored.accepted) sizes.add(`${before.length} → ${after.length} → 3`);
      }
    }
    expect([...sizes]).toContain('3 → 5 → 3');
  });
});
