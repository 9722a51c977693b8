/**
 * Shared by the wipe and flip faults. Kills a voter, damages its disk, and restarts it under the same name, as a naive
 * operator would. A correct replica detects the damage and refuses to start. The node is then lost, and healing
 * replaces it with a spare through a membership change, or removes it if there is no spare. Only one node is lost at a
 * time, and only while a majority remains (see lost-nodes.ts). A replica that serves again stays a member.
 */

import type { z } from 'zod';
import type { Json } from '../../history/operation.ts';
import type { Draw } from '../../runtime/draw.ts';
import type { Capability } from '../../world/capabilities.ts';
import { type Evidence, type NodeId, requireControl, type World } from '../../world/world.ts';
import type { Fault, NemesisContext } from '../fault.ts';
import { currentVoters, drawTarget, resolveTargets, targetSchema } from '../targets/targets.ts';
import { changeVoters, formatNodeSet } from '../targets/voters.ts';

interface NodeLossDefinition<DamageParams extends { readonly [name: string]: Json }>
  extends Pick<Fault, 'name' | 'summary' | 'traits' | 'variant'> {
  readonly needs: Capability;
  /** Draws the parameters of the damage. In `draw(occurrence, key)`, keys 0 and 1 are reserved for the target. */
  draw(draw: Draw, occurrence: number): DamageParams;
  readonly parameters: z.ZodType<DamageParams>;
  /** Damages the disk of a node that is down. */
  damage(world: World, node: NodeId, parameters: DamageParams, done: (evidence: Evidence) => void): void;
  /** Whether the evidence from `damage` shows that the disk changed. */
  showsEffect(evidence: Evidence): boolean;
  /** Follows the node's name in the summary: "lost its disk". */
  readonly description: string;
}

const REPLACE_TIMEOUT_NS = 15_000_000_000;

export function defineNodeLossFault<DamageParams extends { readonly [name: string]: Json }>(
  definition: NodeLossDefinition<DamageParams>,
): Fault {
  const schema = targetSchema.and(definition.parameters);
  return {
    name: definition.name,
    summary: definition.summary,
    traits: definition.traits,
    variant: definition.variant,
    needs: ['kill', 'membership', definition.needs],
    paramsSchema: schema,
    draw: (draw, occurrence, nodes) => ({
      ...drawTarget(draw, occurrence, nodes, ['one', 'leader']),
      ...definition.draw(draw, occurrence),
    }),
    begin(context, params, done) {
      const { world, lostNodes } = context;
      const { target, order, ...rest } = schema.parse(params);
      const voters = lostNodes.votersIfLossTolerable(context);
      const [node] = voters === null ? [] : resolveTargets(context, { target, order });
      if (node === undefined || !lostNodes.tryBeginChange()) {
        done(null);
        return;
      }
      requireControl(world, 'crashes').kill(node, (killed) =>
        definition.damage(world, node, rest as unknown as DamageParams, (harmed) =>
          requireControl(world, 'crashes').restart(node, (restarted) => {
            const serves = restarted.served === true || restarted.serving === true;
            if (!serves) lostNodes.lost.add(node);
            done({
              targets: [node],
              summary: `${node} ${definition.description}, and ${serves ? 'serves again' : 'refuses to start'}`,
              evidence: { killed, harmed, restarted, refused: !serves },
              heal: (onHealed) =>
                replaceLostNode(context, node, (replaced) => {
                  lostNodes.endChange(replaced.settled === true);
                  onHealed({ evidence: replaced, tookEffect: definition.showsEffect(harmed) });
                }),
            });
          }),
        ),
      );
    },
  };
}

/**
 * Replaces a lost node with a healthy one, if the lost node is still a voter. In the result, `settled` means that no
 * membership change is left pending.
 */
export function replaceLostNode(context: NemesisContext, node: NodeId, done: (evidence: Evidence) => void): void {
  const { world, lostNodes } = context;
  const voters = currentVoters(context);
  if (!lostNodes.lost.has(node)) {
    done({ replaced: false, settled: true, note: 'it is back' });
    return;
  }
  if (voters.length > 0 && !voters.includes(node)) {
    done({ replaced: false, settled: true, note: 'it is no longer a voter' });
    return;
  }
  // With no known leader the voters are unknown, so ask the next leader for the expected membership.
  const before = voters.length > 0 ? voters : lostNodes.votersToRestore(world, context.initialMembers);
  const kept = before.filter((voter) => voter !== node);
  const replacement = lostNodes.findReplacement(world, before);
  const wanted = replacement === null ? kept : [...kept, replacement];
  changeVoters(context, wanted, REPLACE_TIMEOUT_NS, (answer) =>
    done({
      replaced: answer.accepted,
      settled: answer.accepted,
      by: replacement,
      voters: formatNodeSet(wanted),
      answer: answer.message,
    }),
  );
}
