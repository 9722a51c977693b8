/**
 * Rewrites an imported history from the conventions of other tools to what Ordeal's models expect. For example, a read
 * that returns "not found" becomes a read of null. These conventions show only in the history as a whole (no operation
 * writes such a word, or none has a key). All are detected before any is applied. To add one, write a
 * `ConventionDetector` and list it in `applyConventions`.
 */

import { BUILT_IN_OPERATION_NAMES } from '../../declarations/built-in.ts';
import { isWrite } from '../../formats/builder/contradictions.ts';
import { isPair } from '../../formats/dialect/shapes.ts';
import { createErrorAt, type RawHistory } from '../../formats/file-history.ts';
import { formatLocation } from '../../formats/location.ts';
import { isRecord, type Json, type MutableOperation, type Operation } from '../../operation.ts';
import { isRead, returnsFoundValue } from '../../operation-names.ts';

interface Convention {
  /** What the user is told, unless the history means the same either way. */
  readonly note?: string;
  /** Whether it only gives functions other names. */
  readonly renames?: true;
  apply(operation: MutableOperation): void;
}

/** Returns a convention if the operations follow it. `functionNames` holds the `f` of each. */
type ConventionDetector = (operations: readonly Operation[], functionNames: ReadonlySet<string>) => Convention | null;

const isIncOrDec = (f: string): boolean => f === 'inc' || f === 'dec';
const writtenValueOf = (operation: Operation): Json =>
  operation.f === 'txn' ? null : (operation.value ?? (isWrite(operation) ? operation.result : null));
const NOT_FOUND_WORD = /^[<(]?(?:empty|nothing|missing|absent|not[ _]?found)[>)]?$/i;
export const isNotFoundWord = (value: Json): boolean => typeof value === 'string' && NOT_FOUND_WORD.test(value);

/** A result such as "empty" means null, unless some operation wrote such a word. */
const detectNotFoundWords: ConventionDetector = (operations) => {
  const isEmpty = ({ f }: Operation, result: Json): boolean => isNotFoundWord(result) && returnsFoundValue(f);
  const first = operations.find(
    (operation) =>
      operation.f !== 'txn' && typeof operation.result === 'string' && isEmpty(operation, operation.result),
  );
  if (first === undefined || operations.some((operation) => isNotFoundWord(writtenValueOf(operation)))) return null;
  return {
    note: `an answer such as ${JSON.stringify(first.result)} means that nothing was found`,
    apply(operation) {
      if (isEmpty(operation, operation.result)) operation.result = null;
    },
  };
};

/**
 * Increments that return the total become add-and-get. If all results are equal, they may be counts of affected rows
 * instead.
 */
const detectReturnedTotals: ConventionDetector = (operations, functionNames) => {
  if (![...functionNames].some(isIncOrDec)) return null;
  const answered = operations.find(({ f, outcome }) => isIncOrDec(f) && outcome === 'ok');
  if (!Number.isInteger(answered?.result)) return null;
  const changes = operations.filter(({ f }) => isIncOrDec(f));
  const totals = changes.filter(({ outcome }) => outcome === 'ok').map(({ result }) => result);
  const distinctCount = new Set(totals).size;
  if (distinctCount < 2 || !totals.every(Number.isInteger)) return null;
  // Some counters return the previous value, so the first increment returns 0. But a counter may also fall to 0, and
  // a timeout may hide the 0. The model then tries both meanings.
  const returnsPrevious = totals.includes(0);
  const isAmbiguous = returnsPrevious
    ? changes.some(({ f, value }) => f === 'dec' || Number(value ?? 1) <= 0)
    : distinctCount === totals.length && changes.some(({ outcome }) => outcome === 'info');
  if (isAmbiguous) return null;
  return {
    note: `increments return the ${returnsPrevious ? 'previous' : 'new'} total: judged as add-and-get`,
    apply(operation) {
      if (!isIncOrDec(operation.f)) return;
      operation.value = (operation.f === 'inc' ? 1 : -1) * Number(operation.value ?? 1);
      if (returnsPrevious && operation.outcome === 'ok') operation.result = Number(operation.result) + operation.value;
      operation.f = 'add-and-get';
    },
  };
};

const isReadWithValue = (operation: Operation): boolean =>
  isRead(operation.f) && operation.result !== null && !isNotFoundWord(operation.result);
const allReadsFind = (operations: readonly Operation[], matches: (result: Json) => boolean): boolean =>
  operations.every((operation) => !isReadWithValue(operation) || matches(operation.result)) &&
  operations.some(isReadWithValue);

/** Many stores return `{value: 1, version: 3}` after a write of 1. */
const detectEnvelopes: ConventionDetector = (operations, functionNames) => {
  const isEnvelope = (result: Json): result is { value: Json } => isRecord(result) && result.value !== undefined;
  if (![...functionNames].some(isRead) || !allReadsFind(operations, isEnvelope)) return null;
  if (operations.some((operation) => isRecord(writtenValueOf(operation)))) return null;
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
const detectWritesAsSet: ConventionDetector = (operations, functionNames) => {
  if (
    functionNames.size !== 2 ||
    !functionNames.has('write') ||
    !functionNames.has('read') ||
    !allReadsFind(operations, Array.isArray)
  )
    return null;
  if (operations.some((operation) => operation.f === 'write' && typeof writtenValueOf(operation) === 'object'))
    return null;
  return createRenaming(
    { write: 'add' },
    'reads list the values that were written, so this is no register: judged as a set',
  );
};

const createRenaming = (
  names: { readonly [f: string]: string },
  note = describeRenaming(Object.entries(names)),
): Convention => ({
  note,
  renames: true,
  apply(operation) {
    if (Object.hasOwn(names, operation.f)) operation.f = names[operation.f] as string;
  },
});

const describeRenaming = (names: readonly (readonly [f: string, name: string])[]): string =>
  `functions were mapped to standard names: ${names.map(([f, name]) => `${f} as ${name}`).join(', ')}`;

/** A register has read and write, and a store with keys get and put. */
const detectSynonyms: ConventionDetector = (operations, functionNames) => {
  if (['append', 'txn'].some((f) => functionNames.has(f))) return null;
  if (!functionNames.has('get') && !functionNames.has('put')) return null;
  const names =
    functionNames.has('delete') || operations.some(({ key }) => key !== null)
      ? { read: 'get', write: 'put' }
      : { get: 'read', put: 'write' };
  const needed = Object.entries(names).filter(([f]) => functionNames.has(f));
  return needed.length === 0 ? null : createRenaming(Object.fromEntries(needed));
};

/**
 * The fields of an EDN map are keywords. Where only a model says what a function's objects mean, they are no stored
 * values, and their fields get the names that they have in JSON.
 */
const detectKeywordFields: ConventionDetector = (operations, functionNames) => {
  const undeclared = [...functionNames].filter((f) => !BUILT_IN_OPERATION_NAMES.includes(f));
  if (undeclared.length === 0) return null;
  const hasKeywords = ({ f, value, result }: Operation): boolean =>
    undeclared.includes(f) && [value, result].some((json) => Object.keys(isRecord(json) ? json : {})[0]?.[0] === ':');
  if (!operations.some(hasKeywords)) return null;
  return {
    apply(operation) {
      if (!undeclared.includes(operation.f)) return;
      operation.value = stripFieldColons(operation.value);
      operation.result = stripFieldColons(operation.result);
    },
  };
};

function stripFieldColons(json: Json): Json {
  if (!isRecord(json)) return Array.isArray(json) ? json.map(stripFieldColons) : json;
  return Object.fromEntries(
    Object.entries(json).map(([name, part]) => [name.replace(/^:/, ''), stripFieldColons(part)]),
  );
}

export const isLargeFloat = (value: unknown): value is number =>
  typeof value === 'number' && Math.abs(value) >= 2 ** 53;

/** An integer from 2^53 on is held as text, so a float of the same value, such as 1e18, must become one too. */
const LARGE_FLOATS: Convention = {
  apply(operation) {
    const text = JSON.stringify([operation.value, operation.result], (_, part) =>
      isLargeFloat(part) ? `${BigInt(part)}N` : part,
    );
    [operation.value, operation.result] = JSON.parse(text);
  },
};

/** In a history with one of these, `poll` reads a log. Elsewhere it is a synonym of `dequeue`. */
const LOG_FUNCTIONS = ['send', 'append', 'assign', 'subscribe', 'txn'];
const NO_VALUES = 'says what it wrote: add a column or field "value", or name it with --columns value=…';

/**
 * Changes the operations in place, and returns notes for the user.
 * @param mayBeSet false if the user named a model other than a set
 */
export function applyConventions(history: RawHistory, mayBeSet: boolean): string[] {
  const all = history.operations;
  const names = new Map(history.functions);
  const { reading: dialect } = history;
  if (LOG_FUNCTIONS.some((f) => names.has(f)) && names.has('poll')) {
    names.set('poll', 'poll');
    all.objects.forEach(createRenaming({ dequeue: 'poll' }).apply);
  }
  const renamed = [...names].filter(([bare, name]) => bare !== name);
  const functionNames = new Set(names.values());
  const isOrdealExport = dialect?.records.startsWith('own') === true;
  const takesValuesLiterally = isOrdealExport || (functionNames.size === 1 && functionNames.has('txn'));
  const detectors = takesValuesLiterally
    ? []
    : [
        ...(history.answers?.has('not-found word') ? [detectNotFoundWords] : []),
        ...(history.answers?.has('large float') ? [() => LARGE_FLOATS] : []),
        detectReturnedTotals,
        detectEnvelopes,
        ...(mayBeSet ? [detectWritesAsSet] : []),
        detectSynonyms,
        detectKeywordFields,
      ];
  const examined = history.answers?.has('not-found word') ? all.objects : all.representatives;
  const conventions = detectors.flatMap((detect) => detect(examined, functionNames) ?? []);
  const notes = [
    ...(renamed.length === 0 ? [] : [describeRenaming(renamed)]),
    ...conventions.flatMap(({ note }) => note ?? []),
  ];
  for (const { apply, renames } of conventions) if (!renames) all.objects.forEach(apply);
  for (const { apply, renames } of conventions) if (renames) all.objects.forEach(apply);
  const operations = all.representatives;
  const hasWrites = !takesValuesLiterally && (functionNames.has('write') || functionNames.has('put'));
  const write = hasWrites ? operations.find(isWrite) : undefined;
  // Without the written values, every read would seem to return a value that nobody wrote.
  if (write && operations.every(({ f, value }) => isRead(f) || value === null) && operations.some(isReadWithValue))
    throw createErrorAt(write.index, history, `no ${write.f} ${NO_VALUES}`);
  if (
    write &&
    dialect?.tuples === 'ruled out' &&
    operations.every((operation) => !isWrite(operation) || isPair(operation.value))
  )
    notes.push(
      `pairs were not read as [key value] tuples: the operation on ${formatLocation(dialect.keylessLine)} has no key`,
    );
  return notes;
}
