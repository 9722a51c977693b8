/**
 * Interprets values once all operations are read. A file does not declare that its values are `[key value]` tuples from Jepsen's
 * independent tests, that they carry versions, or that its operations are transactions under another name. Each case is detected from the
 * shape of all values. Only ok completions count, because a failed one may carry anything.
 */

import { isRecord, type Json } from '../operation.ts';
import { findsSomething, hasRole } from '../operation-names.ts';
import { type GrowingOperation, isRead, nameAlike } from './event.ts';
import { excerpt, HistoryError, shortJson } from './format.ts';
import type { KeyNames } from './key-names.ts';
import { stepsContradict } from './repeated-steps.ts';
import { sameJson } from './same-json.ts';

export const TUPLES_NOTE = 'values are [key value] tuples of an independent test: judged by key';
export const PAIRS_NOTE =
  'values may be [key value] tuples of an independent test or plain pairs, and were read as pairs: --tuples reads them as tuples';
export const TRANSACTIONS_NOTE =
  'all values are lists of micro-operations: operations are read as transactions (txn), whatever they are called';
export const VERSIONS_NOTE = 'values are [version value] pairs: only the values are judged';
const ENVELOPE_NOTE = 'reads return objects: only their value field is judged';
const ARGUMENTS_NOTE = 'values are argument lists: the key (if reads have one), then the written value';
const SUMS_NOTE = 'increments return the new total: judged as add-and-get';
const LATE_NOTE = 'written values appear only in completions';

export interface ReadingOf {
  readonly keys: KeyNames;
  /** Operations have an explicit key field. */
  readonly keyed: boolean;
  /** The file has whole operations, or events that Ordeal wrote, so its values are taken literally. */
  readonly own: boolean;
  readonly whole: boolean;
  /** The file uses exactly our field names. */
  readonly exact: boolean;
  readonly tuples: boolean | undefined;
  /** Tuples have already been split into key and value. */
  readonly tupled: boolean;
  /** The line on which an operation was answered. */
  readonly answeredOn: (index: number) => number | null;
}

/** Normalises values in place and returns notes for the user. Throws HistoryError if a result contradicts its invocation. */
export function settleMeaning(operations: GrowingOperation[], reading: ReadingOf): string[] {
  const notes: string[] = [];
  let hint = '';
  if (!reading.exact && !reading.tupled && spreadArguments(operations, reading)) notes.push(ARGUMENTS_NOTE);
  const hasTuples =
    reading.whole &&
    reading.tuples === true &&
    operations.every(({ f, key, value }) => key === null && tupleOf(f, value) !== null);
  if (reading.own && reading.tuples === true && !hasTuples)
    notes.push('--tuples does not fit the file: its values were read as they are');
  if (reading.tupled) notes.push(TUPLES_NOTE);
  else if (!reading.own || hasTuples) {
    const transactions = (behindKey: boolean): boolean => areTransactions(operations, behindKey);
    if (reading.tuples !== true && transactions(false)) notes.push(...nameTransactions(operations));
    else {
      if (removeVersions(operations, false)) notes.push(VERSIONS_NOTE);
      const isTupled = reading.keyed || reading.tuples === false ? 'plain' : tuplesIn(operations);
      const behindKeys = isTupled !== 'plain' && transactions(true);
      if (reading.tuples === true || isTupled === 'tuples' || behindKeys) {
        const versions = removeVersions(operations, true);
        if (splitTuples(operations, reading.keys, behindKeys)) {
          notes.push(
            TUPLES_NOTE,
            ...(versions ? [VERSIONS_NOTE] : []),
            ...(behindKeys ? nameTransactions(operations) : []),
          );
        } else if (reading.tuples === true)
          throw new HistoryError(
            'a completion has a different key from its invocation, so the values are not [key value] tuples',
          );
      } else if (isTupled === 'ambiguous') {
        hint = ', unless values are [key value] tuples: --tuples';
        notes.push(PAIRS_NOTE);
      }
    }
    if (writtenLate(operations)) notes.push(LATE_NOTE);
  }
  if (!reading.exact) emptyWords(operations);
  if (!reading.exact && answerSums(operations)) notes.push(SUMS_NOTE);
  if (!reading.exact && openEnvelopes(operations)) notes.push(ENVELOPE_NOTE);
  notes.push(...refuseContradictions(operations, reading, hint));
  if (!reading.exact) notes.push(...nameAlike(operations));
  if (reading.whole) notes.push(...withoutKey(operations, reading));
  return notes;
}

const isPair = (value: Json): value is readonly [Json, Json] => Array.isArray(value) && value.length === 2;

const STEPS: ReadonlySet<Json> = new Set([':r', ':w', ':append', ':read', ':write', 'r', 'w', 'append']);

/** A list of Jepsen's micro-operations, `[[:r 1 nil] [:w 2 3]]`. `[:r key]` is equivalent to `[:r key nil]`. */
export function isMicroOperations(value: Json | undefined): value is readonly Json[] {
  return (
    Array.isArray(value) &&
    value.every(
      (step: Json) =>
        Array.isArray(step) &&
        STEPS.has(step[0] as Json) &&
        (step.length === 3 || (step.length === 2 && /^:?r/.test(step[0] as string))),
    )
  );
}

/** Detects transactions by shape, because Jepsen's long-fork test calls them :read and :write. No register holds such lists. */
function areTransactions(operations: readonly GrowingOperation[], behindKey: boolean): boolean {
  let some = false;
  for (const { value, result } of operations)
    for (const one of [value, result]) {
      if (one === null) continue;
      const steps = behindKey ? (isPair(one) ? one[1] : undefined) : one;
      if (!isMicroOperations(steps)) return false;
      some ||= steps.length > 0;
    }
  return some;
}

function nameTransactions(operations: readonly GrowingOperation[]): string[] {
  let renamed = false;
  for (const operation of operations) {
    if (operation.f === 'txn') continue;
    renamed = true;
    operation.f = 'txn';
    // A completion that only repeats the argument has no result.
    if (sameJson(operation.result, operation.value)) operation.result = null;
  }
  return renamed ? [TRANSACTIONS_NOTE] : [];
}

/**
 * With tuples, a read's argument is `[key nil]` instead of nil, a compare-and-set has a pair or two values after its key, and a transaction
 * has its list of steps there. One invocation that can't be a tuple rules tuples out. Otherwise the result is ambiguous unless some
 * invocation can only be a tuple.
 */
function tuplesIn(operations: readonly GrowingOperation[]): 'tuples' | 'ambiguous' | 'plain' {
  let surely = false;
  for (const { f, value } of operations) {
    if (f === 'cas' && Array.isArray(value) && value.length === 3) surely = true;
    else if (!isPair(value)) return 'plain';
    else if (f === 'txn') {
      if (!Array.isArray(value[1]) || !value[1].every(Array.isArray)) return 'plain';
      surely = true;
    } else if (f === 'cas') {
      if (!isPair(value[1])) return 'plain';
      // `[[1 2] [3 4]]` could be a plain cas from one pair to another.
      if (!isPair(value[0])) surely = true;
    } else surely = true;
  }
  return surely ? 'tuples' : operations.length > 0 ? 'ambiguous' : 'plain';
}

/** Tries to split tuples before the whole file is read. Returns false if they are ambiguous or hold transactions or versions. */
export function splitEarly(operations: readonly GrowingOperation[], keys: KeyNames): boolean {
  const isPlain =
    tuplesIn(operations) === 'tuples' && !areTransactions(operations, true) && !versionsIn(operations, true);
  return isPlain && splitTuples(operations, keys, false);
}

/** Splits a tuple into key and value, also accepting `[key old new]` for a compare-and-set. Null if the value is not a tuple. */
export function tupleOf(f: string, value: Json): readonly [Json, Json] | null {
  if (f === 'cas' && Array.isArray(value) && value.length === 3) return [value[0] as Json, value.slice(1)];
  return isPair(value) ? value : null;
}

/**
 * Splits every operation's tuple into key and value. Returns false and changes nothing if a result has a different key from its invocation,
 * because then the values are not tuples. Throws HistoryError for an operation without a tuple.
 */
export function splitTuples(operations: readonly GrowingOperation[], keys: KeyNames, transactions: boolean): boolean {
  for (const { index, f, process, value, result } of operations) {
    const asked = tupleOf(f, value);
    if (asked === null)
      throw new HistoryError(
        `operation ${index} (:${f} of process ${process}) needs a [key value] tuple as its value, but has ${shortJson(value)}`,
      );
    const answered = tupleOf(f, result);
    if (answered !== null && !sameJson(answered[0], asked[0])) return false;
  }
  for (const operation of operations) {
    const { f, result } = operation;
    const [key, value] = tupleOf(f, operation.value) as readonly [Json, Json];
    operation.key = keys.nameOf(key);
    const asksForNothing = isRead(f) && !transactions;
    operation.value = asksForNothing ? null : value;
    operation.result = tupleOf(f, result)?.[1] ?? result;
    // The result is null for `[key nil]`, and for a completion that only repeats the argument.
    if (tupleOf(f, result)?.[1] === null || (!asksForNothing && sameJson(operation.result, value)))
      operation.result = null;
  }
  return true;
}

/** Jepsen's etcd test invokes with `[nil 3]` and completes with `[version 3]`. */
function versionsIn(operations: readonly GrowingOperation[], behindKey: boolean): boolean {
  const inner = (value: Json): Json => (behindKey ? (isPair(value) ? value[1] : null) : value);
  let answered = false;
  for (const { value, result, outcome } of operations) {
    const asked = inner(value);
    if (!isPair(asked) || asked[0] !== null) return false;
    if (outcome !== 'ok' || result === null) continue;
    const found = inner(result);
    if (!isPair(found) || (found[0] !== null && !Number.isInteger(found[0]))) return false;
    answered ||= found[0] !== null;
  }
  return answered;
}

function removeVersions(operations: readonly GrowingOperation[], behindKey: boolean): boolean {
  if (!versionsIn(operations, behindKey)) return false;
  const inner = (value: Json): Json => (behindKey ? (isPair(value) ? value[1] : null) : value);
  const without = (value: Json): Json => {
    const found = inner(value) as readonly Json[] | null;
    const bare = found === null ? null : (found[1] as Json);
    return behindKey && value !== null ? [(value as readonly Json[])[0] as Json, bare] : bare;
  };
  for (const operation of operations) {
    operation.value = without(operation.value);
    operation.result = operation.outcome === 'ok' ? without(operation.result) : null;
    if (!isRead(operation.f) && sameJson(operation.value, operation.result)) operation.result = null;
  }
  return true;
}

/** Some tools record a call's arguments as a list: `read []` and `write [1]`, or `get ["x"]` and `put ["x", 1]`. */
function spreadArguments(operations: readonly GrowingOperation[], { keyed, keys }: ReadingOf): boolean {
  const reads = operations.filter(({ f }) => isRead(f));
  const keyArguments = reads.some(({ value }) => Array.isArray(value) && value.length === 1) ? 1 : 0;
  const counts = new Map([...WRITTEN].map(([f, count]) => [f, count + keyArguments]));
  const isList = ({ f, value, result }: GrowingOperation): boolean =>
    isRead(f)
      ? (value === null ? keyArguments === 0 : Array.isArray(value) && value.length === keyArguments) &&
        !Array.isArray(result)
      : Array.isArray(value) && value.length === counts.get(f) && !Array.isArray(value.at(-1));
  if (reads.length === operations.length || (keyed && keyArguments > 0) || !operations.every(isList)) return false;
  // Without keys, only a write proves that these are argument lists: an ordinary cas also takes a pair.
  if (keyArguments === 0 && !operations.some(({ f }) => f !== 'cas' && !isRead(f))) return false;
  for (const operation of operations) {
    const given = (operation.value ?? []) as readonly Json[];
    const [key = null, ...rest] = keyArguments > 0 ? given : [null, ...given];
    if (key !== null) operation.key = keys.nameOf(key);
    operation.value = isRead(operation.f) ? null : rest.length === 1 ? (rest[0] as Json) : rest;
    if (sameJson(operation.result, given)) operation.result = null;
  }
  return true;
}

/** The number of arguments of each write function, not counting the key. */
const WRITTEN: ReadonlyMap<string, number> = new Map([
  ['write', 1],
  ['put', 1],
  ['cas', 2],
]);

/** Many counters return the new total from an increment. If all results are equal, they may be affected-row counts instead. */
function answerSums(operations: readonly GrowingOperation[]): boolean {
  const counts = operations.filter(({ f }) => f === 'inc' || f === 'dec');
  const ok = counts.filter(({ outcome }) => outcome === 'ok');
  const sums = new Set(ok.map(({ result }) => result));
  if (sums.size < 2 || ![...sums].every(Number.isInteger)) return false;
  const amount = ({ f, value }: GrowingOperation): number => (f === 'inc' ? 1 : -1) * Number(value ?? 1);
  // Some counters return the previous value, so the first increment returns 0.
  const isBefore = counts.every(({ f }) => f === 'inc') && sums.has(0);
  for (const operation of counts) {
    operation.value = amount(operation);
    if (isBefore && operation.outcome === 'ok') operation.result = Number(operation.result) + operation.value;
    operation.f = 'add-and-get';
  }
  return true;
}

const EMPTY = /^[<(]?(?:empty|nothing|missing|absent|not[ _]?found)[>)]?$/i;

/** Converts results such as "empty" or "not found" to null, unless some operation wrote such a word as a value. */
function emptyWords(operations: readonly GrowingOperation[]): void {
  const isWord = (value: Json): boolean => typeof value === 'string' && EMPTY.test(value);
  const empty = operations.filter(({ f, result }) => findsSomething(f) && isWord(result));
  if (empty.length === 0 || operations.some(({ value }) => isWord(value))) return;
  for (const operation of empty) operation.result = null;
}

/** Unwraps read results: many stores return `{value: 1, version: 3}` after a write of 1. */
function openEnvelopes(operations: readonly GrowingOperation[]): boolean {
  const answersOther = ({ f, result }: GrowingOperation): boolean =>
    isRead(f) && result !== null && (!isRecord(result) || result.value === undefined);
  if (operations.some((operation) => answersOther(operation) || isRecord(operation.value))) return false;
  let some = false;
  for (const operation of operations) {
    if (!isRead(operation.f) || operation.result === null) continue;
    operation.result = (operation.result as { readonly value: Json }).value;
    some = true;
  }
  return some;
}

/** Some tools record a written value only on completion. Use that value, unless some write has an unknown outcome and so lacks one. */
function writtenLate(operations: readonly GrowingOperation[]): boolean {
  const writes = operations.filter(({ f }) => f === 'write' || f === 'put');
  if (
    !writes.every(
      ({ value, result, outcome }) => value === null && outcome !== 'info' && (result !== null || outcome === 'fail'),
    )
  )
    return false;
  for (const write of writes) [write.value, write.result] = [write.result, null];
  return writes.length > 0;
}

const isCount = hasRole('counts');
const isUpdate = hasRole('puts', 'counts');
/** A write's result is compared with its value. An append may return the new text, and a send returns its offset. */
const isResultIgnored = (f: string): boolean => isUpdate(f) && f !== 'write' && f !== 'append' && f !== 'send';

/** Returns a note about ignored results. Throws HistoryError for a result that contradicts its invocation. */
function refuseContradictions(
  operations: readonly GrowingOperation[],
  { whole, own, exact, answeredOn }: ReadingOf,
  hint: string,
): string[] {
  let unused = 0;
  let first: GrowingOperation | null = null;
  for (const operation of operations) {
    const { f, value, outcome, result } = operation;
    if (result === null || outcome !== 'ok' || isRead(f)) continue;
    if (isResultIgnored(f)) {
      // In our own files, an increment returns the new total.
      if (exact && isCount(f)) continue;
      if (sameJson(value, resultOf(operation)) || typeof resultOf(operation) === 'boolean') continue;
      unused++;
      first ??= operation;
    } else if (whole || !own) {
      const wrong = contradictionIn(operation, whole);
      if (wrong !== null) throw new HistoryError(wrong + hint, answeredOn(operation.index));
    }
  }
  if (first === null) return [];
  const were = unused === 1 ? 'operation was' : 'operations were';
  return [
    `${unused} ${were} completed with a different value: the invoked value is used (the first, ${first.f}, on line ${answeredOn(first.index)})`,
  ];
}

/** An add may return its value followed by a flag that says whether the value was new. */
function resultOf({ f, result }: GrowingOperation): Json {
  return f === 'add' && Array.isArray(result) ? (result.at(-1) ?? null) : result;
}

/**
 * An :ok completion should repeat the invocation's value. Tools resolve a mismatch differently (Knossos treats the completion's value as
 * the one written), so a verdict might apply to a different history than intended. Some clients put the result there instead, which is
 * allowed: the value that a compare-and-set found or wrote, whether it matched, or the total after an addition.
 */
export function contradictionIn({ f, value, result, process }: GrowingOperation, whole: boolean): string | null {
  if (result === null || (whole && typeof result === 'boolean' && (f !== 'write' || result))) return null;
  if (f === 'txn' ? !stepsContradict(value, result) : !contradicts(f, value, result)) return null;
  const bare = whole ? `null${f === 'write' ? ', true' : ''}, or ` : '';
  const expected =
    f === 'txn'
      ? 'the same steps again, with the values read filled in'
      : `that value again${f === 'cas' ? ', what it found or wrote, or true or false' : ''}`;
  return whole
    ? `a ${excerpt(f)} that is ok has the "value" ${shortJson(value)} and the "result" ${shortJson(result)}; expected ${bare}${expected}`
    : `:ok of :${f} ${shortJson(result)}, whose invocation of process ${process} has the value ${shortJson(value)}; expected ${expected}`;
}

function contradicts(f: string, asked: Json, answered: Json): boolean {
  if (sameJson(asked, answered)) return false;
  if (f === 'write') return true;
  if (f !== 'cas' || typeof answered === 'boolean') return false;
  return !isPair(asked) || !asked.some((value) => sameJson(value, answered));
}

/** Notes keyless operations in a history that has keys. Models treat them all as acting on one separate object. */
function withoutKey(operations: readonly GrowingOperation[], { answeredOn }: ReadingOf): string[] {
  const bare = operations.filter(({ f, key }) => key === null && f !== 'txn');
  const first = bare[0];
  if (first === undefined || operations.every(({ f, key }) => key === null || f === 'txn')) return [];
  return [
    `${bare.length} ${bare.length === 1 ? 'operation has' : 'operations have'} no "key", unlike others: assigned to one separate object ` +
      `(the first, ${first.f}, on line ${answeredOn(first.index)})`,
  ];
}
