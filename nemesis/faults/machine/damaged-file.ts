/**
 * Flip, for any program: a stopped node's file gets a flipped bit or loses its end. The node may stop at any time
 * afterwards, but whatever it answers is judged. Nobody knows when it has repaired itself, so over a whole trial only a
 * minority is damaged, unless the system can replace nodes.
 */

import { z } from 'zod';
import { chance } from '../../../seed/draw.ts';
import { type Done, type Evidence, requireControl } from '../../../world/world.ts';
import { type Fault, type FaultEffect, faultEffect } from '../../fault.ts';
import { replace } from '../../node-loss.ts';
import { currentMembers, drawTarget, inGroup, resolveTargets, targetSchema } from '../../targets/targets.ts';

const schema = targetSchema.extend({ truncate: z.boolean(), block: z.uint32(), bit: z.uint32() });

export const damagedFile: Fault = {
  name: 'flip',
  summary: 'on a minority of nodes, a file gets a flipped bit or is cut short; such a node may refuse to run',
  needs: ['files', 'kill'],
  nodesMin: 3,
  asked: schema,
  draw: (draw, which, nodes) => ({
    ...drawTarget(draw, which, nodes, ['one', 'leader']),
    truncate: chance(draw(which, 2), 300_000),
    block: draw(which, 3),
    bit: draw(which, 4),
  }),
  begin(context, asked, done) {
    const { target, order, ...damage } = schema.parse(asked);
    const { world, lostNodes } = context;
    const canReplace = context.operator.abilities.includes('membership');
    if (canReplace && lostNodes.votersToSpare(context) === null) return done(null);
    const members = currentMembers(inGroup(context, order));
    const damaged = members.filter((node) => lostNodes.lost.has(node));
    const hasRoom = 2 * (damaged.length + 1) < members.length;
    const [node] = resolveTargets(context, { target, order: order.filter((one) => hasRoom || damaged.includes(one)) });
    if (node === undefined || !lostNodes.begin()) return done(null);
    const { kill, restart } = requireControl(world, 'crashes');
    const heal = (harmed: Evidence, healed: Done<FaultEffect>): void => {
      const { state } = world.view(node);
      const finish = (replaced: Evidence): void => {
        lostNodes.end(replaced.settled !== false);
        healed(faultEffect({ state, ...replaced, noEffect: harmed.damaged === true ? null : String(harmed.note) }));
      };
      if (canReplace && harmed.damaged === true) kill(node, () => replace(context, node, finish));
      else finish({});
    };
    requireControl(world, 'fileSystems').damage(node, damage, (harmed) => {
      const what = damage.truncate ? `${harmed.file} cut short` : `a bit flipped in ${harmed.file}`;
      if (harmed.damaged === true) {
        lostNodes.lost.add(node);
        lostNodes.damaged.set(node, what);
      }
      // A damaged node may never become ready, so nothing waits for it.
      restart(node, () => {});
      done({
        targets: [node],
        summary: `${node} restarted with ${harmed.damaged === true ? what : 'no file to damage'}`,
        evidence: harmed,
        heal: (healed) => heal(harmed, healed),
      });
    });
  },
};
