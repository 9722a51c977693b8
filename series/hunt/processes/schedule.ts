/** The faults of one trial in a hunt on processes. */

import { MS } from '../../../history/time-units.ts';
import type { Fault } from '../../../nemesis/fault.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { isNetworkFault } from '../../../nemesis/targets/roles/aims.ts';
import { between, chance, draws, pick, shuffle } from '../../../seed/draw.ts';
import { allLinks, type DirectedLink } from '../../../world/world.ts';
import { magnitude } from '../scenarios/ranges.ts';

export interface Stage {
  readonly seed: number;
  readonly nodes: readonly string[];
  readonly timeMs: number;
}

export interface Rhythm {
  readonly lengthMs: readonly [min: number, max: number];
  /** The time without faults, in which operations can succeed and show the damage. */
  readonly calmMs: readonly [min: number, max: number];
  readonly atLeaderPpm: number;
  /** Every fault is followed by calm. */
  readonly isCalm?: boolean;
  /** If set, a fault on the leader lasts until the failover, at most this long. */
  readonly holdMs?: number;
}

/**
 * One fault after another. Most are followed by calm, but some overlap the next one or end just before it, because a
 * store is weakest while it recovers. Independent timelines, as in `run`, would leave a short trial with no time in
 * which the store serves.
 */
export function faultSequence(
  { seed, nodes, timeMs }: Stage,
  kinds: readonly Fault[],
  rhythm: Rhythm,
): ScheduledFault[] {
  const draw = draws(seed, 'hunt.sequence');
  const schedule: ScheduledFault[] = [];
  // Stores such as etcd refuse to change their members just after they have started.
  const late = kinds.filter(({ name }) => name === 'membership');
  const freeAt = new Map(late.map((fault) => [fault, Math.floor(timeMs / 3)]));
  const firstRound = [...kinds.filter((fault) => !late.includes(fault)), ...late];
  const endMs = Math.floor(timeMs * 0.92);
  let at = Math.min(between(draw(), 200, 600), Math.floor(timeMs / 8));
  for (let which = 0; kinds.length > 0; which++) {
    const fault = firstRound[which] ?? pick(draw(which, 1), kinds);
    at = Math.max(at, freeAt.get(fault) ?? 0);
    const lengthMs = Math.min(magnitude(draw(which, 2), ...rhythm.lengthMs), endMs - at);
    if (which > 0 && lengthMs < rhythm.lengthMs[0]) break;
    const occurrence = schedule.filter(({ kind }) => kind === fault.name).length;
    const drawn = fault.draw(draws(seed, `nemesis.${fault.name}`), occurrence, nodes);
    const isAimed = fault.atLeader !== undefined && chance(draw(which, 3), rhythm.atLeaderPpm);
    const asked = (isAimed ? { ...(drawn as object), ...fault.atLeader } : drawn) as ScheduledFault['asked'];
    const planned = { kind: fault.name, at: at * MS, durationNs: lengthMs * MS, asked };
    const calmMs = between(draw(which, 4), ...rhythm.calmMs);
    if (isAimed && rhythm.holdMs !== undefined) {
      schedule.push({ ...planned, durationNs: rhythm.holdMs * MS, until: 'failover', withoutStatusNs: lengthMs * MS });
      at += calmMs;
      continue;
    }
    schedule.push({ ...planned, ...(isNetworkFault(fault) && { movable: true }) });
    freeAt.set(fault, at + lengthMs + 1);
    const overlapping = between(draw(which, 5), 1, lengthMs);
    const usual = lengthMs + calmMs;
    at += rhythm.isCalm ? usual : pick(draw(which, 6), [overlapping, lengthMs + 1, usual, usual]);
  }
  return schedule;
}

/**
 * Delays some links and not others, so that a message which usually comes first comes last. The pattern changes every
 * few seconds. Delays stay below `delayMaxMs`, so that operations still succeed.
 */
export function unevenDelays({ seed, nodes, timeMs }: Stage, periods: number, delayMaxMs: number): ScheduledFault[] {
  const draw = draws(seed, 'hunt.delays');
  const periodMs = Math.floor(timeMs / periods);
  return Array.from({ length: 2 * periods }, (_, which): ScheduledFault[] => {
    // Half of the periods have a second pattern on top of the first.
    if (which % 2 === 1 && chance(draw(which, 0), 500_000)) return [];
    const all = shuffle(draws(seed, 'hunt.links'), which, allLinks(nodes));
    const node = pick(draw(which, 1), nodes);
    // Most races need one node that knows something before all others do.
    const outgoing = all.filter(({ from }) => from === node);
    const links = pick(draw(which, 2), [
      all.slice(0, 1),
      all.slice(0, all.length / 2),
      outgoing,
      outgoing,
      outgoing,
      all.filter(({ to }) => to === node),
      all,
    ]);
    const totalNs = magnitude(draw(which, 3), Math.ceil(delayMaxMs / 4), delayMaxMs) * MS;
    const jitterNs = links.length === all.length ? totalNs : pick(draw(which, 4), [0, totalNs, totalNs]);
    return [slowLinks(nodes, links, Math.floor(which / 2), periodMs, totalNs - jitterNs, jitterNs)];
  }).flat();
}

/**
 * In each period, one node's messages are late by random amounts, so that they overtake each other while all other
 * nodes go on.
 */
export function stragglers({ seed, nodes, timeMs }: Stage, periods: number, delayMaxMs: number): ScheduledFault[] {
  const draw = draws(seed, 'hunt.delays');
  return Array.from({ length: periods }, (_, period) => {
    const node = pick(draw(period), nodes);
    const links = allLinks(nodes).filter(({ from }) => from === node);
    return slowLinks(nodes, links, period, Math.floor(timeMs / periods), 0, delayMaxMs * MS);
  });
}

function slowLinks(
  nodes: readonly string[],
  links: readonly DirectedLink[],
  period: number,
  periodMs: number,
  delayNs: number,
  jitterNs: number,
): ScheduledFault {
  const parameters = { delayNs, jitterNs, reorderPpm: jitterNs > 0 ? 200_000 : 0, bytesPerSecond: 0 };
  const plain = links.map(({ from, to }) => ({ from, to }));
  const asked = { target: { target: 'all', order: [...nodes] }, links: plain, parameters };
  return { kind: 'slow', at: period * periodMs * MS, durationNs: periodMs * MS, asked, movable: true };
}
