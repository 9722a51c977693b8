/**
 * The states that a node must leave, and how soon. None needs a message in order to end, so the bounds hold whatever
 * the network does. What does need one is checked in catching-up.ts and leadership.ts.
 */

import type { OpenRequest } from '../../world/simulator/node.ts';
import type { RaftView } from '../raft/raft.ts';
import type { ClientRequest } from '../replica/client-protocol.ts';
import type { RaftProtocol } from '../replica/host.ts';
import type { Backlog } from '../replica/replica.ts';

/** A node between two events. */
export interface NodeState {
  readonly view: RaftView;
  readonly backlog: Backlog;
  /** As the world counts them, oldest first. */
  readonly unanswered: readonly OpenRequest<RaftProtocol>[];
  readonly isDiskIdle: boolean;
  readonly logSegments: number;
}

export interface TransientState {
  readonly invariant: 'stuck change' | 'forgotten requests' | 'stuck queue' | 'leak';
  /** Follows the node's name in a sentence. */
  readonly what: string;
  /** How many election timeouts it may last; 0 if it must end within the event in which it began. */
  readonly timeouts: number;
  /** False or undefined outside the state. Any other value names this occurrence: a new value restarts the time. */
  readonly occurrence: (node: NodeState) => unknown;
}

type Request = { readonly request: ClientRequest };
const isRead = ({ request }: Request): boolean => request.kind === 'read';
const isWrite = ({ request }: Request): boolean => request.kind === 'command' || request.kind === 'open-session';
const isAdmin = ({ request }: Request): boolean => request.kind === 'admin';
const isCompact = ({ request }: Request): boolean => request.kind === 'admin' && request.request.admin === 'compact';

/** Whether the node leads, and has committed its membership and an entry of its own term. */
export const isSettledLeader = (view: RaftView): boolean =>
  view.role === 'leader' && view.termAt(view.commit) === view.term && view.membershipIndex <= view.commit;

const CHANGES: readonly Omit<TransientState, 'invariant'>[] = [
  {
    what: 'neither finishes nor aborts a leadership transfer',
    timeouts: 2,
    occurrence: ({ view, backlog: { raft } }) => raft.transferTo !== null && `${view.term} ${raft.transferTo}`,
  },
  {
    what: 'keeps waiting for new voters to catch up',
    timeouts: 32,
    occurrence: ({ backlog }) => backlog.raft.catchUp ?? false,
  },
  {
    what: 'keeps notifying removed nodes',
    timeouts: 7,
    occurrence: ({ view, backlog }) =>
      backlog.raft.departed > 0 && isSettledLeader(view) && `${view.term} ${view.membershipIndex}`,
  },
];

const REQUESTS: readonly Omit<TransientState, 'invariant'>[] = [
  {
    // A read may wait ten timeouts each for the round before its own, for its own, and for the state machine.
    what: 'leaves a read without an answer',
    timeouts: 32,
    occurrence: ({ unanswered }) => unanswered.find(isRead),
  },
  {
    what: 'leaves an admin request without an answer',
    timeouts: 12,
    occurrence: ({ unanswered }) => unanswered.find((open) => isAdmin(open) && !isCompact(open)),
  },
  {
    what: 'leaves a request to compact without an answer, although its disk is idle',
    timeouts: 1,
    occurrence: ({ unanswered, isDiskIdle }) => isDiskIdle && unanswered.find(isCompact),
  },
  {
    what: 'leaves a command without an answer, although it has nothing left to commit',
    timeouts: 1,
    occurrence: ({ view, unanswered, isDiskIdle }) =>
      isDiskIdle && (view.role !== 'leader' || view.applied === view.lastIndex) && unanswered.find(isWrite),
  },
];

const QUEUES: readonly Omit<TransientState, 'invariant'>[] = [
  {
    what: 'keeps the read of a follower waiting for a batch',
    timeouts: 1,
    occurrence: ({ backlog }) => backlog.unbatchedRead,
  },
  {
    what: 'lets reads wait, although no round of confirmation is under way',
    timeouts: 0,
    occurrence: ({ view, backlog: { raft } }) =>
      raft.waitingReads > 0 && raft.waitingReads === raft.leaderReads && isSettledLeader(view),
  },
  {
    what: 'lets a read wait for an entry that it has applied',
    timeouts: 0,
    occurrence: ({ view, backlog }) => backlog.awaitedIndex <= view.applied,
  },
  {
    what: 'leaves messages or finished reads in its outbox',
    timeouts: 0,
    occurrence: ({ backlog }) => backlog.raft.outbox > 0,
  },
  {
    what: 'waits for its disk, which is idle',
    timeouts: 0,
    occurrence: ({ backlog, isDiskIdle }) => isDiskIdle && backlog.awaitsDisk,
  },
  {
    what: 'has entries that it does not count as durable, although its disk is idle',
    timeouts: 1,
    occurrence: ({ view, isDiskIdle }) =>
      isDiskIdle && view.durableIndex < view.lastIndex && `${view.term} ${view.durableIndex}`,
  },
  {
    what: 'does not apply its committed entries',
    timeouts: 1,
    occurrence: ({ view, isDiskIdle }) => isDiskIdle && view.applied < view.commit && view.applied,
  },
];

const LEAKS: readonly Omit<TransientState, 'invariant'>[] = [
  {
    what: 'has a count of pending requests that differs from the number that it has not answered',
    timeouts: 0,
    occurrence: ({ backlog, unanswered }) => backlog.pending !== unanswered.filter((open) => !isAdmin(open)).length,
  },
  {
    what: 'has a count of forwarded reads that does not fit the reads that wait',
    timeouts: 0,
    occurrence: ({ backlog: { raft }, unanswered }) =>
      !(raft.forwardedReads >= 0 && raft.forwardedReads <= unanswered.filter(isRead).length),
  },
  {
    what: 'still holds the reads that it took as leader',
    timeouts: 0,
    occurrence: ({ view, backlog }) => view.role !== 'leader' && backlog.raft.leaderReads > 0,
  },
  {
    what: 'counts more messages in flight to a follower than it has unacknowledged entries',
    timeouts: 0,
    occurrence: ({ backlog }) =>
      [...backlog.raft.followers.values()].some(
        ({ inflight, next, match }) => inflight > 0 && inflight >= next - match,
      ),
  },
  {
    what: 'still replicates to a node that is no member',
    timeouts: 0,
    occurrence: ({ view: { progress, membership } }) => {
      const members = [...membership.voters, ...(membership.outgoing ?? []), ...membership.learners];
      return [...progress.keys()].some((node) => !members.includes(node));
    },
  },
  {
    what: 'keeps part of a snapshot that it no longer needs',
    timeouts: 1,
    occurrence: ({ view, backlog: { raft } }) =>
      raft.incomingIndex !== null && raft.incomingIndex <= view.commit && raft.incomingIndex,
  },
  {
    what: 'keeps a segment of its log that a newer one has replaced',
    timeouts: 0,
    occurrence: ({ logSegments, isDiskIdle }) => isDiskIdle && logSegments > 1,
  },
];

export const TRANSIENT_STATES: readonly TransientState[] = (
  [
    ['stuck change', CHANGES],
    ['forgotten requests', REQUESTS],
    ['stuck queue', QUEUES],
    ['leak', LEAKS],
  ] as const
).flatMap(([invariant, states]) => states.map((state) => ({ invariant, ...state })));
