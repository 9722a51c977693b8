/** Compact: nodes are told to replace their log by a snapshot now, whatever its size. */

import type { NodeId } from '../../world/world.ts';
import { type AdminResult, askNode } from '../admin.ts';
import type { Fault } from '../fault.ts';
import { drawTarget, mapConcurrently, resolveTargets, targetSchema } from '../targets/targets.ts';
import { BUILT_IN_TRAITS } from '../traits.ts';

const TIMEOUT_NS = 2_000_000_000;

export const compact: Fault = {
  name: 'compact',
  summary: 'nodes compact their log into a snapshot at an awkward moment',
  traits: BUILT_IN_TRAITS.compact,
  needs: ['compact'],
  paramsSchema: targetSchema,
  draw: (draw, occurrence, nodes) => drawTarget(draw, occurrence, nodes, ['one', 'leader', 'majority', 'all']),
  begin(context, params, done) {
    const nodes = resolveTargets(context, targetSchema.parse(params));
    if (nodes.length === 0) {
      done(null);
      return;
    }
    const firstIndexOf = (node: NodeId): number => context.operator.status(node)?.firstIndex ?? 0;
    const before = nodes.map(firstIndexOf);
    mapConcurrently(
      nodes,
      (node, answered: (answer: AdminResult) => void) =>
        askNode(context, node, { order: 'compact' }, TIMEOUT_NS, answered),
      (answers) =>
        done({
          targets: nodes,
          summary: `${nodes.join(', ')} compact their log`,
          evidence: { accepted: answers.map(({ accepted }) => accepted) },
          heal: (onHealed) => {
            const after = nodes.map(firstIndexOf);
            const tookEffect = answers.some(({ accepted }) => accepted);
            // If a user's `admin` hook refused, its message is stored as the reason why the fault had no effect.
            const refusal = context.operator.usesHooks && !tookEffect && { noEffect: answers[0]?.message ?? null };
            onHealed({
              evidence: { firstIndexBefore: before, firstIndexAfter: after, ...refusal },
              tookEffect,
            });
          },
        }),
    );
  },
};
