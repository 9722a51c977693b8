/**
 * A leader may append a membership entry only after an entry of its own term and the previous membership have both
 * committed, and voters must change through a joint configuration (Raft paper, section 6, with the correction of 2015).
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator. A node's `view` is its state
 * after the event, and its other fields, such as `role` and `term`, are from before it.
 */

import type { RaftView } from '../../raft/raft.ts';
import type { Membership } from '../../raft/ready.ts';
import type { RaftNodeId } from '../../raft/types.ts';
import type { Invariant, InvariantContext } from '../invariant.ts';

interface Configuration {
  readonly index: number;
  readonly membership: Membership;
}

export function changePreconditions(context: InvariantContext): Invariant {
  return {
    logChanged({ id, view, membership, membershipIndex }, from, cause) {
      if (view.membershipIndex < from) return;
      // Entries from a leader were judged when that leader appended them.
      if (view.role !== 'leader' && (cause?.frame.type === 'append' || cause?.frame.type === 'snapshot')) return;
      let previous: Configuration = { index: membershipIndex, membership };
      for (let index = from; index <= view.membershipIndex; index++) {
        const entry = view.entryAt(index);
        if (entry?.kind !== 'membership') continue;
        const problem = whyChangeIsInvalid(view, previous, entry.membership);
        const { voters, outgoing } = previous.membership;
        previous = entry;
        if (problem === null) continue;
        const summary = `${id} changed the membership in entry ${index} of term ${entry.term} ${problem}`;
        context.reportViolation('justified change of members', summary, [id], {
          term: view.term,
          commit: view.commit,
          before: [...voters],
          outgoing: outgoing === null ? null : [...outgoing],
          now: [...entry.membership.voters],
        });
      }
    },
  };
}

function whyChangeIsInvalid(view: RaftView, previous: Configuration, next: Membership): string | null {
  const commitTerm = view.termAt(view.commit);
  if (commitTerm !== null && commitTerm !== view.term) return 'before an entry of its own term had committed';
  if (previous.index > view.commit) return `before the previous change, in entry ${previous.index}, had committed`;
  return isValidTransition(previous.membership, next) ? null : 'in one step, without joint consensus';
}

/** Whether the step leaves a joint configuration, keeps the voters, or enters a joint configuration from them. */
function isValidTransition(before: Membership, after: Membership): boolean {
  if (before.outgoing !== null) return after.outgoing === null && isSameSet(after.voters, before.voters);
  return after.outgoing === null ? isSameSet(after.voters, before.voters) : isSameSet(after.outgoing, before.voters);
}

function isSameSet(a: readonly RaftNodeId[], b: readonly RaftNodeId[]): boolean {
  return a.length === b.length && a.every((node) => b.includes(node));
}
