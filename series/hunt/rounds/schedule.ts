/** Draws the schedule of a cluster's trial as a series of rounds (round.ts), for processes and simulated servers. */

import { MS } from '../../../history/time-units.ts';
import type { Fault } from '../../../nemesis/fault.ts';
import { changesMembers, crashesOnly } from '../../../nemesis/lookup.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { chance, draws, pick, shuffle } from '../../../seed/draw.ts';
import type { RoundContext, RoundSeries } from './context.ts';
import { listDepartures, type RoundFaults, sortRoundFaults } from './faults.ts';
import { addRound, type RoundPlan } from './round.ts';
import { RoundTimeline } from './timeline.ts';

/** By default, most stores keep some hundreds or about ten thousand entries for a node that lags. */
export const SNAPSHOT_WRITES = [1200, 1200, 11_000];

/** Before the first round, the store fills, and shows the sites that it reaches anyway. */
const LEAD_IN_MS = 300;
const RUSH_NS = { first: 150 * MS, shortest: 10 * MS };
/** How long clients continue after the last round. */
const AFTERMATH_MS = 600;

/** Half of the trials go without power cuts, which lose what a kill would have left half done. */
export function drawRoundFaults(seed: number, possible: readonly Fault[], { hasExtra }: RoundSeries): RoundFaults {
  const draw = draws(seed, 'hunt.rounds.faults');
  const faults = sortRoundFaults(possible);
  const kills = faults.crash.filter(crashesOnly);
  return {
    ...faults,
    ...(kills.length > 0 && chance(draw(0), 500_000) && { crash: kills }),
    extra: hasExtra ? drawExtraFaults(seed, faults.extra) : [],
  };
}

/** At most one fault that changes the members, since each excludes the next, and one of the others. */
function drawExtraFaults(seed: number, possible: readonly Fault[]): Fault[] {
  const drawn = shuffle(draws(seed, 'hunt.rounds.extra'), 0, possible);
  return [drawn.find((fault) => !changesMembers(fault)), drawn.find(changesMembers)].flatMap((fault) => fault ?? []);
}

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
  for (const plan of drawPlans(timeMs === null ? series : { count: Infinity }, context)) {
    addRound(timeline, context, plan);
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

/** The ways to leave are dealt like cards, so that even one trial has most of them. */
function* drawPlans(
  { count, writes, repeats }: RoundSeries,
  { seed, faults, hasLeases, hasSites }: RoundContext,
): Generator<RoundPlan> {
  const draw = draws(seed, 'hunt.rounds.plans');
  const departures = listDepartures(faults, hasLeases);
  // Only a node without its connections cannot catch up from their backlog.
  const forSnapshot = (['crash', 'isolation'] as const).find((way) => departures.includes(way));
  // A first round cannot find the sites of a later snapshot. With `--time`, it might be the only round that fits.
  const findsSites = hasSites && faults.crash.length > 0 && writes === undefined && count < Infinity;
  if (findsSites && departures.includes('isolation')) yield { departure: 'isolation', extra: undefined, findsSites };
  for (let index = 0; index < count && departures.length > 0; index++) {
    const deck = shuffle(draw, 1 + Math.floor(index / departures.length), departures);
    const departure = (writes && forSnapshot) ?? deck[index % deck.length] ?? 'crash';
    const isLast = index === count - 1;
    yield {
      departure,
      repeats,
      extra: faults.extra[index % (faults.extra.length + 1)],
      writes: writes && forSnapshot && isLast ? pick(draw(), writes) : undefined,
    };
  }
}
