/**
 * Crash points make a kill or a power cut happen just before or after a chosen system call of a simulated node. The
 * window in which a store has acknowledged a write but not yet persisted it may last microseconds, and a fault at a
 * random time hardly ever hits it. This file defines crash points, and waits for one when its fault begins.
 * crash-sites/ chooses them from the calls that the store makes.
 */

import { z } from 'zod';
import { callOfSite, isClosingSite, isRecoverySite, phaseOfSite, type SitePhase } from '../../history/crash-sites.ts';
import { MS } from '../../history/time-units.ts';
import {
  type CrashLocation,
  type CrashPoint,
  type Evidence,
  type NodeId,
  type NodeState,
  requireControl,
} from '../../world/world.ts';
import { crashSiteSchema } from '../crash-sites/counts.ts';
import { SERVICE_WAIT_MAX_NS } from '../scheduling/schedule.ts';
import { type ClusterView, likelyLeader } from '../targets/targets.ts';

export const crashPointSchema = z
  .strictObject({
    call: z.enum(['sync', 'rename', 'send']).optional(),
    /** Counts the calls at any of these crash sites. */
    sites: z.array(crashSiteSchema).min(1).max(100).optional(),
    /**
     * The trial chooses a site: one of the next recovery or clean stop, or else preferably a frequent or a rare one.
     * With 'new', it counts the calls at all sites that the node has not reached before.
     */
    choose: z.enum(['frequent', 'rare', 'recovery', 'closing', 'new']).optional(),
    /**
     * What the node is doing, and so which sites there are to choose from. In a 'catch-up', the node may still be
     * starting, and the wait ends once it has caught up.
     */
    during: z.enum(['service', 'catch-up', 'maintenance']).optional(),
    when: z.enum(['before', 'after']).optional(),
    /** Crash at the n-th matching call, counted from the start of the fault. */
    count: z.number().int().min(1).max(1_000_000).default(1),
    to: z.enum(['clients', 'nodes']).optional(),
    /**
     * Counts only sends during a write to the node's files ('unwritten'), or also while written data awaits its sync
     * ('unsynced').
     */
    while: z.enum(['unwritten', 'unsynced']).optional(),
    /**
     * For a step of a round with one of `sites`, and the first node of its `order`: the point counts from the step
     * before, whose waits end when it is reached. Only the first call at a site since the node's start counts. If the
     * step is due first, it strikes then.
     */
    early: z.literal(true).optional(),
    /**
     * Before any client connects, the node gets an empty directory and starts anew. The point counts from then, until
     * the node has been ready for a second.
     */
    firstStart: z.literal(true).optional(),
    /** If the node has not come to the point by then, the fault strikes anyway. */
    limitNs: z
      .number()
      .int()
      .min(0)
      .max(SERVICE_WAIT_MAX_NS)
      .default(1000 * MS),
  })
  .refine(
    ({ call, sites, choose }) => [call, sites, choose].filter(Boolean).length === 1,
    'needs exactly one of "call", "sites" and "choose"',
  )
  .refine(({ when, choose }) => when ?? choose, { path: ['when'], message: 'must be "before" or "after"' })
  .refine(
    ({ sites = [] }) => new Set(sites.map(isRecoverySite)).size < 2,
    'either all or none of its sites must be "in recovery"',
  )
  .refine(
    ({ sites = [] }) => new Set(sites.map(isClosingSite)).size < 2,
    'either all or none of its sites must be "while closing"',
  )
  .refine(
    ({ firstStart, choose = 'new' }) => !firstStart || choose === 'new',
    'in a first start, "choose" must be "new"',
  )
  .refine((point) => point.call === 'send' || !(point.to ?? point.while), 'only a send has "to" and "while"');

/** The parameters that kills and power cuts share. */
export const crashParams = {
  /** The system call at which it strikes. Only the simulator can do this. */
  point: crashPointSchema.optional(),
  /**
   * For a step of a round of simulated servers that, with those at the same time, crashes all nodes: the clients crash
   * too, and start again.
   */
  withClients: z.literal(true).optional(),
};

export type PlannedCrashPoint = z.output<typeof crashPointSchema>;

/** A point in 'recovery' waits for the node's next start, and one in 'closing' for its next clean stop. */
export function phaseOfPoint({ choose, during, sites: [site = ''] = [] }: PlannedCrashPoint): SitePhase {
  if (during !== undefined) return 'service';
  return choose === 'recovery' || choose === 'closing' ? choose : phaseOfSite(site);
}

/** Whether another fault leads the node to the point, and not a client or a timer. */
export const followsFault = (point: PlannedCrashPoint): boolean =>
  (point.early ?? point.firstStart) === true ||
  phaseOfPoint(point) !== 'service' ||
  (point.during ?? 'service') !== 'service';

/** The states in which a crash with this point can hit a node. */
export const listCrashableStates = (point: PlannedCrashPoint | undefined): NodeState[] =>
  point?.during === 'catch-up' || point?.early ? ['starting', 'running', 'paused'] : ['running', 'paused'];

type OnReached = (node: NodeId, location: CrashLocation | null) => void;

/**
 * Waits until one of a fault's nodes reaches the point. `crash` must stop them all at once, and gets the facts for the
 * fault's record.
 */
export function waitForCrashPoint(
  cluster: ClusterView,
  nodes: readonly NodeId[],
  planned: PlannedCrashPoint,
  crash: (facts: Evidence) => void,
): void {
  const { call = 'site', when = 'before', limitNs } = planned;
  if (planned.early && cluster.world.images !== undefined) {
    const { node, site } = cluster.reachedChange ?? {};
    const location =
      node === undefined || site === undefined ? null : { node, call: callOfSite(site), when: 'after', site };
    crash({ struckAt: cluster.world.clock.now(), crashPoint: location });
    return;
  }
  const point = {
    ...planned,
    call,
    when,
    inRecovery: planned.firstStart ?? phaseOfPoint(planned) === 'recovery',
    whileClosing: phaseOfPoint(planned) === 'closing',
    atNewSites: planned.choose === 'new',
  } as const;
  (call === 'site' ? waitForSite : waitForCall)(cluster, nodes, point, limitNs, (node, location) =>
    crash({
      struckAt: cluster.world.clock.now(),
      crashPoint: location && { node, call: location.site ? callOfSite(location.site) : call, when, ...location },
    }),
  );
}

/** Watches all the nodes, because only some may ever come to the site. */
function waitForSite(
  { world }: ClusterView,
  nodes: readonly NodeId[],
  point: CrashPoint,
  limitNs: number,
  done: OnReached,
): void {
  const { arm, disarm } = requireControl(world, 'crashPoints');
  const watched = new Set(nodes);
  for (const node of nodes)
    arm(node, point, limitNs, (location) => {
      if (!watched.delete(node) || (location === null && watched.size > 0)) return;
      watched.clear();
      disarm(point);
      done(node, location);
    });
}

/** Watches the leader, or else the first node. */
function waitForCall(
  cluster: ClusterView,
  nodes: readonly NodeId[],
  point: CrashPoint,
  limitNs: number,
  done: OnReached,
): void {
  const node = likelyLeader({ ...cluster, scope: nodes }) ?? (nodes[0] as NodeId);
  const { arm } = requireControl(cluster.world, 'crashPoints');
  const onReached = (location: CrashLocation | null): void => done(node, location);
  // A store with one thread never sends during a write. Then any send is better than a random moment.
  const halfNs = Math.floor(limitNs / 2);
  const armWithoutCondition = (): void => arm(node, { ...point, while: undefined }, halfNs, onReached);
  if (point.while === undefined) arm(node, point, limitNs, onReached);
  else arm(node, point, halfNs, (location) => (location === null ? armWithoutCondition() : onReached(location)));
}
