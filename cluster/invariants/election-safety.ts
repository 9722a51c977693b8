/**
 * Checks one leader per term by roles and by messages. A node that wins and steps down within one event shows only in
 * its messages.
 */

import { oneLeaderPerTerm } from '../../world/raft-rules/election-safety.ts';
import type { Invariant, Shared } from './invariant.ts';

export function electionSafety(shared: Shared): Invariant {
  const leads = oneLeaderPerTerm(shared);
  return {
    frames: { sent: ['append', 'snapshot', 'timeout-now'] },
    becameLeader: ({ id, view }) => leads(id, view.term),
    sent: ({ id }, _to, { term }) => leads(id, term),
  };
}
