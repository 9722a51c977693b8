/** Transfer: the leader is asked to hand over to another node, as an operator does before maintenance. */

import { z } from 'zod';
import { type Draw, shuffle } from '../../runtime/draw.ts';
import { askNode, watchAdminChange } from '../admin.ts';
import type { Fault } from '../fault.ts';
import { currentLeader, currentMembers } from '../targets/targets.ts';
import { BUILT_IN_TRAITS } from '../traits.ts';

/** With `to` or `via` it asks only once, because such a transfer is meant to fail. */
const schema = z.object({
  /** A permutation of all nodes, which are tried as successors in that order. */
  order: z.array(z.string()),
  /** The successor, even if it is down or cut off. */
  to: z.string().optional(),
  /** The node that is asked, such as a leader that is cut off. Default: the leader. */
  via: z.string().optional(),
});
const ATTEMPT_TIMEOUT_NS = 600_000_000;
const TOTAL_TIMEOUT_NS = 6_000_000_000;
const RETRY_INTERVAL_NS = 50_000_000;

export const transfer: Fault = {
  name: 'transfer',
  summary: 'leadership is handed over on request',
  traits: BUILT_IN_TRAITS.transfer,
  needs: ['transfer'],
  paramsSchema: schema,
  draw: (draw: Draw, occurrence, nodes) => ({ order: shuffle(draw, occurrence, nodes) }),
  begin(context, params, done) {
    const { order, to, via } = schema.parse(params);
    const { world } = context;
    const deadline = world.clock.now() + TOTAL_TIMEOUT_NS;
    const isOnce = (to ?? via) !== undefined;
    // During other faults there may be no leader, or the successor may be unreachable, so try the candidates in turn.
    const attempt = (tries: number): void => {
      const others = world.nodes.filter((node) => node !== to);
      const leader = others.find((node) => node === via) ?? currentLeader({ ...context, ...(to && { scope: others }) });
      const members = currentMembers(context);
      const running = order.filter((node) => members.includes(node) && world.view(node).state === 'running');
      const candidates = running.filter((node) => node !== leader);
      const successor = world.nodes.find((node) => node === to) ?? candidates[tries % Math.max(1, candidates.length)];
      const isPastDeadline = world.clock.now() >= deadline;
      if (leader === null || successor === undefined) {
        if (isPastDeadline || isOnce) done(null);
        else world.clock.after(RETRY_INTERVAL_NS, () => attempt(tries));
        return;
      }
      askNode(context, leader, { order: 'transfer', to: successor }, ATTEMPT_TIMEOUT_NS, (answer) => {
        if (!answer.accepted && !isPastDeadline && !isOnce) {
          world.clock.after(RETRY_INTERVAL_NS, () => attempt(tries + 1));
          return;
        }
        const confirm = watchAdminChange(
          context,
          answer,
          `${successor} as the leader`,
          () => currentLeader(context) === successor,
        );
        done({
          targets: [leader, successor],
          summary: isOnce ? `${leader} was asked to hand over to ${successor}` : `leadership ${leader} → ${successor}`,
          evidence: { ...answer, tries: tries + 1 },
          heal: (onHealed) =>
            confirm((unconfirmed) => {
              const evidence = { leaderBefore: leader, leaderNow: currentLeader(context) };
              const hasWorked = answer.accepted && unconfirmed === null;
              if (isOnce && !hasWorked) onHealed({ evidence: { ...evidence, isUnfulfilled: true }, tookEffect: true });
              else onHealed({ evidence: { ...evidence, ...unconfirmed }, tookEffect: hasWorked });
            }),
        });
      });
    };
    attempt(0);
  },
};
