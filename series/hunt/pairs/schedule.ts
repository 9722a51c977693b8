/**
 * Turns pairs of faults (catalogue.ts) into the schedule of one trial, for real processes, simulated servers and
 * Maelstrom nodes alike. The first fault of a pair mostly hits the leader, and the second comes once another node has
 * taken over and served. The nemesis aims the second when it begins (nemesis/targets/paired.ts).
 */

import { MS } from '../../../history/time-units.ts';
import type { Fault } from '../../../nemesis/fault.ts';
import { crashesNodes, filtersMessages } from '../../../nemesis/lookup.ts';
import { buildAimParams, drawSeedParams, planFault } from '../../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { between, chance, type Draw, draws, pick } from '../../../seed/draw.ts';
import { drawLogUniform } from '../scenarios/ranges.ts';
import { type FaultPair, isLikely, isOutage } from './catalogue.ts';

export interface PairTiming {
  /** How long the system takes to replace a leader. */
  readonly failoverMs: number;
  /** How long clients need for a few writes, and a node to catch up. */
  readonly servingMs: number;
  /** If set, faults wait up to this long for the system to serve. Otherwise, the pairs are spaced evenly. */
  readonly serviceWaitMs?: number | undefined;
  /** If set, an outage of the leader waits up to this long for the system to report a new one. */
  readonly failoverWaitMs?: number | undefined;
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
  const { firstLength, secondLength, offsetMs } = drawTimes(pair, startsAtLeader && isOutage(first), draw, context);
  // An open connection would deliver its backlog at the heal, and tell the old leader what the others have forgotten.
  const connections = isLikely(pair) && target === 'others' && { mode: 'cut' };
  const firstAim = buildAimParams(first, startsAtLeader ? 'leader' : 'one');
  const secondAim = target !== 'any' && buildAimParams(second, target === 'same' ? 'one' : target);
  const serviceWait = serviceWaitMs !== undefined && { awaitServiceNs: serviceWaitMs * MS };
  return {
    schedule: [
      {
        ...planFault(first.name, startMs * MS, firstLength.ms * MS, { ...firstParams, ...connections, ...firstAim }),
        ...firstLength.failoverWait,
        ...(index > 0 && serviceWait),
      },
      {
        ...planFault(second.name, (startMs + offsetMs) * MS, secondLength.ms * MS, { ...secondParams, ...secondAim }),
        paired: target,
        ...secondLength.failoverWait,
        ...(endsInFailover(pair) && serviceWait),
      },
    ],
    endMs: startMs + Math.max(firstLength.ms, offsetMs + secondLength.ms),
  };
}

const endsInFailover = ({ second, when, target }: FaultPair): boolean =>
  when === 'after' && target === 'leader' && isOutage(second);

/** `offsetMs` is the time from the start of the first fault to that of the second. */
function drawTimes(pair: FaultPair, deposesLeader: boolean, draw: Draw, timing: PairTiming) {
  const { second, when } = pair;
  const { servingMs } = timing;
  const outageMs = outageMsOf(timing);
  // The rare types of message are sent just as an outage begins or ends.
  if (filtersMessages(second)) {
    const offsetMs = 1 + (when === 'during' ? 0 : outageMs);
    return { firstLength: fixLength(outageMs), secondLength: fixLength(outageMs + servingMs), offsetMs };
  }
  const isRestart = crashesNodes(second) && !endsInFailover(pair);
  const secondLength = isRestart
    ? fixLength(Math.ceil(servingMs / 2))
    : drawLength(endsInFailover(pair), 0, draw, timing);
  if (when === 'during') {
    // The first fault may outlast a restart. But the other side mostly meets the old leader before it can elect again.
    const outlastsMs = pick(draw(DRAW_KEY.outlasts), pair.target === 'same' ? [0, outageMs] : [0, 0, 0, outageMs]);
    const overlapMs = secondLength.ms + (isRestart ? outlastsMs : 0);
    const firstLength = drawLength(deposesLeader, overlapMs, draw, timing);
    return { firstLength, secondLength, offsetMs: firstLength.ms - overlapMs };
  }
  // The old leader must have caught up before it can succeed the new one. Other faults strike while it recovers.
  const gapMs = endsInFailover(pair) ? servingMs : drawLogUniform(draw(DRAW_KEY.gap), 1, servingMs);
  const firstLength = drawLength(deposesLeader, 0, draw, timing);
  return { firstLength, secondLength, offsetMs: firstLength.ms + gapMs };
}

interface FaultLength {
  /** On the schedule's clock, which stands still while a fault waits for a failover. */
  readonly ms: number;
  readonly failoverWait?: Pick<ScheduledFault, 'durationNs' | 'until' | 'withoutStatusNs' | 'lingerNs'>;
}

const fixLength = (ms: number): FaultLength => ({ ms });

/**
 * A length that lets a new leader serve, plus `extraMs`. Longer is not better: a node that stays away raises its term,
 * and then forces an election instead of catching up with the new leader.
 */
function drawLength(deposesLeader: boolean, extraMs: number, draw: Draw, timing: PairTiming): FaultLength {
  const { failoverMs, servingMs, failoverWaitMs } = timing;
  const ms = between(draw(DRAW_KEY.length), failoverMs + Math.ceil(servingMs / 2), outageMsOf(timing));
  if (!deposesLeader || failoverWaitMs === undefined) return fixLength(ms + extraMs);
  return {
    ms: extraMs,
    failoverWait: {
      until: 'failover',
      durationNs: failoverWaitMs * MS,
      withoutStatusNs: ms * MS,
      lingerNs: extraMs * MS,
    },
  };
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
