/**
 * The interface of all searches. They are resumable, so that the driver can give each key a budget and interleave
 * searches.
 */

export type SearchStatus = 'pass' | 'violation' | 'more';

export interface Search {
  /** The method's name, for display. */
  readonly method: string;
  /** Runs for about this many steps (configurations), or until `interrupted` returns true. */
  advance(steps: number, interrupted: () => boolean): SearchStatus;
  /** After a pass: positions of operations in the timeline, in an order that explains the history. */
  linearization(): readonly number[];
  /** After a violation: a few operations that no order explains, whatever the others did; null if unknown. */
  witness?(): readonly number[] | null;
  /** Configurations tried so far. */
  readonly steps: number;
  /** Bytes held by the search's tables. */
  readonly memoryBytes: number;
  /** The furthest event reached: on a violation, no order gets past it. */
  readonly furthestEvent: number;
}

/** Loosens a history's constraints. Used to find cores, and to prove a violation from only part of the history. */
export interface Relaxation<S> {
  /** Flags, by timeline position, the operations that need not take effect. A search may also ignore their outputs. */
  readonly optional?: Uint8Array;
  /** Overrides the model's initial state. */
  readonly initial?: S;
  /** Operations that never returned may take effect any number of times. */
  readonly unlimited?: boolean;
}

/** The open operations of a configuration. */
export interface OpenSlots {
  /** The operation in each slot, -1 for none. Operations that never return are not among them. */
  readonly occupants: Int32Array;
  /** Whether the operation in a slot is not linearized. */
  isOwed(slot: number): boolean;
  /** Whether this unreturned operation, or one with the same effect, can still take effect before the event. */
  canSpend(index: number, event: number): boolean;
}

/** Looks ahead from a configuration, for special kinds of history. */
export interface DeadEndCheck<S> {
  /**
   * Returns NO_DEAD_END if nothing can be concluded, or `lostBy(event)` if the history up to that event shows that the
   * state is overwritten before anyone reads it. Otherwise returns the return event that the configuration can't get
   * past.
   * @param position the event up to which everything has happened
   */
  lookAhead(state: S, position: number, open: OpenSlots): number;
  /** A single state that represents all states overwritten unseen ("lost"); absent if states are never lost. */
  readonly lost?: S;
  /** Whether this state allows every operation that the lost one does. */
  canStandInForLost?(state: S, position: number, open: OpenSlots): boolean;
}

export const NO_DEAD_END = -1;

/** Encodes "the state is lost by this event" as a number below NO_DEAD_END. Applying it again decodes the event. */
export const lostBy = (event: number): number => -2 - event;
