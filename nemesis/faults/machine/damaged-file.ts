/**
 * The flip fault for nodes that are external programs: a node is stopped, one of its files gets a flipped bit or is
 * truncated, and it is restarted. The node may exit at any time afterwards, but whatever it answers is checked. Ordeal
 * cannot tell when it has repaired itself, so over a whole trial only a minority is damaged, unless the system can
 * replace nodes.
 */

import { z } from 'zod';
import { chance } from '../../../runtime/draw.ts';
import { type Done, type Evidence, requireControl } from '../../../world/world.ts';
import { type Fault, type FaultEffect, toFaultEffect } from '../../fault.ts';
import { currentMembers, drawTarget, narrowToGroup, resolveTargets, targetSchema } from '../../targets/targets.ts';
import { BUILT_IN_TRAITS } from '../../traits.ts';
import { replaceLostNode } from '../node-loss.ts';

/** Each key selects an independent seeded random number. Keys 0 and 1 are reserved for the target. */
const DRAW_KEY = { truncate: 2, block: 3, bit: 4 } as const;

const schema = targetSchema.extend({ truncate: z.boolean(), block: z.uint32(), bit: z.uint32() });

export const damagedFile: Fault = {
  name: 'flip',
  summary: 'on a minority of nodes, a file gets a flipped bit or is cut short; such a node may refuse to run',
  traits: BUILT_IN_TRAITS.flip,
  needs: ['files', 'kill'],
  nodesMin: 3,
  paramsSchema: schema,
  draw: (draw, occurrence, nodes) => ({
    ...drawTarget(draw, occurrence, nodes, ['one', 'leader']),
    truncate: chance(draw(occurrence, DRAW_KEY.truncate), 300_000),
    block: draw(occurrence, DRAW_KEY.block),
    bit: draw(occurrence, DRAW_KEY.bit),
  }),
  begin(context, params, done) {
    const { target, order, ...damage } = schema.parse(params);
    const { world, lostNodes } = context;
    const canReplace = context.operator.abilities.includes('membership');
    if (canReplace && lostNodes.votersIfLossTolerable(context) === null) return done(null);
    const members = currentMembers(narrowToGroup(context, order));
    const damaged = members.filter((node) => lostNodes.lost.has(node));
    const canDamageAnother = 2 * (damaged.length + 1) < members.length;
    const [node] = resolveTargets(context, {
      target,
      // `order` lists the candidates. If one more damaged node would be no minority, the same nodes are damaged again.
      order: order.filter((candidate) => canDamageAnother || damaged.includes(candidate)),
    });
    if (node === undefined || !lostNodes.tryBeginChange()) return done(null);
    const { kill, restart } = requireControl(world, 'crashes');
    const heal = (damageResult: Evidence, onHealed: Done<FaultEffect>): void => {
      const { state } = world.view(node);
      const finish = (replaced: Evidence): void => {
        lostNodes.endChange(replaced.settled !== false);
        onHealed(
          toFaultEffect({
            state,
            ...replaced,
            noEffect: damageResult.damaged === true ? null : String(damageResult.note),
          }),
        );
      };
      if (canReplace && damageResult.damaged === true) kill(node, () => replaceLostNode(context, node, finish));
      else finish({});
    };
    requireControl(world, 'fileSystems').damage(node, damage, (damageResult) => {
      const description = damage.truncate ? `${damageResult.file} cut short` : `a bit flipped in ${damageResult.file}`;
      if (damageResult.damaged === true) {
        lostNodes.lost.add(node);
        lostNodes.damaged.set(node, description);
      }
      // A damaged node may never become ready, so nothing waits for it.
      restart(node, () => {});
      done({
        targets: [node],
        summary: `${node} restarted with ${damageResult.damaged === true ? description : 'no file to damage'}`,
        evidence: damageResult,
        heal: (onHealed) => heal(damageResult, onHealed),
      });
    });
  },
};
