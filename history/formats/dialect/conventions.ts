/**
 * Habits of other tools that depend on what a history lacks, and so can only be told from all its operations: no operation writes an object,
 * or none has a key. All are decided before any is applied, so their order does not matter.
 */

import { type GrowingOperation, isRecord, type Json, type Operation } from '../../operation.ts';
import { findsSomething, functionsIn, isRead } from '../../operation-names.ts';

export interface Convention {
  /** What the user is told. */
  readonly note: string;
  /** Whether it only gives functions other names. */
  readonly renames?: true;
  apply(operation: GrowingOperation): void;
}

/** Returns a convention if the operations follow it. `used` holds their functions. */
type Finder = (operations: readonly Operation[], used: ReadonlySet<string>) => Convention | null;

const isWrite = (f: string): boolean => f === 'write' || f === 'put';
const isCount = (f: string): boolean => f === 'inc' || f === 'dec';
const stored = ({ f, value, result }: Operation): Json =>
  f === 'txn' ? null : (value ?? (isWrite(f) ? result : null));
const EMPTY = /^[<(]?(?:empty|nothing|missing|absent|not[ _]?found)[>)]?$/i;
const isEmptyWord = (value: Json): boolean => typeof value === 'string' && EMPTY.test(value);

/** Unless some write has an unknown outcome, and so lacks its value. */
const writtenLate: Finder = (operations, used) => {
  const isLate = ({ value, result, outcome }: Operation): boolean =>
    value === null && outcome !== 'info' && (result !== null || outcome === 'fail');
  if (![...used].some(isWrite) || !operations.every((one) => !isWrite(one.f) || isLate(one))) return null;
  return {
    note: 'written values appear only in completions',
    apply(operation) {
      if (isWrite(operation.f)) [operation.value, operation.result] = [operation.result, null];
    },
  };
};

/** Unless some operation wrote such a word. */
const emptyWords: Finder = (operations) => {
  const isEmpty = ({ f }: Operation, result: Json): boolean => isEmptyWord(result) && findsSomething(f);
  const first = operations.find((one) => one.f !== 'txn' && typeof one.result === 'string' && isEmpty(one, one.result));
  if (first === undefined || operations.some((one) => isEmptyWord(stored(one)))) return null;
  return {
    note: `an answer such as ${JSON.stringify(first.result)} means that nothing was found`,
    apply(operation) {
      if (isEmpty(operation, operation.result)) operation.result = null;
    },
  };
};

/** If all results are equal, they may be counts of affected rows instead. */
const totals: Finder = (operations, used) => {
  if (![...used].some(isCount)) return null;
  const sums = new Set(operations.filter(({ f, outcome }) => isCount(f) && outcome === 'ok').map((one) => one.result));
  if (sums.size < 2 || ![...sums].every(Number.isInteger)) return null;
  // Some counters return the previous value, so the first increment returns 0.
  const isBefore = !used.has('dec') && sums.has(0);
  return {
    note: `increments return the ${isBefore ? 'previous' : 'new'} total: judged as add-and-get`,
    apply(operation) {
      if (!isCount(operation.f)) return;
      operation.value = (operation.f === 'inc' ? 1 : -1) * Number(operation.value ?? 1);
      if (isBefore && operation.outcome === 'ok') operation.result = Number(operation.result) + operation.value;
      operation.f = 'add-and-get';
    },
  };
};

const finds = (one: Operation): boolean => isRead(one.f) && one.result !== null && !isEmptyWord(one.result);
const allReadsFind = (operations: readonly Operation[], isSuch: (result: Json) => boolean): boolean =>
  operations.every((one) => !finds(one) || isSuch(one.result)) && operations.some(finds);

/** Many stores return `{value: 1, version: 3}` after a write of 1. */
const envelopes: Finder = (operations, used) => {
  const isEnvelope = (result: Json): result is { value: Json } => isRecord(result) && result.value !== undefined;
  if (![...used].some(isRead) || !allReadsFind(operations, isEnvelope)) return null;
  if (operations.some((one) => isRecord(stored(one)))) return null;
  return {
    note: 'reads return objects: only their value field is judged',
    apply(operation) {
      if (isRead(operation.f) && isEnvelope(operation.result)) operation.result = operation.result.value;
    },
  };
};

/** In Jepsen's causal-reverse test, a write inserts a row and a read lists the rows. A register cannot turn numbers into lists. */
const writtenRows: Finder = (operations, used) => {
  if (used.size !== 2 || !used.has('write') || !used.has('read') || !allReadsFind(operations, Array.isArray))
    return null;
  if (operations.some((one) => one.f === 'write' && typeof stored(one) === 'object')) return null;
  return renaming({ write: 'add' }, 'reads list the values that were written, so this is no register: judged as a set');
};

const renaming = (names: { readonly [f: string]: string }, note = renamingNote(Object.entries(names))): Convention => ({
  note,
  renames: true,
  apply(operation) {
    if (Object.hasOwn(names, operation.f)) operation.f = names[operation.f] as string;
  },
});

export const renamingNote = (names: readonly (readonly [f: string, name: string])[]): string =>
  `functions were mapped to standard names: ${names.map(([f, name]) => `${f} as ${name}`).join(', ')}`;

/** A register has read and write, and a store with keys get and put. */
export const namesAlike: Finder = (operations, used) => {
  if (['append', 'txn', 'delete'].some((f) => used.has(f)) || !(used.has('get') || used.has('put'))) return null;
  const names = operations.some(({ key }) => key !== null)
    ? { read: 'get', write: 'put' }
    : { get: 'read', put: 'write' };
  const needed = Object.entries(names).filter(([f]) => used.has(f));
  return needed.length === 0 ? null : renaming(Object.fromEntries(needed));
};

/** @param ofEvents whether the file has events, which can tell a written value late */
export function conventionsOf(all: readonly Operation[], ofEvents: boolean): Convention[] {
  const used = functionsIn(all);
  if (used.size === 1 && used.has('txn')) return [];
  const finders = [...(ofEvents ? [writtenLate] : []), emptyWords, totals, envelopes, writtenRows, namesAlike];
  return finders.flatMap((find) => find(all, used) ?? []);
}
