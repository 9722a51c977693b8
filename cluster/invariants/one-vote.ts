/**
 * A node votes for at most one candidate per term, even across restarts (Raft paper, section 5.2). History variables:
 * each node's vote in each term, as sent in a frame or found on its disk, and the leaders of each term.
 *
 * One exception: a candidate may withdraw its vote for itself once another node has led that term. Only the candidate
 * counted that vote, and it can no longer win the term. If it did win, the vote is part of its majority and may not be
 * withdrawn.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator. A node's `view` is its state
 * after the event, and its other fields, such as `role` and `term`, are from before it.
 */

import type { RaftNodeId } from '../raft/types.ts';
import type { Invariant, InvariantContext } from './invariant.ts';

export function oneVotePerTerm(context: InvariantContext): Invariant {
  const votes = new Map<RaftNodeId, Map<number, RaftNodeId>>();
  const leaders = new Map<number, Set<RaftNodeId>>();
  const canWithdrawVote = (voter: RaftNodeId, term: number, candidate: RaftNodeId): boolean => {
    const termLeaders = leaders.get(term);
    return candidate === voter && termLeaders !== undefined && !termLeaders.has(voter);
  };
  const recordVote = (voter: RaftNodeId, term: number, candidate: RaftNodeId, source: string): void => {
    let terms = votes.get(voter);
    if (terms === undefined) {
      terms = new Map();
      votes.set(voter, terms);
    }
    const earlier = terms.get(term);
    if (earlier === undefined || canWithdrawVote(voter, term, earlier)) terms.set(term, candidate);
    else if (earlier !== candidate)
      context.reportViolation(
        'one vote per term',
        `${voter} voted for ${earlier} and for ${candidate} in term ${term}`,
        [voter, earlier, candidate],
        {
          term,
          how: source,
        },
      );
  };
  return {
    frames: { sent: ['vote', 'vote-reply'] },
    becameLeader({ id, view }) {
      const termLeaders = leaders.get(view.term);
      if (termLeaders === undefined) leaders.set(view.term, new Set([id]));
      else termLeaders.add(id);
    },
    // A vote restored from disk may already have been sent.
    started({ id, view }) {
      if (view.vote !== null) recordVote(id, view.term, view.vote, 'restored');
    },
    // A crash may lose an unsynced vote, which no other node has seen. But a running node must not change its vote.
    statusChanged({ id, view, term, vote: before }) {
      if (before === null || view.vote === null || view.vote === before || view.term !== term) return;
      if (canWithdrawVote(id, term, before)) return;
      const summary = `${id} voted for ${before} and then for ${view.vote} in term ${term}`;
      context.reportViolation('one vote per term', summary, [id, before, view.vote], { term, how: 'state' });
    },
    sent({ id, durable }, to, frame) {
      const granted = frame.type === 'vote-reply' && (frame as { readonly granted?: boolean }).granted === true;
      if (!granted && frame.type !== 'vote') return;
      if (durable.term === frame.term && durable.vote !== null) recordVote(id, frame.term, durable.vote, 'on disk');
      recordVote(id, frame.term, granted ? to : id, granted ? 'granted' : 'asked for votes');
    },
  };
}
