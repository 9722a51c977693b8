/** Groups the operations of a history by their function and their word (normalised value) in an unread field. */

import type { Json, Operation } from '../../operation.ts';
import { hasRole, returnsFoundValue } from '../../operation-names.ts';
import { sameJson } from '../../same-json.ts';
import { parseOutcome } from '../dialect/vocabulary.ts';
import { hasContent } from './doubt.ts';
import { toMarkWord } from './marks.ts';

export interface WordGroup {
  readonly f: string;
  readonly word: string;
  /** The field's value on the first operation. */
  readonly value: Json;
  readonly positions: number[];
  /** Whether one of the operations returned data from the store, and so did succeed. */
  hasAnswer: boolean;
}

const WORDS_MAX = 20;
/** Stands for all values that are neither blank nor a failure, in a field that has too many to list. */
export const ANY_WORD = '*';

export const hasComputedResult = hasRole('counts', 'issues', 'asks');

/** A lock or a cas does not count, because its refusal may report the present token or value. */
const hasAnswer = (operation: Operation): boolean =>
  (returnsFoundValue(operation.f) ||
    (hasComputedResult(operation.f) && !sameJson(operation.result, operation.value))) &&
  hasContent(operation.result);

/** The name of a machine or a request: "n2", "10.0.0.1:2379", "b". Codes have capitals. */
export const isLabel = (value: Json): boolean =>
  typeof value === 'string' && !/\s|^[A-Z]+\d*$|^\d{1,3}$/.test(value) && /\d|^.$/.test(value);

export const reportsFailure = (value: Json): boolean =>
  typeof value === 'string' && /^\D/.test(value) && !isLabel(value) && (parseOutcome(value) ?? 'ok') !== 'ok';

export function groupByWord(
  values: readonly (Json | undefined)[],
  operations: readonly Operation[],
  positions: readonly number[],
): WordGroup[] {
  const group = (isMerged: (value: Json) => boolean): WordGroup[] | null => {
    const byWord = new Map<string, Map<string, WordGroup>>();
    for (const at of positions) {
      const operation = operations[at] as Operation;
      const value = values[at] ?? null;
      const word = isMerged(value) ? ANY_WORD : toMarkWord(value, operation.key);
      const byFunction = byWord.get(word) ?? new Map<string, WordGroup>();
      const found = byFunction.get(operation.f) ?? { f: operation.f, word, value, positions: [], hasAnswer: false };
      found.positions.push(at);
      found.hasAnswer ||= hasAnswer(operation);
      if (byWord.set(word, byFunction.set(operation.f, found)).size > WORDS_MAX) return null;
    }
    return [...byWord.values()].flatMap((byFunction) => [...byFunction.values()]);
  };
  return group(() => false) ?? group((value) => hasContent(value) && !reportsFailure(value)) ?? group(hasContent) ?? [];
}

export const countOperations = (groups: readonly WordGroup[]): number =>
  groups.reduce((sum, { positions }) => sum + positions.length, 0);

export const listWords = (groups: readonly WordGroup[]): string[] => [...new Set(groups.map(({ word }) => word))];
