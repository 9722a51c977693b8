/**
 * Detects an ignored field of an imported history that may hold the real outcome of operations that were read as ok,
 * such as `gave_up: true`. The result suggests marks: `--columns` entries that map a word (a normalised value of the
 * field) to an outcome.
 *
 * The ok operations are grouped by their word. A read that returned a value did succeed, so an outcome field has one
 * word on all such reads, and few words in all, whereas a node, a serial number or a size has many. That word, or else
 * the commonest one on updates, is taken to mean success, and the other groups are suspects. Any other operation that
 * returned data, such as an id or a total, counts like such a read.
 *
 * `suspectOutcomeField` goes through these steps:
 * 1. Give up on a measurement (`size`), on too few or too many words, and on a text that a client wrote.
 * 2. If reads with a value have several words that no update has ("hit", "cached"), start again with the updates alone.
 *    If they have several other words, the field is no outcome.
 * 3. Choose the word for success, and check that the words look like outcomes, unlike "n2" or a rising term.
 * 4. Suspect each other word, on the functions where it may mark a failure.
 * 5. If the word for success is uncertain, add the opposite hypothesis, and put the likelier one first.
 *
 * For example, if `gave_up` is false on all reads and 98 puts, and true on 2 puts, the first suggestion is
 * `info=gave_up:true`. NO_WORD is the word of an empty field. The blank words are NO_WORD, "false" and "0".
 */

import { isRecord, type Json, type Operation } from '../../../operation.ts';
import { hasRole, returnsFoundValue } from '../../../operation-names.ts';
import { parseOutcome } from '../../dialect/vocabulary.ts';
import { type AlternativeReading, buildAlternative, isLabel, type Suspicion } from '../doubt.ts';
import { isBlankWord, type MarkMeaning, NO_WORD, type OutcomeMark, toMarkWord } from '../marks.ts';
import { hasAnswer } from '../no-outcome.ts';
import { splitIntoWords, type UnreadField } from '../unread-fields.ts';

/** The successful operations that have one word in the field. */
interface WordGroup {
  readonly word: string;
  readonly value: Json;
  readonly positions: number[];
  /** Their number, by function. */
  readonly counts: Map<string, number>;
  /** How many of them returned data from the store, and the functions of those. */
  answerCount: number;
  readonly answered: Set<string>;
}

const WORDS_MAX = 12;
/** Stands for all the texts of a field that has too many to list. */
const ANY_TEXT = '*';
/**
 * Names of free-text fields, which count only if they speak of a failure. A message is treated so only if some read
 * that returned a value has one too.
 */
const FREE_TEXT_NAME = /^(?:debug|phase|tag|label)$/;
const MESSAGE_NAME = /^(?:note|message|msg|comment|remark)$/;
/**
 * These fields are often unrelated to the outcome. Unless they mention a failure, the only marks suggested for them
 * make operations indeterminate.
 */
const OFTEN_UNRELATED_NAME = /^(?:comment|remark|level)$/;
const MEASUREMENT_NAME =
  /^(?:id|version|rev|revision|seq|index|size|bytes|len|length|count|hops|shard|partition|ttl|[num]s)$/;

const isConditional = hasRole('tries');
const isBooleanGroup = ({ value }: WordGroup): boolean => typeof value === 'boolean';
const countOperations = ({ counts }: WordGroup, matches: (f: string) => boolean): number =>
  [...counts].reduce((sum, [f, count]) => sum + (matches(f) ? count : 0), 0);
const isUpdate = (f: string): boolean => !returnsFoundValue(f);

/**
 * @param wasWritten whether some operation wrote this value
 * @param hasUserMarks whether the user has declared marks in the field, and so has settled which word means success
 */
export function suspectOutcomeField(
  field: UnreadField,
  operations: readonly Operation[],
  wasWritten: (value: Json) => boolean,
  hasUserMarks: boolean,
): Suspicion | null {
  const lastWord = splitIntoWords(field.name).at(-1) ?? '';
  if (MEASUREMENT_NAME.test(lastWord)) return null;
  const isFreeText =
    FREE_TEXT_NAME.test(lastWord) ||
    (MESSAGE_NAME.test(lastWord) && operations.some((operation, at) => field.atCompletion[at] && hasAnswer(operation)));
  const groups = groupByWord(field, operations, isFreeText, false) ?? groupByWord(field, operations, isFreeText, true);
  if (groups === null || groups.length < 2) return null;
  if (groups.some(({ value }) => typeof value === 'string' && value !== '' && wasWritten(value))) return null;
  const [readGroup, secondReadGroup] = groups.filter(({ answerCount }) => answerCount > 0);
  if (secondReadGroup !== undefined) {
    // Reads may have words of their own, such as "hit" and "cached".
    const isOnlyOnReads = (group: WordGroup): boolean =>
      typeof group.value === 'string' && countOperations(group, isUpdate) === 0;
    if (!groups.every((group) => group.answerCount === 0 || isOnlyOnReads(group)))
      return suspectRareFlag(field, groups);
    const atCompletion = operations.map(({ f }, at) => (isUpdate(f) ? field.atCompletion[at] : null));
    return (
      suspectOutcomeField({ ...field, atCompletion }, operations, wasWritten, hasUserMarks) ??
      suspectRareFlag(field, groups)
    );
  }

  const hasSeveralWords = (f: string): boolean => groups.filter(({ counts }) => counts.has(f)).length > 1;
  /**
   * Counts a group's updates whose function also occurs with another word. Only there can a word tell success from
   * failure.
   */
  const countMixedUpdates = (group: WordGroup): number =>
    countOperations(group, (f) => isUpdate(f) && hasSeveralWords(f));
  // A field that reads do not use has its own word for success.
  const commonest = groups.reduce((best, group) => (countMixedUpdates(group) > countMixedUpdates(best) ? group : best));
  const successGroup =
    readGroup !== undefined && (countMixedUpdates(readGroup) > 0 || countMixedUpdates(commonest) === 0)
      ? readGroup
      : commonest;
  if (!areOutcomeWords(groups, successGroup, readGroup)) return suspectRareFlag(field, groups);

  const updateCount = groups.reduce((sum, group) => sum + countOperations(group, isUpdate), 0);
  /** A word that stands on all operations of a function describes that function, unless they are too few to tell. */
  const mayMarkFailureOf = (group: WordGroup, f: string): boolean => {
    if (hasSeveralWords(f)) return true;
    if (group.word === NO_WORD || hasUserMarks) return false;
    if (isConditional(f) && operations.some((operation) => operation.f === f && typeof operation.result === 'boolean'))
      return false;
    if (isBooleanGroup(group) && (isConditional(f) || updateCount === 1 || !isUpdate(f))) return true;
    if (!isBlankWord(group.word) && [...group.counts.keys()].some(hasSeveralWords)) return true;
    return countOperations(successGroup, isUpdate) > 0 && countOperations(group, (name) => name === f) <= 2;
  };
  const toSuspects = (group: WordGroup): Suspect[] => {
    const mayHaveFailed = (f: string): boolean => group !== readGroup || (isUpdate(f) && !group.answered.has(f));
    const functions = [...group.counts.keys()].filter((f) => mayMarkFailureOf(group, f) && mayHaveFailed(f));
    return functions.length === 0 ? [] : [{ group, functions }];
  };
  const suspects = groups.filter((group) => group !== successGroup && group !== readGroup).flatMap(toSuspects);
  // If no read shows which word means success, there is a second hypothesis: the commoner word marks the failures.
  const isSuccessWordUncertain =
    !hasUserMarks &&
    !isFreeText &&
    (successGroup !== readGroup || isBlankWord(successGroup.word)) &&
    suspects.every(({ functions }) => readGroup === undefined || functions.every(isUpdate));
  const suspectUpdateCount = suspects.reduce((sum, { group }) => sum + countMixedUpdates(group), 0);
  const areAllConditional = suspects.every(({ functions }) => functions.every(isConditional));
  const isOppositePlausible =
    areAllConditional || countMixedUpdates(successGroup) <= 2 * suspectUpdateCount || successGroup.value === true;
  const hypotheses = [suspects, isSuccessWordUncertain && isOppositePlausible ? toSuspects(successGroup) : []].filter(
    (hypothesis) => hypothesis.length > 0,
  );
  // Put the likelier hypothesis first. Failures are usually the rarer group. For a cas, they are the group whose new
  // values are read less often, or on a tie, the group with a blank word such as "false".
  const observedShareLead =
    areAllConditional && suspects[0]
      ? shareOfObservedCas(suspects[0].group, operations) - shareOfObservedCas(successGroup, operations)
      : 0;
  const isOppositeLikelier = areAllConditional
    ? observedShareLead > 0 || (observedShareLead === 0 && isBlankWord(successGroup.word))
    : countMixedUpdates(successGroup) < suspectUpdateCount;
  if (isOppositeLikelier) hypotheses.reverse();
  const [hypothesis] = hypotheses;
  if (hypothesis === undefined) return readGroup?.positions.length === 1 ? suspectRareFlag(field, groups) : null;
  const positions = hypothesis
    .flatMap(({ group, functions }) => group.positions.filter((at) => functions.includes(`${operations[at]?.f}`)))
    .sort((a, b) => a - b);
  const isProbablyUnrelated =
    OFTEN_UNRELATED_NAME.test(lastWord) && hypothesis.every(({ group }) => parseOutcome(group.value) === undefined);
  const choices = hypotheses
    .flatMap((candidate) => buildAlternatives(field.name, candidate))
    .filter((choice) => choice.isLenient || !isProbablyUnrelated);
  return { field: field.name, value: field.atCompletion[positions[0] as number] ?? null, positions, choices };
}

/** The share of a group's cas operations whose new value some read returned. */
function shareOfObservedCas({ positions }: WordGroup, operations: readonly Operation[]): number {
  const found = new Set(operations.filter(hasAnswer).map(({ result }) => result));
  const swaps = positions.map((at) => operations[at] as Operation).filter(({ f }) => f === 'cas');
  return swaps.filter(({ value }) => Array.isArray(value) && found.has(value[1])).length / Math.max(1, swaps.length);
}

/**
 * Null if there are too many words.
 * @param mergesSentences whether all texts with a space count as one word
 */
function groupByWord(
  { atCompletion }: UnreadField,
  operations: readonly Operation[],
  isFreeText: boolean,
  mergesSentences: boolean,
): WordGroup[] | null {
  const groups = new Map<string, WordGroup>();
  let last: Json = null;
  let word: string = NO_WORD;
  for (let at = 0; at < operations.length; at++) {
    const operation = operations[at] as Operation;
    const { f, key, outcome } = operation;
    if (outcome !== 'ok' || (isConditional(f) && operation.result === false)) continue;
    const given = atCompletion[at] ?? null;
    const value = isFreeText && given !== null && (parseOutcome(given) ?? 'ok') === 'ok' ? null : given;
    if (value !== last)
      word = mergesSentences && typeof value === 'string' && value.includes(' ') ? ANY_TEXT : toMarkWord(value, key);
    last = value;
    let group = groups.get(word);
    if (group === undefined) {
      if (groups.size === WORDS_MAX) return null;
      group = { word, value, positions: [], counts: new Map(), answerCount: 0, answered: new Set() };
      groups.set(word, group);
    }
    group.positions.push(at);
    group.counts.set(f, (group.counts.get(f) ?? 0) + 1);
    if (!hasAnswer(operation)) continue;
    group.answerCount++;
    group.answered.add(f);
  }
  return [...groups.values()];
}

/**
 * Rules out objects, labels such as "n2", and numbers that count something. Booleans always qualify. So do integers
 * that are all 0 or 1, or among which 200 means success.
 */
function areOutcomeWords(
  groups: readonly WordGroup[],
  successGroup: WordGroup,
  readGroup: WordGroup | undefined,
): boolean {
  const nonEmpty = groups.filter(({ word }) => word !== NO_WORD);
  if (nonEmpty.some(({ value }) => isRecord(value))) return false;
  if (nonEmpty.every(isBooleanGroup)) return true;
  if (nonEmpty.every(({ value }) => Number.isInteger(value))) {
    if (nonEmpty.every(({ value }) => value === 0 || value === 1) || successGroup.value === 200) return true;
    const runs = nonEmpty
      .filter((group) => group === successGroup || group !== readGroup)
      .map(({ value, positions }) => ({ value: Number(value), first: positions[0] ?? 0, last: positions.at(-1) ?? 0 }));
    // A counter, such as a term, takes rising values in consecutive stretches of the history.
    const isRising = runs.every(({ value, first }, at) => {
      const previous = runs[at - 1] ?? { value: -Infinity, last: -1 };
      return value > previous.value && first > previous.last;
    });
    if (isBlankWord(successGroup.word)) return !isRising || nonEmpty.length <= 2;
    const seemsSuccessCode =
      successGroup.value === 1 || (successGroup.answerCount > 1 && countOperations(successGroup, isUpdate) > 0);
    return !isRising && (seemsSuccessCode || (nonEmpty.length === 2 && nonEmpty.some(({ value }) => value === 0)));
  }
  if (isLabel(successGroup.value)) return false;
  if (readGroup === undefined) return nonEmpty.length <= 4;
  return successGroup.positions.length > 1 || isBlankWord(readGroup.word) || groups.length === 2;
}

/** A field that is no outcome, such as `cached` on a few reads, may still explain a violation. */
function suspectRareFlag({ name }: UnreadField, groups: readonly WordGroup[]): Suspicion | null {
  const [rare, common] = groups.toSorted((a, b) => a.positions.length - b.positions.length) as [WordGroup, WordGroup];
  const isFlag = groups.length === 2 && (isBooleanGroup(rare) || common.word === NO_WORD) && !isRecord(rare.value);
  return isFlag ? { field: name, value: rare.value, positions: rare.positions, choices: [] } : null;
}

/** A word, and the functions on which it may be a mark. */
interface Suspect {
  readonly group: WordGroup;
  readonly functions: readonly string[];
}

/**
 * Up to three meanings for the suspect words: "not found" or "refused" where the function allows it, indeterminate, and
 * failed.
 */
function buildAlternatives(field: string, suspects: readonly Suspect[]): AlternativeReading[] {
  const buildMarks = (meaningOn: (functions: readonly string[]) => MarkMeaning): OutcomeMark[] =>
    suspects.map(({ group: { word, counts }, functions }) => ({
      meaning: meaningOn(functions),
      field,
      word: word === ANY_TEXT ? undefined : word,
      functions: functions.length < counts.size || word === NO_WORD || word === ANY_TEXT ? functions : undefined,
    }));
  const definiteMeaningOf = (functions: readonly string[]): MarkMeaning | null =>
    functions.every(returnsFoundValue) ? 'absent' : functions.every(isConditional) ? 'refused' : null;
  const stricter = buildAlternative(buildMarks((functions) => definiteMeaningOf(functions) ?? 'info'));
  const choices = [
    stricter,
    { ...buildAlternative(buildMarks(() => 'info')), stricter },
    buildAlternative(buildMarks((functions) => (functions.every(returnsFoundValue) ? 'absent' : 'fail'))),
  ];
  return [...new Map(choices.map((choice) => [choice.columns, choice])).values()];
}
