/**
 * Refuses a file whose operations all lack their key, value or result, while it has unread fields that may hold them.
 * A verdict without that field would be meaningless.
 */

import type { OperationColumns } from '../../columns.ts';
import type { Json, Operation } from '../../operation.ts';
import { isRead, putsValue, returnsFoundValue } from '../../operation-names.ts';
import { addColumnsAdvice } from '../dialect/columns.ts';
import { type Columns, normaliseName } from '../dialect/field-names.ts';
import { isGenericStatus, parseOutcome } from '../dialect/vocabulary.ts';
import { HistoryError } from '../format.ts';
import { findPositions, hasContent, type UnreadField } from './unread-fields.ts';

const CANDIDATES_MAX = 3;
/** Fields that vary between operations but hold no data. */
const HARMLESS =
  /^(?:node|host|server|session|user|thread|worker|link|level|logger|message|msg|debug|latency|duration|elapsed|uuid|traceid|consumer|producer|comment|note|remark|attempt|retr|status)/;

export const isHarmless = (name: string): boolean => HARMLESS.test(normaliseName(name));

const hasNoData = ({ value, result }: Operation): boolean =>
  value === null && (result === null || isGenericStatus(result));

/** Throws HistoryError. A field that `--columns` names, even as `none`, is not looked for. */
export function requireNoMissingField(
  unread: readonly UnreadField[],
  history: OperationColumns,
  columns: Columns,
): void {
  const fields = unread.filter(({ name }) => !isHarmless(name));
  if (fields.length === 0) return;
  const operations = history.objects;
  /** The fields that these calls fill, if all of the calls lack something. Those that only they fill come first. */
  const findFillers = (isCall: (operation: Operation) => boolean, lacks = hasNoData): UnreadField[] => {
    const calls = findPositions(operations, isCall);
    if (!calls.every((at) => lacks(operations[at] as Operation))) return [];
    const isFilled = (field: UnreadField, at: number) => hasContent(field.atCompletion[at] ?? field.atInvocation[at]);
    const isShared = (field: UnreadField) => operations.some((call, at) => !isCall(call) && isFilled(field, at));
    return fields
      .filter((field) => calls.some((at) => isFilled(field, at) && field.atCompletion[at] !== true))
      .sort((a, b) => Number(isShared(a)) - Number(isShared(b)));
  };
  const isSwap = ({ f }: Operation): boolean => f === 'cas';
  const isKeyless = operations.every(({ key, f }) => key === null && f !== 'txn');
  const gaps = [
    ['value', 'no write has a value', findFillers(({ f }) => putsValue(f))],
    ['result', 'no read has a result', findFillers(({ f, outcome }) => outcome === 'ok' && returnsFoundValue(f))],
    ['expected', 'no cas has an expected value', findFillers(isSwap, ({ value }) => !Array.isArray(value))],
    ['key', 'no operation has a key', isKeyless ? fields.filter((field) => looksLikeKey(field, operations)) : []],
  ] as const;
  const [target] = findFillers(isSwap, ({ value }) => Array.isArray(value) && value[1] === null).filter(
    ({ atInvocation }) => operations.every((call, at) => isSwap(call) || !hasContent(atInvocation[at])),
  );
  if (target !== undefined)
    throw new HistoryError(`no cas has a new value; if "${target.name}" holds it, return [expected, new] from a --map`);
  for (const [role, problem, candidates] of gaps) {
    if (columns[role] !== undefined || candidates.length === 0) continue;
    const error = new HistoryError(problem);
    for (const { name } of candidates.slice(0, CANDIDATES_MAX))
      addColumnsAdvice(error, `; if "${name}" holds it, pass`, [[role, name]]);
    throw addColumnsAdvice(error, '; if there is none, pass', [[role, 'none']]);
  }
}

/** A key is a string or number on every operation, the same at invocation and completion, that varies but repeats. */
function looksLikeKey({ atInvocation, atCompletion }: UnreadField, operations: readonly Operation[]): boolean {
  if (!operations.some(({ f }) => isRead(f) || f === 'write' || f === 'put')) return false;
  const values = new Set<Json>();
  for (let at = 0; at < operations.length; at++) {
    const value = atInvocation[at] ?? null;
    if (typeof value === 'boolean' || typeof value === 'object' || (atCompletion[at] ?? value) !== value) return false;
    if (typeof value === 'string' && parseOutcome(value) === 'ok') return false;
    values.add(value);
  }
  return values.size > 1 && values.size < operations.length;
}
