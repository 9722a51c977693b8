/** The generator of rounds, and what a trial gets if no round fits. */

import { blocksLinks, changesMembers, handsOver } from '../../../nemesis/lookup.ts';
import { systemOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { DrawnFaults, FaultContext, FaultGenerator } from '../draw/generator.ts';
import { BASE_TRIAL_MS } from '../draw/pace.ts';
import { POLL_MAX_MS, RATE_MIN } from '../draw/rushes.ts';
import { drawPairs } from '../pairs/generator.ts';
import { sequence } from '../sequences/generator.ts';
import { removingKinds } from '../sequences/kinds.ts';
import type { RoundSeries } from './context.ts';
import { buildRoundContext } from './context.ts';
import { dealRoundFaults } from './faults.ts';
import { drawRoundSchedule } from './schedule.ts';

/** Single faults hit the leader for a few failovers. Only a partition leaves the old leader serving its clients. */
const leaderFaults = sequence({
  kinds: removingKinds({ preferred: [blocksLinks, 700_000] }),
  timing: ({ failoverMs }) => ({
    trialMs: BASE_TRIAL_MS + 3 * failoverMs,
    lengthMs: [failoverMs, 2 * failoverMs],
    gapMs: [400, 700],
    atLeaderPpm: 1_000_000,
    alwaysLeavesGap: true,
  }),
});

export const roundSeries =
  (series: RoundSeries): FaultGenerator =>
  (context) =>
    (context.faultFree.nodes === 1 ? drawPairs(context) : drawRounds(series, context)) ?? leaderFaults(context);

/** Null if none of the hunt's faults takes a node away, or its `--time` is too short for a round. */
function drawRounds(series: RoundSeries, context: FaultContext): DrawnFaults | null {
  const { seed, number: turn, hunt, possible, failover, clientTimeoutMs } = context;
  const { timeMs } = hunt.plan;
  const areNamed = hunt.target.faults !== undefined;
  const dealt = dealRoundFaults(possible, { seed, turn, isBrief: series.isBrief ?? false, areNamed });
  // These could keep the others from writing enough.
  const faults = series.writes ? { ...dealt, extra: [] } : dealt;
  const spec = context.specWith(faults.extra);
  const recoveryMs = timeMs === null ? spec.recoveryMs : null;
  const given = { faults, turn, clientTimeoutMs, recoveryMs };
  const played = drawRoundSchedule(series, buildRoundContext(spec, failover, given), timeMs);
  const drawn = played && { ...played, nodes: spec.nodes, spares: spec.spares };
  return drawn && hunt.kind === 'servers' ? { ...drawn, ...slowDown(context.buildSpec(drawn)) } : drawn;
}

/** A slow failover makes simulated rounds long, and needs no more calls. */
function slowDown(spec: CompleteSpec): Partial<DrawnFaults> {
  const periodMs = Math.max(1000, systemOf(spec).failoverMs ?? 0);
  const rate = Math.round((spec.ratePerSecond * 1000) / periodMs);
  // Changes of members and handovers are confirmed by polls.
  const needsPolls = spec.faults.some((name) => changesMembers(name) || handsOver(name));
  return {
    ratePerSecond: Math.min(spec.ratePerSecond, Math.max(RATE_MIN, rate)),
    ...(!needsPolls && { statusPollMs: Math.min(POLL_MAX_MS, periodMs) }),
  };
}
