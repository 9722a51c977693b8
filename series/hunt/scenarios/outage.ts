import { blocksLinks } from '../../../nemesis/lookup.ts';
import { paceOf } from '../draw/pace.ts';
import { drawSpec } from '../draw/spec.ts';
import { drawHostedSpec } from '../hosted/spec.ts';
import { drawGentle } from '../hosted/targeted.ts';
import { sequence } from '../sequences/generator.ts';
import { removingKinds } from '../sequences/kinds.ts';
import type { Scenario } from './scenario.ts';
import { allowsChase, hasFaults } from './scenario.ts';

export const outage: Scenario = {
  name: 'outage',
  aliases: ['gentle'],
  happens: 'a few faults of many seconds, while the other nodes are left alone',
  finds: 'long timeouts, leases, and needless elections',
  suits: (hunt) => (hunt.kind === 'hosted' ? allowsChase(hunt) : hasFaults(hunt)),
  draw(turn) {
    if (turn.hunt.kind === 'hosted') return drawHostedSpec(turn, drawGentle);
    const { load, calmRate, slowFailoverMs } = paceOf(turn.hunt);
    return drawSpec(turn, {
      load: { ...load, hasReaders: true, timeoutsMs: [1000, 3000], rates: [calmRate] },
      faults: sequence({
        kinds: removingKinds({ counts: [1, 1, 2], preferred: [blocksLinks, 500_000] }),
        timing({ failoverMs, isStated }) {
          // A shorter fault would be over before the clients have given up their writes.
          const longestMs = Math.max(3 * failoverMs, isStated ? 8000 : slowFailoverMs);
          const lengthMs = [Math.ceil(0.7 * longestMs), longestMs] as const;
          return { trialMs: longestMs + 3000, lengthMs, gapMs: [500, 1500], atLeaderPpm: 700_000 };
        },
        delaysPpm: 600_000,
      }),
    });
  },
};
