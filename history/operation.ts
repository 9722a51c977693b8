/** The record of one client operation. All parts of Ordeal use this type, whichever tool recorded the history. */

export type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json };

/**
 * Jepsen's terms. ok: took effect and returned a result. fail: definitely did not take effect. info: unknown; the
 * operation may take effect at any later time, or never.
 */
export type OperationOutcome = 'ok' | 'fail' | 'info';

/**
 * The error of a compare-and-set that was refused because its key was missing. It says as much as a read that finds
 * nothing.
 */
export const KEY_ABSENT_ERROR = 'mismatch: the key does not exist';

const FOUND_ERROR_PREFIX = 'mismatch: found ';

/** The error of a compare-and-set that returned false together with another value, usually the present one. */
export const formatFoundError = (found: Json): string => `${FOUND_ERROR_PREFIX}${JSON.stringify(found)}`;

/** The value that came with the refusal of a compare-and-set; undefined if there is none. */
export function valueShownByRefusal({ outcome, result, error }: Operation): Json | undefined {
  if (outcome === 'fail') return result && result !== true ? result : undefined;
  if (result !== false || !error?.startsWith(FOUND_ERROR_PREFIX)) return undefined;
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
  /** Marks the delete of a built-in workload, whose result is not judged. A user's own model may judge it. */
  readonly ignoresResult?: true;
}

/** The outcome of an operation, as its client saw it. */
export type Completion = Pick<Operation, 'outcome' | 'result' | 'error'>;

export interface Operation {
  /** The operation's zero-based position in invocation order. */
  readonly index: number;
  /** Identifies a client that runs one operation at a time. After an `info` outcome, the number is never used again. */
  readonly process: number;
  /** The function, as the workload names it: `read`, `write`, `cas`, `append`, … */
  readonly f: string;
  /** The key it acts on, or null where the history has no keys. */
  readonly key: string | null;
  /**
   * The argument: the value for a write, `[expected, new]` for a cas. A read has null, or `'final'` if it is marked as
   * a final read.
   */
  readonly value: Json;
  /** `'ok'`: it took effect. `'fail'`: it surely did not. `'info'`: it may take effect at any later time, or never. */
  readonly outcome: OperationOutcome;
  /** What the system answered: the value read, or null. It has no meaning unless the outcome is `'ok'`. */
  readonly result: Json;
  /** Why it failed or is unknown, as the client saw it. */
  readonly error: string | null;
  /** When it began, in nanoseconds since the start of the trial, on the recording process's clock. */
  readonly invokedAt: number;
  /** When the client got an answer or gave up; null when the record ends before either. */
  readonly completedAt: number | null;
  /** The last node that the client contacted, or null if that was not recorded. */
  readonly node: string | null;
}

export const isRecord = (json: Json | undefined): json is { readonly [name: string]: Json } =>
  typeof json === 'object' && json !== null && !Array.isArray(json);

export const isFinalRead = ({ f, value }: Operation): boolean => value === FINAL_READ && (f === 'read' || f === 'get');

/** When an operation ended, or else when it began. */
export const endTimeOf = ({ invokedAt, completedAt }: Operation): number => completedAt ?? invokedAt;

export type MutableOperation = { -readonly [field in keyof Operation]: Operation[field] };

/** Sorts and renumbers operations in place. */
export function sortByInvocation(operations: MutableOperation[]): void {
  operations.sort((a, b) => a.invokedAt - b.invokedAt);
  operations.forEach((operation, index) => {
    operation.index = index;
  });
}
