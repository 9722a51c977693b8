/**
 * Bounds the timers behind a leader's messages:
 *
 * - heartbeat: each follower gets an AppendEntries upon the election and then in every heartbeat interval, and rounds
 *   that no read needs are at least that far apart. A round is a numbered broadcast (../../raft/read-index.ts);
 * - lease: it outlasts a heartbeat interval. ../preconditions/read.ts checks its upper bound;
 * - snapshot chunk: one without a reply is resent after two to three heartbeat intervals, if the follower is
 *   responding.
 */

import type { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { AppendEntries, SnapshotChunk, SnapshotReply } from '../../raft/messages.ts';
import type { RaftNodeId } from '../../raft/types.ts';
import type { RaftProtocol } from '../../replica/host.ts';
import type { Invariant, InvariantContext } from '../invariant.ts';
import type { ObservedReplica } from '../observed-replica.ts';
import { isMember, isQuorum } from '../quorum.ts';
import { isSettledLeader } from '../transient-states.ts';
import { NEVER, TimerBounds } from './bounds.ts';

const CHUNK_HEARTBEATS_MIN = 2;
const CHUNK_HEARTBEATS_MAX = 3;

/** What a leader last sent to one follower, and when. */
interface SentToFollower {
  appendAt: number;
  chunk: SnapshotChunk | null;
  chunkAt: number;
}

/** What a leader has sent in its term. */
class SentInTerm {
  followers = new Map<RaftNodeId, SentToFollower>();
  /** The nodes that got a message in the event that made them its followers. */
  announcedTo = new Set<RaftNodeId>();
  round = 0;
  roundAt = NEVER;
  /** When it last began a round that no read needed. */
  heartbeatAt = NEVER;
  hasHandedOver = false;
  nextCheckAt = 0;
}

export function replicationTimers(
  context: InvariantContext,
  _history: CommittedHistory,
  simulator: SimulatorState<RaftProtocol>,
): Invariant {
  const bounds = new TimerBounds(context, simulator);
  const { heartbeatTicks, tickNs, reads } = simulator.options.settings;
  const sentByNode = context.nodes.map(() => new SentInTerm());
  const sentBy = ({ node }: ObservedReplica): SentInTerm => sentByNode[node.index] as SentInTerm;

  const checkSilence = (leader: ObservedReplica, { appendAt }: SentToFollower): void =>
    bounds.requireAtMost(leader, appendAt, heartbeatTicks, 'sent a follower no heartbeat');

  const hasEarnedLease = ({ id, view, backlog }: ObservedReplica, { round, hasHandedOver }: SentInTerm): boolean =>
    !hasHandedOver &&
    isSettledLeader(view) &&
    isQuorum(view.membership, (voter) => voter === id || backlog.raft.followers.get(voter)?.ackedRound === round);

  const checkNewRound = (leader: ObservedReplica, sent: SentInTerm): void => {
    // A sole voter confirms reads before it sends anything, so its messages do not show what a round was for.
    if (leader.view.membership.voters.length === 1) {
      sent.roundAt = NEVER;
      return;
    }
    if (leader.backlog.raft.leaderReads === 0) {
      bounds.requireAtLeast(leader, sent.heartbeatAt, heartbeatTicks, 'sent its next heartbeat');
      sent.heartbeatAt = simulator.now;
    } else if (reads === 'lease' && hasEarnedLease(leader, sent))
      bounds.requireAtLeast(leader, sent.roundAt, heartbeatTicks, 'stopped using its lease');
    sent.roundAt = simulator.now;
  };

  return {
    frames: { sent: ['append', 'snapshot', 'timeout-now'] },
    started({ node }) {
      sentByNode[node.index] = new SentInTerm();
    },
    statusChanged(observed) {
      const { node, view } = observed;
      if (view.role !== 'leader') {
        sentByNode[node.index] = new SentInTerm();
        return;
      }
      const { followers } = sentBy(observed);
      for (const id of followers.keys()) if (!view.progress.has(id)) followers.delete(id);
      for (const id of view.progress.keys())
        if (!followers.has(id)) followers.set(id, { appendAt: simulator.now, chunk: null, chunkAt: NEVER });
    },
    becameLeader(leader) {
      const { membership, term } = leader.view;
      const { announcedTo } = sentBy(leader);
      const missed = context.nodes.find(
        ({ id }) => id !== leader.id && isMember(membership, id) && !announcedTo.has(id),
      );
      if (missed === undefined) return;
      const summary = `${leader.id} became leader of term ${term}, but did not send ${missed.id} a heartbeat at once`;
      context.reportViolation('late timer', summary, [leader.id, missed.id], { term });
    },
    sent(leader, to, frame, cause) {
      const sent = sentBy(leader);
      const follower = sent.followers.get(to);
      if (follower === undefined) sent.announcedTo.add(to);
      if (follower === undefined || leader.view.role !== 'leader') return;
      if (frame.type === 'timeout-now') {
        sent.hasHandedOver = true;
        return;
      }
      const message = frame as AppendEntries | SnapshotChunk;
      if (message.round === sent.round + 1) checkNewRound(leader, sent);
      else if (message.round !== sent.round) sent.roundAt = NEVER;
      sent.round = message.round;
      if (message.type === 'append') {
        checkSilence(leader, follower);
        follower.appendAt = simulator.now;
        return;
      }
      // A reply may ask for the same chunk again.
      const isRequested =
        cause?.frame.type === 'snapshot-reply' && (cause.frame as SnapshotReply).next === message.offset;
      if (!isRequested && follower.chunk?.index === message.index && follower.chunk.offset === message.offset)
        bounds.requireAtLeast(
          leader,
          follower.chunkAt,
          CHUNK_HEARTBEATS_MIN * heartbeatTicks,
          'resent a snapshot chunk',
        );
      follower.chunk = message;
      follower.chunkAt = simulator.now;
    },
    afterLeaderEvent(leader, cause) {
      const sent = sentBy(leader);
      if (simulator.now >= sent.nextCheckAt) {
        sent.nextCheckAt = simulator.now + heartbeatTicks * tickNs;
        for (const follower of sent.followers.values()) checkSilence(leader, follower);
      }
      if (cause?.frame.type !== 'append-reply' || cause.frame.term !== leader.term) return;
      if (leader.backlog.raft.followers.get(cause.from)?.state !== 'snapshot') return;
      const chunkAt = sent.followers.get(cause.from)?.chunkAt ?? NEVER;
      bounds.requireAtMost(leader, chunkAt, CHUNK_HEARTBEATS_MAX * heartbeatTicks, 'did not resend a snapshot chunk');
    },
  };
}
