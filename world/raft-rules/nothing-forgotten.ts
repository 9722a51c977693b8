/**
 * Term, vote and log survive a restart (Raft paper, figure 2). A crash may lose what a node has not yet synced and
 * acknowledged, and its state does not show which part that is. So this rule checks what the cluster relied on: a
 * majority made the last election and the last commit durable, and a majority must still know of each.
 *
 * `node.view` is the state after the restart. The node's other fields are from before the crash.
 */

import type { NodeId } from '../world.ts';
import type { CommittedHistory } from './committed-history.ts';
import type { ObservedNode } from './observed-node.ts';
import type { RaftGroup, RaftRule } from './rule.ts';

const RULE_NAME = 'nothing forgotten';

export function nothingForgotten(group: RaftGroup, history: CommittedHistory): RaftRule {
  /** `voters` has every node that may have voted for the leader, and has not forgotten it. */
  let election: { leader: NodeId; term: number; at: number; voters: Set<ObservedNode> } | null = null;

  const checkVote = (node: ObservedNode): void => {
    if (election === null) return;
    const { id, view } = node;
    const { leader, term, at, voters } = election;
    const remembersElection = view.term > term || (view.term === term && view.vote !== null);
    if (remembersElection) return;
    const wasVoter = voters.delete(node);
    const hadReachedTerm = node.term >= term;
    if (!wasVoter || voters.size >= group.majority || !hadReachedTerm) return;
    const summary =
      view.term < term
        ? `${id} restarted in term ${view.term} and forgot term ${term}, in which ${leader} had been elected`
        : `${id} restarted without its vote in term ${term}, in which ${leader} had been elected`;
    group.reportViolation(RULE_NAME, summary, [...new Set([id, leader])], { term, sinceAt: at });
  };

  const checkLog = (node: ObservedNode): void => {
    const index = history.lastIndex;
    const { entryTerm: term, node: committer, committedAt: at } = history.at(index);
    // Term 0 means that no committed entry is known.
    if (term === 0 || node.mayHold(index, term)) return;
    const holders = group.nodes.filter((other) => other.mayHold(index, term));
    if (holders.length >= group.majority) return;
    // Entries up to `baseIndex` were in its snapshot.
    const heldBeforeCrash = index <= node.baseIndex || node.termBefore(index) === term;
    if (!heldBeforeCrash) return;
    const summary = `${node.id} restarted without entry ${index} of term ${term}, which it held and which was committed; now only ${holders.length} of ${group.nodes.length} nodes can have it`;
    const facts = { index, term, lastIndex: node.view.lastIndex, sinceAt: at };
    group.reportViolation(RULE_NAME, summary, [...new Set([node.id, committer])], facts);
  };

  return {
    becameLeader({ id, view: { term } }) {
      if (election !== null && election.term >= term) return;
      const voters = new Set(group.nodes.filter((node) => node.mayHaveVoted(id, term)));
      election = { leader: id, term, at: group.now, voters };
    },
    started(node) {
      // At its first start, a node has nothing to forget.
      if (!node.started) return;
      checkVote(node);
      checkLog(node);
    },
  };
}
