/**
 * Chooses the types and values of an operation's two events for other checkers of Jepsen histories. Knossos models
 * assume that every :ok took effect and that :value is its result. They cannot represent a cas that did not match or a
 * take from an empty collection, so Jepsen clients report these as :fail. Knossos' set model expects reads to return
 * sets. Transactions are lists of `[f key value]`, where f is :r, :w or :append for Elle, and :read or :write for
 * Knossos.
 */

import type { Json, Operation, OperationOutcome } from '../../operation.ts';
import { collectFunctionNames, dependsOnState, hasRole, isRead, returnsFoundValue } from '../../operation-names.ts';
import { sameJson } from '../../same-json.ts';
import { canonicalJson } from '../syntax/map-keys.ts';

export interface JepsenCompletion {
  readonly type: OperationOutcome;
  readonly value: Json;
}

const isRefusable = hasRole('tries');
/** The result of one of our transactions if a cas in it did not match. */
const ABORTED = 'aborted';

/** The invocation's :value: the argument, converted to Jepsen's notation for a transaction. */
export function invocationValueOf({ f, value }: Operation): Json {
  if (f !== 'txn') return value;
  const steps = parseSteps(value);
  return steps === null || isInJepsenNotation(value, steps) ? value : steps.map(({ f, key, value }) => [f, key, value]);
}

/** The completion's type and value. An operation that is not ok repeats its argument. */
export function completionOf(operation: Operation): JepsenCompletion {
  const type = operation.outcome;
  if (type !== 'ok') return { type, value: invocationValueOf(operation) };
  if (isRefused(operation)) return { type: 'fail', value: invocationValueOf(operation) };
  if (operation.f === 'txn') return { type, value: fillInReads(operation) };
  if (isRead(operation.f)) return { type, value: operation.result };
  const reportsResult =
    returnsFoundValue(operation.f) ||
    (dependsOnState(operation.f) && operation.f !== 'cas' && operation.f !== 'release' && operation.result !== true);
  return { type, value: reportsResult ? (operation.result ?? operation.value) : operation.value };
}

/** Whether the result shows that an attempted change did not happen. */
function isRefused({ f, value, result }: Operation): boolean {
  if (f === 'txn') return result === ABORTED;
  if (isRefusable(f)) return result === false;
  return returnsFoundValue(f) && !isRead(f) && result === null && value === null;
}

/** The data types whose operations other checkers know under other names, or with other answers. */
export type DataType = 'register' | 'counter' | 'set' | 'other';

export function findDataType(operations: readonly Operation[]): DataType {
  const names = collectFunctionNames(operations);
  if (names.has('write') || names.has('cas')) return 'register';
  if (names.has('inc')) return 'counter';
  if (!names.has('add') || !names.isSubsetOf(new Set(['add', 'remove', 'contains', 'read']))) return 'other';
  const answers = operations.filter(({ f, result }) => f === 'read' && result !== null);
  return answers.length > 0 && answers.every(({ result }) => Array.isArray(result)) ? 'set' : 'other';
}

/** Knossos deletes a register by writing nil. Jepsen's counter adds. A counter or a set is never read as nil. */
export function toJepsenOperation(operation: Operation, type: DataType): Operation {
  const { f, value, outcome, result } = operation;
  if (type === 'register' && f === 'delete' && value === null) return { ...operation, f: 'write' };
  if (type === 'counter' && f === 'inc' && value !== null) return { ...operation, f: 'add' };
  if ((type === 'counter' || type === 'set') && f === 'read' && outcome === 'ok' && result === null)
    return { ...operation, result: type === 'set' ? [] : 0 };
  return operation;
}

/** Sorts the elements as our reader sorts a set. Returns null if the list has duplicates. */
export function sortAsSet(list: readonly Json[]): readonly Json[] | null {
  const byText = new Map(list.map((element) => [canonicalJson(element), element]));
  if (byText.size < list.length) return null;
  return [...byText.keys()].sort().map((text) => byText.get(text) ?? null);
}

interface Step {
  /** The step's function, as an EDN keyword. */
  readonly f: string;
  readonly key: Json;
  readonly value: Json;
}

const KEYWORDS: ReadonlyMap<Json, string> = new Map([
  ...[':r', ':w', ':append', ':read', ':write'].flatMap((keyword): [string, string][] => [
    [keyword, keyword],
    [keyword.slice(1), keyword],
  ]),
  ['get', ':r'],
  ['put', ':w'],
]);

/** The steps of a transaction that only reads, writes and appends; null for any other value. */
function parseSteps(value: Json): readonly Step[] | null {
  const list = Array.isArray(value) ? value : ((value as { readonly steps?: Json } | null)?.steps ?? null);
  if (!Array.isArray(list)) return null;
  const steps: Step[] = [];
  for (const item of list as readonly Json[]) {
    const fields = Array.isArray(item) ? (item as readonly Json[]) : fieldsOf(item);
    const f = KEYWORDS.get(fields[0] ?? null);
    if (f === undefined || fields.length < 2 || fields.length > 3) return null;
    steps.push({ f, key: fields[1] ?? null, value: fields[2] ?? null });
  }
  return steps;
}

function fieldsOf(step: Json): readonly Json[] {
  const { f = null, key = null, value = null } = (step ?? {}) as { readonly [name: string]: Json };
  return [f, key, value];
}

/** Whether the value already lists these steps in Jepsen's notation. */
function isInJepsenNotation(value: Json, steps: readonly Step[]): boolean {
  return Array.isArray(value) && steps.every(({ f }, at) => Array.isArray(value[at]) && value[at][0] === f);
}

/**
 * The transaction's steps with the read values filled in. `result` either repeats the steps or lists one result per
 * step.
 */
function fillInReads(operation: Operation): Json {
  const { value, result } = operation;
  if (!Array.isArray(result)) return invocationValueOf(operation);
  if (repeatsSteps(value, result)) return invocationValueOf({ ...operation, value: result });
  const invoked = parseSteps(value);
  if (invoked === null || result.length !== invoked.length || parseSteps(result) !== null)
    return invocationValueOf(operation);
  return invoked.map(({ f, key, value }, at) => [f, key, isReadStep(f) ? (result[at] as Json) : value]);
}

/** Whether the result repeats the steps, differing only in the values read. */
function repeatsSteps(value: Json, result: readonly Json[]): boolean {
  if (!Array.isArray(value) || value.length !== result.length) return false;
  return value.every((invoked: Json, at) => {
    const completed = result[at];
    if (!Array.isArray(invoked) || !Array.isArray(completed) || completed.length < 2) return false;
    const comparedLength = isReadStep(invoked[0]) ? 2 : Math.max(invoked.length, completed.length);
    return sameJson(invoked.slice(0, comparedLength), completed.slice(0, comparedLength));
  });
}

function isReadStep(f: Json): boolean {
  return f === 'get' || KEYWORDS.get(f) === ':r' || KEYWORDS.get(f) === ':read';
}
