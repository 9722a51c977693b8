/**
 * How a history file packs keys and versions into its values. A file does not declare that, so each shape is a
 * candidate until a record rules it out, and the first record that can only be of one shape settles it. More records
 * cannot change the answer: they fit, or they are refused.
 */

import type { Json } from '../../operation.ts';
import { sameJson } from '../../same-json.ts';

export interface ValueShape {
  /**
   * `[key value]` as in Jepsen's independent tests, or a call's arguments: `write [1]`, or with a key `put ["x", 1]`.
   */
  readonly packing: 'plain' | 'tuple' | 'arguments' | 'key and arguments';
  /** Jepsen's etcd test invokes with `[nil 3]` and completes with `[version 3]`. */
  readonly versions: boolean;
}

export const PLAIN_SHAPE: ValueShape = { packing: 'plain', versions: false };
/** If several fit a whole file, the first is taken. */
export const SHAPES: readonly ValueShape[] = [
  { packing: 'key and arguments', versions: false },
  { packing: 'arguments', versions: false },
  { packing: 'plain', versions: true },
  { packing: 'tuple', versions: true },
  { packing: 'tuple', versions: false },
  PLAIN_SHAPE,
];

export const hasKeys = ({ packing }: ValueShape): boolean => packing === 'tuple' || packing === 'key and arguments';
export const isPair = (value: Json | undefined): value is readonly [Json, Json] =>
  Array.isArray(value) && value.length === 2;

export function describeShape({ packing, versions }: ValueShape): string {
  const value = versions ? '[version value]' : 'value';
  if (packing === 'tuple') return `a [key ${value}] tuple`;
  return packing === 'plain' ? `a ${value} pair` : `a list of the ${packing}`;
}

/** The number of arguments, not counting the key. */
const ARITY: { readonly [f: string]: number } = { read: 0, get: 0, write: 1, put: 1, cas: 2 };

/**
 * The value without its key, which stands first. A compare-and-set may also be `[key old new]`. Undefined if it is no
 * tuple.
 */
export const stripKey = (f: string, given: Json): Json | undefined =>
  isPair(given) ? given[1] : f === 'cas' && Array.isArray(given) && given.length === 3 ? given.slice(1) : undefined;

/** Extracts the argument from an invocation's value. Undefined if the value has another shape. */
export function extractArgument({ packing, versions }: ValueShape, f: string, given: Json): Json | undefined {
  const value =
    packing === 'plain' ? given : packing === 'tuple' ? stripKey(f, given) : unpackArgumentList(packing, f, given);
  if (!versions) return value;
  return isPair(value) && value[0] === null ? value[1] : undefined;
}

function unpackArgumentList(packing: ValueShape['packing'], f: string, given: Json): Json | undefined {
  const keyCount = packing === 'arguments' ? 0 : 1;
  const list = given ?? [];
  if (!Array.isArray(list) || list.length < keyCount) return undefined;
  const rest = list.slice(keyCount);
  // An unknown function may take any number of arguments, but only after a key.
  const hasRightArity = Object.hasOwn(ARITY, f) ? rest.length === ARITY[f] : keyCount === 1;
  if (!hasRightArity) return undefined;
  return rest.length > 1 ? rest : (rest[0] ?? null);
}

/** The result in a completion's value. Undefined if that has another shape, or another key than `invoked`. */
export function extractResult(
  { packing, versions }: ValueShape,
  f: string,
  invoked: Json,
  given: Json,
): Json | undefined {
  if (packing !== 'plain' && packing !== 'tuple') return sameJson(invoked, given) ? null : given;
  const inner = packing === 'tuple' ? stripKey(f, given) : undefined;
  if (
    inner !== undefined &&
    invoked !== null &&
    !sameJson((given as Json[])[0] as Json, (invoked as Json[])[0] as Json)
  )
    return undefined;
  const value = inner === undefined ? given : inner;
  if (!versions || value === null) return value;
  return isPair(value) && (value[0] === null || Number.isInteger(value[0])) ? value[1] : undefined;
}

/** The values of an operation's invocation and, if it succeeded, of its completion. */
export interface OperationValues {
  readonly f: string;
  readonly invoked: Json;
  readonly completed: Json | undefined;
}

/** A shape that is only suggested is taken at the end of the file, if nothing ruled it out. */
export type ShapeEvidence = 'rules out' | 'none' | 'suggests' | 'proves';
/** What one operation says about a shape. */
export type ShapeWeigher = (shape: ValueShape, values: OperationValues) => ShapeEvidence;
