/**
 * A hosted node is a set of event handlers that does all its I/O through a Host (host.ts), so that it runs both in the
 * simulator and as a process. Worlds read only the envelopes that are defined here; the rest of each message belongs to
 * the system.
 */

import type { Json } from '../history/operation.ts';
import type { NodeMistake } from '../history/trial-records.ts';
import type { NodeStatus } from './operator.ts';
import type { NodeId, World } from './world.ts';

/** A message between nodes. It is plain data, and may have further fields. */
export interface PeerFrame {
  readonly type: string;
  /** Orders messages by leadership, as in NodeStatus; 0 if the sender does not say. */
  readonly term: number;
  /** Content that is recorded. A frame's further fields are only summarized. */
  readonly message?: Json;
  /** In the simulator: a delay on top of the link's, during which later frames may overtake this one. */
  readonly delayNs?: number;
}

export interface NodeRequest {
  readonly kind: string;
  readonly id: number;
}

export type NodeResponse =
  | { readonly id: number; readonly ok: true; readonly result?: unknown }
  | { readonly id: number; readonly ok: false; readonly error: string };

/** What a node reports about itself. A node without a replicated log omits the positions. */
export interface HostedStatus extends Partial<NodeStatus> {
  readonly role: string;
  readonly term: number;
  readonly voters: readonly NodeId[];
  readonly leader?: NodeId | null;
  readonly learners?: readonly NodeId[];
  readonly appliedIndex?: number;
  /** A mistake in the node's file: the function concerned, and what is wrong. */
  readonly mistake?: NodeMistake;
}

/** The system-specific types of a hosted node: its settings, client messages and status. */
export interface NodeProtocol {
  /** Plain data that every node gets at every start. */
  readonly settings: object;
  readonly request: NodeRequest;
  readonly response: NodeResponse;
  readonly status: HostedStatus;
}

/** What a world adds to the settings when it starts a node. */
export interface NodeStart {
  readonly id: NodeId;
  /** The initial members. Empty for a node that waits to be added. */
  readonly founders: readonly NodeId[];
  /** False once the node has reported a status in an earlier run. */
  readonly firstStart: boolean;
}

export interface HostedNode<P extends NodeProtocol = NodeProtocol> {
  onFrame(from: NodeId, frame: PeerFrame): void;
  onRequest(connection: number, request: P['request']): void;
  status(): P['status'];
  /** In the simulator: the node has been killed or has exited. */
  onEnd?(): void;
  /** For a debugger, if the node adapts a user's handlers: passes the next one to `listener` just before it runs. */
  beforeNextHandler?(listener: (handler: unknown) => void): void;
}

/** The result of a client request: the node's response, or why none arrived. */
export type RequestResult<P extends NodeProtocol = NodeProtocol> =
  | { readonly kind: 'response'; readonly response: P['response'] }
  /** Definite failure: the request never reached the node (no connection). */
  | { readonly kind: 'not-sent'; readonly reason: string }
  /** Indeterminate: the connection broke or the request timed out, so the node may have received it. */
  | { readonly kind: 'no-answer'; readonly reason: string };

/** A world of hosted nodes. Besides injecting faults, it delivers requests and exposes each node's status. */
export interface HostedWorld<P extends NodeProtocol = NodeProtocol> extends World {
  /**
   * The last status that a node reported; null before the first. It may be stale: a paused leader still appears to
   * lead.
   */
  status(node: NodeId): P['status'] | null;
  /** Sends one request to one node. Calls `done` exactly once, within `timeoutNs`. */
  request(node: NodeId, request: P['request'], timeoutNs: number, done: (result: RequestResult<P>) => void): void;
}
