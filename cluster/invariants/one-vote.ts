/**
 * A node votes for at most one candidate per term, even across restarts (Raft paper, section 5.2). History variables:
 * each node's vote in each term, as sent in a frame or found on its disk, and the leaders of each term.
 *
 * One exception: a candidate may withdraw its vote for itself once another node has led that term. Only the candidate
 * counted that vote, and it can no longer win the term. If it did win, the vote is part of its majority and may not be
 * withdrawn.
 */

import type { NodeId } from '../raft/types.ts';
import type { Invariant, Shared } from './invariant.ts';

export function oneVote(shared: Shared): Invariant {
  const votes = new Map<NodeId, Map<number, NodeId>>();
  const leaders = new Map<number, Set<NodeId>>();
  const mayBeTakenBack = (voter: NodeId, term: number, candidate: NodeId): boolean => {
    const led = leaders.get(term);
    return candidate === voter && led !== undefined && !led.has(voter);
  };
  const vote = (voter: NodeId, term: number, candidate: NodeId, how: string): void => {
    let terms = votes.get(voter);
    if (terms === undefined) {
      terms = new Map();
      votes.set(voter, terms);
    }
    const earlier = terms.get(term);
    if (earlier === undefined || mayBeTakenBack(voter, term, earlier)) terms.set(term, candidate);
    else if (earlier !== candidate)
      shared.reportViolation(
        'one vote per term',
        `${voter} voted for ${earlier} and for ${candidate} in term ${term}`,
        [voter, earlier, candidate],
        {
          term,
          how,
        },
      );
  };
  return {
    frames: { sent: ['vote', 'vote-reply'] },
    becameLeader({ id, view }) {
      const led = leaders.get(view.term);
      if (led === undefined) leaders.set(view.term, new Set([id]));
      else led.add(id);
    },
    // A vote restored from disk may already have been sent.
    started({ id, view }) {
      if (view.vote !== null) vote(id, view.term, view.vote, 'restored');
    },
    // A crash may lose an unsynced vote, which no other node has seen. But a running node must not change its vote.
    statusChanged({ id, view, term, vote: before }) {
      if (before === null || view.vote === null || view.vote === before || view.term !== term) return;
      if (mayBeTakenBack(id, term, before)) return;
      const summary = `${id} voted for ${before} and then for ${view.vote} in term ${term}`;
      shared.reportViolation('one vote per term', summary, [id, before, view.vote], { term, how: 'state' });
    },
    sent({ id, durable }, to, frame) {
      const granted = frame.type === 'vote-reply' && (frame as { readonly granted?: boolean }).granted === true;
      if (!granted && frame.type !== 'vote') return;
      if (durable.term === frame.term && durable.vote !== null) vote(id, frame.term, durable.vote, 'on disk');
      vote(id, frame.term, granted ? to : id, granted ? 'granted' : 'asked for votes');
    },
  };
}
