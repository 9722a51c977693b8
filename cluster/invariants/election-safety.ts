/**
 * Checks that each term has at most one leader. A node counts as leader if it takes that role, or sends a message that
 * only leaders send (`frames` lists them). A node that wins and steps down within one event shows only in its messages.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator.
 */

import { oneLeaderPerTerm } from '../../world/raft-rules/election-safety.ts';
import type { Invariant, InvariantContext } from './invariant.ts';

export function electionSafety(context: InvariantContext): Invariant {
  const checkLeader = oneLeaderPerTerm(context);
  return {
    frames: { sent: ['append', 'snapshot', 'timeout-now'] },
    becameLeader: ({ id, view }) => checkLeader(id, view.term),
    sent({ id, view }, _to, { type, term }) {
      if (view.role === 'leader' && view.term === term) checkLeader(id, term);
      else checkLeader(id, term, { type, senderRole: view.role, senderTerm: view.term });
    },
  };
}
