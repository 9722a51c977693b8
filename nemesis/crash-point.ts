/**
 * Crash points make a kill or a power cut happen just before or after a chosen system call of a simulated node. The
 * window in which a store has acknowledged a write but not yet persisted it may last microseconds, and a fault at a
 * random time hardly ever hits it. This file draws crash points for a schedule, and waits for one when its fault
 * begins.
 */

import { z } from 'zod';
import { MS } from '../history/time-units.ts';
import { between, chance, type Draw, draws, pick } from '../seed/draw.ts';
import { type CrashLocation, type CrashPoint, type Evidence, type NodeId, requireControl } from '../world/world.ts';
import type { ScheduledFault } from './scheduling/schedule.ts';
import { type ClusterView, likelyLeader } from './targets/targets.ts';

/** Each key selects an independent seeded random number. Changing one changes the schedule of every seed. */
const DRAW_KEY = { point: 10, count: 11, hasCondition: 12 } as const;

export const crashPointSchema = z
  .strictObject({
    call: z.enum(['sync', 'rename', 'send']),
    when: z.enum(['before', 'after']),
    /** Crash at the n-th matching call, counted from the start of the fault. */
    count: z.number().int().min(1).max(1_000_000).default(1),
    to: z.enum(['clients', 'nodes']).optional(),
    /**
     * Counts only sends during a write to the node's files ('unwritten'), or also while written data awaits its sync
     * ('unsynced').
     */
    while: z.enum(['unwritten', 'unsynced']).optional(),
    /** If the node has not come to the point by then, the fault strikes anyway. */
    limitNs: z
      .number()
      .int()
      .min(0)
      .max(600_000 * MS)
      .default(1000 * MS),
  })
  .refine((point) => point.call === 'send' || !(point.to ?? point.while), 'only a send has "to" and "while"');

/**
 * Waits until one of a fault's nodes (the leader, or else the first) reaches the point. `crash` must stop that node at
 * once, and gets the facts for the fault's record.
 */
export function waitForCrashPoint(
  cluster: ClusterView,
  nodes: readonly NodeId[],
  { limitNs, ...point }: z.output<typeof crashPointSchema>,
  crash: (facts: Evidence) => void,
): void {
  const { world } = cluster;
  const leader = likelyLeader({ ...cluster, scope: nodes });
  const node = leader ?? (nodes[0] as NodeId);
  const { arm } = requireControl(world, 'crashPoints');
  const onReached = (location: CrashLocation | null): void =>
    crash({
      struckAt: world.clock.now(),
      crashPoint: location && { node, call: point.call, when: point.when, ...location },
    });
  // A store with one thread never sends during a write. Then any send is better than a random moment.
  const halfNs = Math.floor(limitNs / 2);
  const armWithoutCondition = (): void => arm(node, { ...point, while: undefined }, halfNs, onReached);
  if (point.while === undefined) arm(node, point, limitNs, onReached);
  else arm(node, point, halfNs, (location) => (location === null ? armWithoutCondition() : onReached(location)));
}

/** Whether a fault of this name, such as "kill:cache", ends its nodes' processes. */
export const isCrashFault = (name: string): boolean => /^(kill|power)(:|$)/.test(name);

const AFTER_REPLY = { call: 'send', when: 'after', to: 'clients' } as const;
const BEFORE_SYNC = { call: 'sync', when: 'before' } as const;

/**
 * Repeated entries are drawn more often. Most data loss needs an acknowledgement that has left the node, and data that
 * has not reached the disk.
 */
const WEIGHTED_POINTS: readonly Pick<CrashPoint, 'call' | 'when' | 'to'>[] = [
  ...Array.from({ length: 5 }, () => AFTER_REPLY),
  { call: 'send', when: 'after', to: 'nodes' },
  BEFORE_SYNC,
  BEFORE_SYNC,
  { call: 'sync', when: 'after' },
  { call: 'send', when: 'after' },
  { call: 'send', when: 'before' },
  { call: 'rename', when: 'before' },
  { call: 'rename', when: 'after' },
];
const COUNT_MAX = { send: 8, sync: 4, rename: 1 };
const CONDITION_PPM = 500_000;
/** The length of the burst of client operations before the fault, which drives the node to its crash point. */
const BURST_NS = 30 * MS;
/** A fault that misses its point still strikes while clients are busy. */
const DRAWN_LIMIT_NS = 100 * MS;

export function drawCrashPoint(
  draw: Draw,
  occurrence: number,
  { kind, asked: params }: Pick<ScheduledFault, 'kind' | 'asked'>,
) {
  const { to, ...location } = pick(draw(occurrence, DRAW_KEY.point), WEIGHTED_POINTS);
  const hasCondition =
    location.call === 'send' &&
    location.when === 'after' &&
    chance(draw(occurrence, DRAW_KEY.hasCondition), CONDITION_PPM);
  return {
    ...location,
    // A fault on one role (`aim`) counts sends to anyone, because that role's clients may be other nodes.
    ...(to && !('aim' in Object(params)) && { to }),
    ...(hasCondition && { while: kind.startsWith('power') ? 'unsynced' : 'unwritten' }),
    count: between(draw(occurrence, DRAW_KEY.count), 1, hasCondition ? 2 : COUNT_MAX[location.call]),
    limitNs: DRAWN_LIMIT_NS,
  };
}

/** Gives a share of the kills and power cuts a crash point, and a burst of client operations before it. */
export function addCrashPoints(schedule: readonly ScheduledFault[], seed: number, ppm: number): ScheduledFault[] {
  const draw = draws(seed, 'nemesis.point');
  return schedule.map((planned, occurrence) =>
    isCrashFault(planned.kind) && chance(draw(occurrence), ppm)
      ? {
          ...planned,
          rushNs: BURST_NS,
          asked: { ...(planned.asked as object), point: drawCrashPoint(draw, occurrence, planned) },
        }
      : planned,
  );
}
