/**
 * Tells from its values whether an unread field may say what became of operations that were taken as successful. A read
 * that returned a value did succeed, so an outcome has one word on all such reads, and few words in all. A node, a
 * serial number or a size has many.
 */

import { isRecord, type Json, type Operation } from '../../operation.ts';
import { hasRole, returnsFoundValue } from '../../operation-names.ts';
import { outcomeOf } from '../dialect/words.ts';
import { type Choice, choiceOf, isLabel, isSomething, type Suspicion } from './doubt.ts';
import { isBlank, type Mark, type Meaning, NO_WORD, wordOf } from './marks.ts';
import { type UnreadField, wordsIn } from './sightings.ts';

/** The successful operations that have one word in the field. */
interface Group {
  readonly word: string;
  readonly value: Json;
  readonly positions: number[];
  /** Their number, by function. */
  readonly counts: Map<string, number>;
  /** How many of them are reads that returned a value. */
  answers: number;
}

const WORDS_MAX = 12;
/** Stands for all the texts of a field that has too many to list. */
const ANY = '*';
/** Free text, which counts only if it speaks of a failure. A message that answered reads lack counts in any case. */
const REMARK = /^(?:debug|phase|tag|label)$/;
const MESSAGE = /^(?:note|message|msg|comment|remark)$/;
/** These are often about something else, so they can only take a violation back, unless they speak of a failure. */
const ASIDE = /^(?:comment|remark|level)$/;
const MEASURE = /^(?:id|version|rev|revision|seq|index|size|bytes|len|length|count|hops|shard|partition|ttl|[num]s)$/;

const tries = hasRole('tries');
const isTruth = ({ value }: Group): boolean => typeof value === 'boolean';
const sizeIn = ({ counts }: Group, is: (f: string) => boolean): number =>
  [...counts].reduce((sum, [f, count]) => sum + (is(f) ? count : 0), 0);
const isAnswer = (one: Operation): boolean => returnsFoundValue(one.f) && isSomething(one.result);
const isUpdate = (f: string): boolean => !returnsFoundValue(f);

/**
 * @param isData whether some operation wrote this value
 * @param isDeclared whether the user has named marks in the field, and so has settled which side means success
 */
export function likelyMarks(
  field: UnreadField,
  operations: readonly Operation[],
  isData: (value: Json) => boolean,
  isDeclared: boolean,
): Suspicion | null {
  const lastWord = wordsIn(field.name).at(-1) ?? '';
  if (MEASURE.test(lastWord)) return null;
  const isRemark =
    REMARK.test(lastWord) ||
    (MESSAGE.test(lastWord) && operations.some((one, at) => field.answered[at] && isAnswer(one)));
  const groups = groupsOf(field, operations, isRemark, false) ?? groupsOf(field, operations, isRemark, true);
  if (groups === null || groups.length < 2) return null;
  if (groups.some(({ value }) => typeof value === 'string' && value !== '' && isData(value))) return null;
  const [usual, rival] = groups.filter(({ answers }) => answers > 0);
  if (rival !== undefined) {
    // Reads may have words of their own, such as "hit" and "cached".
    const isOfReads = (one: Group): boolean => typeof one.value === 'string' && sizeIn(one, isUpdate) === 0;
    if (!groups.every((one) => one.answers === 0 || isOfReads(one))) return setsApart(field, groups);
    const answered = operations.map(({ f }, at) => (isUpdate(f) ? field.answered[at] : null));
    return likelyMarks({ ...field, answered }, operations, isData, isDeclared) ?? setsApart(field, groups);
  }

  const isMixed = (f: string): boolean => groups.filter(({ counts }) => counts.has(f)).length > 1;
  const updatesOf = (group: Group): number => sizeIn(group, (f) => isUpdate(f) && isMixed(f));
  // A field that reads do not use has its own word for success.
  const commonest = groups.reduce((best, one) => (updatesOf(one) > updatesOf(best) ? one : best));
  const normal = usual !== undefined && (updatesOf(usual) > 0 || updatesOf(commonest) === 0) ? usual : commonest;
  if (!areOutcomeWords(groups, normal, usual)) return setsApart(field, groups);

  const updates = groups.reduce((sum, one) => sum + sizeIn(one, isUpdate), 0);
  /** A word that stands on all operations of a function describes that function, unless they are too few to tell. */
  const isApart = (group: Group, f: string): boolean => {
    if (isMixed(f)) return true;
    if (group.word === NO_WORD || isDeclared) return false;
    if (tries(f) && operations.some((one) => one.f === f && typeof one.result === 'boolean')) return false;
    if (isTruth(group) && (tries(f) || updates === 1 || !isUpdate(f))) return true;
    if (!isBlank(group.word) && [...group.counts.keys()].some(isMixed)) return true;
    return sizeIn(normal, isUpdate) > 0 && sizeIn(group, (one) => one === f) <= 2;
  };
  const suspect = (group: Group): Suspect[] => {
    const functions = [...group.counts.keys()].filter((f) => isApart(group, f) && (group !== usual || isUpdate(f)));
    return functions.length === 0 ? [] : [{ group, functions }];
  };
  const odd = groups.filter((one) => one !== normal && one !== usual).flatMap(suspect);
  // Where no read shows which side means success, the commoner word may be the mark.
  const isOpen =
    !isDeclared &&
    !isRemark &&
    (normal !== usual || isBlank(normal.word)) &&
    odd.every(({ functions }) => usual === undefined || functions.every(isUpdate));
  const others = odd.reduce((sum, { group }) => sum + updatesOf(group), 0);
  const isSwap = odd.every(({ functions }) => functions.every(tries));
  const isPlausible = isSwap || updatesOf(normal) <= 2 * others || normal.value === true;
  const sides = [odd, isOpen && isPlausible ? suspect(normal) : []].filter((side) => side.length > 0);
  // Marks are rare. A refused swap writes nothing that is read; without such evidence, it is refused with "false".
  const lead = isSwap && odd[0] ? shareRead(odd[0].group, operations) - shareRead(normal, operations) : 0;
  if (isSwap ? lead > 0 || (lead === 0 && isBlank(normal.word)) : updatesOf(normal) < others) sides.reverse();
  const [side] = sides;
  if (side === undefined) return usual?.positions.length === 1 ? setsApart(field, groups) : null;
  const positions = side
    .flatMap(({ group, functions }) => group.positions.filter((at) => functions.includes(`${operations[at]?.f}`)))
    .sort((a, b) => a - b);
  const isAside = ASIDE.test(lastWord) && side.every(({ group }) => outcomeOf(group.value) === undefined);
  const choices = sides.flatMap((one) => choicesFor(field.name, one)).filter((one) => one.isLenient || !isAside);
  return { field: field.name, value: field.answered[positions[0] as number] ?? null, positions, choices };
}

/** The share of a group's swaps whose new value some read returned. */
function shareRead({ positions }: Group, operations: readonly Operation[]): number {
  const found = new Set(operations.filter(isAnswer).map(({ result }) => result));
  const swaps = positions.map((at) => operations[at] as Operation).filter(({ f }) => f === 'cas');
  return swaps.filter(({ value }) => Array.isArray(value) && found.has(value[1])).length / Math.max(1, swaps.length);
}

/** Null if there are too many words. @param asOne whether all sentences count as one word */
function groupsOf(
  { answered }: UnreadField,
  operations: readonly Operation[],
  isRemark: boolean,
  asOne: boolean,
): Group[] | null {
  const groups = new Map<string, Group>();
  let last: Json = null;
  let word: string = NO_WORD;
  for (let at = 0; at < operations.length; at++) {
    const operation = operations[at] as Operation;
    const { f, key, outcome } = operation;
    if (outcome !== 'ok' || (tries(f) && operation.result === false)) continue;
    const given = answered[at] ?? null;
    const value = isRemark && given !== null && (outcomeOf(given) ?? 'ok') === 'ok' ? null : given;
    if (value !== last) word = asOne && typeof value === 'string' && value.includes(' ') ? ANY : wordOf(value, key);
    last = value;
    let group = groups.get(word);
    if (group === undefined) {
      if (groups.size === WORDS_MAX) return null;
      group = { word, value, positions: [], counts: new Map(), answers: 0 };
      groups.set(word, group);
    }
    group.positions.push(at);
    group.counts.set(f, (group.counts.get(f) ?? 0) + 1);
    if (isAnswer(operation)) group.answers++;
  }
  return [...groups.values()];
}

/** Rules out labels such as "n2", and numbers that count something. */
function areOutcomeWords(groups: readonly Group[], normal: Group, usual: Group | undefined): boolean {
  const filled = groups.filter(({ word }) => word !== NO_WORD);
  if (filled.some(({ value }) => isRecord(value))) return false;
  if (filled.every(isTruth)) return true;
  if (filled.every(({ value }) => Number.isInteger(value))) {
    if (filled.every(({ value }) => value === 0 || value === 1) || normal.value === 200) return true;
    const runs = filled
      .filter((one) => one === normal || one !== usual)
      .map(({ value, positions }) => [Number(value), positions[0] ?? 0, positions.at(-1) ?? 0] as const);
    const isRising = runs.every(([value, first], at) => {
      const [before = -Infinity, , last = -1] = runs[at - 1] ?? [];
      return value > before && first > last;
    });
    if (isBlank(normal.word)) return !isRising || filled.length <= 2;
    const isOfSuccess = normal.value === 1 || (normal.answers > 1 && sizeIn(normal, isUpdate) > 0);
    return !isRising && (isOfSuccess || (filled.length === 2 && filled.some(({ value }) => value === 0)));
  }
  if (isLabel(normal.value)) return false;
  if (usual === undefined) return filled.length <= 4;
  return normal.positions.length > 1 || isBlank(usual.word) || groups.length === 2;
}

/** A field that is no outcome, such as `cached` on a few reads, may still explain a violation. */
function setsApart({ name }: UnreadField, groups: readonly Group[]): Suspicion | null {
  const [rare, common] = groups.toSorted((a, b) => a.positions.length - b.positions.length) as [Group, Group];
  const isFlag = groups.length === 2 && (isTruth(rare) || common.word === NO_WORD) && !isRecord(rare.value);
  return isFlag ? { field: name, value: rare.value, positions: rare.positions, choices: [] } : null;
}

/** A word, and the functions on which it may be a mark. */
interface Suspect {
  readonly group: Group;
  readonly functions: readonly string[];
}

function choicesFor(field: string, suspects: readonly Suspect[]): Choice[] {
  const marks = (meaningOn: (functions: readonly string[]) => Meaning): Mark[] =>
    suspects.map(({ group: { word, counts }, functions }) => ({
      meaning: meaningOn(functions),
      field,
      word: word === ANY ? undefined : word,
      functions: functions.length < counts.size || word === NO_WORD || word === ANY ? functions : undefined,
    }));
  const answer = (functions: readonly string[]): Meaning | null =>
    functions.every(returnsFoundValue) ? 'absent' : functions.every(tries) ? 'refused' : null;
  const stricter = choiceOf(marks((functions) => answer(functions) ?? 'info'));
  const choices = [
    stricter,
    { ...choiceOf(marks(() => 'info')), stricter },
    choiceOf(marks((functions) => (functions.every(returnsFoundValue) ? 'absent' : 'fail'))),
  ];
  return [...new Map(choices.map((choice) => [choice.columns, choice])).values()];
}
