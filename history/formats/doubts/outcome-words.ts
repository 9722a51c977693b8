/**
 * The rule for a field that the reader did not understand: a word that sets some operations apart from those that
 * succeeded may be their outcome. Each outcome that such an operation could have becomes another reading of the file.
 *
 * If `gave_up` is false on all reads and 98 puts, and true on 2 puts, the readings are `info=gave_up:true` and
 * `fail=gave_up:true`. If only failed reads have the error "ErrGone", the reading is `absent=error:errgone`.
 */

import { isRecord, type Operation } from '../../operation.ts';
import { hasRole, putsValue, returnsFoundValue } from '../../operation-names.ts';
import { isUnderstoodError, saysNoAnswer } from '../dialect/vocabulary.ts';
import { type AlternativeReading, buildAlternative, findPositions, hasContent, type Suspicion } from './doubt.ts';
import { isBlankWord, type MarkMeaning, NO_WORD } from './marks.ts';
import type { UnreadData } from './unread-fields.ts';
import { splitIntoWords, type UnreadField } from './unread-fields.ts';
import {
  ANY_WORD,
  countOperations,
  groupByWord,
  isLabel,
  listWords,
  reportsFailure,
  type WordGroup,
} from './word-groups.ts';

/** The last words of field names whose values are seldom outcomes, even if they look so. */
const COUNT_NAME = /^(?:id|seq|index|size|bytes|len|length|hops|shard|partition|ttl|[num]s)$/;
const DETAIL_NAME = /^(?:version|rev|revision|count|debug|phase|tag|label)$/;
const REMARK_NAME = /^(?:comment|remark|level)$/;
/** Ambiguous: the store may have refused the request, or a JavaScript Promise was rejected by a timeout. */
const REJECTED = /\b(?:err)?(?:rejected|denied|declined)\b/;
/** In a field that holds no codes, a word stands out if at most this share of its function's operations has it. */
const RARE_SHARE = 0.25;

const isConditional = hasRole('tries');
const isUpdate = ({ f }: WordGroup): boolean => !returnsFoundValue(f);
const lastWordOf = (name: string): string => splitIntoWords(name).at(-1) ?? '';
/** What a definite "no" is to a function; null for a plain update. */
const refusalOf = (f: string): MarkMeaning | null =>
  returnsFoundValue(f) ? 'absent' : isConditional(f) ? 'refused' : null;

/**
 * Applies the rule to the operations that were read as ok.
 * @param hasUserMarks whether `--columns` names words of this field, and so has settled which one means success
 */
export function suspectSuccesses(
  { name, atCompletion }: UnreadField,
  operations: readonly Operation[],
  hasUserMarks = false,
): Suspicion | null {
  const positions = findPositions(
    operations,
    (operation) => operation.outcome === 'ok' && !(isConditional(operation.f) && operation.result === false),
  );
  const groups = groupByWord(atCompletion, operations, positions);
  const [success, rival] = rankSuccessWords(groups);
  if (success === undefined) return null;
  let refusing: ReadonlySet<string> | undefined;
  const isRefusing = (f: string): boolean => {
    refusing ??= new Set(operations.filter(({ result }) => typeof result === 'boolean').map(({ f }) => f));
    return refusing.has(f);
  };
  const listSuspects = (word: string) => listSetApart(groups, word, (f) => hasUserMarks || isRefusing(f));
  const read = (suspects: readonly WordGroup[], meaningOf: (group: WordGroup) => MarkMeaning) =>
    buildReading(name, suspects, groups, meaningOf);
  if (!holdsCodes(name, groups, success)) {
    const outliers = hasUserMarks ? [] : groups.filter((group) => isOutlier(name, group, groups, operations));
    const suspicion = buildSuspicion(name, outliers, [read(outliers, () => 'info')]);
    return suspicion && { ...suspicion, countsOnlyInProof: true };
  }
  const hypotheses = (rival === undefined || hasUserMarks ? [success] : [success, rival])
    .map(listSuspects)
    .filter((suspects) => suspects.length > 0);
  const choices = hypotheses.flatMap((suspects) => {
    // A word that plain updates have too means the same on all functions.
    const answerOf = ({ f, word }: WordGroup) =>
      suspects.every((other) => other.word !== word || refusalOf(other.f) === refusalOf(f)) ? refusalOf(f) : null;
    const stricter = read(suspects, (group) => answerOf(group) ?? 'info');
    const lenient = read(suspects, () => 'info');
    if (REMARK_NAME.test(lastWordOf(name)) && !suspects.some(({ value }) => reportsFailure(value))) return [lenient];
    return [
      stricter,
      { ...lenient, stricter },
      read(suspects, (group) => (answerOf(group) === 'absent' ? 'absent' : 'fail')),
    ];
  });
  return buildSuspicion(name, hypotheses[0] ?? [], choices);
}

/** Applies the rule to the operations that failed for no known reason. Their word may be an answer. */
export function suspectFailures(
  field: UnreadField,
  { operations, failures, unexplainedFailures }: Pick<UnreadData, 'operations' | 'failures' | 'unexplainedFailures'>,
): Suspicion | null {
  const { name, atCompletion } = field;
  if (unexplainedFailures.size === 0) return null;
  const group = (positions: readonly number[]) => groupByWord(atCompletion, operations, positions);
  const successWords = listWords(group(findPositions(operations, ({ outcome }) => outcome === 'ok')));
  // An outcome has one word for success, or none. A serial number has many.
  if (successWords.includes(ANY_WORD) || successWords.filter((word) => word !== NO_WORD).length > 1) return null;
  const failed = group(findPositions(operations, ({ outcome }) => outcome !== 'ok'));
  const isIndeterminate = ({ positions }: WordGroup) => positions.every((at) => operations[at]?.outcome === 'info');
  const suspects = group([...unexplainedFailures.keys()]).filter((suspect) => {
    const { f, word, value } = suspect;
    if (word === NO_WORD || typeof value === 'object' || successWords.includes(word)) return false;
    if (saysNoAnswer(String(value)) || (isLabel(value) && !failures.includes(field))) return false;
    const alike = failed.filter((other) => other.word === word);
    if (returnsFoundValue(f))
      return !(typeof value === 'string' && isUnderstoodError(value)) && !alike.some((other) => putsValue(other.f));
    return alike.every((other) => isConditional(other.f)) || (REJECTED.test(word) && isIndeterminate(suspect));
  });
  const hasValue = ({ f, positions }: WordGroup) =>
    returnsFoundValue(f) && positions.some((at) => unexplainedFailures.get(at));
  const stricter = buildReading(name, suspects, failed, (suspect) =>
    hasValue(suspect) ? 'ok' : (refusalOf(suspect.f) ?? 'fail'),
  );
  const lenient = { ...buildReading(name, suspects, failed, () => 'info'), stricter };
  return buildSuspicion(
    name,
    suspects,
    suspects.some(isUpdate) && suspects.every(isIndeterminate) ? [stricter, lenient] : [stricter],
  );
}

const hasOtherWords = (group: WordGroup, groups: readonly WordGroup[]): boolean =>
  groups.some((other) => other.f === group.f && other !== group);

/**
 * The words that may mean success, the likeliest first. An operation that returned data settles that, unless it leaves
 * the field blank or has a word of its own. Otherwise they are the common words of updates.
 */
function rankSuccessWords(groups: readonly WordGroup[]): string[] {
  const answered = listWords(groups.filter(({ hasAnswer }) => hasAnswer));
  const updates = groups.filter((group) => isUpdate(group) && hasOtherWords(group, groups));
  if (updates.length === 0) return [...answered, ...listWords(groups)].slice(0, 1);
  const shared = listWords(updates).find((word) => answered.includes(word));
  if (shared !== undefined && !isBlankWord(shared)) return [shared];
  const count = (word: string): number => countOperations(updates.filter((group) => group.word === word));
  const ranked = listWords(updates).sort((a, b) => count(b) - count(a));
  // Most swaps may well be refused.
  const isPlausible = (word: string): boolean =>
    word === shared ||
    ranked[0] === 'true' ||
    2 * count(word) >= count(`${ranked[0]}`) ||
    updates.every(({ f }) => isConditional(f));
  return ranked.filter(isPlausible);
}

/** @param isSettled whether something else tells the outcomes of a function */
function listSetApart(groups: readonly WordGroup[], success: string, isSettled: (f: string) => boolean): WordGroup[] {
  const isUsedByUpdates = groups.some((group) => isUpdate(group) && group.word === success);
  return groups.filter((group) => {
    const { f, word, value, positions } = group;
    if (word === success || group.hasAnswer) return false;
    if (hasOtherWords(group, groups)) return true;
    // A word that all operations of a function have describes that function, unless they are too few to tell.
    if (word === NO_WORD || isSettled(f)) return false;
    if (!isBlankWord(word) && groups.some((other) => other.word === word && hasOtherWords(other, groups))) return true;
    if (typeof value === 'boolean' && (refusalOf(f) !== null || countOperations(groups.filter(isUpdate)) === 1))
      return true;
    return isUsedByUpdates && positions.length <= 2;
  });
}

/** Whether the field holds flags, status words or error numbers, and not names, counts or measurements. */
function holdsCodes(name: string, groups: readonly WordGroup[], success: string): boolean {
  const answered = groups.filter(({ hasAnswer }) => hasAnswer);
  const filled = groups.filter(({ value }) => hasContent(value));
  if ([COUNT_NAME, DETAIL_NAME].some((names) => names.test(lastWordOf(name)))) return false;
  if (success === ANY_WORD || filled.some(({ word, value }) => isRecord(value) || (word === success && isLabel(value))))
    return false;
  // Reads may have several words of their own, such as "hit" and "cached".
  const isReadsOwn = ({ word, value }: WordGroup) =>
    typeof value === 'string' && !groups.some((other) => other.word === word && isUpdate(other));
  if (listWords(answered).length > 1 && !answered.every(isReadsOwn)) return false;
  const successes = groups.filter(({ word }) => word === success);
  if (filled.every(({ value }) => typeof value === 'number')) return areErrorNumbers(filled, successes, success);
  // A text that is new on every operation is no status, unless they are too few to tell.
  const fewWords = filled.every(isUpdate) ? 3 : 2;
  return countOperations(successes) > 1 || listWords(filled.filter(isUpdate)).length <= fewWords;
}

/** @param filled the groups whose number is not blank */
function areErrorNumbers(filled: readonly WordGroup[], successes: readonly WordGroup[], success: string): boolean {
  if (filled.some(({ word, value }) => word === ANY_WORD || !Number.isInteger(value))) return false;
  const wordCount = listWords(filled).length;
  if (success === '200' || wordCount <= (isBlankWord(success) ? 2 : 1)) return true;
  const isProven = successes.some(isUpdate) && countOperations(successes.filter(({ hasAnswer }) => hasAnswer)) > 1;
  const isCustomary = (isBlankWord(success) || success === '1') && countOperations(successes) >= wordCount;
  return (isProven || isCustomary) && !isRising(filled);
}

/** A counter, such as a term, takes rising values in consecutive stretches of the history. */
const isRising = (groups: readonly WordGroup[]): boolean =>
  groups.every((low) =>
    groups.every((high) =>
      Number(low.value) < Number(high.value)
        ? Number(low.positions.at(-1)) < Number(high.positions[0])
        : typeof low.value === 'number',
    ),
  );

/** Whether a word stands out in a field that holds no codes: it is rare, tells of a failure, or is a blank number. */
function isOutlier(
  name: string,
  group: WordGroup,
  groups: readonly WordGroup[],
  operations: readonly Operation[],
): boolean {
  const { f, word, value, positions } = group;
  const answered = listWords(groups.filter(({ hasAnswer }) => hasAnswer));
  const isUnusedByReads = word === NO_WORD && answered.length === 1 && !group.hasAnswer;
  const peers = groups.filter((other) => other.f === f);
  if ((answered.includes(word) && !isUnusedByReads) || isRising(peers)) return false;
  if (reportsFailure(value) || (value === false && peers.length > 1)) return true;
  if (putsValue(f) && (value === -1 || (value === 0 && !COUNT_NAME.test(lastWordOf(name))))) {
    // The first write of a key may well have the number 0.
    const writesByKey = Map.groupBy(
      operations.filter((operation) => operation.f === f),
      ({ key }) => key,
    );
    if (positions.some((at) => writesByKey.get(operations[at]?.key ?? null)?.[0] !== operations[at])) return true;
  }
  const rareCount = RARE_SHARE * countOperations(peers);
  if (word === NO_WORD) return positions.length <= rareCount;
  return peers.some(
    (usual) =>
      usual !== group &&
      usual.word !== ANY_WORD &&
      !isLabel(usual.value) &&
      countOperations(peers) - usual.positions.length <= rareCount,
  );
}

/** A mark names its functions if its word could also match other operations. */
function buildReading(
  field: string,
  suspects: readonly WordGroup[],
  all: readonly WordGroup[],
  meaningOf: (group: WordGroup) => MarkMeaning,
): AlternativeReading {
  const marks = [...Map.groupBy(suspects, meaningOf)].flatMap(([meaning, alike]) =>
    [...Map.groupBy(alike, ({ word }) => word)].map(([word, marked]) => {
      const isShared =
        word === NO_WORD || word === ANY_WORD || all.filter((group) => group.word === word).length > marked.length;
      return {
        meaning,
        field,
        word: word === ANY_WORD ? undefined : word,
        functions: isShared ? marked.map(({ f }) => f) : undefined,
      };
    }),
  );
  return buildAlternative(marks);
}

function buildSuspicion(
  field: string,
  suspects: readonly WordGroup[],
  choices: readonly AlternativeReading[],
): Suspicion | null {
  if (suspects[0] === undefined) return null;
  const distinct = [...new Map(choices.map((choice) => [choice.columns, choice])).values()];
  return {
    field,
    value: suspects[0].value,
    positions: suspects.flatMap(({ positions }) => positions),
    choices: distinct,
  };
}
