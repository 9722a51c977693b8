/** The record of one client operation. All parts of Ordeal use this type, whichever tool recorded the history. */

import type { z } from 'zod';
import type { OperationTraits } from './declarations/declaration.ts';
import type { Json } from './json.ts';
import type { operationSchema } from './schemas/records.ts';

export type { Json };

/**
 * Jepsen's terms. ok: took effect and returned a result. fail: definitely did not take effect. info: unknown; the
 * operation may take effect at any later time, or never.
 */
export type OperationOutcome = Operation['outcome'];

/**
 * The error of a compare-and-set that was refused because its key was missing. It says as much as a read that finds
 * nothing.
 */
export const KEY_ABSENT_ERROR = 'mismatch: the key does not exist';

const FOUND_ERROR_PREFIX = 'mismatch: found ';

/** The error of a compare-and-set that returned false together with another value, usually the present one. */
export const formatFoundError = (found: Json): string => `${FOUND_ERROR_PREFIX}${JSON.stringify(found)}`;
export const isFoundError = (error: string | null): boolean => error?.startsWith(FOUND_ERROR_PREFIX) === true;

/** The value that came with the refusal of a compare-and-set; undefined if there is none. */
export function valueShownByRefusal({ outcome, result, error }: Operation): Json | undefined {
  if (outcome === 'fail' && result && result !== true) return result;
  if ((outcome !== 'fail' && result !== false) || error === null || !isFoundError(error)) return undefined;
  try {
    return JSON.parse(error.slice(FOUND_ERROR_PREFIX.length));
  } catch {
    // A store's own error began with the same words.
    return undefined;
  }
}

/** The value of a read that its history marks as final, as Jepsen does with `:final? true`. */
export const FINAL_READ = 'final';

/** What a client is about to do. */
export interface Invocation extends Pick<Operation, 'f' | 'key' | 'value'> {
  /** Set if a user's workload gives the name another meaning than the built-in one. */
  readonly traits?: OperationTraits;
  /** Marks the delete of a built-in workload, whose result is not judged. A user's own model may judge it. */
  readonly ignoresResult?: true;
  /** Marks an update that the model takes as done whatever it returns, so that a client must not return false. */
  readonly isUnconditional?: true;
}

/** The outcome of an operation, as its client saw it. */
export type Completion = Pick<Operation, 'outcome' | 'result' | 'error'>;

export interface Operation extends Readonly<z.output<typeof operationSchema>> {}

export const isRecord = (json: Json | undefined): json is { readonly [name: string]: Json } =>
  typeof json === 'object' && json !== null && !Array.isArray(json);

/** A field of an answer, whose name may be an EDN keyword. */
export const fieldOf = (json: Json, name: string): Json | undefined =>
  isRecord(json) ? (json[name] ?? json[`:${name}`]) : undefined;

export const isFinalRead = ({ f, value }: Operation): boolean => value === FINAL_READ && (f === 'read' || f === 'get');

/** When an operation ended, or else when it began. */
export const endTimeOf = ({ invokedAt, completedAt }: Operation): number => completedAt ?? invokedAt;

export const isAfter = (later: Operation, earlier: Operation): boolean =>
  earlier.completedAt !== null && later.invokedAt > earlier.completedAt;

export type MutableOperation = { -readonly [field in keyof Operation]: Operation[field] };

/** Sorts and renumbers operations in place. */
export function sortByInvocation(operations: MutableOperation[]): void {
  operations.sort((a, b) => a.invokedAt - b.invokedAt);
  operations.forEach((operation, index) => {
    operation.index = index;
  });
}

/** A transaction's micro-operations as invoked, each [f, key, value]. Only some models repeat them in the result. */
export const requestedStepsOf = ({ value }: Operation): readonly (readonly Json[])[] =>
  Array.isArray(value) ? value.filter(Array.isArray) : [];

export function collectScalars(json: Json): Json[] {
  return typeof json === 'object' ? Object.values(json ?? {}).flatMap(collectScalars) : [json];
}
