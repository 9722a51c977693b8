/**
 * The duties for AppendEntries, InstallSnapshot and their replies (Raft paper, figures 2 and 13). A node follows a
 * leader even if its own membership has neither of them (dissertation, section 4.1), and whatever its disk is doing.
 */

import type { FollowerView } from '../../raft/backlog.ts';
import type { AppendEntries, AppendEntriesReply, SnapshotChunk, SnapshotReply } from '../../raft/messages.ts';
import { type Delivery, type Duty, isFromNonMember, isNotLeader, isOfAnotherTerm, isOfEarlierTerm } from './duty.ts';

/** Compacted entries were committed, so they match. */
const lacksPreviousEntry = ({ message: { prevIndex, prevTerm }, view }: Delivery<AppendEntries>): boolean =>
  prevIndex >= view.baseIndex && view.termAt(prevIndex) !== prevTerm;

const lacksPreviousChunk = ({ message, view, traffic }: Delivery<SnapshotChunk>): boolean =>
  message.offset > traffic.snapshotBytes && message.index > view.commit;

const isLastChunk = ({ offset, chunk, total }: SnapshotChunk): boolean => offset + chunk.length >= total;

/** The follower has acknowledged the entry since, or the leader has moved on to another probe or a snapshot. */
const isRejectionOutdated = (prevIndex: number, { state, match, next }: FollowerView): boolean =>
  prevIndex <= match || state === 'snapshot' || (state === 'probe' && prevIndex !== next - 1);

/** Every reply in the leader's term counts for CheckQuorum and for reads, even an outdated one. */
const hasNotedContact = (follower: FollowerView | undefined, round: number): follower is FollowerView =>
  follower?.active === true && follower.ackedRound >= round;

function findUncountedAck(index: number, { match }: FollowerView): string | null {
  return match < index ? `kept the match index ${match}` : null;
}

export const APPEND: Duty<AppendEntries, AppendEntriesReply> = {
  describe: ({ prevIndex, entries: { length } }) =>
    length === 0 ? `heartbeat after entry ${prevIndex}` : `append up to entry ${prevIndex + length}`,
  reasonsToIgnore: [],
  findMissingEffect({ message: { prevIndex, entries, commit }, from, view }) {
    if (view.leader !== from) return 'did not follow that leader';
    const last = entries.at(-1);
    if (last !== undefined && last.index > view.baseIndex && view.termAt(last.index) !== last.term)
      return `did not store entry ${last.index}`;
    const committed = Math.min(commit, prevIndex + entries.length);
    return view.commit < committed ? `did not raise its commit index from ${view.commit} to ${committed}` : null;
  },
  reply: {
    type: 'append-reply',
    reasonsToRefuse: [isOfEarlierTerm, lacksPreviousEntry],
    answers: (reply, request) =>
      reply.prevIndex === request.prevIndex && (reply.term > request.term || reply.round === request.round),
    accepts: ({ accepted, index }, { prevIndex, entries }) => accepted && index >= prevIndex + entries.length,
  },
};

export const APPEND_REPLY: Duty<AppendEntriesReply> = {
  describe: ({ accepted, index, prevIndex }) =>
    accepted ? `acknowledgement of entry ${index}` : `rejection of the entries after ${prevIndex}`,
  reasonsToIgnore: [isOfAnotherTerm, isNotLeader, isFromNonMember],
  findMissingEffect({ message: { accepted, index, prevIndex, round }, from, receiver }) {
    const follower = receiver.backlog.raft.followers.get(from);
    if (!hasNotedContact(follower, round)) return `did not count it as a reply to round ${round}`;
    // Acting on a rejection outdates it, too.
    if (!accepted) return isRejectionOutdated(prevIndex, follower) ? null : `kept the next index ${follower.next}`;
    if (follower.state === 'probe' && index === follower.match) return 'kept probing';
    return findUncountedAck(index, follower);
  },
};

/** A node that has no need of a snapshot must acknowledge it, so that the leader goes on with entries. */
export const SNAPSHOT: Duty<SnapshotChunk, SnapshotReply> = {
  describe: ({ index, offset }) => `chunk at offset ${offset} of the snapshot up to entry ${index}`,
  reasonsToIgnore: [],
  findMissingEffect({ message, from, view }) {
    if (view.leader !== from) return 'did not follow that leader';
    return isLastChunk(message) && view.commit < message.index ? 'did not install the complete snapshot' : null;
  },
  reply: {
    type: 'snapshot-reply',
    reasonsToRefuse: [isOfEarlierTerm, lacksPreviousChunk],
    answers: (reply, chunk) => reply.index === chunk.index && reply.offset === chunk.offset,
    accepts: ({ match, next }, { index, offset, total }) => match >= index || (next > offset && next < total),
  },
};

export const SNAPSHOT_REPLY: Duty<SnapshotReply> = {
  describe: ({ index, offset }) => `reply to offset ${offset} of the snapshot up to entry ${index}`,
  reasonsToIgnore: [isOfAnotherTerm, isNotLeader, isFromNonMember],
  findMissingEffect({ message: { index, offset, next, match, round }, from, receiver, sentBack }) {
    const follower = receiver.backlog.raft.followers.get(from);
    if (!hasNotedContact(follower, round)) return `did not count it as a reply to round ${round}`;
    const { transfer } = follower;
    if (transfer !== null && transfer.snapshot.index <= match) return 'kept sending the snapshot';
    if (match > 0) return findUncountedAck(match, follower);
    const isAwaited = transfer?.snapshot.index === index && transfer.offset === offset && transfer.outstanding;
    return isAwaited && !sentBack.some(({ type }) => type === 'snapshot') ? `did not go on at offset ${next}` : null;
  },
};
