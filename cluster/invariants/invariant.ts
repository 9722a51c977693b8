/** The interface of an invariant, and the cluster-wide context that all invariants share. */

import type { RaftGroup } from '../../world/raft-rules/rule.ts';
import type { OpenRequest } from '../../world/simulator/node.ts';
import type { Message } from '../raft/messages.ts';
import type { NodeId, PeerFrame } from '../raft/types.ts';
import type { ClientResponse } from '../replica/client-protocol.ts';
import type { RaftProtocol } from '../replica/host.ts';
import type { Observed } from './observed.ts';

/** The message that a node has just handled. */
export interface Heard {
  readonly from: NodeId;
  readonly frame: PeerFrame;
}

export type FrameHook = 'hears' | 'heard' | 'sent';

/**
 * One invariant: hooks that the checker calls after an event that could break it. In each hook, the node's `view` is
 * its current state and its mirror the previous one. `cause`: the triggering message; null for a timer, client or disk
 * event.
 */
export interface Invariant {
  /**
   * Limits `hears`, `heard` and `sent` to these frame types, which saves most calls. By default they see all frames.
   */
  readonly frames?: { readonly [hook in FrameHook]?: readonly Message['type'][] };
  /** The node has been restored from its disk; `node.durable` still shows the state before the restart. */
  started?(node: Observed): void;
  /** The node is about to handle a message. */
  hears?(node: Observed, from: Observed, frame: PeerFrame, sentAt: number): void;
  /** The node has handled a message. Called before the hooks for the resulting changes. */
  heard?(node: Observed, from: NodeId, frame: PeerFrame): void;
  /** The log differs from the mirror from index `from` on. */
  logChanged?(node: Observed, from: number, cause: Heard | null): void;
  becameLeader?(node: Observed): void;
  /** The commit index has risen since the previous event. */
  committed?(node: Observed, from: number, cause: Heard | null): void;
  /** The applied index changed, or the node has started. */
  applied?(node: Observed): void;
  /** Term, vote, role, log, membership, commit, applied or snapshot index differ from the mirror. */
  changed?(node: Observed, cause: Heard | null): void;
  /** Term, vote, role or membership differ from the mirror. */
  statusChanged?(node: Observed, cause: Heard | null): void;
  /** A leader has handled a message: its record of follower progress may have changed. */
  leaderHeard?(node: Observed): void;
  /** The node is sending a frame, possibly in the middle of an event. `cause` is the message being handled, if any. */
  sent?(node: Observed, to: NodeId, frame: PeerFrame, cause: Heard | null): void;
  responded?(node: Observed, request: OpenRequest<RaftProtocol>, response: ClientResponse): void;
  /** The node has handled any event. Called last, when the mirror is up to date. */
  afterEvent?(node: Observed): void;
  /** The node is stopping, for any reason. If it exited on its own, `node.lastExit` says why. */
  ended?(node: Observed): void;
}

export interface Shared extends RaftGroup {
  readonly nodes: readonly Observed[];
  find(id: NodeId): Observed | undefined;
}
