/**
 * Finds lost values in a queue, stack or priority queue by counting. A take or peek skips a value if that value would
 * have come out first, had it still been there. If no take returned the skipped value, a take with an unknown output
 * must have removed it, and each removes only one. So more skips than such takes are a violation. A search would try
 * every way to match them before it found that there are too few.
 */

import type { Value } from '../model.ts';
import type { CheckOperation } from '../operation.ts';
import type { Decision } from '../search/decide.ts';
import type { Timeline } from '../timeline.ts';
import { type ContainerInput, NONE, NOTHING, numberValues, UNKNOWN } from './spans.ts';

type Put = CheckOperation<{ readonly value?: Value }, Value>;

/** The order in which values come out. */
export interface Discipline {
  /** Whether the value of `put` surely comes out before that of `other`, if both are there. */
  isAhead(put: Put, other: Put): boolean;
  /** A ranking of puts that returned: if `other` is ahead of something, and `put` outranks it, then so is `put`. */
  outranks(put: Put, other: Put): boolean;
}

export const ANY_ORDER: Discipline = { isAhead: () => false, outranks: () => false };

/**
 * Indices of operations: `put` added the skipped value, and `reader` is the take or peek that skipped it. `seenPut`
 * added the value that the reader saw instead, and is NONE if it saw nothing.
 */
export interface Skip {
  readonly put: number;
  readonly reader: number;
  readonly seenPut: number;
}

export interface Skips {
  /** In the order in which their readers returned. */
  readonly skips: readonly Skip[];
  /** The unknown takes that were called before the count ended, in call order. */
  readonly takes: readonly number[];
}

/** Ends as soon as there are more skips than takes, which is a violation. Null if every take has an output. */
export const findSkips = (timeline: Timeline<ContainerInput, Value>, discipline: Discipline): Skips | null => {
  const { operations, events } = timeline;
  if (!operations.some(({ input, output }) => input.f === 'take' && output === undefined)) return null;
  const values = numberValues(operations);
  const taken = new Set(values.filter((_, index) => operations[index]!.input.f === 'take'));
  const onlyPut = new Map<number, number>();
  for (const [index, { input }] of operations.entries())
    if (input.f === 'put') onlyPut.set(values[index]!, onlyPut.has(values[index]!) ? NONE : index);

  const skips: Skip[] = [];
  const unknownTakes: number[] = [];
  /** Acknowledged puts that were never taken and are not skipped yet, highest rank first. */
  const waiting: number[] = [];
  const recordSkipsBy = (reader: number): void => {
    const seenPut = onlyPut.get(values[reader]!) ?? NONE;
    // An output proves nothing if it is unknown, or if its value does not identify one put.
    if (seenPut === NONE && values[reader] !== NOTHING) return;
    for (let at = 0; at < waiting.length && skips.length <= unknownTakes.length;) {
      const put = operations[waiting[at]!]!;
      if (seenPut !== NONE && !discipline.isAhead(put, operations[seenPut]!)) return;
      if (put.return! < operations[reader]!.call) skips.push({ put: waiting.splice(at, 1)[0]!, reader, seenPut });
      else at++;
    }
  };
  for (const event of events) {
    // Event i is the call of operation i, and ~i is its return.
    const index = event < 0 ? ~event : event;
    const operation = operations[index]!;
    if (event >= 0) {
      if (operation.input.f === 'take' && values[index] === UNKNOWN) unknownTakes.push(index);
    } else if (operation.input.f !== 'put') recordSkipsBy(index);
    else if (!taken.has(values[index]!))
      insertBefore(waiting, index, (other) => discipline.outranks(operation, operations[other]!));
    if (skips.length > unknownTakes.length) break;
  }
  return { skips, takes: unknownTakes };
};

export const findSkipViolation = (found: Skips | null): Decision | null => {
  if (found === null || found.skips.length <= found.takes.length) return null;
  const witness = new Set(found.skips.flatMap(({ put, reader, seenPut }) => [put, reader, seenPut]));
  return { outcome: 'violation', witness: [...witness].filter((index) => index !== NONE) };
};

/** `goesBefore` must be false up to some item, and true from there on. */
const insertBefore = (list: number[], item: number, goesBefore: (other: number) => boolean): void => {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (goesBefore(list[middle]!)) high = middle;
    else low = middle + 1;
  }
  list.splice(low, 0, item);
};
