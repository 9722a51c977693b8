/**
 * What a trial, or a hunt (a search with random trials), may assume about a workload. They decide by these traits, and
 * never by its name.
 */

import type { Step, Workload } from './workload.ts';

export interface WorkloadTraits {
  /** Clients have no roles, and keys no meaning. A trial may let some only read, and a hunt may vary the load. */
  readonly isAdjustable: boolean;
  /** A working store may refuse an operation for a reason of its own, such as a sale after the last ticket. */
  readonly hasOwnRules: boolean;
  /** Its `agreesInMs` is a convergence time that the store guarantees, so the final reads wait at least that long. */
  readonly statesAgreeTime: boolean;
  /** Its final polls go on past the last known offset, where a store may refuse them. */
  readonly pollsPastEnd: boolean;
  /**
   * Its clients follow a change feed. They share one `seen` for all keys, and the preflight and the final reads wait
   * for events.
   */
  readonly followsFeed: boolean;
  /** It reads and overwrites single values. A key's history is then quick to check, however long it is. */
  readonly isRegister: boolean;
  /**
   * A trial may lengthen its keys and values on their way to the store (trial/shapes/). A user's workload has declared
   * its operations. A built-in one writes only numbers, its keys begin with "k" and have at most 10 bytes, and its
   * model knows `read` and `write`.
   */
  readonly takesShapes: boolean;
  /** Checking stays fast with many clients on a key. If false, it can take exponential time in their number. */
  readonly allowsManyClients: boolean;
  /** The share of a key's changes that become deletes, if the trial deletes that key. */
  readonly deletePercent: number;
  /** The operation that fills a write-once key. Null if the workload has no such keys. */
  readonly writeOnceFunction: string | null;
  /** The workload of which this is Maelstrom's variant. A hunt takes a variant only if it is named. */
  readonly variantOf: string | null;
  /** A client may have methods of these names for something else, so a failed preflight says how to do without. */
  readonly isOptional: boolean;
  /** For a workload of locks: whether a hold may expire. A hunt takes the one that fits what the system states. */
  readonly expiry: 'never' | 'allowed' | 'unknown' | null;
}

export interface BuiltInWorkload extends Omit<Workload, 'judge'> {
  readonly summary: string;
  readonly model: string;
  readonly needs: readonly string[];
  readonly traits: WorkloadTraits;
  readonly example?: WorkloadExample;
}

/** Calls on a new key that write several values and then read some of them. */
export type WorkloadExample = (key: string) => readonly Step[];

/** All clients draw from the same operations of a built-in model. */
export const DEFAULT_TRAITS: WorkloadTraits = {
  isAdjustable: true,
  hasOwnRules: false,
  statesAgreeTime: false,
  pollsPastEnd: false,
  followsFeed: false,
  isRegister: false,
  takesShapes: false,
  allowsManyClients: false,
  deletePercent: 0,
  writeOnceFunction: null,
  variantOf: null,
  isOptional: false,
  expiry: null,
};

/** A user's workload runs as it was written. */
export const USER_WORKLOAD_TRAITS: WorkloadTraits = {
  ...DEFAULT_TRAITS,
  isAdjustable: false,
  hasOwnRules: true,
  statesAgreeTime: true,
};
