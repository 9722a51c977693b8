import { paceOf } from '../draw/pace.ts';
import { drawSpec } from '../draw/spec.ts';
import type { RoundSeries } from '../rounds/context.ts';
import { roundSeries } from '../rounds/generator.ts';
import type { Scenario } from './scenario.ts';
import { hasFaults } from './scenario.ts';

/** A hunt's first simulated trials are shorter, so that they end even within a small budget. */
const FIRST_ROUNDS: RoundSeries = { count: 4 };
/** A repeated crash costs far less than a branch of an aged store. */
const SIMULATED_ROUNDS: RoundSeries = { count: 9, repeats: [0, 0, 4, 8, 12] };

export const rounds: Scenario = {
  name: 'rounds',
  happens: 'rounds, or for a single node on processes pairs of faults',
  finds: 'lost writes, stale leaders, and bugs in catching up or in an operator’s requests',
  suits: hasFaults,
  draw(turn) {
    const { hunt, learned } = turn;
    const { sizes } = hunt.plan;
    const isEarly = hunt.kind === 'servers' && learned.trials === 0;
    const simulated = isEarly ? FIRST_ROUNDS : SIMULATED_ROUNDS;
    return drawSpec(turn, {
      load: { ...paceOf(hunt).roundLoad, hasReaders: true },
      faults: roundSeries(hunt.kind === 'servers' ? simulated : { count: 2, isBrief: true }),
      // Rounds are long, so cheaper trials try the other sizes.
      sizes: [...sizes.slice(0, 1), ...(isEarly ? [] : sizes)],
    });
  },
};
