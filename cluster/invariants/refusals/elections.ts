/**
 * The duties for the messages of elections and removals (Raft paper, figure 2; dissertation, sections 3.10, 4.2.3 and
 * 9.6). A node votes even if its membership has no vote for itself or the candidate, because it may be out of date
 * (dissertation, section 4.1).
 */

import type {
  PreVote,
  PreVoteReply,
  RemovalNotice,
  RequestVote,
  RequestVoteReply,
  TimeoutNow,
} from '../../raft/messages.ts';
import { isUpToDate } from '../preconditions/election.ts';
import { isQuorum, isVoter } from '../quorum.ts';
import { type Delivery, type Duty, isFromNonMember, isOfAnotherTerm, isOfEarlierTerm } from './duty.ts';

const hasNewerLog = ({ message, view }: Delivery<PreVote | RequestVote>): boolean => !isUpToDate(message, view);

const hasNotJoined = ({ view }: Delivery): boolean => view.membership.voters.length === 0;

const mayHaveLeader = ({ view, traffic }: Delivery): boolean => view.role === 'leader' || !traffic.hasLostLeader();

/** It may get a removal notice in place of a reply. */
const isFromRemovedNode = (delivery: Delivery<PreVote | RequestVote>): boolean =>
  isFromNonMember(delivery) && hasNewerLog(delivery);

const wouldDisruptLeader = (delivery: Delivery<RequestVote>): boolean =>
  delivery.message.term > delivery.view.term && !delivery.message.transfer && mayHaveLeader(delivery);

function hasVotedForAnother({ message, from, receiver, view }: Delivery<RequestVote>): boolean {
  if (message.term === receiver.term) return receiver.vote !== null && receiver.vote !== from;
  // Its own timer may have begun a campaign in this event.
  return message.term === view.term && view.role === 'candidate';
}

const isForPastTerm = ({ message, view }: Delivery<PreVote>): boolean => message.forTerm <= view.term;

const isForEndedPreVote = ({ message, view }: Delivery<PreVoteReply>): boolean =>
  view.role !== 'pre-candidate' || message.forTerm !== view.term + 1;

const isNotCandidate = ({ view }: Delivery): boolean => view.role !== 'candidate';

const isFromNonVoter = ({ view, from }: Delivery): boolean => !isVoter(view.membership, from);

const isNotVoter = ({ view }: Delivery): boolean => !isVoter(view.membership, view.id);

const isNotFromLeader = ({ view, from }: Delivery): boolean => view.leader !== from;

function hasNewerMembership({ message: { index, indexTerm }, view }: Delivery<RemovalNotice>): boolean {
  // The term of a compacted entry is at most that of the log's base.
  const ownTerm = view.termAt(view.membershipIndex) ?? view.baseTerm;
  return ownTerm > indexTerm || (ownTerm === indexTerm && view.membershipIndex > index);
}

function findUncountedVote({ message, from, receiver }: Delivery<PreVoteReply | RequestVoteReply>): string | null {
  const counted = receiver.backlog.raft.votes.get(from);
  return counted === true || counted === message.granted ? null : 'did not count it';
}

function findMissingCampaign({ receiver, view }: Delivery): string | null {
  const hasWon = isQuorum(view.membership, (voter) => receiver.backlog.raft.votes.get(voter) === true);
  return hasWon ? 'did not campaign with a majority' : null;
}

export const PRE_VOTE: Duty<PreVote, PreVoteReply> = {
  describe: ({ lastIndex, lastTerm }) => `request for a pre-vote (last entry ${lastIndex} of term ${lastTerm})`,
  reasonsToIgnore: [isFromRemovedNode],
  findMissingEffect: () => null,
  reply: {
    type: 'pre-vote-reply',
    reasonsToRefuse: [isForPastTerm, hasNewerLog, hasNotJoined, mayHaveLeader],
    answers: (reply, request) => reply.forTerm === request.forTerm,
    accepts: ({ granted }) => granted,
  },
};

export const PRE_VOTE_REPLY: Duty<PreVoteReply> = {
  describe: ({ granted, forTerm }) => `${granted ? 'granted' : 'refused'} pre-vote for term ${forTerm}`,
  reasonsToIgnore: [isForEndedPreVote, isFromNonVoter],
  findMissingEffect: (delivery) => findUncountedVote(delivery) ?? findMissingCampaign(delivery),
};

export const VOTE: Duty<RequestVote, RequestVoteReply> = {
  describe: ({ lastIndex, lastTerm }) => `request for a vote (last entry ${lastIndex} of term ${lastTerm})`,
  reasonsToIgnore: [isFromRemovedNode, wouldDisruptLeader],
  findMissingEffect: ({ message, from, view }) =>
    view.term === message.term && view.vote === from ? null : 'withheld its vote',
  reply: {
    type: 'vote-reply',
    reasonsToRefuse: [isOfEarlierTerm, hasNewerLog, hasNotJoined, hasVotedForAnother],
    answers: (reply, request) => reply.term >= request.term,
    accepts: ({ granted }) => granted,
  },
};

/** The invariant "election won" checks that enough votes make a leader. */
export const VOTE_REPLY: Duty<RequestVoteReply> = {
  describe: ({ granted }) => `${granted ? 'granted' : 'refused'} vote`,
  reasonsToIgnore: [isOfAnotherTerm, isNotCandidate, isFromNonVoter],
  findMissingEffect: findUncountedVote,
};

export const TIMEOUT_NOW: Duty<TimeoutNow> = {
  describe: () => 'order to take over',
  reasonsToIgnore: [isOfAnotherTerm, isNotFromLeader, isNotVoter],
  // A node that obeys is in the next term.
  findMissingEffect: () => 'did not become a candidate',
};

export const REMOVED: Duty<RemovalNotice> = {
  describe: ({ index, indexTerm }) => `notice of its removal in entry ${index} of term ${indexTerm}`,
  reasonsToIgnore: [hasNewerMembership],
  // A node that obeys has halted, and is not checked.
  findMissingEffect: () => 'kept running',
};
