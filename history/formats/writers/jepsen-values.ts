/**
 * Chooses the types and values of an operation's two events for other checkers of Jepsen histories. Knossos models
 * assume that every :ok took effect and that :value is its result. They cannot represent a cas that did not match or a
 * take from an empty collection, so Jepsen clients report these as :fail. Knossos' set model expects reads to return
 * sets. Transactions are lists of `[f key value]`, where f is :r or :w for Elle, and :read or :write for Knossos.
 */

import type { Json, Operation, OperationOutcome } from '../../operation.ts';
import { dependsOnState, hasRole, isRead, returnsFoundValue } from '../../operation-names.ts';
import { canonical } from '../syntax/map-name.ts';

export interface Completion {
  readonly type: OperationOutcome;
  readonly value: Json;
}

const isRefusable = hasRole('tries');
/** The result of one of our transactions if a cas in it did not match. */
const ABORTED = 'aborted';

/** The invocation's :value: the argument, converted to Jepsen's notation for a transaction. */
export function valueAsked({ f, value }: Operation): Json {
  if (f !== 'txn') return value;
  const steps = stepsOf(value);
  return steps === null || isList(value, steps) ? value : steps.map(({ f, key, value }) => [f, key, value]);
}

/** The completion's type and value. An operation that is not ok repeats its argument. */
export function completionOf(o: Operation): Completion {
  const type = o.outcome;
  if (type !== 'ok') return { type, value: valueAsked(o) };
  if (isRefused(o)) return { type: 'fail', value: valueAsked(o) };
  if (o.f === 'txn') return { type, value: transactionFound(o) };
  if (isRead(o.f)) return { type, value: o.result };
  const answers =
    returnsFoundValue(o.f) || (dependsOnState(o.f) && o.f !== 'cas' && o.f !== 'release' && o.result !== true);
  return { type, value: answers ? (o.result ?? o.value) : o.value };
}

/** Whether the result shows that an attempted change did not happen. */
function isRefused({ f, value, result }: Operation): boolean {
  if (f === 'txn') return result === ABORTED;
  if (isRefusable(f)) return result === false;
  return returnsFoundValue(f) && !isRead(f) && result === null && value === null;
}

/** Whether the reads in this history return sets. */
export function readsSets(operations: readonly Operation[]): boolean {
  const SET = ['add', 'remove', 'contains', 'read'];
  if (!operations.some(({ f }) => f === 'add')) return false;
  return operations.every(
    ({ f, outcome, result }) => SET.includes(f) && (f !== 'read' || outcome !== 'ok' || Array.isArray(result)),
  );
}

/** Sorts the elements as our reader sorts a set. Returns null if the list has duplicates. */
export function elementsOf(list: readonly Json[]): readonly Json[] | null {
  const byText = new Map(list.map((element) => [canonical(element), element]));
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
  ...[':r', ':w', ':read', ':write'].flatMap((keyword): [string, string][] => [
    [keyword, keyword],
    [keyword.slice(1), keyword],
  ]),
  ['get', ':r'],
  ['put', ':w'],
]);

/** The steps of a transaction that only reads and writes; null for any other value. */
function stepsOf(value: Json): readonly Step[] | null {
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
function isList(value: Json, steps: readonly Step[]): boolean {
  return Array.isArray(value) && steps.every(({ f }, at) => Array.isArray(value[at]) && value[at][0] === f);
}

/**
 * The transaction's steps with the read values filled in. `result` either repeats the steps or lists one result per
 * step.
 */
function transactionFound(o: Operation): Json {
  const { value, result } = o;
  if (!Array.isArray(result)) return valueAsked(o);
  if (repeats(value, result)) return valueAsked({ ...o, value: result });
  const asked = stepsOf(value);
  if (asked === null || result.length !== asked.length || stepsOf(result) !== null) return valueAsked(o);
  return asked.map(({ f, key, value }, at) => [f, key, isReading(f) ? (result[at] as Json) : value]);
}

/** Whether the result repeats the steps, differing only in the values read. */
function repeats(value: Json, result: readonly Json[]): boolean {
  if (!Array.isArray(value) || value.length !== result.length) return false;
  return value.every((asked: Json, at) => {
    const told = result[at];
    if (!Array.isArray(asked) || !Array.isArray(told) || told.length < 2) return false;
    const said = isReading(asked[0]) ? 2 : Math.max(asked.length, told.length);
    return canonical(asked.slice(0, said)) === canonical(told.slice(0, said));
  });
}

function isReading(f: Json): boolean {
  return f === 'get' || KEYWORDS.get(f) === ':r' || KEYWORDS.get(f) === ':read';
}
