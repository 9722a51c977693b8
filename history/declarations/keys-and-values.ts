/** Finds and replaces the keys and values of an operation, by its declared layouts. */

import type { Json } from '../json.ts';
import { isRecord, type Operation } from '../operation.ts';
import { operationTraitsOf } from './built-in.ts';
import type { DataLayout, DeclaredCall } from './declaration.ts';
import { compareNumbers, compareTexts, isNumericKey, type KeyComparator } from './key-order.ts';
import { isReadOnlyOperation, isReadStep, isTransaction } from './questions.ts';

export type KeyValue = readonly [key: string | null, value: Json];

type Part = Exclude<Extract<DataLayout, string>, 'steps'>;
/** Returns what takes the place of `json`. For a value, `key` is the key that it belongs to. */
type Visitor = (part: Part, json: Json, key: string | null) => Json;
type OnFound = (key: string | null, json: Json) => void;
type Side = 'argument' | 'answer';

function layoutOf(call: DeclaredCall, side: Side): DataLayout {
  const declared = operationTraitsOf(call)[side];
  // A range may come with a limit.
  if (declared === 'end' && Array.isArray(call.value)) return ['end', null];
  if (declared !== undefined) return declared;
  return side === 'argument' && !isReadOnlyOperation(call) ? 'value' : null;
}

/** Data that does not fit its layout is left as it is. */
function visit(layout: DataLayout, json: Json, key: string | null, side: Side, visitor: Visitor): Json {
  if (layout === null) return json;
  if (layout === 'steps') {
    if (!Array.isArray(json)) return json;
    return json.map((step: Json) => {
      // An argument has the values of its writes, and an answer those of its reads.
      const hasValue = Array.isArray(step) && isReadStep(step) === (side === 'answer');
      return visit([null, 'key', hasValue ? 'value' : null], step, key, side, visitor);
    });
  }
  if (typeof layout === 'string') return visitor(layout, json, key);
  if (Array.isArray(layout)) {
    if (!Array.isArray(json)) return json;
    if (layout.length === 1) return json.map((item: Json) => visit(layout[0], item, key, side, visitor));
    const named = layout.indexOf('key');
    const owner = named < 0 || named >= json.length ? key : String(json[named]);
    return json.map((item: Json, at) => visit(layout[at] ?? null, item, owner, side, visitor));
  }
  if (!isRecord(json)) return json;
  const layoutAt = (field: string): DataLayout => (Object.hasOwn(layout, field) ? Reflect.get(layout, field) : null);
  const fields = Object.entries(json);
  const named = fields.find(([field]) => layoutAt(field) === 'key');
  const owner = named === undefined ? key : String(named[1]);
  return Object.fromEntries(fields.map(([field, item]) => [field, visit(layoutAt(field), item, owner, side, visitor)]));
}

function fits(layout: DataLayout, json: Json | undefined): boolean {
  if (layout === 'key') return typeof json === 'string' || typeof json === 'number';
  if (layout === null || typeof layout === 'string') return true;
  if (!Array.isArray(layout))
    return isRecord(json) && Object.entries(layout).every(([field, part]) => fits(part, json[field]));
  // Some languages write an empty list as null.
  if (layout.length === 1) return json === null || (Array.isArray(json) && json.every((item) => fits(layout[0], item)));
  return Array.isArray(json) && json.length === layout.length && layout.every((part, at) => fits(part, json[at]));
}

export const fitsAnswerLayout = (call: DeclaredCall, result: Json): boolean => fits(layoutOf(call, 'answer'), result);

/** For messages: "a list of [key, value] pairs". */
export function describeAnswerLayout(call: DeclaredCall): string {
  const layout = layoutOf(call, 'answer');
  const format = (part: DataLayout): string => JSON.stringify(part).replaceAll('"', '').replace(/[,:]/g, '$& ');
  if (!Array.isArray(layout) || layout.length !== 1) return format(layout);
  return `a list of ${format(layout[0])}${layout[0]?.length === 2 ? ' pairs' : ''}`;
}

/** Like `visit`, but it builds no copy. Most layouts are lists of tuples, and an answer may have thousands. */
function gather(layout: DataLayout, json: Json, key: string | null, side: Side, wanted: Part, onFound: OnFound): void {
  if (layout === wanted) onFound(key, json);
  else if (Array.isArray(layout)) {
    if (!Array.isArray(json)) return;
    const isList = layout.length === 1;
    const named = isList ? -1 : layout.indexOf('key');
    const owner = named < 0 || named >= json.length ? key : String(json[named]);
    for (let at = 0; at < json.length; at++) {
      const part = layout[isList ? 0 : at] ?? null;
      if (part !== null) gather(part, json[at], owner, side, wanted, onFound);
    }
  } else if (layout === 'steps' || isRecord(layout))
    visit(layout, json, key, side, (part, item, owner) => {
      if (part === wanted) onFound(owner, item);
      return item;
    });
}

function collect(call: DeclaredCall, side: Side, json: Json, wanted: Part): KeyValue[] {
  const found: KeyValue[] = [];
  gather(layoutOf(call, side), json, call.key ?? null, side, wanted, (key, item) => found.push([key, item]));
  return found;
}

const collectArguments = (call: DeclaredCall, wanted: Part): KeyValue[] =>
  (call.value ?? null) === null ? [] : collect(call, 'argument', call.value ?? null, wanted);

/** The values that a call asks to write, whatever its outcome. */
export const listWrites = (call: DeclaredCall): KeyValue[] => collectArguments(call, 'value');

/** The value that a compare-and-set expects. Undefined for any other call. */
export const expectedValueOf = (call: DeclaredCall): Json | undefined => collectArguments(call, 'expected')[0]?.[1];

/** The values in a successful operation's answer. Null stands for an empty key. */
export const listReads = (operation: DeclaredCall & Pick<Operation, 'outcome' | 'result'>): KeyValue[] =>
  operation.outcome === 'ok' ? collect(operation, 'answer', operation.result, 'value') : [];

/** Whether the call's answer names keys. A transaction only repeats those of its argument. */
export const answersWithKeys = (call: DeclaredCall): boolean => namesKey(layoutOf(call, 'answer'));

const namesKey = (layout: DataLayout): boolean =>
  typeof layout === 'object' ? Object.values(layout ?? {}).some(namesKey) : layout === 'key';

/** The keys in a call's argument, such as those of a transaction's steps. */
export const listArgumentKeys = (call: DeclaredCall): string[] =>
  collectArguments(call, 'key').map(([, key]) => String(key));

/** The keys that a call names. Null stands for an object without keys. */
export function keysOf(call: DeclaredCall): readonly (string | null)[] {
  const { argument } = operationTraitsOf(call);
  const key = call.key ?? null;
  if (argument === undefined) return [key];
  const further = listArgumentKeys(call);
  // A transaction's own key selects one of several stores.
  return argument === 'steps' || (key === null && further.length > 0) ? further : [key, ...further];
}

/** The keys from `from` on, without `to`. If `to` is null, the range goes on to the last key. */
export interface KeyRange {
  readonly from: string;
  readonly to: string | null;
}

/** The end of the call's range, as it was recorded. Undefined if the call has no range. */
export function recordedEndOf(call: DeclaredCall): Json | undefined {
  const { argument } = operationTraitsOf(call);
  if (argument === undefined || argument === 'steps') return undefined;
  return argument === 'end' && !Array.isArray(call.value)
    ? (call.value ?? null)
    : collectArguments(call, 'end')[0]?.[1];
}

/** Null unless the call reads a range of keys. Without a key, the range begins at the first one. */
export function rangeOf(call: DeclaredCall): KeyRange | null {
  const end = recordedEndOf(call);
  if (end !== null && !fits('key', end)) return null;
  return { from: call.key ?? '', to: end === null ? null : String(end) };
}

/** A call whose argument is only the end of its range may also have `[end, limit]`. Null if it has no limit. */
export function recordedLimitOf(call: DeclaredCall): Json {
  return operationTraitsOf(call).argument === 'end' && Array.isArray(call.value) ? (call.value[1] ?? null) : null;
}

/** The most keys that the call asks for; null for all. Many stores take 0 or -1 for no limit. */
export function limitOf(call: DeclaredCall): number | null {
  const limit = recordedLimitOf(call);
  return typeof limit === 'number' && limit > 0 ? limit : null;
}

type AnsweredCall = DeclaredCall & { readonly result?: Json };

/** For a call with a range, its end and the keys in its answer. Unlike the call's own key, they keep their type. */
export function listTypedKeys(call: AnsweredCall): Json[] {
  const end = recordedEndOf(call);
  if (end === undefined) return [];
  const keys: Json[] = end === null ? [] : [end];
  gather(layoutOf(call, 'answer'), call.result ?? null, null, 'answer', 'key', (_, key) => keys.push(key));
  return keys;
}

/** Keys are ordered as numbers if the ranges have numbers for keys. */
export function findKeyOrder(calls: readonly AnsweredCall[]): KeyComparator {
  for (const call of calls) {
    const key = recordedEndOf(call) ?? listTypedKeys(call)[0];
    if (key !== undefined) return isNumericKey(key) ? compareNumbers : compareTexts;
  }
  return compareTexts;
}

export const isInRange = (key: string, { from, to }: KeyRange, compare: KeyComparator): boolean =>
  compare(key, from) >= 0 && (to === null || compare(key, to) < 0);

/** Whether the call names the key, or reads a range that holds it. */
export function touchesKey(call: DeclaredCall, key: string | null): boolean {
  const range = rangeOf(call);
  return range !== null && key !== null ? isInRange(key, range, findKeyOrder([call])) : keysOf(call).includes(key);
}

/** Whether this is the call's own key, or another that it reads or writes outside a transaction. */
export const isAboutKey = (call: DeclaredCall, key: string): boolean =>
  call.key === key || (!isTransaction(call) && touchesKey(call, key));

export interface Replacements {
  key?(key: string): string;
  /** Gets the value's key as it stands in the data that is being replaced. */
  value?(value: Json, key: string | null): Json;
}

const toVisitor =
  (replace: Replacements): Visitor =>
  (part, json, key) => {
    if (part === 'value' || part === 'expected') return replace.value === undefined ? json : replace.value(json, key);
    return typeof json === 'string' ? (replace.key?.(json) ?? json) : json;
  };

/** The call's argument with other keys or values. */
export const replaceInArgument = (call: DeclaredCall, replace: Replacements): Json =>
  visit(layoutOf(call, 'argument'), call.value ?? null, call.key ?? null, 'argument', toVisitor(replace));

/** The call's result with other keys or values. */
export const replaceInAnswer = (call: DeclaredCall, result: Json, replace: Replacements): Json =>
  visit(layoutOf(call, 'answer'), result, call.key ?? null, 'answer', toVisitor(replace));
