/** The duties for a follower's request for a read index, and for its reply (dissertation, section 6.4). */

import type { ReadReply, ReadRequest } from '../../raft/messages.ts';
import { type Delivery, type Duty, isFromNonMember, isNotLeader, isOfAnotherTerm, isOfEarlierTerm } from './duty.ts';

const mayBeOverloaded = ({ traffic }: Delivery): boolean => traffic.mayReachReadLimit();

const isForEarlierIncarnation = ({ message, traffic }: Delivery<ReadReply>): boolean => message.life !== traffic.life;

export const READ: Duty<ReadRequest, ReadReply> = {
  describe: ({ batch }) => `request ${batch} for a read index`,
  reasonsToIgnore: [],
  findMissingEffect: () => null,
  reply: {
    type: 'read-reply',
    reasonsToRefuse: [isOfEarlierTerm, isNotLeader, isFromNonMember, mayBeOverloaded],
    answers: (reply, request) => reply.life === request.life && reply.batch === request.batch,
    accepts: ({ index }) => index !== null,
  },
};

export const READ_REPLY: Duty<ReadReply> = {
  describe: ({ batch }) => `reply to request ${batch} for a read index`,
  reasonsToIgnore: [isOfAnotherTerm, isForEarlierIncarnation],
  findMissingEffect: ({ message, receiver }) =>
    receiver.backlog.raft.forwardedBatch === message.batch ? 'kept waiting for it' : null,
};
