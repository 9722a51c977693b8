/**
 * Refuses a file whose operations all lack their key, value or result, while it has unread fields that may hold them,
 * or whose keys lack their table. A verdict without that field would be meaningless.
 */

import type { OperationColumns } from '../../columns.ts';
import { keysOf } from '../../declarations/keys-and-values.ts';
import type { Json, Operation } from '../../operation.ts';
import { hasRole, isRead, putsValue, returnsFoundValue } from '../../operation-names.ts';
import { addColumnsAdvice } from '../dialect/columns.ts';
import { type Columns, normaliseName } from '../dialect/field-names.ts';
import { isGenericStatus, parseOutcome } from '../dialect/vocabulary.ts';
import { HistoryError, shortJson } from '../format.ts';
import { addIgnoreAdvice } from './unknown-words.ts';
import { findPositions, hasContent, isOrdinaryName, splitIntoWords, type UnreadField } from './unread-fields.ts';

const CANDIDATES_MAX = 8;
/** Fields that vary between operations but hold no data. */
const HARMLESS =
  /^(?:node|host|server|session|user|thread|worker|link|level|logger|message|msg|debug|latency|duration|elapsed|uuid|traceid|consumer|producer|comment|note|remark|attempt|retr|status|type$)/;

export const isHarmless = (name: string): boolean => HARMLESS.test(normaliseName(name));

const KEY_NAME = /(?:^| )(?:key|queue|topic|channel|stream|partition|lock|mutex)(?: name| id)?$/;
const NAMESPACE_NAME = /^(?:table|bucket|namespace|keyspace|collection|database|db|tenant)(?:name|id)?$/;
const OF_ELEMENT_OR_LOCK = /(?:priority|offset|tag|token|fence|owner|holder)$/;
const isKeyName = (name: string): boolean => KEY_NAME.test(splitIntoWords(name).join(' '));
/** A logger's text beside reads, but the element beside the calls of a queue. */
const isMessage = (name: string): boolean => /^(?:message|msg)$/.test(normaliseName(name));
const isOnObject = hasRole('puts', 'takes', 'tries', 'counts');

const isSuccess = (value: Json = null): boolean => value === true || value === 'OK' || value === 'ok';

const hasNoData = ({ value, result }: Operation): boolean =>
  value === null && (result === null || isGenericStatus(result));

/** Throws HistoryError. A field that `--columns` names, even as `none`, is not looked for. */
export function requireNoMissingField(
  unread: readonly UnreadField[],
  history: OperationColumns,
  columns: Columns,
): void {
  const fields = unread.filter(({ name }) => !isHarmless(name) || isMessage(name));
  if (fields.length === 0) return;
  requireOneNamespaceForEachKey(fields, history);
  const operations = history.objects;
  const isKeyless = operations.every(({ key, f }) => key === null && f !== 'txn');
  const keys = isKeyless ? fields.filter((field) => !isMessage(field.name) && looksLikeKey(field, operations)) : [];
  const taken = [...Object.values(columns), ...fields.map(({ name }) => name).filter(isKeyName)];
  // Neither a key nor an object that holds another field of the operation is its data.
  const dataFields = fields.filter(({ name }) => !taken.some((other) => `${other}.`.startsWith(`${name}.`)));
  /** The fields that these calls fill, if all of the calls lack something. Those that only they fill come first. */
  const findFillers = (isCall: (operation: Operation) => boolean, lacks = hasNoData): UnreadField[] => {
    const calls = findPositions(operations, isCall);
    if (!calls.every((at) => lacks(operations[at] as Operation))) return [];
    const isFilled = (field: UnreadField, at: number) => hasContent(field.atCompletion[at] ?? field.atInvocation[at]);
    const isShared = (field: UnreadField) => operations.some((call, at) => !isCall(call) && isFilled(field, at));
    return dataFields
      .filter(({ name }) => !isMessage(name) || !calls.some((at) => isRead((operations[at] as Operation).f)))
      .filter((field) => calls.some((at) => isFilled(field, at) && !isSuccess(field.atCompletion[at])))
      .sort((a, b) => Number(isShared(a)) - Number(isShared(b)));
  };
  const isSwap = ({ f }: Operation): boolean => f === 'cas';
  const gaps = [
    ['value', 'no write has a value', findFillers(({ f }) => putsValue(f))],
    ['result', 'no read has a result', findFillers(({ f, outcome }) => outcome === 'ok' && returnsFoundValue(f))],
    ['expected', 'no cas has an expected value', findFillers(isSwap, ({ value }) => !Array.isArray(value))],
    ['key', 'no operation has a key', keys],
  ] as const;
  const [target] = findFillers(isSwap, ({ value }) => Array.isArray(value) && value[1] === null).filter(
    ({ atInvocation }) => operations.every((call, at) => isSwap(call) || !hasContent(atInvocation[at])),
  );
  if (target !== undefined)
    throw new HistoryError(`no cas has a new value; if "${target.name}" holds it, return [expected, new] from a --map`);
  const open = gaps
    .map(([role, problem, candidates]) => ({
      role,
      problem,
      names: candidates.slice(0, CANDIDATES_MAX).map(({ name }) => name),
    }))
    .filter(({ role, names }) => columns[role] === undefined && names.length > 0)
    // A field has one role, and a value's field also holds what reads return.
    .filter(({ names }, at, all) => all.findIndex((other) => String(other.names) === String(names)) === at);
  if (open.length > 0) throw createGapsError(open);
}

/** The same key in two tables is two objects. */
export function requireOneNamespaceForEachKey(fields: readonly UnreadField[], history: OperationColumns): void {
  for (const { name, atInvocation } of fields) {
    if (!NAMESPACE_NAME.test(normaliseName(name.split('.').at(-1) ?? ''))) continue;
    const namespaces = new Map<Json, Json>();
    for (const [at, operation] of history.objects.entries()) {
      const namespace = atInvocation[at] ?? '';
      for (const key of namespace === '' ? [] : keysOf(operation)) {
        const first = key === null ? namespace : namespaces.getOrInsert(key, namespace);
        if (first === namespace) continue;
        const problem = `key ${shortJson(key)} has the "${name}" ${shortJson(first)}, and also ${shortJson(namespace)}`;
        const remedy = 'if those are two objects, put both fields into the key';
        throw addIgnoreAdvice(new HistoryError(`${problem}; ${remedy}`), name);
      }
    }
  }
}

interface Gap {
  readonly role: string;
  readonly problem: string;
  /** The fields that may fill it. */
  readonly names: readonly string[];
}

/** One flag settles all gaps. Where several fields fit, the user chooses: a wrong one may pass a bad history. */
function createGapsError(gaps: readonly Gap[]): HistoryError {
  const error = new HistoryError(gaps.map(({ problem }) => problem).join(', and '));
  const guesses = gaps.map(
    ({ role, names }) => `"${names.join('" or "')}" holds ${gaps.length === 1 ? 'it' : `the ${role}`}`,
  );
  const flag = gaps.map(({ role, names }) => [role, names.length === 1 ? String(names) : 'FIELD'] as const);
  addColumnsAdvice(error, `; if ${guesses.join(' and ')}, pass`, flag);
  for (const { role, names } of gaps)
    if (names.length > 1) error.advising(` (choose ${names.map((name) => `${role}=${name}`).join(' or ')})`, {});
  for (const { role } of gaps)
    addColumnsAdvice(error, `; if there is ${gaps.length === 1 ? 'none' : `no ${role}`}, pass`, [[role, 'none']]);
  return error;
}

/**
 * A key is a string or number on every operation, the same at invocation and completion, that varies. Unless its name
 * says that it is a key, it also repeats.
 */
function looksLikeKey({ name, atInvocation, atCompletion }: UnreadField, operations: readonly Operation[]): boolean {
  const isNamed = isKeyName(name);
  // An element's id, or a lock's owner, repeats too.
  const isOrdinary = isOrdinaryName(name) || OF_ELEMENT_OR_LOCK.test(normaliseName(name));
  const mayHaveKey = ({ f }: Operation) => isRead(f) || f === 'write' || f === 'put' || (!isOrdinary && isOnObject(f));
  if (!isNamed && !operations.some(mayHaveKey)) return false;
  const values = new Set<Json>();
  for (let at = 0; at < operations.length; at++) {
    const value = atInvocation[at] ?? null;
    if (typeof value === 'boolean' || typeof value === 'object' || (atCompletion[at] ?? value) !== value) return false;
    if (typeof value === 'string' && parseOutcome(value) === 'ok') return false;
    values.add(value);
  }
  return values.size > 1 && (isNamed || values.size < operations.length);
}
