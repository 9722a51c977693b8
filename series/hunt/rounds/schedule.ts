/** Draws the schedule of a cluster's trial as a series of rounds (round.ts), for processes and simulated servers. */

import { MS } from '../../../history/time-units.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { AFTERMATH_MS } from '../draw/rushes.ts';
import type { RoundContext, RoundSeries } from './context.ts';
import { planRounds } from './plans.ts';
import { RoundTimeline } from './timeline.ts';

/** Before the first round, the store fills, and shows the sites that it reaches anyway. */
const LEAD_IN_MS = 300;
const RUSH_NS = { first: 150 * MS, shortest: 10 * MS };

/** With `timeMs`, it has as many rounds as fit. Null if none does, or if no fault can take a node away. */
export function drawRoundSchedule(
  series: RoundSeries,
  context: RoundContext,
  timeMs: number | null,
): { readonly schedule: ScheduledFault[]; readonly timeMs: number } | null {
  const { recoveryMs, failoverMs, hasSites } = context;
  const timeline = new RoundTimeline();
  let fitting = 0;
  timeline.sleep(LEAD_IN_MS);
  for (const addRound of planRounds(timeMs === null ? series : { count: Infinity }, context)) {
    timeline.startRound();
    addRound(timeline);
    const opening = timeline.schedule[fitting] as ScheduledFault;
    // Even the shortest rush finds out who leads.
    if (hasSites) opening.rushNs = fitting === 0 ? RUSH_NS.first : (opening.rushNs ?? RUSH_NS.shortest);
    if (recoveryMs === null) timeline.sleep(failoverMs + AFTERMATH_MS);
    else opening.awaitServiceNs = recoveryMs * MS;
    if (timeline.nowMs > (timeMs ?? Infinity)) break;
    fitting = timeline.schedule.length;
  }
  if (fitting === 0) return null;
  return { schedule: timeline.schedule.slice(0, fitting), timeMs: timeMs ?? timeline.nowMs + AFTERMATH_MS };
}
