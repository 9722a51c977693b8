/** Tells from its values whether an unread field may hold a result or an argument that operations lack. */

import type { Json, Operation } from '../../operation.ts';
import { hasRole, returnsFoundValue } from '../../operation-names.ts';
import { isSomething, positionsOf, type Suspicion } from './doubt.ts';
import { plainName } from './marks.ts';
import type { UnreadField } from './sightings.ts';

const answers = hasRole('counts', 'issues', 'asks');
const mayReturnData = (f: string): boolean => answers(f) || f === 'add' || f === 'acquire';

/**
 * @param isData whether some operation wrote this value
 * @param resultName the file's name for the result
 */
export function likelyData(
  { name, asked, answered }: UnreadField,
  operations: readonly Operation[],
  isData: (value: Json) => boolean,
  resultName: string | undefined,
): Suspicion | null {
  /** Suspects the field if it is filled on operations that lack something, and on no others. */
  const suspect = (role: string, what: string, values: typeof asked, lacks: (one: Operation) => boolean) => {
    const isFilled = (at: number): boolean => isSomething(values[at]);
    if (operations.some((one, at) => isFilled(at) && !lacks(one))) return null;
    const positions = positionsOf(operations, (_, at) => isFilled(at));
    const choices = [{ condition: `it holds ${what}`, columns: `${role}=${plainName(name)}` }];
    return positions[0] === undefined ? null : { field: name, value: values[positions[0]] ?? null, positions, choices };
  };
  const expected = suspect(
    'expected',
    'the expected value',
    asked,
    (one) => one.f === 'cas' && !Array.isArray(one.value),
  );
  if (expected !== null && expected.value !== true) return expected;
  const result = suspect(
    'result',
    'the result',
    answered,
    (one) => (returnsFoundValue(one.f) || mayReturnData(one.f)) && !isSomething(one.result),
  );
  const fits = (at: number): boolean => {
    const { f, outcome } = operations[at] as Operation;
    const value = answered[at] ?? null;
    return outcome === 'ok' && (returnsFoundValue(f) ? isData(value) : typeof value === 'number' || f === 'contains');
  };
  // A code on a few reads that found nothing may equal a written number by chance.
  const isCode = (): boolean =>
    typeof result?.value === 'number' &&
    returnsFoundValue(`${operations[result.positions[0] as number]?.f}`) &&
    operations.some((one) => returnsFoundValue(one.f) && isSomething(one.result));
  if (!result?.positions.some(fits) || isCode()) return null;
  // The flag would hide the results that the reads have.
  const isSecond =
    resultName !== undefined &&
    operations.some((one) => returnsFoundValue(one.f) && isSomething(one.result)) &&
    result.positions.every((at) => !returnsFoundValue(`${operations[at]?.f}`));
  return isSecond
    ? { ...result, choices: [], remedy: `if it is a result, it was not judged: move it to "${resultName}"` }
    : result;
}
