/**
 * What an operation declares about itself: which keys and values it reads and writes. Trials, diagnoses and reports
 * decide by this, and never by its name. built-in.ts has the declarations, and a user's workload may add its own.
 */

import type { Json } from '../json.ts';

export type OperationRole =
  /** Returns the current value without changing it. Has no argument. */
  | 'reads'
  /** Looks up what its argument names: an element, a range of keys, or a log's messages from an offset. */
  | 'asks'
  /** Stores a value unconditionally. */
  | 'puts'
  /** Changes a number. */
  | 'counts'
  /** Removes an element and returns it. Has no argument. */
  | 'takes'
  /** Changes the state if possible, and returns false otherwise. */
  | 'tries'
  /** Changes the state and returns a new value. */
  | 'issues'
  | 'other';

export const LAYOUT_PARTS = ['key', 'end', 'value', 'expected', 'steps'] as const;

/**
 * Where keys and values stand in an argument or an answer.
 * - `'key'`: a key. `'end'`: the first key beyond a range that begins at the operation's key; null if it has no end.
 * - `'value'`: a value that the argument writes, or that the answer has read. It belongs to the `'key'` beside it, or
 *   else to the operation's key. `'expected'`: a value that the key must hold.
 * - `'steps'`: the micro-operations of a transaction, each `[f, key, value]`.
 * - `[layout]`: a list of any length. A longer array has a layout for each position, and an object one for each field.
 * - null: anything else.
 */
export type DataLayout =
  (typeof LAYOUT_PARTS)[number] | null | readonly DataLayout[] | { readonly [field: string]: DataLayout };

/** What a workload says about one of its operations. */
export interface OperationDeclaration {
  /** Whether it leaves the store unchanged. */
  readonly readOnly?: boolean;
  /** Where keys and values stand in its `value`. Default: all of it is a value, unless the operation only reads. */
  readonly argument?: DataLayout;
  /** Where they stand in its result. */
  readonly answer?: DataLayout;
}

export type OperationDeclarations = { readonly [f: string]: OperationDeclaration };

/** The full form. An operation that nobody has declared has none of these fields. */
export interface OperationTraits extends Omit<OperationDeclaration, 'readOnly'> {
  readonly role?: OperationRole;
  /** Its argument is a list, whose items a client's method gets one by one. */
  readonly spreads?: true;
  /** What it acts on. A `register` is the key's value as a whole. */
  readonly target?: 'register' | 'version' | 'text' | 'set' | 'queue' | 'log' | 'offsets' | 'lock' | 'job' | 'feed';
  /** It takes away the key's value, an element or a hold. */
  readonly removes?: true;
  /** What sentences call it, if not by its name. */
  readonly noun?: string;
  /** What sentences call the thing that it stores, if that is no plain write. */
  readonly item?: string;
  /** A client that returns false for it has mistaken an error for a result. */
  readonly neverReturnsFalse?: true;
}

/** An invocation or a recorded operation. `traits` replaces what the name means otherwise. */
export interface DeclaredCall {
  readonly f: string;
  readonly key?: string | null;
  readonly value?: Json;
  readonly traits?: OperationTraits;
}
