/**
 * State must be durable before others see it. This is checked against the bytes on disk, not the replica's own
 * bookkeeping (durable-state.ts):
 * - a message is sent only once its term and any state it promises (a vote, acknowledged entries, a snapshot) are
 *   durable;
 * - a node treats only entries on its disk as durable, and durable state survives a restart;
 * - an entry commits only when a majority of every voting set has it on disk.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator. A node's `view` is its state
 * after the event, and its other fields, such as `role` and `term`, are from before it.
 */

import type { Membership } from '../raft/ready.ts';
import type { RaftFrame, RaftNodeId } from '../raft/types.ts';
import type { Invariant, InvariantContext } from './invariant.ts';
import type { ObservedReplica } from './observed-replica.ts';
import { isQuorum } from './quorum.ts';

const NAME = 'durable before visible';

/** Fields of the frames that promise something; see cluster/raft/messages.ts. */
interface AcknowledgingFrame extends RaftFrame {
  readonly granted?: boolean;
  readonly accepted?: boolean;
  readonly index?: number;
  readonly match?: number;
}

export function durableBeforeVisible(context: InvariantContext): Invariant {
  const reportEarlySend = (
    node: ObservedReplica,
    to: RaftNodeId,
    frame: RaftFrame,
    what: string,
    index?: number,
  ): void => {
    const { term, vote, lastIndex, snapshotIndex } = node.durable;
    context.reportViolation(
      NAME,
      `${node.id} sent ${/^[aeiou]/i.test(frame.type) ? 'an' : 'a'} ${frame.type} of term ${frame.term} to ${to} before ${what} was durable`,
      [node.id, to],
      {
        frame: frame.type,
        frameTerm: frame.term,
        durableTerm: term,
        ...(index !== undefined && { index }),
        durableVote: vote,
        durableLastIndex: lastIndex,
        durableSnapshotIndex: snapshotIndex,
      },
    );
  };

  const hasVotedDurably = (node: ObservedReplica, term: number, candidate: RaftNodeId): boolean =>
    node.durable.term > term || (node.durable.term === term && node.durable.vote === candidate);

  const hasOnDisk = (id: RaftNodeId, index: number, term: number): boolean => {
    const node = context.find(id);
    // A node whose disk was damaged on purpose did hold the entry when it acknowledged it.
    return node !== undefined && (node.hasDamagedDisk || node.durable.holds(index, term));
  };
  const isDurableOnQuorum = (membership: Membership, index: number, term: number): boolean =>
    isQuorum(membership, (id) => hasOnDisk(id, index, term));

  /** For each node, the last durable index checked. */
  const lastCheckedIndex = context.nodes.map(() => -1);

  return {
    sent(node, to, frame: AcknowledgingFrame) {
      // A node that forgets a term could become its leader again and write different entries.
      if (frame.term > node.durable.term) {
        reportEarlySend(node, to, frame, 'the term');
        return;
      }
      switch (frame.type) {
        case 'vote':
          // A request may be sent late, after the candidate withdrew its vote to follow another node.
          if (node.voteWithdrawnInTerm !== frame.term && !hasVotedDurably(node, frame.term, node.id))
            reportEarlySend(node, to, frame, 'its vote for itself');
          return;
        case 'vote-reply':
          if (frame.granted === true && !hasVotedDurably(node, frame.term, to))
            reportEarlySend(node, to, frame, 'the vote');
          return;
        case 'append-reply': {
          if (frame.accepted !== true) return;
          // An acknowledgement from an earlier term may be sent late, after the log was legitimately truncated.
          if (node.view.term !== frame.term) return;
          const index = frame.index ?? 0;
          if (!node.durable.holds(index, node.view.termAt(index)))
            reportEarlySend(node, to, frame, `entry ${index}`, index);
          return;
        }
        case 'snapshot-reply':
          if ((frame.match ?? 0) > 0 && node.view.term === frame.term && !node.durable.holds(frame.match ?? 0, null))
            reportEarlySend(node, to, frame, `the snapshot up to ${frame.match}`);
      }
    },
    changed(node) {
      const { id, view, durable } = node;
      const { durableIndex } = view;
      // Committed entries are durable on other nodes, and an installed snapshot may not have reached this disk yet.
      if (durableIndex === lastCheckedIndex[node.node.index] || durableIndex <= view.commit) return;
      lastCheckedIndex[node.node.index] = durableIndex;
      if (durableIndex <= view.lastIndex && durable.holds(durableIndex, view.termAt(durableIndex))) return;
      context.reportViolation(NAME, `${id} treats entry ${durableIndex} as durable, but it is not on disk`, [id], {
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
      if (term === null || isDurableOnQuorum(view.membership, index, term)) return;
      // A membership change may have been appended in the same event, after the commit.
      if (view.membership !== node.membership && isDurableOnQuorum(node.membership, index, term)) return;
      const holders = context.nodes.filter((other) => hasOnDisk(other.id, index, term)).map((other) => other.id);
      const holdersText = holders.length === 0 ? 'no node' : `only ${holders.join(', ')}`;
      context.reportViolation(
        NAME,
        `${id} committed entry ${index} of term ${term}, which ${holdersText} held on disk`,
        [id],
        {
          index,
          term,
          holders,
          voters: [...view.membership.voters],
        },
      );
    },
    started(node) {
      if (!node.started || node.hasDamagedDisk) return;
      const { id, view, durable } = node;
      const reportLoss = (what: string, facts: { readonly [name: string]: number | string | null }): void =>
        context.reportViolation(NAME, `${id} restarted without ${what}, which had been durable`, [id], facts);
      if (view.term < durable.term) reportLoss(`term ${durable.term}`, { durableTerm: durable.term, term: view.term });
      else if (
        view.term === durable.term &&
        durable.vote !== null &&
        view.vote !== durable.vote &&
        !hasWithdrawnVote(node)
      )
        reportLoss(`its vote for ${durable.vote}`, { term: view.term, durableVote: durable.vote, vote: view.vote });
      const { lastIndex } = durable;
      if (lastIndex > view.baseIndex && view.termAt(lastIndex) !== durable.termAt(lastIndex)) {
        // A later, unsynced batch may have survived the crash and legitimately replaced entries with a later leader's,
        // whose terms may be lower (Raft paper, Figure 7). But if the shorter log ends in an entry it already had, it
        // simply lost its tail.
        const termOnDisk = durable.termAt(view.lastIndex);
        if (view.lastIndex < lastIndex && (termOnDisk === null || termOnDisk === view.termAt(view.lastIndex)))
          reportLoss(`entry ${lastIndex}`, { durableLastIndex: lastIndex, lastIndex: view.lastIndex });
      }
    },
  };
}

/**
 * Whether the node withdrew its vote before it stopped, in which case the restart did not lose it. The "one vote per
 * term" invariant checks the withdrawal if the node votes again.
 */
function hasWithdrawnVote({ view, voteWithdrawnInTerm }: ObservedReplica): boolean {
  return view.vote === null && voteWithdrawnInTerm === view.term;
}
