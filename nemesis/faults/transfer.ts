/** Transfer: the leader is asked to hand over to another node, as an operator does before maintenance. */

import { z } from 'zod';
import { type Draw, shuffle } from '../../seed/draw.ts';
import { askNode, watchOrder } from '../admin.ts';
import type { Fault } from '../fault.ts';
import { currentLeader, currentMembers } from '../targets/targets.ts';

const schema = z.object({ order: z.array(z.string()) });
/** Timeouts for one transfer attempt and for all attempts together. */
const ATTEMPT_NS = 600_000_000;
const TRY_NS = 6_000_000_000;
const PAUSE_NS = 50_000_000;

export const transfer: Fault = {
  name: 'transfer',
  summary: 'leadership is handed over on request',
  needs: ['transfer'],
  asked: schema,
  followsCluster: true,
  draw: (draw: Draw, which, nodes) => ({ order: shuffle(draw, which, nodes) }),
  begin(context, asked, done) {
    const { order } = schema.parse(asked);
    const { world } = context;
    const deadline = world.clock.now() + TRY_NS;
    // During other faults there may be no leader, or the successor may be unreachable, so try the candidates in turn.
    const attempt = (tries: number): void => {
      const leader = currentLeader(context);
      const members = currentMembers(context);
      const able = order.filter((node) => members.includes(node) && world.view(node).state === 'running');
      const heirs = able.filter((node) => node !== leader);
      const heir = heirs[tries % Math.max(1, heirs.length)];
      const late = world.clock.now() >= deadline;
      if (leader === null || heir === undefined) {
        if (late) done(null);
        else world.clock.after(PAUSE_NS, () => attempt(tries));
        return;
      }
      askNode(context, leader, { order: 'transfer', to: heir }, ATTEMPT_NS, (answer) => {
        if (!answer.accepted && !late) {
          world.clock.after(PAUSE_NS, () => attempt(tries + 1));
          return;
        }
        const confirm = watchOrder(context, answer, `${heir} as the leader`, () => currentLeader(context) === heir);
        done({
          targets: [leader, heir],
          summary: `leadership ${leader} → ${heir}`,
          evidence: { ...answer, tries: tries + 1 },
          heal: (healed) =>
            confirm((doubt) =>
              healed({
                evidence: { leaderBefore: leader, leaderNow: currentLeader(context), ...doubt },
                tookEffect: answer.accepted && doubt === null,
              }),
            ),
        });
      });
    };
    attempt(0);
  },
};
