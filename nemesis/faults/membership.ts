/** Membership: resizes the cluster or replaces members while clients run. Healing restores the initial members. */

import { z } from 'zod';
import { type Draw, pick, shuffle } from '../../seed/draw.ts';
import type { Done, Evidence, NodeId } from '../../world/world.ts';
import { type AdminAnswer, watchOrder } from '../admin.ts';
import type { Fault, FaultEffect, NemesisContext } from '../fault.ts';
import { currentLeader, currentMembers, votersNow } from '../targets/targets.ts';
import { changeVoters, group } from '../targets/voters.ts';

const schema = z.object({
  size: z.number().int().min(1),
  /** A permutation of all nodes. The first `size` nodes become the voters. */
  order: z.array(z.string()),
});

const CHANGE_TIMEOUT_NS = 4_000_000_000;
const RESTORE_TIMEOUT_NS = 15_000_000_000;
const RESTORE_TRIES = 3;

export const membership: Fault = {
  name: 'membership',
  summary: 'members are removed, added or replaced by joint consensus; the membership is restored afterwards',
  needs: ['membership'],
  asked: schema,
  followsCluster: true,
  draw: (draw: Draw, which, nodes) => ({
    size: nodes.length <= 3 ? Math.max(1, nodes.length - 1) : pick(draw(which, 0), sizesOf(nodes.length)),
    order: shuffle(draw, which, nodes),
  }),
  begin(context, asked, done) {
    const { size, order } = schema.parse(asked);
    const { lostNodes } = context;
    const before = [...currentMembers(context)].sort();
    const hadLeader = votersNow(context).length > 0;
    const able = lostNodes.sound(order);
    const drawn = able.slice(0, size);
    // If the chosen set equals the current one, drop a node so that something changes.
    const voters = (sameNodes(drawn, before) ? drawn.slice(0, -1) : drawn).sort();
    if (voters.length === 0 || before.some((node) => lostNodes.lost.has(node)) || !lostNodes.begin()) {
      done(null);
      return;
    }
    const reportsChange = (node: NodeId): boolean => sameNodes(context.operator.status(node)?.voters ?? [], voters);
    const restore = (isProved: boolean, doubt: Evidence | null, healed: Done<FaultEffect>): void => {
      const seen = votersNow(context);
      const tookEffect = isProved || (hadLeader && seen.length > 0 && !sameNodes(seen, before));
      restoreVoters(context, RESTORE_TRIES, (restored) => {
        lostNodes.end(restored.accepted);
        const evidence = { votersSeen: seen, restored: { ...restored }, ...(!tookEffect && doubt) };
        // Removing alone is half of the fault, and would hide a hook that cannot add.
        const noEffect = context.operator.unfinishedChange?.();
        healed(noEffect ? { evidence: { ...evidence, noEffect }, tookEffect: false } : { evidence, tookEffect });
      });
    };
    changeVoters(context, voters, CHANGE_TIMEOUT_NS, (answer) => {
      const confirm = watchOrder(context, answer, `the members ${group(voters)}`, () => voters.some(reportsChange));
      const refusal = context.operator.usesHooks && !answer.accepted ? { noEffect: answer.message } : null;
      done({
        targets: order.filter((node) => !voters.includes(node)),
        summary: `voters ${group(before)} → ${group(voters)}`,
        evidence: { ...answer, votersBefore: before },
        heal: (healed) => confirm((doubt) => restore(answer.accepted && doubt === null, doubt ?? refusal, healed)),
      });
    });
  },
};

/** A user's hooks get another try if the leadership changed meanwhile: other faults may have kept them from working. */
function restoreVoters(context: NemesisContext, tries: number, done: (answer: AdminAnswer) => void): void {
  const { world, operator, lostNodes, founders } = context;
  const leadership = (): string | null => {
    const leader = currentLeader(context);
    return leader && `${leader} ${operator.status(leader)?.term}`;
  };
  const before = leadership();
  changeVoters(context, lostNodes.restored(world, founders), RESTORE_TIMEOUT_NS, (answer) => {
    if (tries > 1 && operator.unfinishedChange?.() && leadership() !== before) restoreVoters(context, tries - 1, done);
    else done(answer);
  });
}

/** Lists the cluster sizes that survive one failure. The largest uses every node, including spares. */
function sizesOf(count: number): number[] {
  return Array.from({ length: count - 2 }, (_, at) => at + 3);
}

function sameNodes(some: readonly NodeId[], others: readonly NodeId[]): boolean {
  return some.length === others.length && some.every((node) => others.includes(node));
}
