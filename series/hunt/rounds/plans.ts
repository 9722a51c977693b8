/** Decides which rounds a trial has, and in which order. */

import { changesMembers, strikesRepeatedly } from '../../../nemesis/lookup.ts';
import { draws, pick, shuffle } from '../../../runtime/draw.ts';
import type { RoundContext, RoundSeries } from './context.ts';
import { listDepartures } from './faults.ts';
import { addChaseRound, addResizeRound, addTransferRound, listRequests } from './operator.ts';
import { addRound, type RoundPlan } from './round.ts';
import type { RoundTimeline } from './timeline.ts';

type AddRound = (timeline: RoundTimeline) => void;

/** After the further faults of a trial, so many outages go without one before they come again. */
const PLAIN_OUTAGES = 5;
/** A trial with more outages than this has a second disk error. */
const SHORT_SERIES = 5;

/** The ways to leave are dealt like cards, so that even one trial has most of them. Other rounds come in between. */
export function* planRounds({ count, writes, repeats }: RoundSeries, context: RoundContext): Generator<AddRound> {
  const { seed, turn, faults, hasLeases, hasSites } = context;
  const draw = draws(seed, 'hunt.rounds.plans');
  const departures = listDepartures(faults, hasLeases);
  if (departures.length === 0) return;
  const outage =
    (plan: RoundPlan): AddRound =>
    (timeline) =>
      addRound(timeline, context, plan);
  // Only a node without its connections cannot catch up from their backlog.
  const forSnapshot = (['crash', 'isolation'] as const).find((way) => departures.includes(way));
  // A first round cannot find the sites of a later snapshot. With `--time`, it might be the only round that fits.
  const findsSites = hasSites && faults.crash.length > 0 && writes === undefined && count < Infinity;
  if (findsSites && departures.includes('isolation')) yield outage({ departure: 'isolation', findsSites });

  const between = shuffle(draws(seed, 'hunt.rounds.between'), 0, listOtherRounds(context, count, outage));
  const requests = listRequests(faults);
  const extras = faults.extra.filter((fault) => !changesMembers(fault) && !strikesRepeatedly(fault));
  for (let index = 0; index < count; index++) {
    const deck = shuffle(draw, 1 + Math.floor(index / departures.length), departures);
    const isLast = index === count - 1;
    if (isLast) yield* between.splice(0);
    // A lost member that is not replaced rules out all later changes of members.
    const loss = isLast || (count === Infinity && index === 0) ? faults.extra.find(changesMembers) : undefined;
    const hasRequest = index % 2 === 1 && loss === undefined && !(writes && isLast);
    yield outage({
      departure: (writes && forSnapshot) ?? deck[index % deck.length] ?? 'crash',
      repeats,
      extra: loss ?? extras[index % (extras.length + PLAIN_OUTAGES)],
      request: hasRequest ? requests[Math.floor(index / 2) % requests.length] : undefined,
      // A trial's requests take turns at this, and the next trial has it the other way round.
      asksAwayNode: (Math.floor(index / 2) + Math.floor(index / 4) + turn) % 2 === 1,
      writes: writes && forSnapshot && isLast ? pick(draw(), writes) : undefined,
    });
    yield* between.splice(0, 1);
  }
}

/** In these, nothing else stands in the way of a fault, so that it takes effect. */
function listOtherRounds(context: RoundContext, count: number, outage: (plan: RoundPlan) => AddRound): AddRound[] {
  const { handover, resize, diskError, extra } = context.faults;
  const rounds: (AddRound | false)[] = [
    handover.length > 0 && ((timeline) => addTransferRound(timeline, context)),
    resize.length > 0 && ((timeline) => addResizeRound(timeline, context)),
    diskError.length > 0 && outage({ departure: 'diskError', mustTakeEffect: true }),
    diskError.length > 0 && count > SHORT_SERIES && outage({ departure: 'diskError' }),
    extra.some(strikesRepeatedly) && ((timeline) => addChaseRound(timeline, context)),
  ];
  return rounds.filter((round) => round !== false);
}
