/**
 * Detects an ignored field of an imported history that may hold data which operations lack: the expected value of a
 * cas, or a result. The suspicion that it returns suggests the `--columns` flag that reads the field.
 */

import type { Json, Operation } from '../../operation.ts';
import { returnsFoundValue } from '../../operation-names.ts';
import { findPositions, hasContent, type Suspicion } from './doubt.ts';
import { sanitiseFieldName } from './marks.ts';
import type { UnreadField } from './unread-fields.ts';
import { hasComputedResult } from './word-groups.ts';

const mayReturnData = (f: string): boolean => hasComputedResult(f) || f === 'add' || f === 'acquire';

/**
 * @param wasWritten whether some operation wrote this value
 * @param resultName what the imported file calls its result field, such as "output"
 */
export function suspectDataField(
  { name, atInvocation, atCompletion }: UnreadField,
  operations: readonly Operation[],
  wasWritten: (value: Json) => boolean,
  resultName: string | undefined,
): Suspicion | null {
  /** Suspects the field if it is filled on operations that lack something, and on no others. */
  const suspectIfFillsGap = (
    role: string,
    what: string,
    values: typeof atInvocation,
    lacksData: (operation: Operation) => boolean,
  ) => {
    const isFilled = (at: number): boolean => hasContent(values[at]);
    if (operations.some((operation, at) => isFilled(at) && !lacksData(operation))) return null;
    const positions = findPositions(operations, (_, at) => isFilled(at));
    const choices = [{ condition: `it holds ${what}`, columns: `${role}=${sanitiseFieldName(name)}` }];
    return positions[0] === undefined ? null : { field: name, value: values[positions[0]] ?? null, positions, choices };
  };
  const expected = suspectIfFillsGap(
    'expected',
    'the expected value',
    atInvocation,
    (operation) => operation.f === 'cas' && !Array.isArray(operation.value),
  );
  // A field that is `true` on a cas is more likely a success flag than the expected value.
  if (expected !== null && expected.value !== true) return expected;
  const result = suspectIfFillsGap(
    'result',
    'the result',
    atCompletion,
    (operation) => (returnsFoundValue(operation.f) || mayReturnData(operation.f)) && !hasContent(operation.result),
  );
  const isPlausibleResult = (at: number): boolean => {
    const { f, outcome } = operations[at] as Operation;
    const value = atCompletion[at] ?? null;
    return (
      outcome === 'ok' && (returnsFoundValue(f) ? wasWritten(value) : typeof value === 'number' || f === 'contains')
    );
  };
  // A code on a few reads that found nothing may equal a written number by chance.
  const seemsStatusCode = (): boolean =>
    typeof result?.value === 'number' &&
    returnsFoundValue(`${operations[result.positions[0] as number]?.f}`) &&
    operations.some((operation) => returnsFoundValue(operation.f) && hasContent(operation.result));
  if (!result?.positions.some(isPlausibleResult) || seemsStatusCode()) return null;
  // `--columns result=…` names only one field, so it would hide the results that the reads already have.
  const isSecondResultField =
    resultName !== undefined &&
    operations.some((operation) => returnsFoundValue(operation.f) && hasContent(operation.result)) &&
    result.positions.every((at) => !returnsFoundValue(`${operations[at]?.f}`));
  return isSecondResultField
    ? { ...result, choices: [], remedy: `if it is a result, it was not judged: move it to "${resultName}"` }
    : result;
}
