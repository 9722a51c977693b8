/**
 * Real commands seldom reach some ways in which a tally may lose a violation: they need a failed replay under gdb, or
 * trials that end in a certain order. So these series are drawn, and no trial runs.
 */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parseIdentity } from '../../series/identity/text.ts';
import type { TrialSummary } from '../../series/summary.ts';
import { Tally } from '../../series/tally.ts';
import { titled } from '../series/nightly/records.ts';
import { buildSummary } from '../series/summaries.ts';
import { seriesLength } from '../series-length.ts';

const EXPECTED = 'expected';

interface Crash {
  /** The id that it has once its stack is read, which happens at the latest when it is stored as a find. */
  readonly id: string;
  readonly isStackUnread: boolean;
}

const crashes: fc.Arbitrary<Crash> = fc.record({
  id: fc.constantFrom(EXPECTED, EXPECTED, EXPECTED, 'new', 'another new'),
  isStackUnread: fc.constantFrom(false, false, true),
});

const runs = fc.record({
  purpose: fc.constantFrom(
    'seed',
    'repeat',
    'planning',
    'calibration',
    'baseline',
    'confirmation',
    'recording',
    'shrinking',
  ),
  /** It ends after its series. */
  isSurplus: fc.boolean(),
  crash: fc.option(crashes, { nil: undefined, freq: 3 }),
});

function summarizeCrash({ id, isStackUnread }: Crash) {
  const shownId = isStackUnread ? 'unread' : id;
  return {
    oracle: { violation: 'crash', invariant: null },
    summary: id,
    symptoms: [parseIdentity(`crash: ${shownId}`)],
    fingerprints: [{ id: shownId, outcome: 'violation', ...titled('Crash'), isStackUnread }],
  } satisfies Partial<TrialSummary>;
}

it('a series is green only if the user expects the failures of all its runs', async () => {
  await fc.assert(
    fc.property(fc.array(runs, { maxLength: 4 }), (series) => {
      const tally = new Tally({ isExcused: ({ fingerprints }) => fingerprints?.[0]?.id === EXPECTED });
      for (const [seed, { purpose, isSurplus, crash }] of series.entries()) {
        const fields = { seed, purpose, world: 'simulator', traceHash: String(seed) } as const;
        const trial = buildSummary(crash ? 'violation' : 'pass', { ...fields, ...(crash && summarizeCrash(crash)) });
        if (isSurplus) tally.addSurplus(trial);
        else tally.add(trial);
      }
      const isExpected = (crash: Crash | undefined): boolean => crash?.id === EXPECTED;
      const areFindsExpected = [...tally.finds.keys()].every(({ seed }) => isExpected(series[seed]?.crash));
      const isGreen = areFindsExpected && tally.brokenOrUnknown.length === 0;
      const all = series.flatMap((run) => run.crash ?? []);
      if (!all.every(isExpected)) expect(isGreen).toBe(false);
      else if (!all.some(({ isStackUnread }) => isStackUnread)) expect(isGreen).toBe(true);
    }),
    { numRuns: seriesLength({ suite: 500, nightly: 50_000 }) },
  );
});
