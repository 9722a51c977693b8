/**
 * A node needs a reason to refuse a message of a peer, whether it says no, drops the message or leaves it without
 * effect. The clients' history rarely shows a wrong refusal, because a retry or the next election ends the stall.
 *
 * - justified refusal: without a reason, a request takes effect and its reply says yes;
 * - ignored message: without a reason, any other message takes effect, and even a refused request gets a reply.
 */

import type { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { RaftMessage } from '../../raft/messages.ts';
import type { RaftNodeId } from '../../raft/types.ts';
import type { RaftProtocol } from '../../replica/host.ts';
import type { Invariant, InvariantContext } from '../invariant.ts';
import type { ObservedReplica } from '../observed-replica.ts';
import { TimerBounds } from '../timers/bounds.ts';
import type { Delivery, Duty } from './duty.ts';
import { PRE_VOTE, PRE_VOTE_REPLY, REMOVED, TIMEOUT_NOW, VOTE, VOTE_REPLY } from './elections.ts';
import { PeerTraffic } from './peer-traffic.ts';
import { READ, READ_REPLY } from './reads.ts';
import { APPEND, APPEND_REPLY, SNAPSHOT, SNAPSHOT_REPLY } from './replication.ts';

const DUTIES: { readonly [Message in RaftMessage as Message['type']]: Duty<Message> } = {
  'pre-vote': PRE_VOTE,
  'pre-vote-reply': PRE_VOTE_REPLY,
  vote: VOTE,
  'vote-reply': VOTE_REPLY,
  append: APPEND,
  'append-reply': APPEND_REPLY,
  snapshot: SNAPSHOT,
  'snapshot-reply': SNAPSHOT_REPLY,
  'timeout-now': TIMEOUT_NOW,
  read: READ,
  'read-reply': READ_REPLY,
  removed: REMOVED,
};

const dutyFor = ({ type }: RaftMessage) => DUTIES[type] as Duty<RaftMessage>;

/** A request that still needs its reply. */
interface OwedReply {
  readonly message: RaftMessage;
  readonly from: RaftNodeId;
  readonly expected: NonNullable<Duty<RaftMessage>['reply']>;
  /** The receiver's term, which the reply must tell an outdated sender. */
  readonly term: number;
  readonly mayRefuse: boolean;
  /** A no is not reported at once, because it may answer a duplicate while the yes waits for the disk. */
  wasRefused: boolean;
}

interface Incarnation {
  readonly traffic: PeerTraffic;
  owed: OwedReply[];
}

export function justifiedRefusals(
  context: InvariantContext,
  _history: CommittedHistory,
  simulator: SimulatorState<RaftProtocol>,
): Invariant {
  const bounds = new TimerBounds(context, simulator);
  const incarnations: Incarnation[] = [];
  const incarnationOf = ({ node }: ObservedReplica) => incarnations[node.index] as Incarnation;
  let sentBack: RaftMessage[] = [];

  const report = (
    invariant: 'justified refusal' | 'ignored message',
    { id, view: { role, term } }: ObservedReplica,
    { message, from }: Delivery | OwedReply,
    lapse: string,
  ): void => {
    const what = `the ${dutyFor(message).describe(message)} that ${from} sent in term ${message.term}`;
    const summary = `${id}, a ${role} in term ${term}, received ${what}, and without a reason ${lapse}`;
    context.reportViolation(invariant, summary, [id, from], { term, role, frame: message.type });
  };

  const checkDelivery = (delivery: Delivery): void => {
    const { message, from, receiver, view } = delivery;
    const { reasonsToIgnore, findMissingEffect, reply: expected } = dutyFor(message);
    if (reasonsToIgnore.some((holds) => holds(delivery))) return;
    const mayRefuse = expected?.reasonsToRefuse.some((holds) => holds(delivery)) ?? false;
    const lapse = mayRefuse ? null : findMissingEffect(delivery);
    if (lapse !== null) report(expected ? 'justified refusal' : 'ignored message', receiver, delivery, lapse);
    else if (expected !== undefined) {
      const owed = { message, from, expected, term: view.term, mayRefuse, wasRefused: false };
      if (!sentBack.some((reply) => settle(owed, reply))) incarnationOf(receiver).owed.push(owed);
    }
  };

  return {
    frames: {
      sent: ['pre-vote-reply', 'vote-reply', 'append-reply', 'snapshot', 'snapshot-reply', 'read', 'read-reply'],
    },
    started(observed) {
      incarnations[observed.node.index] = { traffic: new PeerTraffic(observed, simulator, bounds), owed: [] };
    },
    beforeMessage() {
      if (sentBack.length > 0) sentBack = [];
    },
    sent(observed, to, frame, cause) {
      const message = frame as RaftMessage;
      const incarnation = incarnationOf(observed);
      incarnation.traffic.onSent(message);
      if (to === cause?.from) sentBack.push(message);
      if (incarnation.owed.length > 0)
        incarnation.owed = incarnation.owed.filter((owed) => owed.from !== to || !settle(owed, message));
    },
    afterMessage(receiver, from, frame) {
      // A node with an empty disk ignores all messages until the disk holds its identity.
      if (!receiver.node.hasReported) return;
      const message = frame as RaftMessage;
      const { traffic } = incarnationOf(receiver);
      traffic.onHandled(message);
      // A read of an earlier term overtakes those that wait for a batch, and may use up their room.
      if (message.type === 'read' && message.term < receiver.view.term) forgetReads(incarnationOf(receiver));
      checkDelivery({ message, from, receiver, view: receiver.view, traffic, sentBack });
    },
    // A leader that steps down drops its followers' reads, and a change of members may remove the nodes that asked.
    statusChanged(observed) {
      if (observed.role === 'leader') forgetReads(incarnationOf(observed));
    },
    afterEvent(observed) {
      const { owed } = incarnationOf(observed);
      const { backlog } = observed;
      // A reply may wait for the disk. That to a read may also wait for the next batch, or for a quorum's confirmation.
      if (owed.length === 0 || backlog.awaitsDisk) return;
      const hasReads = backlog.unbatchedReads.length > 0 || backlog.raft.leaderReads > 0;
      const overdue = owed.find(({ message }) => message.type !== 'read' || !hasReads);
      if (overdue === undefined) return;
      owed.splice(owed.indexOf(overdue), 1);
      if (overdue.wasRefused) report('justified refusal', observed, overdue, 'said no');
      else report('ignored message', observed, overdue, 'never replied');
    },
  };
}

function forgetReads(incarnation: Incarnation): void {
  incarnation.owed = incarnation.owed.filter(({ message }) => message.type !== 'read');
}

/** Returns true if this is the reply that is owed. Notes a refusal. */
function settle(owed: OwedReply, reply: RaftMessage): boolean {
  const { expected, message } = owed;
  if (reply.type !== expected.type || reply.term < owed.term || !expected.answers(reply, message)) return false;
  if (owed.mayRefuse || expected.accepts(reply, message)) return true;
  owed.wasRefused = true;
  return false;
}
