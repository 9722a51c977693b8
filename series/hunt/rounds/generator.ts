/**
 * The generator of rounds. It does not fit a single node, nor if none of the hunt's faults takes a node away, or its
 * `--time` is too short for a round.
 */

import { isSimulated } from '../../../world/name.ts';
import type { FaultGenerator } from '../scenarios/generator.ts';
import { buildRoundContext, type RoundSeries } from './context.ts';
import { dealRoundFaults } from './faults.ts';
import { drawRoundSchedule } from './schedule.ts';

export const rounds = (series: RoundSeries): FaultGenerator => ({
  traits: { hasRounds: true, hasManyWrites: series.writes !== undefined },
  draw({ seed, pairTurn, world, target, plan, possible, failover, clientTimeoutMs, faultFree, specWith }) {
    if (faultFree.nodes === 1) return null;
    // On processes, rounds and pairs share their seeds. Simulated servers have rounds in every other one.
    const turn = isSimulated({ world }) ? Math.floor(seed / 2) : pairTurn;
    const dealt = dealRoundFaults(possible, {
      seed,
      turn,
      isBrief: series.isBrief ?? false,
      areNamed: target.faults !== undefined,
    });
    // These could keep the others from writing enough.
    const faults = series.writes ? { ...dealt, extra: [] } : dealt;
    const spec = specWith(faults.extra);
    const recoveryMs = plan.timeMs === null ? spec.recoveryMs : null;
    const context = buildRoundContext(spec, failover, { faults, turn, clientTimeoutMs, recoveryMs });
    const drawn = drawRoundSchedule(series, context, plan.timeMs);
    return drawn && { ...drawn, nodes: spec.nodes, spares: spec.spares };
  },
});
