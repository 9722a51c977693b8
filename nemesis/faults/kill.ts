/**
 * Kill: nodes crash, and healing restarts them. An external program keeps what it has written, as after SIGKILL. A node
 * that writes through Ordeal's `Host` interface loses its unsynced data. For such nodes, three in four kills stall
 * syncs for a moment first, so that there is data to lose.
 */

import { z } from 'zod';
import { MS } from '../../history/time-units.ts';
import { between, chance, type Draw } from '../../runtime/draw.ts';
import {
  type Crashes,
  type Evidence,
  type HostDiskFault,
  type NodeAction,
  type NodeId,
  requireControl,
  type World,
} from '../../world/world.ts';
import type { Fault } from '../fault.ts';
import { actualTargetKind, drawTarget, mapConcurrently, resolveTargets, targetSchema } from '../targets/targets.ts';
import { BUILT_IN_TRAITS } from '../traits.ts';
import { crashParams, listCrashableStates, waitForCrashPoint } from './at-crash-point.ts';

/** Each key selects an independent seeded random number. Keys 0 and 1 are reserved for the target. */
const DRAW_KEY = { hasHold: 2, hold: 3 } as const;

const schema = targetSchema.extend({
  /** How long syncs hang before the kill. */
  holdNs: z.number().int().min(0).default(0),
  ...crashParams,
});

/** Longer than any `holdNs`, so that syncs in flight at the kill are lost. */
const STALLED_SYNC_DELAY_NS = 60_000 * MS;

export const kill: Fault = {
  name: 'kill',
  summary: 'one, several or all nodes are killed and restart; only raft and defineNode nodes lose their unsynced data',
  traits: BUILT_IN_TRAITS.kill,
  needs: ['kill'],
  hook: 'kill',
  paramsSchema: schema,
  hookRetryParams: { target: 'one' },
  leaderParams: { target: 'leader' },
  draw: (draw: Draw, occurrence, nodes) => ({
    ...drawTarget(draw, occurrence, nodes),
    holdNs: chance(draw(occurrence, DRAW_KEY.hasHold), 750_000)
      ? between(draw(occurrence, DRAW_KEY.hold), 5, 150) * MS
      : 0,
  }),
  begin: beginCrashWith((crashes) => crashes.kill),
};

/** A kill and the power cut of a hosted node differ only in the action that stops the node. */
export function beginCrashWith(chooseAction: (crashes: Crashes) => NodeAction): Fault['begin'] {
  return (context, params, done) => {
    const { world, lostNodes } = context;
    const { holdNs: requestedHoldNs, point, ...target } = schema.parse(params);
    const holdNs = killLosesUnsynced(world) ? requestedHoldNs : 0;
    const nodes = resolveTargets(context, target, listCrashableStates(point));
    if (nodes.length === 0) {
      done(null);
      return;
    }
    const targetKind = actualTargetKind(context, target, nodes);
    const killNodes = (facts: Evidence, restoreDisks = (then: () => void) => then()): void =>
      mapConcurrently(nodes, chooseAction(requireControl(world, 'crashes')), (evidence) =>
        restoreDisks(() =>
          done({
            targets: nodes,
            summary: `${nodes.join(', ')} killed (${targetKind})${holdNs > 0 ? ` ${holdNs / MS} ms after their disks hung` : ''}`,
            facts,
            evidence,
            heal: (onHealed) =>
              lostNodes.restart(world, nodes, (restarted) =>
                onHealed({ evidence: { killed: evidence, restarted }, tookEffect: evidence.some(provesKill) }),
              ),
          }),
        ),
      );
    if (point && world.crashPoints)
      waitForCrashPoint(context, nodes, point, (facts) => killNodes({ disksHung: false, ...facts }));
    else stallSyncs(world, nodes, holdNs, (restoreDisks) => killNodes({ disksHung: holdNs > 0 }, restoreDisks));
  };
}

export const killLosesUnsynced = (world: World): boolean => world.hostDisks !== undefined;

/** Stalls all syncs for `holdNs`, then calls `onStalled` with a function that restores the disks. */
function stallSyncs(
  world: World,
  nodes: readonly NodeId[],
  holdNs: number,
  onStalled: (restoreDisks: (then: () => void) => void) => void,
): void {
  if (holdNs === 0) {
    onStalled((then) => then());
    return;
  }
  const setAll = (fault: HostDiskFault, then: () => void): void =>
    mapConcurrently(
      nodes,
      (node, set: (evidence: Evidence) => void) => requireControl(world, 'hostDisks').set(node, fault, set),
      then,
    );
  setAll({ disk: 'slow', delayNs: STALLED_SYNC_DELAY_NS }, () => {});
  world.clock.after(holdNs, () => onStalled((then) => setAll({ disk: 'healthy' }, then)));
}

/** Whether the process is gone or the simulated node was killed. */
export function provesKill(evidence: Evidence): boolean {
  return evidence.gone === true || evidence.state === 'killed';
}
