/**
 * Draws the nemesis schedule for one trial: a sequence of faults, and background network delays. A
 * `movable` fault may switch to other links if its own carry no traffic.
 *
 * `draw(index, n)` is a pure function of the seed and its arguments, so each independent choice needs its own n.
 * Probabilities are in parts per million.
 */

import { MS } from '../../../history/time-units.ts';
import type { FaultParams } from '../../../history/trial-records.ts';
import type { Fault } from '../../../nemesis/fault.ts';
import { resizesCluster } from '../../../nemesis/lookup.ts';
import { drawSeedParams, planFault } from '../../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { isNetworkFault } from '../../../nemesis/targets/roles/aims.ts';
import { between, chance, draws, pick, shuffle } from '../../../runtime/draw.ts';
import { allLinks, type DirectedLink } from '../../../world/world.ts';
import { drawLogUniform } from '../hosted/ranges.ts';

export interface ScheduleContext {
  readonly seed: number;
  readonly nodes: readonly string[];
  readonly timeMs: number;
}

interface DelayContext extends ScheduleContext {
  /** The name of a fault that delays messages. */
  readonly kind: string;
  readonly periods: number;
  readonly delayMaxMs: number;
}

export interface FaultTiming {
  readonly lengthMs: readonly [min: number, max: number];
  /** The time without faults, in which operations can succeed and show the damage. */
  readonly gapMs: readonly [min: number, max: number];
  /** The probability that a fault targets the current leader. */
  readonly atLeaderPpm: number;
  /** Replaces the fault's own way to target the leader. */
  readonly leaderParams?: FaultParams;
  /** If set, a fault-free gap follows every fault, so that none overlap. */
  readonly alwaysLeavesGap?: boolean;
}

/**
 * Draws one fault after another, beginning with each kind once. Most are followed by a fault-free gap, but some overlap
 * the next one or end just before it, because a store is weakest while it recovers. An independent timeline for each
 * kind, as in `ordeal run`, would leave a short trial with no time in which the store serves.
 */
export function drawFaultSequence(
  { seed, nodes, timeMs }: ScheduleContext,
  kinds: readonly Fault[],
  timing: FaultTiming,
): ScheduledFault[] {
  const draw = draws(seed, 'hunt.sequence');
  const schedule: ScheduledFault[] = [];
  // Stores such as etcd refuse to change their members just after they have started.
  const lateFaults = kinds.filter(resizesCluster);
  const earliestStartMs = new Map(lateFaults.map((fault) => [fault, Math.floor(timeMs / 3)]));
  const firstRound = [...kinds.filter((fault) => !lateFaults.includes(fault)), ...lateFaults];
  const endMs = Math.floor(timeMs * 0.92);
  let atMs = Math.min(between(draw(), 200, 600), Math.floor(timeMs / 8));
  for (let index = 0; kinds.length > 0; index++) {
    const fault = firstRound[index] ?? pick(draw(index, 1), kinds);
    atMs = Math.max(atMs, earliestStartMs.get(fault) ?? 0);
    const lengthMs = Math.min(drawLogUniform(draw(index, 2), ...timing.lengthMs), endMs - atMs);
    if (index > 0 && lengthMs < timing.lengthMs[0]) break;
    const occurrence = schedule.filter(({ kind }) => kind === fault.name).length;
    const drawn = drawSeedParams(fault, seed, occurrence, nodes);
    const targetsLeader = fault.leaderParams !== undefined && chance(draw(index, 3), timing.atLeaderPpm);
    const params = { ...drawn, ...(targetsLeader && (timing.leaderParams ?? fault.leaderParams)) };
    const planned = planFault(fault.name, atMs * MS, lengthMs * MS, params);
    const gapMs = between(draw(index, 4), ...timing.gapMs);
    schedule.push({ ...planned, ...(isNetworkFault(fault) && { movable: true }) });
    earliestStartMs.set(fault, atMs + lengthMs + 1);
    const overlappingMs = between(draw(index, 5), 1, lengthMs);
    const afterGapMs = lengthMs + gapMs;
    atMs += timing.alwaysLeavesGap
      ? afterGapMs
      : pick(draw(index, 6), [overlappingMs, lengthMs + 1, afterGapMs, afterGapMs]);
  }
  return schedule;
}

/**
 * Delays some links and not others, so that a message which usually comes first comes last. The pattern changes every
 * few seconds. Delays stay below `delayMaxMs`, so that operations still succeed.
 */
export function drawUnevenDelays(context: DelayContext): ScheduledFault[] {
  const { seed, nodes, periods, delayMaxMs } = context;
  const draw = draws(seed, 'hunt.delays');
  return Array.from({ length: 2 * periods }, (_, index): ScheduledFault[] => {
    // Half of the periods have a second pattern on top of the first.
    const period = Math.floor(index / 2);
    const isSecondPattern = index % 2 === 1;
    if (isSecondPattern && chance(draw(index, 0), 500_000)) return [];
    const all = shuffle(draws(seed, 'hunt.links'), index, allLinks(nodes));
    const node = pick(draw(index, 1), nodes);
    // Most races need one node that knows something before all others do.
    const outgoing = all.filter(({ from }) => from === node);
    const links = pick(draw(index, 2), [
      all.slice(0, 1),
      all.slice(0, all.length / 2),
      outgoing,
      outgoing,
      outgoing,
      all.filter(({ to }) => to === node),
      all,
    ]);
    const totalNs = drawLogUniform(draw(index, 3), Math.ceil(delayMaxMs / 4), delayMaxMs) * MS;
    const jitterNs = links.length === all.length ? totalNs : pick(draw(index, 4), [0, totalNs, totalNs]);
    return [buildSlowLinksFault(context, links, period, totalNs - jitterNs, jitterNs)];
  }).flat();
}

/**
 * In each period, one node's messages are late by random amounts, so that they overtake each other while all other
 * nodes go on.
 */
export function drawStragglerDelays(context: DelayContext): ScheduledFault[] {
  const { seed, nodes, periods, delayMaxMs } = context;
  const draw = draws(seed, 'hunt.delays');
  return Array.from({ length: periods }, (_, period) => {
    const node = pick(draw(period), nodes);
    const links = allLinks(nodes).filter(({ from }) => from === node);
    return buildSlowLinksFault(context, links, period, 0, delayMaxMs * MS);
  });
}

function buildSlowLinksFault(
  { kind, nodes, timeMs, periods }: DelayContext,
  links: readonly DirectedLink[],
  period: number,
  delayNs: number,
  jitterNs: number,
): ScheduledFault {
  const parameters = { delayNs, jitterNs, reorderPpm: jitterNs > 0 ? 200_000 : 0, bytesPerSecond: 0 };
  const plain = links.map(({ from, to }) => ({ from, to }));
  const target = { target: 'all', order: [...nodes] };
  const periodNs = Math.floor(timeMs / periods) * MS;
  return { ...planFault(kind, period * periodNs, periodNs, { target, links: plain, parameters }), movable: true };
}
