/** Where a simulation stops for a debugger. A stop changes neither the order of events nor the trace. */

import type { NodeId } from '../world.ts';

/**
 * A moment at which a replay of servers can stop. A positive one is the number of an I/O event. Negative ones count the
 * moments at which a thread wakes another, gets a signal that may be fatal, or exits with a failure.
 */
export type StopPoint = number;

export interface StoppedProcess {
  readonly point: StopPoint;
  /** The kernel's id, not the one that the program sees. */
  readonly pid: number;
  /** The Unix socket on which the tracer waits for gdb. If a connection just closes, the simulation goes on. */
  readonly socket: string;
}

/** For servers, which the tracer stops (tracer/debugger/). */
export interface GdbStop {
  /** The connection of one stop must close before the next. */
  readonly points: readonly StopPoint[];
  /** The thread blocks after this call, until gdb lets the server go on. */
  onStopped(process: StoppedProcess): void;
}

/** What makes a hosted node run. */
export type NodeInput =
  | { readonly kind: 'message'; readonly from: NodeId; readonly content: unknown }
  | { readonly kind: 'request'; readonly content: unknown }
  | { readonly kind: 'timer' | 'sync' };

/** An event that a hosted node is about to handle, or in which it is about to answer a client. */
export interface NodeDelivery {
  /** Counts all events of the world, from 1. */
  readonly event: number;
  readonly at: number;
  readonly node: NodeId;
  /** The id of a client's request, or null for another kind of event. */
  readonly request: number | null;
  /** Set for an event. */
  readonly input?: NodeInput;
  /** Set for an answer: when it will reach the client. */
  readonly answerArrivesAt?: number;
}

/** Gets the function that is about to handle an event, or undefined at an answer. */
export type HandlerListener = (handler: unknown) => void;

/**
 * For hosted nodes, which run in this process. It is asked before each of their events and answers, and returns a
 * listener for the one at which to stop. `operation` is the index of the call that a request belongs to.
 */
export type InspectorStop = (delivery: NodeDelivery, operation: number | null) => HandlerListener | undefined;

export interface DebugStops {
  readonly gdb?: GdbStop;
  readonly inspector?: InspectorStop;
}
