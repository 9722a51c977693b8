/**
 * The interface of an invariant of the built-in Raft cluster, and the cluster-wide context that all invariants share.
 * InvariantChecker (checker.ts) calls the hooks in the simulator. A frame is a message between nodes.
 */

import type { RaftGroup } from '../../world/raft-rules/rule.ts';
import type { OpenRequest } from '../../world/simulator/node.ts';
import type { RaftMessage } from '../raft/messages.ts';
import type { RaftFrame, RaftNodeId } from '../raft/types.ts';
import type { ClientResponse } from '../replica/client-protocol.ts';
import type { RaftProtocol } from '../replica/host.ts';
import type { ObservedReplica } from './observed-replica.ts';

/** The message that a node has just handled. */
export interface ReceivedMessage {
  readonly from: RaftNodeId;
  readonly frame: RaftFrame;
}

export type FrameHook = 'beforeMessage' | 'afterMessage' | 'sent';

/**
 * One invariant: hooks that the checker calls after an event that could break it. In each hook, the node's `view` is
 * its current state, and its other fields are a copy from before the event. `cause` is the triggering message, or null
 * for a timer, client or disk event.
 */
export interface Invariant {
  /**
   * Limits `beforeMessage`, `afterMessage` and `sent` to these frame types, which saves most calls. By default they see
   * all frames.
   */
  readonly frames?: { readonly [hook in FrameHook]?: readonly RaftMessage['type'][] };
  /** The node has been restored from its disk; `node.durable` still shows the state before the restart. */
  started?(node: ObservedReplica): void;
  /** The node is about to handle a message. */
  beforeMessage?(node: ObservedReplica, from: ObservedReplica, frame: RaftFrame, sentAt: number): void;
  /** The node has handled a message. Called before the hooks for the resulting changes. */
  afterMessage?(node: ObservedReplica, from: RaftNodeId, frame: RaftFrame): void;
  /** The event changed the log from index `from` on. */
  logChanged?(node: ObservedReplica, from: number, cause: ReceivedMessage | null): void;
  becameLeader?(node: ObservedReplica): void;
  /** The commit index has risen since the previous event. */
  committed?(node: ObservedReplica, from: number, cause: ReceivedMessage | null): void;
  /** The applied index changed, or the node has started. */
  applied?(node: ObservedReplica): void;
  /** The event changed the term, vote, role, log, membership, or the commit, applied or snapshot index. */
  changed?(node: ObservedReplica, cause: ReceivedMessage | null): void;
  /** The event changed the term, vote, role or membership. */
  statusChanged?(node: ObservedReplica, cause: ReceivedMessage | null): void;
  /** A leader has handled a message: its record of follower progress may have changed. */
  afterLeaderMessage?(node: ObservedReplica): void;
  /** The node is sending a frame, possibly in the middle of an event. `cause` is the message being handled, if any. */
  sent?(node: ObservedReplica, to: RaftNodeId, frame: RaftFrame, cause: ReceivedMessage | null): void;
  /** The node is responding to a client. */
  responded?(
    node: ObservedReplica,
    request: OpenRequest<RaftProtocol>,
    response: ClientResponse,
    cause: ReceivedMessage | null,
  ): void;
  /** The node has handled any event. Called last, when the copy of its state has been updated. */
  afterEvent?(node: ObservedReplica): void;
  /** Like `afterEvent`, but only for a node that now leads, or only for one that does not. This saves calls. */
  afterLeaderEvent?(node: ObservedReplica, cause: ReceivedMessage | null): void;
  afterNonLeaderEvent?(node: ObservedReplica, cause: ReceivedMessage | null): void;
  /** The node is stopping, for any reason. If it exited on its own, `node.lastExit` says why. */
  ended?(node: ObservedReplica): void;
}

export interface InvariantContext extends RaftGroup {
  readonly nodes: readonly ObservedReplica[];
  find(id: RaftNodeId): ObservedReplica | undefined;
}
