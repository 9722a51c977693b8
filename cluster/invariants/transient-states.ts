/**
 * The transient states that a replica of the built-in cluster must leave, and how soon. transient-states-end.ts samples
 * each simulated node against this table. No state needs a message in order to end, so the bounds hold whatever the
 * network does. Progress that does need messages is checked in catching-up.ts and leadership.ts.
 */

import type { OpenRequest } from '../../world/simulator/node.ts';
import type { RaftView } from '../raft/raft.ts';
import type { ClientRequest } from '../replica/client-protocol.ts';
import type { RaftProtocol } from '../replica/host.ts';
import type { ReplicaBacklog } from '../replica/replica.ts';

/** A node between two events. */
export interface ReplicaSample {
  readonly view: RaftView;
  readonly backlog: ReplicaBacklog;
  /** The client requests without a response, oldest first. The simulator tracks them, independently of the replica. */
  readonly unanswered: readonly OpenRequest<RaftProtocol>[];
  readonly isDiskIdle: boolean;
  readonly logSegments: number;
}

export interface TransientState {
  readonly invariant: 'stuck change' | 'forgotten requests' | 'stuck queue' | 'leak';
  /** Follows the node's name in a sentence. */
  readonly description: string | ((node: ReplicaSample) => string);
  /** How many election timeouts it may last; 0 if it must end within the event in which it began. */
  readonly timeoutsMax: number;
  /**
   * Returns false or undefined if the node is not in this state. Any other value identifies this occurrence of the
   * state, such as the waiting request: when the value changes, the time limit starts again.
   */
  readonly occurrence: (node: ReplicaSample) => unknown;
}

type Request = { readonly request: ClientRequest };
const isRead = ({ request }: Request): boolean => request.kind === 'read';
const isWrite = ({ request }: Request): boolean => request.kind === 'command' || request.kind === 'open-session';
const isAdmin = ({ request }: Request): boolean => request.kind === 'admin';
const isCompact = ({ request }: Request): boolean => request.kind === 'admin' && request.request.admin === 'compact';

/** Whether the node leads, and has committed its membership and an entry of its own term. */
export const isSettledLeader = (view: RaftView): boolean =>
  view.role === 'leader' && view.termAt(view.commit) === view.term && view.membershipIndex <= view.commit;

const STUCK_CHANGES: readonly Omit<TransientState, 'invariant'>[] = [
  {
    description: 'neither finishes nor aborts a leadership transfer',
    timeoutsMax: 2,
    occurrence: ({ view, backlog: { raft } }) => raft.transferTo !== null && `${view.term} ${raft.transferTo}`,
  },
  {
    description: 'keeps waiting for new voters to catch up',
    timeoutsMax: 32,
    occurrence: ({ backlog }) => backlog.raft.catchUp ?? false,
  },
  {
    description: 'keeps notifying removed nodes',
    timeoutsMax: 7,
    occurrence: ({ view, backlog }) =>
      backlog.raft.departed > 0 && isSettledLeader(view) && `${view.term} ${view.membershipIndex}`,
  },
];

const FORGOTTEN_REQUESTS: readonly Omit<TransientState, 'invariant'>[] = [
  {
    // A read may wait ten timeouts each for the round before its own, for its own, and for the state machine.
    description: 'leaves a read without an answer',
    timeoutsMax: 32,
    occurrence: ({ unanswered }) => unanswered.find(isRead),
  },
  {
    description: 'leaves an admin request without an answer',
    timeoutsMax: 12,
    occurrence: ({ unanswered }) => unanswered.find((open) => isAdmin(open) && !isCompact(open)),
  },
  {
    description: 'leaves a request to compact without an answer, although its disk is idle',
    timeoutsMax: 1,
    occurrence: ({ unanswered, isDiskIdle }) => isDiskIdle && unanswered.find(isCompact),
  },
  {
    description: 'leaves a command without an answer, although it has nothing left to commit',
    timeoutsMax: 1,
    occurrence: ({ view, unanswered, isDiskIdle }) =>
      isDiskIdle && (view.role !== 'leader' || view.applied === view.lastIndex) && unanswered.find(isWrite),
  },
];

const STUCK_QUEUES: readonly Omit<TransientState, 'invariant'>[] = [
  {
    description: 'keeps the read of a follower waiting for a batch',
    timeoutsMax: 1,
    occurrence: ({ backlog }) => backlog.unbatchedReads[0],
  },
  {
    description: 'lets reads wait, although no round of confirmation is under way',
    timeoutsMax: 0,
    occurrence: ({ view, backlog: { raft } }) =>
      raft.waitingReads > 0 && raft.waitingReads === raft.leaderReads && isSettledLeader(view),
  },
  {
    description: ({ view, backlog }) =>
      `lets a read wait for entry ${backlog.awaitedIndex}, although it has applied up to ${view.applied}`,
    timeoutsMax: 0,
    occurrence: ({ view, backlog }) => backlog.awaitedIndex <= view.applied,
  },
  {
    description: 'leaves messages or finished reads in its outbox',
    timeoutsMax: 0,
    occurrence: ({ backlog }) => backlog.raft.outbox > 0,
  },
  {
    description: 'waits for its disk, which is idle',
    timeoutsMax: 0,
    occurrence: ({ backlog, isDiskIdle }) => isDiskIdle && backlog.awaitsDisk,
  },
  {
    description: ({ view }) =>
      `does not count entries ${view.durableIndex + 1} to ${view.lastIndex} as durable, although its disk is idle`,
    timeoutsMax: 1,
    occurrence: ({ view, isDiskIdle }) =>
      isDiskIdle && view.durableIndex < view.lastIndex && `${view.term} ${view.durableIndex}`,
  },
  {
    description: ({ view }) => `does not apply its committed entries ${view.applied + 1} to ${view.commit}`,
    timeoutsMax: 1,
    occurrence: ({ view, isDiskIdle }) => isDiskIdle && view.applied < view.commit && view.applied,
  },
];

const LEAKS: readonly Omit<TransientState, 'invariant'>[] = [
  {
    description: ({ backlog, unanswered }) =>
      `counts its pending requests as ${backlog.pending}, but has ${unanswered.filter((open) => !isAdmin(open)).length} to answer`,
    timeoutsMax: 0,
    occurrence: ({ backlog, unanswered }) => backlog.pending !== unanswered.filter((open) => !isAdmin(open)).length,
  },
  {
    description: ({ backlog, unanswered }) =>
      `counts its forwarded reads as ${backlog.raft.forwardedReads}, but has ${unanswered.filter(isRead).length} to answer`,
    timeoutsMax: 0,
    occurrence: ({ backlog: { raft }, unanswered }) =>
      !(raft.forwardedReads >= 0 && raft.forwardedReads <= unanswered.filter(isRead).length),
  },
  {
    description: ({ backlog }) => `still holds ${backlog.raft.leaderReads} of the reads that it took as leader`,
    timeoutsMax: 0,
    occurrence: ({ view, backlog }) => view.role !== 'leader' && backlog.raft.leaderReads > 0,
  },
  {
    description: 'counts more messages in flight to a follower than it has unacknowledged entries',
    timeoutsMax: 0,
    occurrence: ({ backlog }) =>
      [...backlog.raft.followers.values()].some(
        ({ inflight, next, match }) => inflight > 0 && inflight >= next - match,
      ),
  },
  {
    description: 'still replicates to a node that is no member',
    timeoutsMax: 0,
    occurrence: ({ view: { progress, membership } }) => {
      const members = [...membership.voters, ...(membership.outgoing ?? []), ...membership.learners];
      return [...progress.keys()].some((node) => !members.includes(node));
    },
  },
  {
    description: 'keeps part of a snapshot that it no longer needs',
    timeoutsMax: 1,
    occurrence: ({ view, backlog: { raft } }) =>
      raft.incomingIndex !== null && raft.incomingIndex <= view.commit && raft.incomingIndex,
  },
  {
    description: 'keeps a segment of its log that a newer one has replaced',
    timeoutsMax: 0,
    occurrence: ({ logSegments, isDiskIdle }) => isDiskIdle && logSegments > 1,
  },
];

export const TRANSIENT_STATES: readonly TransientState[] = (
  [
    ['stuck change', STUCK_CHANGES],
    ['forgotten requests', FORGOTTEN_REQUESTS],
    ['stuck queue', STUCK_QUEUES],
    ['leak', LEAKS],
  ] as const
).flatMap(([invariant, states]) => states.map((state) => ({ invariant, ...state })));
