/**
 * Turns pairs of faults (catalogue.ts) into the schedule of one trial, for a single node or simulated
 * Maelstrom nodes. The first fault of a pair mostly hits the leader, and the second comes once another node has
 * taken over and served. The nemesis aims the second when it begins (nemesis/targets/paired.ts).
 */

import { MS } from '../../../history/time-units.ts';
import type { Fault } from '../../../nemesis/fault.ts';
import { crashesNodes, filtersMessages } from '../../../nemesis/lookup.ts';
import { buildAimParams, drawSeedParams, planFault } from '../../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { between, chance, type Draw, draws, pick } from '../../../runtime/draw.ts';
import { drawLogUniform } from '../hosted/ranges.ts';
import { type FaultPair, isLikely, isOutage } from './catalogue.ts';

export interface PairTiming {
  /** How long the system takes to replace a leader. */
  readonly failoverMs: number;
  /** How long clients need for a few writes, and a node to catch up. */
  readonly servingMs: number;
  /** If set, faults wait up to this long for the system to serve. Otherwise, the pairs are spaced evenly. */
  readonly serviceWaitMs?: number | undefined;
}

export interface PairContext extends PairTiming {
  readonly seed: number;
  readonly nodes: readonly string[];
}

interface TimedSchedule {
  readonly schedule: ScheduledFault[];
  /** When the last fault ends, not counting waits. */
  readonly endMs: number;
}

/** Each key selects an independent seeded random number. */
const DRAW_KEY = { atLeader: 0, gap: 1, outlasts: 2, length: 3 } as const;
const AT_LEADER_PPM = 750_000;
/** In a system with roles, successive occurrences of a fault take the roles in turn. This many reach each role. */
const OCCURRENCES_PER_FAULT = 17;

/** Long enough for an election that needs a second attempt, and for the new leader to serve. */
const outageMsOf = ({ failoverMs, servingMs }: PairTiming): number => 2 * failoverMs + servingMs;

/** The time that a pair gets in a trial without waits: for both faults, and to recover from them. */
export const pairLengthMsOf = (timing: PairTiming): number => 3 * outageMsOf(timing) + 2 * timing.servingMs;

export function drawPairSchedule(pairs: readonly FaultPair[], context: PairContext): TimedSchedule {
  const schedule: ScheduledFault[] = [];
  let endMs = 0;
  for (const [index, pair] of pairs.entries()) {
    const freeAtMs = context.serviceWaitMs === undefined ? index * pairLengthMsOf(context) : endMs;
    const drawn = drawPair(pair, index, freeAtMs + context.servingMs, context);
    schedule.push(...drawn.schedule);
    endMs = drawn.endMs;
  }
  return { schedule, endMs };
}

function drawPair(pair: FaultPair, index: number, startMs: number, context: PairContext): TimedSchedule {
  const { first, second, target } = pair;
  const { seed, serviceWaitMs } = context;
  const draw: Draw = (key) => draws(seed, 'hunt.pairs')(index, key);
  const startsAtLeader = isLikely(pair) || chance(draw(DRAW_KEY.atLeader), AT_LEADER_PPM);
  const [firstParams, secondParams] = drawParameters(pair, index, context);
  const { firstMs, secondMs, offsetMs } = drawTimes(pair, draw, context);
  // An open connection would deliver its backlog at the heal, and tell the old leader what the others have forgotten.
  const connections = isLikely(pair) && target === 'others' && { mode: 'cut' };
  const firstAim = buildAimParams(first, startsAtLeader ? 'leader' : 'one');
  const secondAim = target !== 'any' && buildAimParams(second, target === 'same' ? 'one' : target);
  const serviceWait = serviceWaitMs !== undefined && { awaitServiceNs: serviceWaitMs * MS };
  return {
    schedule: [
      {
        ...planFault(first.name, startMs * MS, firstMs * MS, { ...firstParams, ...connections, ...firstAim }),
        ...(index > 0 && serviceWait),
      },
      {
        ...planFault(second.name, (startMs + offsetMs) * MS, secondMs * MS, { ...secondParams, ...secondAim }),
        paired: target,
        ...(endsInFailover(pair) && serviceWait),
      },
    ],
    endMs: startMs + Math.max(firstMs, offsetMs + secondMs),
  };
}

const endsInFailover = ({ second, when, target }: FaultPair): boolean =>
  when === 'after' && target === 'leader' && isOutage(second);

/** `offsetMs` is the time from the start of the first fault to that of the second. */
function drawTimes(pair: FaultPair, draw: Draw, timing: PairTiming) {
  const { second, when } = pair;
  const { servingMs } = timing;
  const outageMs = outageMsOf(timing);
  // The rare types of message are sent just as an outage begins or ends.
  if (filtersMessages(second)) {
    const offsetMs = 1 + (when === 'during' ? 0 : outageMs);
    return { firstMs: outageMs, secondMs: outageMs + servingMs, offsetMs };
  }
  const isRestart = crashesNodes(second) && !endsInFailover(pair);
  const secondMs = isRestart ? Math.ceil(servingMs / 2) : drawOutageMs(draw, timing);
  if (when === 'during') {
    // The first fault may outlast a restart. But the other side mostly meets the old leader before it can elect again.
    const outlastsMs = pick(draw(DRAW_KEY.outlasts), pair.target === 'same' ? [0, outageMs] : [0, 0, 0, outageMs]);
    const overlapMs = secondMs + (isRestart ? outlastsMs : 0);
    const firstMs = drawOutageMs(draw, timing) + overlapMs;
    return { firstMs, secondMs, offsetMs: firstMs - overlapMs };
  }
  // The old leader must have caught up before it can succeed the new one. Other faults strike while it recovers.
  const gapMs = endsInFailover(pair) ? servingMs : drawLogUniform(draw(DRAW_KEY.gap), 1, servingMs);
  const firstMs = drawOutageMs(draw, timing);
  return { firstMs, secondMs, offsetMs: firstMs + gapMs };
}

/**
 * A length that lets a new leader serve. Longer is not better: a node that stays away raises its term,
 * and then forces an election instead of catching up with the new leader.
 */
function drawOutageMs(draw: Draw, timing: PairTiming): number {
  return between(draw(DRAW_KEY.length), timing.failoverMs + Math.ceil(timing.servingMs / 2), outageMsOf(timing));
}

/** In a system with roles, the second fault takes the role of the first if it can. */
function drawParameters({ first, second }: FaultPair, index: number, { seed, nodes }: PairContext) {
  const drawFor = (fault: Fault, offset: number) =>
    drawSeedParams(fault, seed, index * OCCURRENCES_PER_FAULT + offset, nodes);
  const firstParams = drawFor(first, 0);
  const candidates = Array.from({ length: OCCURRENCES_PER_FAULT - 1 }, (_, offset) => drawFor(second, offset + 1));
  const inSameRole = candidates.find(({ order }) => firstParams.order?.every((node) => order?.includes(node)));
  return [firstParams, inSameRole ?? candidates[0]] as const;
}
