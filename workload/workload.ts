/**
 * A workload defines the clients' operations and the model that judges them. Each is one stateless file: everything
 * that an operation depends on comes from its Turn, so a seed reproduces the run.
 */

import type { Judge, Model } from '../checker/models/user/user-model.ts';
import type { OperationDeclarations } from '../history/declarations/declaration.ts';
import type { Completion, Invocation, Json } from '../history/operation.ts';

/** An operation produced by a workload. `f` names both the client method and the model's operation. */
export interface Step {
  /** The name of the operation, and of the client method that runs it. */
  readonly f: string;
  /** The method's first argument. Leave it out if the tested object has no keys. */
  readonly key?: string;
  /** The method's next argument. */
  readonly value?: Json;
}

/** The inputs for choosing a client's next operation. Its functions do not use `this`, so they can be destructured. */
export interface Turn {
  /** The client's number. */
  readonly client: number;
  /** How many operations this client has begun before. */
  readonly count: number;
  /** The system's options, from `--set`. */
  readonly options: { readonly [name: string]: string | number | boolean };
  /** A whole number from 0 to `below` - 1. The same seed, client and count give the same numbers. */
  draw(below: number): number;
  /**
   * One of the keys in use. Each is retired after `--ops-per-key` operations, because short histories are quick to
   * check.
   */
  key(): string;
  /** Returns a value that no other operation writes to this key: 1, then 2, and so on. */
  unique(key: string): number;
  /**
   * This client's previous `operation` (`f`, `key`, `value`) and its `answer` (`outcome`, `result`, `error`); null on
   * the first turn.
   */
  readonly previous: { readonly operation: Invocation; readonly answer: Completion } | null;
  /** The last value that any client saw for the key, according to `sees`; initially null. */
  seen(key: string): Json;
  /** Whether the system's client has this operation. */
  supports(f: string): boolean;
}

export interface Workload {
  /** What lists and reports call the workload. */
  readonly name: string;
  /** What clients do, in one line. */
  readonly summary?: string;
  /** The model that judges the history: a name (see `ordeal check --help`), or a model of your own. */
  readonly model?: string | Model;
  /**
   * In place of `model`: a function that returns the violations in the whole history. A model is accepted here, too.
   */
  readonly judge?: Judge | string | Model;
  /** The operations that the client must have. Any other operation is skipped if the client lacks it. */
  readonly needs?: readonly string[];
  /**
   * Which keys and values your own operations read and write, by name: `{ move: { argument: { to: 'key' } } }`. Each
   * declaration may have `readOnly`, `argument` and `answer`.
   */
  readonly operations?: OperationDeclarations;
  /** How many keys are in use at a time, unless `--keys` says otherwise. Default: 4. */
  readonly keys?: number;
  /** Operations before a key is retired, unless `--ops-per-key` says otherwise. Default: 500. */
  readonly operationsPerKey?: number;
  /** Operations per second, unless `--rate` says otherwise. Hunts stay below a rate that is set here. Default: 400. */
  readonly ratePerSecond?: number;
  /**
   * Set this if the store may refuse any operation on a key that was used before. It must then show its service on new
   * keys.
   */
  readonly mayRefuse?: boolean;
  /** Chooses a client's next operation. It must keep no state, because not every operation that it returns is run. */
  next(turn: Turn): Step;
  /**
   * Final operations on the used keys, run after all faults are healed; typically reads. A dequeue is repeated until it
   * finds nothing.
   */
  last?(keys: readonly string[]): readonly Step[];
  /**
   * Set this for an eventually consistent system. `last` then runs through every node, and is repeated until nothing is
   * missing: for this long, or for the recovery time if that is longer. A judge of your own sees the first final read
   * only after this time.
   */
  readonly agreesInMs?: number;
  /** Returns the key's value as revealed by a successful operation. `Turn.seen` uses it. */
  sees?(operation: Invocation, result: Json, seenBefore: Json, client: number): Json;
  /**
   * For data that is read in pieces: the final operation that follows this one, or null at the end. `'behind'` repeats
   * the operation, because its node lacks something that was seen. With `readOn`, there is no pause before the final
   * reads.
   */
  readOn?(operation: Invocation, result: Json, seen: Json): Step | 'behind' | null;
}
