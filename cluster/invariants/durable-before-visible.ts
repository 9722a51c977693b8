/**
 * Checked against the bytes on disk, not the replica's own bookkeeping (durable-state.ts):
 * - a message is sent only once its term and any state it promises (a vote, acknowledged entries, a snapshot) are
 *   durable;
 * - a node treats only entries on its disk as durable, and durable state survives a restart;
 * - an entry commits only when a majority of every voting set has it on disk.
 */

import type { Membership } from '../raft/ready.ts';
import type { NodeId, PeerFrame } from '../raft/types.ts';
import type { Invariant, Shared } from './invariant.ts';
import type { Observed } from './observed.ts';
import { isQuorum } from './quorum.ts';

const NAME = 'durable before visible';

/** Fields of the frames that promise something; see cluster/raft/messages.ts. */
interface Promising extends PeerFrame {
  readonly granted?: boolean;
  readonly accepted?: boolean;
  readonly index?: number;
  readonly match?: number;
}

export function durableBeforeVisible(shared: Shared): Invariant {
  const early = (node: Observed, to: NodeId, frame: PeerFrame, what: string): void => {
    const { term, vote, lastIndex, snapshotIndex } = node.durable;
    shared.reportViolation(
      NAME,
      `${node.id} sent ${/^[aeiou]/i.test(frame.type) ? 'an' : 'a'} ${frame.type} of term ${frame.term} to ${to} before ${what} was durable`,
      [node.id, to],
      {
        frame: frame.type,
        frameTerm: frame.term,
        durableTerm: term,
        durableVote: vote,
        durableLastIndex: lastIndex,
        durableSnapshotIndex: snapshotIndex,
      },
    );
  };

  const votedDurably = (node: Observed, term: number, candidate: NodeId): boolean =>
    node.durable.term > term || (node.durable.term === term && node.durable.vote === candidate);

  const holds = (id: NodeId, index: number, term: number): boolean => {
    const node = shared.find(id);
    // A node whose disk was damaged on purpose did hold the entry when it acknowledged it.
    return node !== undefined && (node.excused || node.durable.holds(index, term));
  };
  const quorumHolds = (membership: Membership, index: number, term: number): boolean =>
    isQuorum(membership, (id) => holds(id, index, term));

  /** For each node, the last durable index checked. */
  const counted = shared.nodes.map(() => -1);

  return {
    sent(node, to, frame: Promising) {
      // A node that forgets a term could become its leader again and write different entries.
      if (frame.term > node.durable.term) {
        early(node, to, frame, 'the term');
        return;
      }
      switch (frame.type) {
        case 'vote':
          // A request may be sent late, after the candidate withdrew its vote to follow another node.
          if (node.gaveUpIn !== frame.term && !votedDurably(node, frame.term, node.id))
            early(node, to, frame, 'its vote for itself');
          return;
        case 'vote-reply':
          if (frame.granted === true && !votedDurably(node, frame.term, to)) early(node, to, frame, 'the vote');
          return;
        case 'append-reply': {
          if (frame.accepted !== true) return;
          // An acknowledgement from an earlier term may be sent late, after the log was legitimately truncated.
          if (node.view.term !== frame.term) return;
          const index = frame.index ?? 0;
          if (!node.durable.holds(index, node.view.termAt(index))) early(node, to, frame, `entry ${index}`);
          return;
        }
        case 'snapshot-reply':
          if ((frame.match ?? 0) > 0 && node.view.term === frame.term && !node.durable.holds(frame.match ?? 0, null))
            early(node, to, frame, `the snapshot up to ${frame.match}`);
      }
    },
    changed(node) {
      const { id, view, durable } = node;
      const { durableIndex } = view;
      // Committed entries are durable on other nodes, and an installed snapshot may not have reached this disk yet.
      if (durableIndex === counted[node.node.index] || durableIndex <= view.commit) return;
      counted[node.node.index] = durableIndex;
      if (durableIndex <= view.lastIndex && durable.holds(durableIndex, view.termAt(durableIndex))) return;
      shared.reportViolation(NAME, `${id} treats entry ${durableIndex} as durable, but it is not on disk`, [id], {
        index: durableIndex,
        lastIndex: view.lastIndex,
        durableLastIndex: durable.lastIndex,
        term: view.term,
      });
    },
    committed(node) {
      const { id, view } = node;
      if (view.role !== 'leader') return;
      const index = view.commit;
      const term = view.termAt(index);
      if (term === null || quorumHolds(view.membership, index, term)) return;
      // A membership change may have been appended in the same event, after the commit.
      if (view.membership !== node.membership && quorumHolds(node.membership, index, term)) return;
      const holders = shared.nodes.filter((other) => holds(other.id, index, term)).map((other) => other.id);
      const who = holders.length === 0 ? 'no node' : `only ${holders.join(', ')}`;
      shared.reportViolation(NAME, `${id} committed entry ${index} of term ${term}, which ${who} held on disk`, [id], {
        index,
        term,
        holders,
        voters: [...view.membership.voters],
      });
    },
    started(node) {
      if (!node.started || node.excused) return;
      const { id, view, durable } = node;
      const lost = (what: string, facts: { readonly [name: string]: number | string | null }): void =>
        shared.reportViolation(NAME, `${id} restarted without ${what}, which had been durable`, [id], facts);
      if (view.term < durable.term) lost(`term ${durable.term}`, { durableTerm: durable.term, term: view.term });
      else if (view.term === durable.term && durable.vote !== null && view.vote !== durable.vote && !givenUp(node))
        lost(`its vote for ${durable.vote}`, { term: view.term, durableVote: durable.vote, vote: view.vote });
      const { lastIndex } = durable;
      if (lastIndex > view.baseIndex && view.termAt(lastIndex) !== durable.termAt(lastIndex)) {
        // A later, unsynced batch may have survived the crash and legitimately replaced entries with a later leader's,
        // whose terms may be lower (Raft paper, Figure 7). But if the shorter log ends in an entry it already had, it
        // simply lost its tail.
        const replaced = durable.termAt(view.lastIndex);
        if (view.lastIndex < lastIndex && (replaced === null || replaced === view.termAt(view.lastIndex)))
          lost(`entry ${lastIndex}`, { durableLastIndex: lastIndex, lastIndex: view.lastIndex });
      }
    },
  };
}

/**
 * Whether the node withdrew its vote before it stopped, in which case the restart did not lose it. The "one vote per
 * term" invariant checks the withdrawal if the node votes again.
 */
function givenUp({ view, gaveUpIn }: Observed): boolean {
  return view.vote === null && gaveUpIn === view.term;
}
