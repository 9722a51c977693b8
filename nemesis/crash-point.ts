/**
 * A kill or a power cut may strike between two system calls of a node. The time in which a store has answered but not
 * yet written may last microseconds, and a fault at a random moment hardly ever hits it.
 */

import { z } from 'zod';
import { MS } from '../history/time-units.ts';
import { between, chance, type Draw, draws, pick } from '../seed/draw.ts';
import { type CrashLocation, type CrashPoint, type Evidence, type NodeId, requireControl } from '../world/world.ts';
import type { ScheduledFault } from './scheduling/schedule.ts';
import { likelyLeader, type Sight } from './targets/targets.ts';

export const pointSchema = z
  .strictObject({
    call: z.enum(['sync', 'rename', 'send']),
    when: z.enum(['before', 'after']),
    count: z.number().int().min(1).max(1_000_000).default(1),
    to: z.enum(['clients', 'nodes']).optional(),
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
 * Waits until one of a fault's nodes is at the point: the leader, or else the first. `strike` must stop that node at
 * once, and gets the facts for the fault's record.
 */
export function atCrashPoint(
  sight: Sight,
  nodes: readonly NodeId[],
  { limitNs, ...point }: z.output<typeof pointSchema>,
  strike: (facts: Evidence) => void,
): void {
  const { world } = sight;
  const leader = likelyLeader({ ...sight, scope: nodes });
  const node = leader ?? (nodes[0] as NodeId);
  const { arm } = requireControl(world, 'crashPoints');
  const reached = (place: CrashLocation | null): void =>
    strike({
      struckAt: world.clock.now(),
      crashPoint: place && { node, call: point.call, when: point.when, ...place },
    });
  // A store with one thread never sends during a write. Then any send is better than a random moment.
  const halfNs = Math.floor(limitNs / 2);
  const relaxed = (): void => arm(node, { ...point, while: undefined }, halfNs, reached);
  if (point.while === undefined) arm(node, point, limitNs, reached);
  else arm(node, point, halfNs, (place) => (place === null ? relaxed() : reached(place)));
}

/** Whether a fault of this name, such as "kill:cache", ends its nodes' processes. */
export const isCrash = (name: string): boolean => /^(kill|power)(:|$)/.test(name);

const ANSWERED = { call: 'send', when: 'after', to: 'clients' } as const;
const UNSYNCED = { call: 'sync', when: 'before' } as const;

/** Most losses need a promise that has left the node, and data that has not reached the disk. */
const PLACES: readonly Pick<CrashPoint, 'call' | 'when' | 'to'>[] = [
  ...Array.from({ length: 5 }, () => ANSWERED),
  { call: 'send', when: 'after', to: 'nodes' },
  UNSYNCED,
  UNSYNCED,
  { call: 'sync', when: 'after' },
  { call: 'send', when: 'after' },
  { call: 'send', when: 'before' },
  { call: 'rename', when: 'before' },
  { call: 'rename', when: 'after' },
];
const COUNT_MAX = { send: 8, sync: 4, rename: 1 };
const CONDITION_PPM = 500_000;
const RUSH_NS = 30 * MS;
/** A fault that misses its point still strikes while clients are busy. */
const DRAWN_LIMIT_NS = 100 * MS;

export function drawPoint(draw: Draw, which: number, { kind, asked }: Pick<ScheduledFault, 'kind' | 'asked'>) {
  const { to, ...place } = pick(draw(which, 10), PLACES);
  const hasCondition = place.call === 'send' && place.when === 'after' && chance(draw(which, 12), CONDITION_PPM);
  return {
    ...place,
    // The clients of a role may be other nodes.
    ...(to && !('aim' in Object(asked)) && { to }),
    ...(hasCondition && { while: kind.startsWith('power') ? 'unsynced' : 'unwritten' }),
    count: between(draw(which, 11), 1, hasCondition ? 2 : COUNT_MAX[place.call]),
    limitNs: DRAWN_LIMIT_NS,
  };
}

/** Gives a share of the kills and power cuts a crash point, and operations that lead there. */
export function withCrashPoints(schedule: readonly ScheduledFault[], seed: number, ppm: number): ScheduledFault[] {
  const draw = draws(seed, 'nemesis.point');
  return schedule.map((planned, which) =>
    isCrash(planned.kind) && chance(draw(which), ppm)
      ? {
          ...planned,
          rushNs: RUSH_NS,
          asked: { ...(planned.asked as object), point: drawPoint(draw, which, planned) },
        }
      : planned,
  );
}
