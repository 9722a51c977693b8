/**
 * Recognises appends that return the previous value, as in MIT's key-value lab, and rewrites their answers to the new
 * value, which the model reads. All appends of a history get the same meaning.
 */

import { isGenericStatus } from '../../../history/formats/dialect/vocabulary.ts';
import type { Operation } from '../../../history/operation.ts';
import { because } from '../../../history/reasons/reason.ts';
import type { JudgeOptions } from '../../judge-options.ts';
import type { HistoryModel, InterpretedAnswers } from '../history-model.ts';
import { resolveInitial } from '../initial-values.ts';
import { tryMeaning } from '../try-meaning.ts';
import { SHORT_HISTORY_MAX, valueWrittenBy } from './answers.ts';

/** So many different texts may end in each other by chance. */
const REPEATS_BY_CHANCE = 4;

const isAnsweredAppend = ({ f, outcome, value }: Operation): boolean =>
  f === 'append' && outcome === 'ok' && typeof value === 'string';

/** Null if the appends return the new value, or no value. */
export function interpretAppendAnswers(
  model: HistoryModel,
  recorded: readonly Operation[],
  options: JudgeOptions,
): InterpretedAnswers | null {
  const appends = recorded.filter(isAnsweredAppend);
  const texts = appends.filter(({ result }) => typeof result === 'string');
  if (texts.every(({ result }) => result === '' || isGenericStatus(result))) return null;
  // A new value ends with the appended text. A previous one does so only where texts repeat.
  const misfitShare = texts.filter(({ value, result }) => !`${result}`.endsWith(`${value}`)).length / texts.length;
  const isShort = recorded.length <= SHORT_HISTORY_MAX;
  const isEvident = misfitShare > (isShort ? 0.5 : 0.1);
  // Only texts that repeat leave the meaning open.
  if (!isEvident && new Set(texts.map(({ value }) => value)).size > texts.length / 2 + REPEATS_BY_CHANCE) return null;

  const unclear = findUnclearBlanks(recorded, appends);
  const operations = recorded.map((operation) => {
    const previous = operation.result ?? '';
    if (!isAnsweredAppend(operation) || typeof previous !== 'string' || unclear.has(operation)) return operation;
    return { ...operation, result: previous + operation.value };
  });
  const { initial, initialWrites } = resolveInitial(model, recorded, options.initial ?? options.initialOfFormat);
  const outcomeOf = (history: readonly Operation[]) => tryMeaning(model, initial, [...initialWrites, ...history]);
  if (!isEvident) {
    const asPrevious = outcomeOf(operations);
    if (asPrevious === 'violation') return null;
    const asNew = misfitShare > 0 ? 'violation' : outcomeOf(recorded);
    if (asNew === 'pass' || asNew === asPrevious) return null;
  }
  const assumed = [because('answers-assumed', { name: 'append', meaning: 'the previous value' })];
  return { operations, assumed, unclear };
}

/** The appends whose missing answer need not mean that the key was empty. */
function findUnclearBlanks(operations: readonly Operation[], appends: readonly Operation[]): Set<Operation> {
  const blanks = appends.filter(({ result }) => result === null);
  const keyCount = new Set(appends.map(({ key }) => key)).size;
  const absencesMax = keyCount + operations.filter(({ f }) => f === 'delete').length;
  if (blanks.length > 2 * absencesMax) return new Set(blanks);
  // A history that was converted from events may lack each answer that equals its argument.
  const writers = Map.groupBy(operations, (operation) => `${operation.key} ${valueWrittenBy(operation)}`);
  const mayHaveEchoed = (append: Operation): boolean => {
    const text = `${append.value}`;
    for (let from = 0; from < text.length; from++)
      if (writers.get(`${append.key} ${text.slice(from)}`)?.some((other) => other !== append)) return true;
    return false;
  };
  return new Set(blanks.filter(mayHaveEchoed));
}
