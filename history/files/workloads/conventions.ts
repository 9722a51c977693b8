/**
 * Habits of other tools that depend on what a history lacks, and so can only be told from all its operations: no
 * operation writes an object, or none has a key. All are decided before any is applied, so their order does not matter.
 */

import { isWrite } from '../../formats/builder/contradictions.ts';
import { isPair } from '../../formats/dialect/shapes.ts';
import { errorAt, placeOf, type Recorded } from '../../formats/file-history.ts';
import { isRecord, type Json, type MutableOperation, type Operation } from '../../operation.ts';
import { collectFunctionNames, isRead, putsValue, returnsFoundValue } from '../../operation-names.ts';
import { sameJson } from '../../same-json.ts';

interface Convention {
  /** What the user is told. */
  readonly note: string;
  /** Whether it only gives functions other names. */
  readonly renames?: true;
  apply(operation: MutableOperation): void;
}

/** Returns a convention if the operations follow it. `used` holds their functions. */
type Finder = (operations: readonly Operation[], used: ReadonlySet<string>) => Convention | null;

const isCount = (f: string): boolean => f === 'inc' || f === 'dec';
const mayCount = (f: string): boolean => isCount(f) || f === 'acquire';
const stored = (one: Operation): Json => (one.f === 'txn' ? null : (one.value ?? (isWrite(one) ? one.result : null)));
const EMPTY = /^[<(]?(?:empty|nothing|missing|absent|not[ _]?found)[>)]?$/i;
const isEmptyWord = (value: Json): boolean => typeof value === 'string' && EMPTY.test(value);

/** Unless some operation wrote such a word. */
const emptyWords: Finder = (operations) => {
  const isEmpty = ({ f }: Operation, result: Json): boolean => isEmptyWord(result) && returnsFoundValue(f);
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

/**
 * In Jepsen's causal-reverse test, a write inserts a row and a read lists the rows. A register cannot turn numbers into
 * lists.
 */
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

const renamingNote = (names: readonly (readonly [f: string, name: string])[]): string =>
  `functions were mapped to standard names: ${names.map(([f, name]) => `${f} as ${name}`).join(', ')}`;

/** A register has read and write, and a store with keys get and put. */
const namesAlike: Finder = (operations, used) => {
  if (['append', 'txn', 'delete'].some((f) => used.has(f)) || !(used.has('get') || used.has('put'))) return null;
  const names = operations.some(({ key }) => key !== null)
    ? { read: 'get', write: 'put' }
    : { get: 'read', put: 'write' };
  const needed = Object.entries(names).filter(([f]) => used.has(f));
  return needed.length === 0 ? null : renaming(Object.fromEntries(needed));
};

/** A write's result was compared with its value. An append may return the new text, and a send returns its offset. */
function noteOnResults(history: Recorded, used: ReadonlySet<string>): string[] {
  const ignored = [...used].filter((f) => (putsValue(f) && !['write', 'append', 'send'].includes(f)) || mayCount(f));
  const [first, ...others] = (ignored.length === 0 ? [] : history.operations).filter(
    ({ f, value, result, outcome }) => {
      // An add may return its value followed by a flag that says whether it was new.
      const told: Json = f === 'add' && Array.isArray(result) ? (result.at(-1) ?? null) : result;
      const differs = result !== null && typeof told !== 'boolean' && !sameJson(value, told);
      // The models judge totals and tokens.
      if (mayCount(f) && /^-?[\d.]+N?$/.test(String(result))) return false;
      return differs && outcome === 'ok' && ignored.includes(f);
    },
  );
  const what = 'operations that were completed with a different value, taken with the invoked one';
  return first ? [`${what}: ${others.length + 1}, the first on ${placeOf(first.index, history)}`] : [];
}

/** Next to these, poll reads a log and takes nothing out of it. */
const OF_LOGS = ['send', 'append', 'assign', 'subscribe', 'txn'];
const NO_VALUES = 'says what it wrote: add a column or field "value", or name it with --columns value=…';

/** Returns notes for the user. @param mayBeSet false if another model was named */
export function followConventions(history: Recorded, mayBeSet: boolean): string[] {
  const all = history.operations as MutableOperation[];
  const names = new Map(history.functions);
  const { reading } = history;
  if (OF_LOGS.some((f) => names.has(f)) && names.delete('poll')) all.forEach(renaming({ dequeue: 'poll' }).apply);
  const renamed = [...names].filter(([bare, name]) => bare !== name);
  const used = collectFunctionNames(all);
  const isOwn = reading?.records.startsWith('own') === true;
  const isLiteral = isOwn || (used.size === 1 && used.has('txn'));
  const finders = isLiteral ? [] : [emptyWords, totals, envelopes, ...(mayBeSet ? [writtenRows] : []), namesAlike];
  const conventions = finders.flatMap((find) => find(all, used) ?? []);
  const notes = [...(renamed.length === 0 ? [] : [renamingNote(renamed)]), ...conventions.map(({ note }) => note)];
  for (const { apply, renames } of conventions) if (!renames) all.forEach(apply);
  // What a result may be depends on the file's own name for the function.
  notes.push(...noteOnResults(history, used));
  for (const { apply, renames } of conventions) if (renames) all.forEach(apply);
  const write = isLiteral ? undefined : all.find(isWrite);
  // Without the written values, every read would look like the store's invention.
  if (write && all.every(({ f, value }) => isRead(f) || value === null) && all.some(finds))
    throw errorAt(write.index, history, `no ${write.f} ${NO_VALUES}`);
  if (write && reading?.tuples === 'ruled out' && all.every((one) => !isWrite(one) || isPair(one.value)))
    notes.push(`pairs were not read as [key value] tuples: the operation on line ${reading.keylessLine} has no key`);
  return notes;
}
