/**
 * Rejects a history file in which an unknown field appears to hold the key, value, result or outcome that its
 * operations lack, because a verdict without that field would be meaningless. The error suggests a `--columns` flag.
 * All other unknown fields are ignored.
 *
 * Each is looked for only if `--columns` does not name it, and the whole file lacks it:
 * 1. The outcome, if all operations are ok: a field with an outcome on each, not always ok (`state: "timeout"`).
 * 2. The value, if no write has one: see `guessValueField`.
 * 3. The result, if no successful read has one: see `guessResultField`.
 * 4. The key, if no operation has one: the first field that `looksLikeKey` and was not chosen above.
 */

import type { Json, Operation } from '../../operation.ts';
import { isRead, putsValue, returnsFoundValue } from '../../operation-names.ts';
import { findPositions, hasContent } from '../doubts/doubt.ts';
import { suspectSuccesses } from '../doubts/outcome-words.ts';
import { collapseValue, type UnreadField } from '../doubts/unread-fields.ts';
import { HistoryError } from '../format.ts';
import { addClientAdvice, addColumnsAdvice, formatColumnsOption } from './columns.ts';
import { type Columns, FIELD, guessField, normaliseName } from './field-names.ts';
import { isBlank, isGenericStatus, parseOutcome } from './vocabulary.ts';

/** Fields that vary between operations but are not keys. */
const HARMLESS =
  /^(?:node|host|server|session|user|thread|worker|link|level|logger|message|msg|debug|latency|duration|elapsed|uuid|traceid|consumer|producer|comment|note|remark|attempt|retr|status)/;

export const isHarmless = (name: string): boolean => HARMLESS.test(normaliseName(name));

/**
 * Throws HistoryError if the operations lack a key, value, result or outcome and an unknown field appears to hold it.
 * @param mayBeClient the unknown fields that may name the client
 */
export function requireNoEssentialFieldIgnored(
  unknown: readonly UnreadField[],
  operations: readonly Operation[],
  columns: Columns,
  mayBeClient: readonly string[],
): void {
  const fields = unknown.filter(({ name }) => !isHarmless(name));
  if (fields.length === 0) return;
  requireNoSwappedValueIgnored(fields, operations);
  const hasNoData = ({ value, result }: Operation): boolean =>
    value === null && (result === null || isGenericStatus(result));
  /** The positions of some operations, if none of them has a value. */
  const findAllWithoutData = (matches: (operation: Operation) => boolean): number[] =>
    operations.every((operation) => !matches(operation) || hasNoData(operation))
      ? findPositions(operations, matches)
      : [];
  const writes = findAllWithoutData(({ f }) => columns.value === undefined && putsValue(f));
  const reads = findAllWithoutData(
    ({ f, outcome }) => columns.result === undefined && outcome === 'ok' && returnsFoundValue(f),
  );
  const allOk = columns.outcome === undefined && operations.every((operation) => operation.outcome === 'ok');
  const isOutcome = (found: Json | undefined): boolean =>
    typeof found === 'string' && parseOutcome(found) !== undefined;
  const outcome = fields.find(
    ({ atCompletion }) =>
      allOk &&
      operations.every((_, at) => isOutcome(atCompletion[at])) &&
      atCompletion.some((word) => parseOutcome(word ?? null) !== 'ok') &&
      new Set(atCompletion).size > 1,
  );
  const keyless = columns.key === undefined && operations.every(({ key, f }) => key === null && f !== 'txn');
  const keyCandidates = keyless ? fields.filter((field) => looksLikeKey(field, operations)) : [];
  const fieldsWithKeysLast = [...fields.filter((field) => !keyCandidates.includes(field)), ...keyCandidates];
  const value =
    writes.length === 0 ? undefined : guessValueField(fieldsWithKeysLast, operations, writes, keyCandidates);
  const result = reads.length === 0 ? undefined : guessResultField(fieldsWithKeysLast, operations, reads, value);
  const key = keyCandidates.find((field) => field !== value && field !== result && field !== outcome);
  const guesses = Object.entries({ key, value, result: result === value ? undefined : result, outcome });
  const suggestedColumns = guesses.flatMap(([field, found]) =>
    found === undefined ? [] : [[field, found.name] as const],
  );
  if (suggestedColumns.length === 0) return;
  if (suggestedColumns.length === 1 && key !== undefined) requireUnambiguousKey(key, operations);
  const names = suggestedColumns.map(([field, name]) => `:${name} looks like the ${field}`).join(', and ');
  const error = new HistoryError(
    `${MISSING_FIELD_MESSAGES[suggestedColumns[0]?.[0] ?? '']}, and the unknown field ${names}`,
  );
  addColumnsAdvice(error, ': read it with', suggestedColumns);
  addColumnsAdvice(
    error,
    ', or ignore it with',
    suggestedColumns.map(([field]) => [field, 'none']),
  );
  throw addClientAdvice(error, mayBeClient, suggestedColumns);
}

/**
 * Throws HistoryError, with a flag for each possibility, if a field that looks like the key could also be the outcome.
 */
function requireUnambiguousKey(field: UnreadField, operations: readonly Operation[]): void {
  const { choices = [], countsOnlyInProof } = suspectSuccesses(field, operations) ?? {};
  if (choices.length === 0 || countsOnlyInProof || guessField(field.name)?.slot === FIELD.key) return;
  const error = new HistoryError(
    `${MISSING_FIELD_MESSAGES.key}, and the unknown field :${field.name} may be the key or the outcome`,
  );
  for (const { condition, columns } of choices)
    error.advising(`; if ${condition}, pass ${formatColumnsOption(columns)}`, { columns });
  addColumnsAdvice(error, '; if it is the key, pass', [['key', field.name]]);
  throw addColumnsAdvice(error, '; if it means nothing, pass', [['ignore', field.name]]);
}

/** Throws HistoryError if no cas has a new value, and an unknown field is on all of them and nowhere else. */
function requireNoSwappedValueIgnored(fields: readonly UnreadField[], operations: readonly Operation[]): void {
  const swaps = operations.filter(({ f }) => f === 'cas');
  if (swaps.length === 0 || swaps.some(({ value }) => (Array.isArray(value) ? value[1] : value) !== null)) return;
  const isData = (value: Json = null): boolean => value !== null && typeof value !== 'boolean';
  const names = fields
    .filter(({ atInvocation }) =>
      operations.every(({ f }, at) => (f === 'cas' ? isData(atInvocation[at]) : isBlank(atInvocation[at]))),
    )
    .map(({ name }) => `"${name}"`);
  if (names.length === 0) return;
  throw new HistoryError(
    `no cas has a new value, but each has ${names.join(' and ')}: give it the value [expected, new] with --map`,
  );
}

/** The first field with the highest score above zero. */
function pickBestField(
  fields: readonly UnreadField[],
  scoreOf: (field: UnreadField) => number,
): UnreadField | undefined {
  const scores = fields.map(scoreOf);
  return fields[scores.indexOf(Math.max(Number.MIN_VALUE, ...scores))];
}

const shareIn = (values: readonly Json[], among: ReadonlySet<Json | undefined>): number =>
  values.filter((value) => among.has(value)).length / Math.max(1, values.length);
const collectValues = (values: UnreadField['atInvocation'], positions: readonly number[]): Json[] =>
  positions.map((at) => values[at] ?? null).filter(hasContent);

/**
 * Guesses which field holds the written value. A candidate must be on every write, and scores 1. It gains up to 2 if
 * its values are distinct and reads return them, and 1 if no read's invocation has it.
 */
function guessValueField(
  fields: readonly UnreadField[],
  operations: readonly Operation[],
  writes: readonly number[],
  keyCandidates: readonly UnreadField[],
): UnreadField | undefined {
  const reads = findPositions(operations, ({ f }) => returnsFoundValue(f));
  const results = reads.map((at) => collapseValue(operations[at]?.result)).filter(hasContent);
  return pickBestField(fields, (field) => {
    if (writes.some((at) => (field.atInvocation[at] ?? null) === null)) return 0;
    const written = new Set(collectValues(field.atInvocation, writes));
    const found =
      results.length > 0 || keyCandidates.includes(field) ? results : collectValues(field.atCompletion, reads);
    const variety = written.size / writes.length;
    return 1 + 2 * shareIn(found, written) * variety + Number(collectValues(field.atInvocation, reads).length === 0);
  });
}

/**
 * Guesses which field holds the value read. A plausible field scores 1. It gains up to 2 for the share of its values
 * that were written, and 1 if no write has it. A register's field that rises with every operation is a serial number.
 */
function guessResultField(
  fields: readonly UnreadField[],
  operations: readonly Operation[],
  reads: readonly number[],
  value: UnreadField | undefined,
): UnreadField | undefined {
  const writes = findPositions(operations, ({ f }) => putsValue(f));
  const written = new Set(writes.map((at) => (value ? value.atInvocation[at] : collapseValue(operations[at]?.value))));
  // Only a register's reads return single written values. Those of a counter or an appended text return a combination.
  const isRegister =
    [...written].some(hasContent) && writes.every((at) => /^(?:put|write)$/.test(`${operations[at]?.f}`));
  return pickBestField(fields, ({ atCompletion }) => {
    const isSerialNumberAt = (_: Operation, at: number): boolean =>
      Number(atCompletion[at]) > Number(atCompletion[at - 1] ?? -1);
    if (isRegister && collectValues(atCompletion, writes).length > 0 && operations.every(isSerialNumberAt)) return 0;
    const found = collectValues(atCompletion, reads);
    const share = shareIn(found, written);
    const isOnReadsOnly = collectValues(atCompletion, writes).length === 0;
    const isOnAll = reads.every((at) => (atCompletion[at] ?? null) !== null && typeof atCompletion[at] !== 'boolean');
    const fits =
      share > 0 || (isOnAll && (isOnReadsOnly || !isRegister || found.some((item) => typeof item === 'object')));
    return fits ? 1 + 2 * share + Number(isOnReadsOnly) : 0;
  });
}

const MISSING_FIELD_MESSAGES: { readonly [field: string]: string } = {
  key: 'operations have no key',
  value: 'no operation has a written value',
  result: 'no operation has a result',
  outcome: 'no operation has an outcome',
};

/** A key is a string or number on every operation, the same at invocation and completion, that varies but repeats. */
function looksLikeKey({ atInvocation, atCompletion }: UnreadField, operations: readonly Operation[]): boolean {
  if (!operations.some(({ f }) => isRead(f) || f === 'write' || f === 'put')) return false;
  const values = new Set<Json>();
  for (let at = 0; at < operations.length; at++) {
    const value = atInvocation[at] ?? null;
    if (typeof value === 'boolean' || typeof value === 'object' || (atCompletion[at] ?? value) !== value) return false;
    values.add(value);
  }
  return values.size > 1 && values.size < operations.length;
}
