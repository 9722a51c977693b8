/**
 * Steps that no Raft may take, as far as states alone show them. They name a mistake when it is made, long before it
 * does harm. The built-in cluster has stricter rules of the same names, which also read its messages.
 */

import type { NodeId } from '../world.ts';
import type { Mirror } from './mirror.ts';
import { namesOf, type RaftGroup, type Rule } from './rule.ts';

/** A running node's term never falls, and it votes once in each. A leader has the votes of a majority. */
export function electionSteps(group: RaftGroup): Rule {
  const votes = new Map<NodeId, { readonly term: number; readonly vote: NodeId; readonly at: number }>();
  const leaders = new Map<number, NodeId>();

  const checkVote = ({ id, view: { term, vote } }: Mirror): void => {
    const first = votes.get(id);
    if (vote === null || vote === undefined || (first?.term === term && first.vote === vote)) return;
    votes.set(id, { term, vote, at: group.now });
    if (first?.term !== term) return;
    // Two changes are harmless: to the node that has already won, and away from a candidacy that was given up.
    const leader = leaders.get(term);
    if (vote === leader || (first.vote === id && leader !== id)) return;
    const summary = `${id} voted for ${first.vote} and then for ${vote} in term ${term}`;
    group.broken('one vote per term', summary, [...new Set([id, first.vote, vote])], { term, sinceAt: first.at });
  };

  return {
    started(node) {
      votes.delete(node.id);
      checkVote(node);
    },
    statusChanged(node) {
      const { id, term, view } = node;
      if (view.term < term)
        group.broken('monotonicity', `the term of ${id} fell from ${term} to ${view.term}`, [id], { term });
      checkVote(node);
    },
    becameLeader({ id, view: { term } }) {
      leaders.set(term, id);
      const others = group.nodes.filter((node) => !node.mayHaveVoted(id, term));
      if (group.nodes.length - others.length >= group.majority) return;
      const summary = `${id} became leader of term ${term} without a majority: of ${group.nodes.length} nodes, ${namesOf(others)} held no vote for it in that term`;
      group.broken('justified leader', summary, [id, ...others.map((node) => node.id)], { term });
    },
  };
}

/**
 * An entry of a node's current term comes from the current leader, so nothing that this leader sends can conflict with
 * it.
 */
export function truncationSteps(group: RaftGroup): Rule {
  return {
    logChanged({ id, view, lastIndex, lastTerm, baseIndex }) {
      if (view.lastIndex >= lastIndex || lastTerm !== view.term || view.baseIndex !== baseIndex) return;
      const index = view.lastIndex + 1;
      const removed = index === lastIndex ? `entry ${index}` : `entries ${index} to ${lastIndex}`;
      const summary = `${id} removed ${removed} from its log, although there was no conflict with the leader of its term ${view.term}`;
      group.broken('justified cut', summary, [id], { index, term: view.term, lastIndexBefore: lastIndex });
    },
  };
}
