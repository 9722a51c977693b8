/**
 * Reduces every weak consistency model of registers to one problem for the search: order the steps (reads and writes)
 * so that each comes after its predecessors, and each read finds the value that was written last, by a write that began
 * before the read ended. The models differ in a step's predecessors. Under sequential consistency, that is the
 * session's previous operation. Otherwise a write follows the session's previous write, and a read follows its previous
 * write (read-your-writes) or read (monotonic reads); a compare-and-set is then split into two steps.
 *
 * These are the constraints of version-order.ts, for histories in which a value does not identify its write.
 */

import type { Json, Operation } from '../../history/operation.ts';
import type { WeakConsistency } from '../expectations.ts';
import { toMapKey } from '../explain/detection.ts';
import { hadNoEffect, type InitialValueLookup, readDeadlineOf, valueRead, valueWritten } from './versions.ts';

/** In place of a value: nothing is read, or nothing is written. */
export const NO_VALUE = -1;

/**
 * An operation that may have taken effect, with its key and values numbered. No two keys share the number of a value.
 */
export interface EncodedOperation {
  readonly operation: Operation;
  readonly key: number;
  readonly reads: number;
  readonly writes: number;
  /** The time by which the write that it reads from must have begun. */
  readonly deadline: number;
}

export interface EncodedHistory {
  /** In the order of their invocations. */
  readonly all: readonly EncodedOperation[];
  readonly failed: readonly Operation[];
  /** The initial value of each key. */
  readonly initial: readonly number[];
  readonly valueCount: number;
  readonly hasClock: boolean;
}

export interface OrderStep extends EncodedOperation {
  /** Its position in the list of steps. */
  id: number;
  /**
   * An acknowledged operation occurs once, an indeterminate one at most once, and a spare write any number of times.
   */
  readonly occurs: 'once' | 'at most once' | 'any number of times';
  /** The steps that must come earlier in the order. */
  readonly predecessors: readonly OrderStep[];
  /** For a spare write (see `buildSteps`), the step that it must precede. */
  mustPrecede: OrderStep | null;
}

export function encodeHistory(
  operations: readonly Operation[],
  initialOf: InitialValueLookup,
  hasClock: boolean,
): EncodedHistory {
  const keys = new Map<string | null, { readonly key: number; readonly values: Map<Json, number> }>();
  const initial: number[] = [];
  let valueCount = 0;
  const encode = (operation: Operation): EncodedOperation => {
    if (!keys.has(operation.key)) {
      keys.set(operation.key, { key: keys.size, values: new Map([[toMapKey(initialOf(operation.key)), valueCount]]) });
      initial.push(valueCount++);
    }
    const { key, values } = keys.get(operation.key)!;
    const numberOf = (value: Json | undefined): number => {
      if (value === undefined) return NO_VALUE;
      if (!values.has(toMapKey(value))) values.set(toMapKey(value), valueCount++);
      return values.get(toMapKey(value))!;
    };
    const deadline = readDeadlineOf(operation, hasClock);
    return {
      operation,
      key,
      reads: numberOf(valueRead(operation)),
      writes: numberOf(valueWritten(operation)),
      deadline,
    };
  };
  // An indeterminate write may have taken effect, but an indeterminate read shows nothing.
  const all = operations
    .filter(
      (operation) => !hadNoEffect(operation) && (operation.outcome === 'ok' || valueWritten(operation) !== undefined),
    )
    .sort((a, b) => a.invokedAt - b.invokedAt || a.index - b.index)
    .map(encode);
  return { all, failed: operations.filter(hadNoEffect), initial, valueCount, hasClock };
}

interface Session {
  lastRead?: OrderStep;
  /** The step that the client's next write must follow. */
  last?: OrderStep;
  /** The spare writes since then, by value. */
  readonly spares: Map<number, OrderStep>;
}

/**
 * Lists the required steps in order of completion, and then the optional ones by value.
 *
 * With `kept`, builds a relaxed problem for that subhistory: if it has no solution, the whole history has none. Other
 * reads are dropped. Other writes become spare: they may occur any number of times, between the kept operations of
 * their client.
 */
export function buildSteps(
  consistency: WeakConsistency,
  { all }: EncodedHistory,
  kept?: ReadonlySet<EncodedOperation>,
): OrderStep[] {
  const valuesRead = new Set([...(kept ?? [])].flatMap(({ reads }) => (reads === NO_VALUE ? [] : reads)));
  const isAtomic = consistency === 'sequential' || consistency === 'sequential-across-keys';
  const sessions = new Map<number, Session>();
  const steps: OrderStep[] = [];
  for (const encoded of all) {
    const { operation, key, reads, writes, deadline } = encoded;
    const isSpare = kept !== undefined && !kept.has(encoded);
    if (isSpare && !valuesRead.has(writes)) continue;
    const session: Session = sessions.get(operation.process) ?? { spares: new Map() };
    sessions.set(operation.process, session);
    // An operation of unknown outcome may take effect after its client's later ones.
    const isOk = operation.outcome === 'ok';
    const occurs = isSpare ? 'any number of times' : isOk ? 'once' : 'at most once';
    const addStep = (readValue: number, writtenValue: number, ...earlier: (OrderStep | undefined)[]): OrderStep => {
      const predecessors = earlier.filter((step) => step !== undefined);
      const step: OrderStep = {
        id: 0,
        operation,
        key,
        reads: readValue,
        writes: writtenValue,
        deadline,
        occurs,
        predecessors,
        mustPrecede: null,
      };
      steps.push(step);
      return step;
    };
    if (isSpare) {
      if (!isOk) addStep(NO_VALUE, writes, session.last);
      else if (!session.spares.has(writes)) session.spares.set(writes, addStep(NO_VALUE, writes, session.last));
      continue;
    }
    let read: OrderStep | undefined;
    let last: OrderStep | undefined;
    if (isAtomic) last = addStep(reads, writes === reads ? NO_VALUE : writes, session.last);
    else {
      if (reads !== NO_VALUE)
        read = addStep(reads, NO_VALUE, consistency === 'monotonic-reads' ? session.lastRead : session.last);
      if (writes !== NO_VALUE) last = addStep(NO_VALUE, writes, session.last, read);
    }
    if (isOk && read !== undefined) session.lastRead = read;
    if (isOk && last !== undefined) {
      session.last = last;
      for (const spare of session.spares.values()) spare.mustPrecede = last;
      session.spares.clear();
    }
  }
  const completionTimeOf = ({ operation }: OrderStep): number => Number(operation.completedAt);
  const sorted = [
    ...steps.filter(isRequired).sort((a, b) => completionTimeOf(a) - completionTimeOf(b)),
    ...steps.filter((step) => !isRequired(step)).sort((a, b) => a.writes - b.writes || a.reads - b.reads),
  ];
  for (const [id, step] of sorted.entries()) step.id = id;
  return sorted;
}

export const isRequired = ({ occurs }: OrderStep): boolean => occurs === 'once';

/**
 * An optional write is no step's predecessor, so of two with the same effect the search needs to try only one. Both
 * must have begun by `deadline`, the earliest of the reads that are left.
 */
export const areInterchangeable = (a: OrderStep, b: OrderStep | undefined, deadline: number): boolean =>
  !isRequired(a) &&
  a.occurs === b?.occurs &&
  a.reads === b.reads &&
  a.writes === b.writes &&
  Math.max(a.operation.invokedAt, b.operation.invokedAt) <= deadline;

/** Whether a read may return what this step wrote. Null stands for the initial value. */
export const hasBegunFor = (write: OrderStep | null, read: OrderStep): boolean =>
  write === null || write.operation.invokedAt <= read.deadline;
