/**
 * The hooks through which an invariant checker observes every event of a `SimulatedWorld`, and the violations that it
 * reports.
 */

import type { InvariantFacts } from '../../history/schemas/anomaly-facts.ts';
import type { NodeResponse, PeerFrame } from '../hosted-node.ts';
import type { NodeId } from '../world.ts';
import type { OpenRequest, SimulatedNode } from './node.ts';

/** Records which invariant was violated, where and when, along with the evidence. */
export interface InvariantViolation {
  readonly invariant: string;
  /** Safety: something forbidden happened. Liveness: something required did not happen in time. */
  readonly kind: 'safety' | 'liveness';
  /** A one-sentence description for the user. */
  readonly summary: string;
  readonly nodes: readonly NodeId[];
  /** Number of the event after which it was seen; null if it was seen in the statuses that nodes report. */
  readonly event: number | null;
  /** Virtual nanoseconds. */
  readonly at: number;
  readonly facts: InvariantFacts;
}

/** Called by the world; must not change anything. */
export interface InvariantWatch {
  /** A node serves: it has been restored from its disk. */
  onStart?(node: SimulatedNode): void;
  /** The node's incarnation is about to end. */
  onEnd?(node: SimulatedNode): void;
  /** The node is about to handle a message from another node. */
  onReceive?(node: SimulatedNode, from: SimulatedNode, frame: PeerFrame, sentAt: number): void;
  /** Called after the node has handled an event. `wasMessage` is true if that was a message from another node. */
  afterEvent(node: SimulatedNode, wasMessage: boolean): void;
  /** A frame is leaving the node. */
  onSend?(from: SimulatedNode, to: SimulatedNode, frame: PeerFrame): void;
  /** A client's request reaches a node. */
  onRequest?(request: OpenRequest): void;
  onRespond?(request: OpenRequest, response: NodeResponse): void;
  /** A sync or replace of the file has made bytes durable. */
  onDurable?(node: SimulatedNode, file: string): void;
}
