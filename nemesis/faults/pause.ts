/** Pause: nodes freeze at an arbitrary point, as under a stalled hypervisor or a long garbage collection. */

import { type Evidence, requireControl } from '../../world/world.ts';
import type { Fault } from '../fault.ts';
import { actualTargetKind, drawTarget, mapConcurrently, resolveTargets, targetSchema } from '../targets/targets.ts';
import { BUILT_IN_TRAITS } from '../traits.ts';

export const pause: Fault = {
  name: 'pause',
  summary: 'one, several or all nodes freeze and later resume',
  traits: BUILT_IN_TRAITS.pause,
  needs: ['pause'],
  hook: 'pause',
  paramsSchema: targetSchema,
  hookRetryParams: { target: 'one' },
  leaderParams: { target: 'leader' },
  draw: (draw, occurrence, nodes) => drawTarget(draw, occurrence, nodes),
  begin(context, params, done) {
    const { world } = context;
    const target = targetSchema.parse(params);
    const nodes = resolveTargets(context, target);
    if (nodes.length === 0) {
      done(null);
      return;
    }
    const targetKind = actualTargetKind(context, target, nodes);
    mapConcurrently(nodes, requireControl(world, 'pauses').pause, (evidence) =>
      done({
        targets: nodes,
        summary: `${nodes.join(', ')} paused (${targetKind})`,
        evidence,
        heal: (onHealed) => {
          const stillPaused = nodes.filter((node) => world.view(node).state === 'paused');
          mapConcurrently(stillPaused, requireControl(world, 'pauses').resume, (resumed) =>
            onHealed({ evidence: { paused: evidence, resumed }, tookEffect: evidence.some(provesPause) }),
          );
        },
      }),
    );
  },
};

/** Whether the node is paused: by its own state in the simulator, or by the process state "T" (stopped) of proc(5). */
export function provesPause(evidence: Evidence): boolean {
  return evidence.state === 'paused' || evidence.processState === 'T';
}
