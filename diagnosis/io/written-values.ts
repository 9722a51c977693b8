/** Finds what a call wrote in the bytes of I/O events. */

import type { Anomaly } from '../../checker/verdict.ts';
import { listWrites } from '../../history/declarations/keys-and-values.ts';
import { isTransaction } from '../../history/declarations/questions.ts';
import { collectScalars, type Json, type Operation, requestedStepsOf } from '../../history/operation.ts';
import { findRelevantSteps } from '../record.ts';
import { createValueFinder, isDistinctive, type Scalar, type ValueFinder, type ValueMatch } from './encodings.ts';

const VALUES_PER_CALL_MAX = 2;
/** A short value counts only within this many bytes of its key. */
const KEY_DISTANCE_MAX = 32;

export const isScalar = (json: Json): json is Scalar =>
  typeof json === 'number' || (typeof json === 'string' && json !== '');

export function listWrittenValues(operation: Operation, anomaly?: Anomaly): Scalar[] {
  const scalars = collectScalars(writtenPartOf(operation, anomaly)).filter(isScalar);
  return (scalars.some(isDistinctive) ? scalars.filter(isDistinctive) : scalars).slice(-VALUES_PER_CALL_MAX);
}

function writtenPartOf(operation: Operation, anomaly?: Anomaly): Json {
  const relevant = anomaly && isTransaction(operation) ? findRelevantSteps(operation, anomaly) : undefined;
  const value = relevant?.size ? requestedStepsOf(operation).filter((_, at) => relevant.has(at)) : operation.value;
  return listWrites({ ...operation, value }).map(([, written]) => written);
}

export function createCallFinder(key: string | null, values: readonly Scalar[]): ValueFinder {
  const finders = values.map(createValueFinder);
  const findValues: ValueFinder = (bytes) => finders.flatMap((find) => find(bytes));
  if (key === null || values.some(isDistinctive)) return findValues;
  const findKey = createValueFinder(key);
  if (values.length === 0) return findKey;
  return (bytes) => {
    const keys = findKey(bytes);
    // The 7 of a neighbouring key such as "k7" is no value.
    const isInName = ({ from, encoding }: ValueMatch) => encoding === 'text' && /[a-z]/.test(bytes.charAt(from - 1));
    const matches = keys.length === 0 ? [] : findValues(bytes).filter((match) => !isInName(match));
    return keys.flatMap(
      ({ to }) => matches.find((match) => match.from >= to && match.from - to <= KEY_DISTANCE_MAX) ?? [],
    );
  };
}
