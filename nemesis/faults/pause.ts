/** Pause: nodes freeze at an arbitrary point, as under a stalled hypervisor or a long garbage collection. */

import { type Evidence, requireControl } from '../../world/world.ts';
import type { Fault } from '../fault.ts';
import { drawTarget, forEachOf, resolveTargets, targetHit, targetSchema } from '../targets/targets.ts';

export const pause: Fault = {
  name: 'pause',
  summary: 'one, several or all nodes freeze and later resume',
  needs: ['pause'],
  hook: 'pause',
  asked: targetSchema,
  atLeader: { target: 'leader' },
  draw: (draw, which, nodes) => drawTarget(draw, which, nodes),
  begin(context, asked, done) {
    const { world } = context;
    const target = targetSchema.parse(asked);
    const nodes = resolveTargets(context, target);
    if (nodes.length === 0) {
      done(null);
      return;
    }
    const hit = targetHit(context, target, nodes);
    forEachOf(nodes, requireControl(world, 'pauses').pause, (evidence) =>
      done({
        targets: nodes,
        summary: `${nodes.join(', ')} paused (${hit})`,
        evidence,
        heal: (healed) => {
          const still = nodes.filter((node) => world.view(node).state === 'paused');
          forEachOf(still, requireControl(world, 'pauses').resume, (resumed) =>
            healed({ evidence: { paused: evidence, resumed }, tookEffect: evidence.some(provesPause) }),
          );
        },
      }),
    );
  },
};

/** Whether the evidence shows that the node is paused. */
export function provesPause(evidence: Evidence): boolean {
  return evidence.state === 'paused' || evidence.processState === 'T';
}
