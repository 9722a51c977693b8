/**
 * What a node takes from a snapshot, whether received, restored or its own, must be what the log would have given it:
 * the term of the last entry, and a commit index and current term that are not behind. snapshot-equals-replay.ts checks
 * the data, and preconditions/member.ts the membership.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator. A node's `view` is its state
 * after the event, and its other fields, such as `role` and `term`, are from before it.
 */

import type { CommittedHistory } from '../../world/raft-rules/committed-history.ts';
import type { Invariant, InvariantContext } from './invariant.ts';
import type { ObservedReplica } from './observed-replica.ts';

const NAME = 'snapshot equals replay';

export function snapshotPosition(context: InvariantContext, history: CommittedHistory): Invariant {
  const whyInconsistent = ({ view }: ObservedReplica): string | null => {
    const { baseIndex, baseTerm } = view;
    // `baseIndex` is the last compacted entry. Its committed term is 0 if the history does not know it.
    const { entryTerm: committedTerm } = history.at(baseIndex);
    if (committedTerm !== 0 && baseTerm !== committedTerm)
      return `gives that entry term ${baseTerm} instead of ${committedTerm}`;
    if (view.commit < baseIndex) return `its commit index is only ${view.commit}`;
    if (view.term < baseTerm) return `its term ${view.term} is older than that entry's term ${baseTerm}`;
    return null;
  };

  const check = (node: ObservedReplica): void => {
    const { baseIndex: index, term } = node.view;
    const problem = index === 0 ? null : whyInconsistent(node);
    if (problem !== null)
      context.reportViolation(NAME, `${node.id} has a snapshot up to entry ${index}, but ${problem}`, [node.id], {
        index,
        term,
      });
  };

  return {
    started: check,
    changed(node) {
      if (node.view.baseIndex !== node.baseIndex) check(node);
    },
  };
}
