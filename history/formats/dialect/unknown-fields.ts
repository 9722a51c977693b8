/**
 * Unknown fields are ignored unless one appears to hold the key or the value, because a verdict without that field
 * would be meaningless.
 */

import type { Json, Operation } from '../../operation.ts';
import { isRead, putsValue, returnsFoundValue } from '../../operation-names.ts';
import { isSomething, positionsOf } from '../doubts/doubt.ts';
import { likelyMarks } from '../doubts/likely-marks.ts';
import { kept, type UnreadField } from '../doubts/sightings.ts';
import { HistoryError } from '../format.ts';
import { advisingClient, advisingColumns, columnsOption } from './columns.ts';
import { type Columns, F, likelyMeaning, normalised } from './field-names.ts';
import { isStatus, outcomeOf } from './words.ts';

/** Fields that vary between operations but are not keys. */
const HARMLESS =
  /^(?:node|host|server|session|user|thread|worker|link|level|logger|message|msg|debug|latency|duration|elapsed|uuid|traceid|consumer|producer|comment|note|remark|attempt|retr|status)/;

export const isHarmless = (name: string): boolean => HARMLESS.test(normalised(name));

/**
 * Throws HistoryError if the operations lack a key, value, result or outcome and an unknown field appears to hold it.
 * @param mayBeClient the unknown fields that may name the client
 */
export function refuseUnread(
  unknown: readonly UnreadField[],
  inFile: readonly Operation[],
  columns: Columns,
  mayBeClient: readonly string[],
): void {
  const fields = unknown.filter(({ name }) => !isHarmless(name));
  if (fields.length === 0) return;
  const isSilent = ({ value, result }: Operation): boolean => value === null && (result === null || isStatus(result));
  /** The positions of some operations, if none of them has a value. */
  const silent = (is: (one: Operation) => boolean): number[] =>
    inFile.every((one) => !is(one) || isSilent(one)) ? positionsOf(inFile, is) : [];
  const writes = silent(({ f }) => columns.value === undefined && putsValue(f));
  const reads = silent(({ f, outcome }) => columns.result === undefined && outcome === 'ok' && returnsFoundValue(f));
  const allOk = columns.outcome === undefined && inFile.every((operation) => operation.outcome === 'ok');
  const isOutcome = (found: Json | undefined): boolean => typeof found === 'string' && outcomeOf(found) !== undefined;
  const outcome = fields.find(
    ({ answered }) =>
      allOk &&
      inFile.every((_, at) => isOutcome(answered[at])) &&
      answered.some((word) => outcomeOf(word ?? null) !== 'ok') &&
      new Set(answered).size > 1,
  );
  const keyless = columns.key === undefined && inFile.every(({ key, f }) => key === null && f !== 'txn');
  const keys = keyless ? fields.filter((field) => looksLikeKey(field, inFile)) : [];
  const others = [...fields.filter((field) => !keys.includes(field)), ...keys];
  const value = writes.length === 0 ? undefined : likelyValue(others, inFile, writes, keys);
  const result = reads.length === 0 ? undefined : likelyResult(others, inFile, reads, value);
  const key = keys.find((field) => field !== value && field !== result && field !== outcome);
  const told = Object.entries({ key, value, result: result === value ? undefined : result, outcome });
  const unread = told.flatMap(([field, found]) => (found === undefined ? [] : [[field, found.name] as const]));
  if (unread.length === 0) return;
  if (unread.length === 1 && key !== undefined) refuseKeyOrMark(key, inFile);
  const names = unread.map(([field, name]) => `:${name} looks like the ${field}`).join(', and ');
  const error = new HistoryError(`${MISSING[unread[0]?.[0] ?? '']}, and the unknown field ${names}`);
  advisingColumns(error, ': read it with', unread);
  advisingColumns(
    error,
    ', or ignore it with',
    unread.map(([field]) => [field, 'none']),
  );
  throw advisingClient(error, mayBeClient, unread);
}

/** If all answered reads have one word in a field, it may as well be an outcome as a key. */
function refuseKeyOrMark(field: UnreadField, operations: readonly Operation[]): void {
  const choices = likelyMarks(field, operations, () => false, false)?.choices ?? [];
  if (choices.length === 0 || likelyMeaning(field.name)?.place === F.key) return;
  const error = new HistoryError(`${MISSING.key}, and the unknown field :${field.name} may be the key or the outcome`);
  for (const { condition, columns } of choices)
    error.advising(`; if ${condition}, pass ${columnsOption(columns)}`, { columns });
  advisingColumns(error, '; if it is the key, pass', [['key', field.name]]);
  throw advisingColumns(error, '; if it means nothing, pass', [['ignore', field.name]]);
}

/** The first field with the highest score above zero. */
function best(fields: readonly UnreadField[], scoreOf: (field: UnreadField) => number): UnreadField | undefined {
  const scores = fields.map(scoreOf);
  return fields[scores.indexOf(Math.max(Number.MIN_VALUE, ...scores))];
}

const shareIn = (values: readonly Json[], among: ReadonlySet<Json | undefined>): number =>
  values.filter((one) => among.has(one)).length / Math.max(1, values.length);
const filled = (values: UnreadField['asked'], positions: readonly number[]): Json[] =>
  positions.map((at) => values[at] ?? null).filter(isSomething);

/** Of the fields that every write has, the one whose values the reads find. */
function likelyValue(
  fields: readonly UnreadField[],
  operations: readonly Operation[],
  writes: readonly number[],
  keys: readonly UnreadField[],
): UnreadField | undefined {
  const reads = positionsOf(operations, ({ f }) => returnsFoundValue(f));
  const results = reads.map((at) => kept(operations[at]?.result)).filter(isSomething);
  return best(fields, (field) => {
    if (writes.some((at) => (field.asked[at] ?? null) === null)) return 0;
    const written = new Set(filled(field.asked, writes));
    const found = results.length > 0 || keys.includes(field) ? results : filled(field.answered, reads);
    const variety = written.size / writes.length;
    return 1 + 2 * shareIn(found, written) * variety + Number(filled(field.asked, reads).length === 0);
  });
}

/** The field in which reads have written values. A serial number has others, and stands on writes too. */
function likelyResult(
  fields: readonly UnreadField[],
  operations: readonly Operation[],
  reads: readonly number[],
  value: UnreadField | undefined,
): UnreadField | undefined {
  const writes = positionsOf(operations, ({ f }) => putsValue(f));
  const written = new Set(writes.map((at) => (value ? value.asked[at] : kept(operations[at]?.value))));
  // A counter or a text is read as a sum of what was written.
  const isRegister =
    [...written].some(isSomething) && writes.every((at) => /^(?:put|write)$/.test(`${operations[at]?.f}`));
  return best(fields, ({ answered }) => {
    const rises = (_: Operation, at: number): boolean => Number(answered[at]) > Number(answered[at - 1] ?? -1);
    if (isRegister && filled(answered, writes).length > 0 && operations.every(rises)) return 0;
    const found = filled(answered, reads);
    const share = shareIn(found, written);
    const isOnReadsOnly = filled(answered, writes).length === 0;
    const isOnAll = reads.every((at) => (answered[at] ?? null) !== null && typeof answered[at] !== 'boolean');
    const fits =
      share > 0 || (isOnAll && (isOnReadsOnly || !isRegister || found.some((one) => typeof one === 'object')));
    return fits ? 1 + 2 * share + Number(isOnReadsOnly) : 0;
  });
}

const MISSING: { readonly [field: string]: string } = {
  key: 'operations have no key',
  value: 'no operation has a written value',
  result: 'no operation has a result',
  outcome: 'no operation has an outcome',
};

function looksLikeKey({ asked, answered }: UnreadField, operations: readonly Operation[]): boolean {
  if (!operations.some(({ f }) => isRead(f) || f === 'write' || f === 'put')) return false;
  const values = new Set<Json>();
  for (let at = 0; at < operations.length; at++) {
    const value = asked[at] ?? null;
    if (typeof value === 'boolean' || typeof value === 'object' || (answered[at] ?? value) !== value) return false;
    values.add(value);
  }
  return values.size > 1 && values.size < operations.length;
}
