/**
 * Checks one leader per term by roles and by messages. A node that wins and steps down within one event shows only in
 * its messages.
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
    sent: ({ id }, _to, { term }) => checkLeader(id, term),
  };
}
