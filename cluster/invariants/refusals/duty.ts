/** What a node must do with one type of message, and the reasons that excuse it. */

import type { RaftMessage } from '../../raft/messages.ts';
import type { RaftView } from '../../raft/raft.ts';
import type { RaftNodeId } from '../../raft/types.ts';
import type { ObservedReplica } from '../observed-replica.ts';
import { isMember } from '../quorum.ts';
import type { PeerTraffic } from './peer-traffic.ts';

/**
 * A message that a node has just handled. Expired timers run first in the same event, and may change the node's role.
 * So duties mostly read the state after the event, which a refused message has left as it was.
 */
export interface Delivery<Message extends RaftMessage = RaftMessage> {
  readonly message: Message;
  readonly from: RaftNodeId;
  /** Its fields, such as `role` and `term`, are from before the event. */
  readonly receiver: ObservedReplica;
  /** The receiver's state after the event. */
  readonly view: RaftView;
  readonly traffic: PeerTraffic;
  /** What the receiver has sent back during the event. */
  readonly sentBack: readonly RaftMessage[];
}

type Reason<Message extends RaftMessage> = (delivery: Delivery<Message>) => boolean;

export interface Duty<Message extends RaftMessage, Reply extends RaftMessage = RaftMessage> {
  /** Any of these lets the receiver drop the message in silence. */
  readonly reasonsToIgnore: readonly Reason<Message>[];
  /** Names the message, with its numbers. */
  describe(message: Message): string;
  /** Says how the receiver's state shows that it has not acted on the message, or returns null if it has. */
  findMissingEffect(delivery: Delivery<Message>): string | null;
  /** Only requests have this. */
  readonly reply?: {
    readonly type: Reply['type'];
    /** Any of these lets the receiver say no. */
    readonly reasonsToRefuse: readonly Reason<Message>[];
    /** Whether the reply belongs to this request. */
    answers(reply: Reply, request: Message): boolean;
    /** Whether it says yes. */
    accepts(reply: Reply, request: Message): boolean;
  };
}

export const isOfEarlierTerm = ({ message, view }: Delivery): boolean => message.term < view.term;

/** The invariant "higher term followed" judges whether the receiver had to adopt a higher one. */
export const isOfAnotherTerm = ({ message, view }: Delivery): boolean => message.term !== view.term;

export const isNotLeader = ({ view }: Delivery): boolean => view.role !== 'leader';

export const isFromNonMember = ({ view, from }: Delivery): boolean => !isMember(view.membership, from);
