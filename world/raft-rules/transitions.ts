/**
 * Rules against state transitions that no Raft implementation may make. They report a mistake when it is made, long
 * before clients can see its effect. The built-in cluster has stricter rules of the same names, which also read its
 * messages.
 *
 * A node's `view` is its state after an event. Its other fields are from before the event.
 */

import type { NodeId } from '../world.ts';
import type { ObservedNode } from './observed-node.ts';
import { formatNodeIds, type RaftGroup, type RaftRule } from './rule.ts';

/** A running node's term never falls, and it votes once in each. A leader has the votes of a majority. */
export function electionRule(group: RaftGroup): RaftRule {
  const votes = new Map<NodeId, { readonly term: number; readonly vote: NodeId; readonly at: number }>();
  const leaders = new Map<number, NodeId>();

  const checkVote = ({ id, view: { term, vote } }: ObservedNode): void => {
    const previous = votes.get(id);
    if (vote === null || vote === undefined || (previous?.term === term && previous.vote === vote)) return;
    votes.set(id, { term, vote, at: group.now });
    if (previous?.term !== term) return;
    // Two changes are harmless: to the node that has already won, and away from a candidacy that was given up.
    const leader = leaders.get(term);
    if (vote === leader || (previous.vote === id && leader !== id)) return;
    const summary = `${id} voted for ${previous.vote} and then for ${vote} in term ${term}`;
    group.reportViolation('one vote per term', summary, [...new Set([id, previous.vote, vote])], {
      term,
      sinceAt: previous.at,
    });
  };

  return {
    started(node) {
      votes.delete(node.id);
      checkVote(node);
    },
    statusChanged(node) {
      const { id, term, view } = node;
      if (view.term < term)
        group.reportViolation('monotonicity', `the term of ${id} fell from ${term} to ${view.term}`, [id], { term });
      checkVote(node);
    },
    becameLeader({ id, view: { term } }) {
      leaders.set(term, id);
      const withoutVote = group.nodes.filter((node) => !node.mayHaveVoted(id, term));
      if (group.nodes.length - withoutVote.length >= group.majority) return;
      const summary = `${id} became leader of term ${term} without a majority: of ${group.nodes.length} nodes, ${formatNodeIds(withoutVote)} held no vote for it in that term`;
      group.reportViolation('justified leader', summary, [id, ...withoutVote.map((node) => node.id)], { term });
    },
  };
}

/**
 * An entry of a node's current term comes from the current leader, so nothing that this leader sends can conflict with
 * it.
 */
export function truncationRule(group: RaftGroup): RaftRule {
  return {
    logChanged({ id, view, lastIndex, lastTerm, baseIndex }) {
      const hasShrunk = view.lastIndex < lastIndex;
      const endedInCurrentTerm = lastTerm === view.term;
      const hasNewSnapshot = view.baseIndex !== baseIndex;
      if (!hasShrunk || !endedInCurrentTerm || hasNewSnapshot) return;
      const index = view.lastIndex + 1;
      const removed = index === lastIndex ? `entry ${index}` : `entries ${index} to ${lastIndex}`;
      const summary = `${id} removed ${removed} from its log, although there was no conflict with the leader of its term ${view.term}`;
      group.reportViolation('justified cut', summary, [id], { index, term: view.term, lastIndexBefore: lastIndex });
    },
  };
}
