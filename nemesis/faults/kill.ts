/**
 * Kill: nodes crash and are restarted. A program keeps what it has written, but a node that uses its host's disk loses
 * its unsynced data. There, three in four kills let syncs hang for a moment first, so that there is data to lose.
 */

import { z } from 'zod';
import { MS } from '../../history/time-units.ts';
import { between, chance, type Draw } from '../../seed/draw.ts';
import { type Evidence, type HostDiskFault, type NodeId, requireControl, type World } from '../../world/world.ts';
import { atCrashPoint, pointSchema } from '../crash-point.ts';
import type { Fault } from '../fault.ts';
import { drawTarget, forEachOf, resolveTargets, targetHit, targetSchema } from '../targets/targets.ts';

const schema = targetSchema.extend({
  /** How long syncs hang before the kill. */
  holdNs: z.number().int().min(0).default(0),
  /** Where the kill strikes, in a world with crash points. */
  point: pointSchema.optional(),
});

/** Longer than any `holdNs`, so that syncs in flight at the kill are lost. */
const HELD_NS = 60_000 * MS;

export const kill: Fault = {
  name: 'kill',
  summary: 'one, several or all nodes are killed and restart; only raft and defineNode nodes lose their unsynced data',
  needs: ['kill'],
  hook: 'kill',
  asked: schema,
  atLeader: { target: 'leader' },
  draw: (draw: Draw, which, nodes) => ({
    ...drawTarget(draw, which, nodes),
    holdNs: chance(draw(which, 2), 750_000) ? between(draw(which, 3), 5, 150) * MS : 0,
  }),
  begin(context, asked, done) {
    const { world, lostNodes } = context;
    const { holdNs: asksToHold, point, ...target } = schema.parse(asked);
    const holdNs = killLosesUnsynced(world) ? asksToHold : 0;
    const nodes = resolveTargets(context, target, ['running', 'paused']);
    if (nodes.length === 0) {
      done(null);
      return;
    }
    const hit = targetHit(context, target, nodes);
    const strike = (facts: Evidence, letGo = (then: () => void) => then()): void =>
      forEachOf(nodes, requireControl(world, 'crashes').kill, (evidence) =>
        letGo(() =>
          done({
            targets: nodes,
            summary: `${nodes.join(', ')} killed (${hit})${holdNs > 0 ? ` ${holdNs / MS} ms after their disks hung` : ''}`,
            facts,
            evidence,
            heal: (healed) =>
              lostNodes.restart(world, nodes, (restarted) =>
                healed({ evidence: { killed: evidence, restarted }, tookEffect: evidence.some(provesKill) }),
              ),
          }),
        ),
      );
    if (point && world.crashPoints)
      atCrashPoint(context, nodes, point, (facts) => strike({ disksHung: false, ...facts }));
    else holdSyncs(world, nodes, holdNs, (letGo) => strike({ disksHung: holdNs > 0 }, letGo));
  },
};

export const killLosesUnsynced = (world: World): boolean => world.hostDisks !== undefined;

/** Stalls all syncs for `holdNs`, then calls `held` with a function that restores the disks. */
function holdSyncs(
  world: World,
  nodes: readonly NodeId[],
  holdNs: number,
  held: (letGo: (then: () => void) => void) => void,
): void {
  if (holdNs === 0) {
    held((then) => then());
    return;
  }
  const setAll = (fault: HostDiskFault, then: () => void): void =>
    forEachOf(
      nodes,
      (node, set: (evidence: Evidence) => void) => requireControl(world, 'hostDisks').set(node, fault, set),
      then,
    );
  setAll({ disk: 'slow', delayNs: HELD_NS }, () => {});
  world.clock.after(holdNs, () => held((then) => setAll({ disk: 'healthy' }, then)));
}

/** Whether the process is gone or the simulated node was killed. */
export function provesKill(evidence: Evidence): boolean {
  return evidence.gone === true || evidence.state === 'killed';
}
