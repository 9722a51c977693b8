/**
 * Flip, for any program: a stopped node's file gets a flipped bit or loses its end. The node may stop at any time afterwards, but whatever
 * it answers is judged. Nobody knows when it has repaired itself, so over a whole trial only a minority is damaged, unless the system can
 * replace nodes.
 */

import { z } from 'zod';
import { chance } from '../../seed/draw.ts';
import type { Evidence } from '../../world/world.ts';
import { replace } from '../node-loss.ts';
import { currentMembers, drawTarget, inGroup, resolveTargets, targetSchema } from '../targets.ts';
import { asyncFault, killAll, machineOf } from './async-fault.ts';

export const damagedFile = asyncFault({
  name: 'flip',
  summary: 'on a minority of nodes, a file gets a flipped bit or is cut short; such a node may refuse to run',
  needs: ['machine'],
  nodesMin: 3,
  asked: targetSchema.extend({ truncate: z.boolean(), block: z.uint32(), bit: z.uint32() }),
  draw: (draw, which, nodes) => ({
    ...drawTarget(draw, which, nodes, ['one', 'leader']),
    truncate: chance(draw(which, 2), 300_000),
    block: draw(which, 3),
    bit: draw(which, 4),
  }),
  async begin(context, { target, order, ...damage }) {
    const { world, lostNodes } = context;
    const canReplace = world.capabilities.has('membership');
    if (canReplace && lostNodes.votersToSpare(context) === null) return null;
    const members = currentMembers(inGroup(context, order));
    const damaged = members.filter((node) => lostNodes.lost.has(node));
    const hasRoom = 2 * (damaged.length + 1) < members.length;
    const [node] = resolveTargets(context, { target, order: order.filter((one) => hasRoom || damaged.includes(one)) });
    if (node === undefined || !lostNodes.begin()) return null;
    const harmed = await machineOf(context, node).damage(damage);
    const what = damage.truncate ? `${harmed.file} cut short` : `a bit flipped in ${harmed.file}`;
    if (harmed.damaged === true) {
      lostNodes.lost.add(node);
      lostNodes.damaged.set(node, what);
    }
    // A damaged node may never become ready, so nothing waits for it.
    world.restart(node, () => {});
    return {
      targets: [node],
      summary: `${node} restarted with ${harmed.damaged === true ? what : 'no file to damage'}`,
      evidence: harmed,
      async heal() {
        const { state } = world.view(node);
        const isReplaced = canReplace && harmed.damaged === true;
        if (isReplaced) await killAll(context, [node]);
        const replaced = isReplaced ? await new Promise<Evidence>((done) => replace(context, node, done)) : {};
        lostNodes.end(replaced.settled !== false);
        return { state, ...replaced, noEffect: harmed.damaged === true ? null : String(harmed.note) };
      },
    };
  },
});
