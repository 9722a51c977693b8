/** The shape of an invariant, and what all of them share: what the cluster as a whole has done so far. */

import type { Json } from '../../../history/operation.ts';
import type { Message } from '../../raft/messages.ts';
import type { NodeId, PeerFrame } from '../../raft/types.ts';
import type { ClientResponse } from '../../replica/client-protocol.ts';
import type { OpenRequest } from '../node.ts';
import type { Observed } from './observed.ts';

/** The message that a node has just handled. */
export interface Heard {
  readonly from: NodeId;
  readonly frame: PeerFrame;
}

export type FrameHook = 'hears' | 'heard' | 'sent';

/**
 * One invariant: hooks that the checker calls after an event that could break it. In all of them the node's `view` is the present
 * and its mirror still the past. `cause`: the message that the event was about; null if it was a timer, a client or the disk.
 */
export interface Invariant {
  /** As in the Raft paper, figure 3, where it is listed there. */
  readonly name: string;
  /** The types of frames that `hears`, `heard` and `sent` are called for; by default all. Most frames concern few invariants. */
  readonly frames?: { readonly [hook in FrameHook]?: readonly Message['type'][] };
  /** The node has been restored from its disk; its durable state is still what it was before. */
  started?(node: Observed): void;
  /** The node is about to handle a message. */
  hears?(node: Observed, from: Observed, frame: PeerFrame, sentAt: number): void;
  /** The node has handled a message. Called before the hooks for what changed by it. */
  heard?(node: Observed, from: NodeId, frame: PeerFrame): void;
  /** The log differs from the mirror from index `from` on. */
  logChanged?(node: Observed, from: number, cause: Heard | null): void;
  becameLeader?(node: Observed): void;
  /** The commit index rose from the mirror's. */
  committed?(node: Observed, from: number, cause: Heard | null): void;
  /** The applied index changed, or the node has started. */
  applied?(node: Observed): void;
  /** Term, vote, role, log, membership, commit, applied or snapshot index differ from the mirror. */
  changed?(node: Observed, cause: Heard | null): void;
  /** Term, vote, role or membership differ from the mirror. */
  statusChanged?(node: Observed, cause: Heard | null): void;
  /** A leader has handled a message: what it knows of its followers may have changed. */
  leaderHeard?(node: Observed): void;
  /** A frame leaves a node; the view may be in the midst of an event. `cause`: the message that the node is handling, if any. */
  sent?(node: Observed, to: NodeId, frame: PeerFrame, cause: Heard | null): void;
  responded?(node: Observed, request: OpenRequest, response: ClientResponse): void;
  /** The node's life ends, by whatever; `node.lastExit` tells where it ended by itself. */
  ended?(node: Observed): void;
}

export interface Shared {
  /** Virtual nanoseconds. */
  readonly now: number;
  readonly nodes: readonly Observed[];
  find(id: NodeId): Observed | undefined;
  /** Reports that the invariant does not hold. Called any number of times; the first counts. */
  broken(invariant: string, summary: string, nodes: readonly NodeId[], facts: { readonly [name: string]: Json }): void;
}
