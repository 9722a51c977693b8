/**
 * Works out what the updates of a register or a key-value store answered, and rewrites them for the model:
 *
 * - A put or a delete that returns the previous value becomes a compare-and-set from that value.
 * - A delete that found nothing becomes a read, and one that found something answers `KEY_EXISTED`.
 * - A refused compare-and-set that shows the present value becomes a read.
 *
 * Stores also answer with echoes, counts and revisions, and mistaking these would accuse a correct store. So all
 * answers of a function must support a meaning together. In doubt they stay, and unjudged.ts reports them. Answers
 * with a label, `{existed: true}` or `{previous: "a"}`, state their meaning, and so does a delete that fails with
 * "not found". These are judged whatever the others say.
 */

import { isNo, parseOutcome } from '../../../history/formats/dialect/vocabulary.ts';
import { groupByKey } from '../../../history/lists.ts';
import { endTimeOf, isRecord, type Json, type Operation, valueShownByRefusal } from '../../../history/operation.ts';
import { isRead } from '../../../history/operation-names.ts';
import { because, type Reason } from '../../../history/reasons/reason.ts';
import { sameJson } from '../../../history/same-json.ts';
import { isWeakConsistency } from '../../expectations.ts';
import { toMapKey } from '../../explain/detection.ts';
import type { Swap } from '../../explain/registers.ts';
import type { JudgeOptions } from '../../judge-options.ts';
import type { HistoryModel, InterpretedAnswers } from '../history-model.ts';
import { resolveInitial } from '../initial-values.ts';
import { isObservedMismatch } from '../mismatch.ts';
import { tryMeaning } from '../try-meaning.ts';
import { addExistenceChecks, KEY_EXISTED } from './existence.ts';

/** An update's answer, with what the other operations on its key suggest about it. */
interface Answer {
  readonly operation: Operation;
  readonly value: Json;
  /** The name under which the answer held `value`, if any. */
  readonly label: 'existed' | 'previous' | null;
  /** It is null, or a "" that nobody wrote. */
  readonly isBlank: boolean;
  /** It repeats an argument. */
  readonly isEcho: boolean;
  /** The key may have held it at some time. */
  readonly isKnown: boolean;
  /** Another operation wrote the same value as this one. */
  readonly isRepeatedWrite: boolean;
  /** Some write of the key had begun by then. */
  readonly followsWrite: boolean;
  /** The key's value before, and its number of writes, if each operation took effect when it ended. */
  readonly likelyValue: Json;
  readonly likelyVersion: number;
  readonly keyOperationCount: number;
}

const isPut = ({ f }: Operation): boolean => f === 'put' || f === 'write';
const mayMeanNothing = (value: Json): boolean =>
  value === -1 || isNo(String(value).replace(/^[<(:]|[>)]$/g, '')) || parseOutcome(value) === 'absent';

export function interpretUpdateAnswers(
  model: HistoryModel,
  operations: readonly Operation[],
  options: JudgeOptions,
): InterpretedAnswers {
  const assumed = new Map<string, Reason>();
  const unclear = new Set<Operation>();
  // A weaker consistency model does not promise that an update reads and writes in one step.
  if (options.expect?.some(isWeakConsistency) || operations.some(({ f }) => f === 'txn'))
    return { operations, assumed: [], unclear };
  const { initial, initialWrites } = resolveInitial(model, operations, options.initial ?? options.initialOfFormat);
  const read = 'get' in model.functions ? 'get' : 'read';
  const plainWrite = read === 'get' ? 'put' : 'write';
  // Only then is `initial` the state of a key that does not exist, and of no other.
  const knowsAbsence =
    (initial === null || (initial === '' && read === 'get')) &&
    (options.nilReads ?? 'value') === 'value' &&
    operations.every((operation) => valueWrittenBy(operation) !== initial && valueWrittenBy(operation) !== null);
  const keys = [...groupByKey([...initialWrites, ...operations]).values()];
  const deleteCount = operations.filter(({ f }) => f === 'delete').length;

  const rewriteAsFinding = (operation: Operation, found: Json): Operation | Swap => {
    if (operation.f === 'cas' || (operation.f === 'delete' && found === initial))
      return { ...operation, f: read, value: null, outcome: 'ok', result: found, error: null };
    return {
      ...operation,
      f: 'cas',
      value: [found, isPut(operation) ? operation.value : initial],
      result: true,
      plainWrite,
    };
  };
  const rewriteFlags = (flags: readonly Answer[], yes: boolean): Map<Operation, Operation> =>
    new Map(
      flags.map(({ operation, value, followsWrite }) => {
        if (Boolean(value) !== yes) return [operation, rewriteAsFinding(operation, initial)];
        // A first delete may clear what an earlier test left.
        return [operation, followsWrite ? { ...operation, result: KEY_EXISTED } : operation];
      }),
    );
  const replace = (replacements: ReadonlyMap<Operation, Operation>): Operation[] =>
    operations.map((operation) => replacements.get(operation) ?? operation);
  const assume = (name: string, meaning: string): void => {
    assumed.set(`${name} ${meaning}`, because('answers-assumed', { name, meaning }));
  };
  const collected = keys.flatMap((keyOperations) => collectAnswers(keyOperations, initial));
  const statedFlags = collected.filter(
    ({ label, value, operation }) =>
      knowsAbsence && label === 'existed' && typeof value === 'boolean' && operation.f !== 'cas',
  );
  for (const f of new Set(statedFlags.map(({ operation }) => operation.f))) assume(f, 'whether the key existed');
  const rewritten = rewriteFlags(statedFlags, true);
  const writtenTypes = new Set(operations.map((operation) => typeof valueWrittenBy(operation)));
  // A field called "prev" may hold a revision of another type than the values, or a placeholder for "nothing".
  const isStatedValue = ({ label, value, isBlank, isKnown }: Answer): boolean =>
    label === 'previous' && (isBlank || isKnown || (writtenTypes.has(typeof value) && !mayMeanNothing(value)));
  const all = collected.filter(({ label }) => label !== 'existed');
  for (const [f, answers] of Map.groupBy(all, ({ operation }) => operation.f)) {
    if (f === 'delete' && !knowsAbsence) continue;
    const passesIf = (yes: boolean): boolean =>
      tryMeaning(addExistenceChecks(model), initial, [...initialWrites, ...replace(rewriteFlags(answers, yes))]) ===
      'pass';
    if (f === 'delete' && areFlags(answers, all) && tellExistence(answers, operations.length, passesIf)) {
      assume(f, 'whether the key existed');
      for (const [operation, judged] of rewriteFlags(answers, true)) rewritten.set(operation, judged);
      continue;
    }
    const areValues = tellValues(answers, f === 'delete' ? answers.length : keys.length + deleteCount, deleteCount > 0);
    if (!areValues && !answers.some(isStatedValue)) continue;
    assume(f, f === 'cas' ? 'the present value, if it is refused' : 'the previous value');
    // A history that was converted from events may lack each answer that equals its argument.
    const keepsEchoes = answers.some(({ isEcho, label }) => isEcho || label !== null);
    for (const answer of answers) {
      const { operation, value, isBlank, isKnown, isEcho, isRepeatedWrite } = answer;
      const isValue = isStatedValue(answer) || (areValues && (isBlank || isKnown));
      const isClear = isBlank ? knowsAbsence && (keepsEchoes || !isRepeatedWrite) : !(f === 'cas' && isEcho);
      if (isValue && isClear) rewritten.set(operation, rewriteAsFinding(operation, isBlank ? initial : value));
      else if (f !== 'cas') unclear.add(operation);
    }
  }
  return { operations: replace(rewritten), assumed: [...assumed.values()], unclear };
}

/** What a put, an append or a compare-and-set may have written. */
export function valueWrittenBy(operation: Operation): Json | undefined {
  const { f, value, outcome, result } = operation;
  if (outcome === 'fail') return undefined;
  if (f === 'cas') return result !== false && Array.isArray(value) ? value[1] : undefined;
  return isPut(operation) || f === 'append' ? value : undefined;
}

function answerOf(operation: Operation): Json | undefined {
  const { f, index, outcome, result } = operation;
  if (f === 'delete' && outcome === 'fail' && failedForMissingKey(operation)) return { existed: false };
  // After any other failure, the store may not have looked at the key.
  if (f === 'cas')
    return outcome === 'ok' || isObservedMismatch(operation) ? valueShownByRefusal(operation) : undefined;
  // The writes of initial values have negative indexes.
  return outcome === 'ok' && index >= 0 && (isPut(operation) || f === 'delete') ? result : undefined;
}

function splitLabel(answer: Json | undefined): { label: Answer['label']; value: Json | undefined } {
  if (isRecord(answer) && Object.keys(answer).length === 1)
    for (const label of ['existed', 'previous'] as const) if (label in answer) return { label, value: answer[label] };
  return { label: null, value: answer };
}

/** The answers of one key's updates, in the order of their arrival. */
function collectAnswers(operations: readonly Operation[], initial: Json): Answer[] {
  const timesWritten = new Map<Json, number>();
  const seen = new Set([toMapKey(initial)]);
  let firstWriteAt = Number.POSITIVE_INFINITY;
  for (const operation of operations) {
    if (isRead(operation.f) && operation.outcome === 'ok') seen.add(toMapKey(operation.result));
    const written = valueWrittenBy(operation);
    if (written === undefined) continue;
    timesWritten.set(toMapKey(written), (timesWritten.get(toMapKey(written)) ?? 0) + 1);
    firstWriteAt = Math.min(firstWriteAt, operation.invokedAt);
  }
  const answers: Answer[] = [];
  let likelyValue = initial;
  let likelyVersion = 0;
  for (const operation of operations.toSorted((a, b) => endTimeOf(a) - endTimeOf(b))) {
    const { f, value: argument, outcome } = operation;
    const answer = answerOf(operation);
    const isStored = isRecord(answer) && timesWritten.has(toMapKey(answer));
    const { label, value } = isStored ? { label: null, value: answer } : splitLabel(answer);
    if (value !== undefined)
      answers.push({
        operation,
        value,
        label,
        isBlank: value === null || (value === '' && !timesWritten.has('')),
        isEcho: value !== null && (f === 'cas' ? [argument].flat() : [argument]).some((part) => sameJson(part, value)),
        isKnown: timesWritten.has(toMapKey(value)) || seen.has(toMapKey(value)),
        isRepeatedWrite: (timesWritten.get(toMapKey(argument)) ?? 0) > 1,
        followsWrite: firstWriteAt <= endTimeOf(operation),
        likelyValue,
        likelyVersion,
        keyOperationCount: operations.length,
      });
    const after = f === 'delete' ? initial : valueWrittenBy(operation);
    if (outcome !== 'ok' || after === undefined) continue;
    likelyValue = after;
    likelyVersion = f === 'delete' ? 0 : likelyVersion + 1;
  }
  return answers;
}

const shareOf = (answers: readonly Answer[], matches: (answer: Answer) => boolean): number =>
  answers.filter(matches).length / answers.length;
const countDistinct = (answers: readonly Answer[]): number => new Set(answers.map(({ value }) => toMapKey(value))).size;

const shareMatchingExistence = (answers: readonly Answer[]): number =>
  shareOf(answers, ({ value, likelyVersion }) => Boolean(value) === likelyVersion > 0);

/** Deletes must say both yes and no: a constant may mean only that the call worked. */
function areFlags(deletes: readonly Answer[], all: readonly Answer[]): boolean {
  if (countDistinct(deletes) !== 2) return false;
  if (deletes.every(({ value }) => typeof value === 'boolean')) return true;
  // 0 and 1 may also be previous values, or sizes or revisions, which puts would return too.
  return (
    deletes.every(({ value, isKnown, followsWrite }) => (value === 1 && followsWrite) || (value === 0 && !isKnown)) &&
    !all.some(({ operation, value }) => isPut(operation) && typeof value === 'number') &&
    shareMatchingExistence(deletes) > 0.6
  );
}

/** In a longer history, chance hardly affects which share of the answers fits a meaning. */
export const SHORT_HISTORY_MAX = 2000;

/**
 * A flag may as well say "not found". Timeouts and overlaps can hide that in a short history, so a search decides.
 * @param passesIf whether the history passes if this answer means that the key existed
 */
function tellExistence(flags: readonly Answer[], operationCount: number, passesIf: (yes: boolean) => boolean): boolean {
  if (operationCount > SHORT_HISTORY_MAX) return shareMatchingExistence(flags) > 0.5;
  return shareMatchingExistence(flags) > 0.25 && (!passesIf(false) || passesIf(true));
}

/** With a lead of fewer answers, chance may have made the wrong meaning look better. */
const CLEAR_LEAD = 8;

/**
 * Whether the answers of one function are values that their keys held.
 * @param absencesMax how many of them can have found nothing. If far more are blank, blanks are unrecorded answers.
 */
function tellValues(answers: readonly Answer[], absencesMax: number, hasDeletes: boolean): boolean {
  const filled = answers.filter(({ isBlank }) => !isBlank);
  const blanks = answers.length - filled.length;
  if (filled.length === 0 || blanks > 2 * absencesMax) return false;
  if (shareOf(filled, ({ isKnown }) => isKnown) <= 0.5) return false;
  if (filled.every(({ label }) => label === 'previous')) return true;
  if (shareOf(filled, ({ isEcho }) => isEcho) >= 0.5) return false;
  // A flag may equal a stored value by chance, and so may a key's name.
  if (filled.every(({ value, operation }) => typeof value === 'boolean' || value === operation.key)) return false;
  const agreement = shareOf(filled, ({ value, likelyValue }) => sameJson(value, likelyValue));
  if (filled.some(({ value }) => typeof value === 'object' || Number.isNaN(Number(value))))
    return blanks > 0 || filled[0]?.operation.f === 'cas' || (countDistinct(filled) > 1 && agreement >= 0.5);
  if (mayBeCounts(filled)) return false;
  // Versions that begin anew after a delete do not rise. Values must then fit clearly better.
  const lead = agreement - shareOf(filled, ({ value, likelyVersion }) => Number(value) === likelyVersion);
  const mayBeVersions = filled.every(({ value, keyOperationCount }) => Number(value) < keyOperationCount);
  if (hasDeletes && mayBeVersions && lead * filled.length < CLEAR_LEAD) return false;
  // A count or a revision is hardly ever blank, so it takes more to believe numbers without a blank among them.
  return blanks > 0 ? agreement >= 0.25 : filled.length >= 10 && countDistinct(filled) > 2 && agreement >= 0.8;
}

/** Whether numbers could be counts of rows, or revisions, which rise with every change of a key. */
function mayBeCounts(answers: readonly Answer[]): boolean {
  if (answers.every(({ value }) => Number(value) === 0 || Number(value) === 1)) return true;
  return [...Map.groupBy(answers, ({ operation }) => operation.key).values()].every((keyAnswers) => {
    // A refusal changes nothing, so several may show one revision.
    if (keyAnswers[0]?.operation.f !== 'cas' && countDistinct(keyAnswers) < keyAnswers.length) return false;
    let latestStart = Number.NEGATIVE_INFINITY;
    for (const { operation } of keyAnswers.toSorted((a, b) => Number(a.value) - Number(b.value))) {
      if (endTimeOf(operation) < latestStart) return false;
      latestStart = Math.max(latestStart, operation.invokedAt);
    }
    return true;
  });
}

/** Whether an update was answered with "not found", which the models do not read as it stands. */
export function failedForMissingKey(operation: Operation): boolean {
  const { f, outcome, error, completedAt } = operation;
  if (outcome === 'ok' || error === null || completedAt === null) return false;
  return !isRead(f) && !isObservedMismatch(operation) && parseOutcome(error) === 'absent';
}
