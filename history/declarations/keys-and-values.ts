/** Finds and replaces the keys and values of an operation, by its declared layouts. */

import type { Json } from '../json.ts';
import { isRecord, type Operation } from '../operation.ts';
import { operationTraitsOf } from './built-in.ts';
import type { DataLayout, DeclaredCall } from './declaration.ts';
import { isReadOnlyOperation, isReadStep } from './questions.ts';

export type KeyValue = readonly [key: string | null, value: Json];

type Part = Exclude<Extract<DataLayout, string>, 'steps'>;
/** Returns what takes the place of `json`. For a value, `key` is the key that it belongs to. */
type Visitor = (part: Part, json: Json, key: string | null) => Json;
type Side = 'argument' | 'answer';

function layoutOf(call: DeclaredCall, side: Side): DataLayout {
  const declared = operationTraitsOf(call)[side];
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
  if (typeof json !== 'object' || json === null || Array.isArray(layout) !== Array.isArray(json)) return json;
  const isList = Array.isArray(layout) && layout.length === 1;
  const layoutAt = (field: string): DataLayout =>
    isList ? layout[0] : Object.hasOwn(layout, field) ? Reflect.get(layout, field) : null;
  const entries: [string, Json][] = Object.entries(json);
  const named = isList ? undefined : entries.find(([field]) => layoutAt(field) === 'key');
  const owner = named === undefined ? key : String(named[1]);
  const visited = entries.map(([field, item]) => [field, visit(layoutAt(field), item, owner, side, visitor)] as const);
  return isRecord(json) ? Object.fromEntries(visited) : visited.map(([, item]) => item);
}

function collect(call: DeclaredCall, side: Side, json: Json, wanted: Part): KeyValue[] {
  const found: KeyValue[] = [];
  visit(layoutOf(call, side), json, call.key ?? null, side, (part, item, key) => {
    if (part === wanted) found.push([key, item]);
    return item;
  });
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

/** The keys from `from` on, without `to`. */
export interface KeyRange {
  readonly from: string;
  readonly to: string;
}

/** Null unless the call reads a range of keys. */
export function rangeOf(call: DeclaredCall): KeyRange | null {
  const { argument } = operationTraitsOf(call);
  if (argument === undefined || typeof call.key !== 'string') return null;
  const to = argument === 'end' ? call.value : collectArguments(call, 'end')[0]?.[1];
  return typeof to === 'string' ? { from: call.key, to } : null;
}

/** Orders keys by their bytes in UTF-8, that is, by code points. JavaScript's own order differs beyond U+FFFF. */
export function compareKeys(a: string, b: string): number {
  let at = 0;
  while (at < a.length && a.charCodeAt(at) === b.charCodeAt(at)) at++;
  return (a.codePointAt(at) ?? -1) - (b.codePointAt(at) ?? -1);
}

export const isInRange = (key: string, { from, to }: KeyRange): boolean =>
  compareKeys(key, from) >= 0 && compareKeys(key, to) < 0;

/** Whether the call names the key, or reads a range that holds it. */
export function touchesKey(call: DeclaredCall, key: string | null): boolean {
  const range = rangeOf(call);
  return range !== null && key !== null ? isInRange(key, range) : keysOf(call).includes(key);
}

/** Whether this is the call's own key, or one of its range. */
export const isAboutKey = (call: DeclaredCall, key: string): boolean =>
  call.key === key || (rangeOf(call) !== null && touchesKey(call, key));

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
