/**
 * How a file packs keys and versions into its values. A file does not declare that, so each shape is a candidate until
 * a record rules it out, and the first record that can only be of one shape settles it. More records cannot change the
 * answer: they fit, or they are refused.
 */

import type { Json } from '../../operation.ts';
import { isRead, returnsFoundValue } from '../../operation-names.ts';
import { sameJson } from '../../same-json.ts';
import { isSteps } from './steps.ts';

export interface Shape {
  /**
   * `[key value]` as in Jepsen's independent tests, or a call's arguments: `write [1]`, or with a key `put ["x", 1]`.
   */
  readonly packing: 'plain' | 'tuple' | 'arguments' | 'key and arguments';
  /** Jepsen's etcd test invokes with `[nil 3]` and completes with `[version 3]`. */
  readonly versions: boolean;
}

export const PLAIN: Shape = { packing: 'plain', versions: false };
/** If several fit a whole file, the first is taken. */
export const SHAPES: readonly Shape[] = [
  { packing: 'key and arguments', versions: false },
  { packing: 'arguments', versions: false },
  { packing: 'plain', versions: true },
  { packing: 'tuple', versions: true },
  { packing: 'tuple', versions: false },
  PLAIN,
];

export const hasKeys = ({ packing }: Shape): boolean => packing === 'tuple' || packing === 'key and arguments';
export const isPair = (value: Json | undefined): value is readonly [Json, Json] =>
  Array.isArray(value) && value.length === 2;

export function neededIn({ packing, versions }: Shape): string {
  const value = versions ? '[version value]' : 'value';
  if (packing === 'tuple') return `a [key ${value}] tuple`;
  return packing === 'plain' ? `a ${value} pair` : `a list of the ${packing}`;
}

/** The number of arguments, not counting the key. */
const ARGUMENTS: { readonly [f: string]: number } = { read: 0, get: 0, write: 1, put: 1, cas: 2 };

/**
 * The value without its key, which stands first. A compare-and-set may also be `[key old new]`. Undefined if it is no
 * tuple.
 */
export const behindKey = (f: string, given: Json): Json | undefined =>
  isPair(given) ? given[1] : f === 'cas' && Array.isArray(given) && given.length === 3 ? given.slice(1) : undefined;

/** The argument in what a client invoked. Undefined if that has another shape. */
export function argumentIn({ packing, versions }: Shape, f: string, given: Json): Json | undefined {
  const value = packing === 'plain' ? given : packing === 'tuple' ? behindKey(f, given) : unlisted(packing, f, given);
  if (!versions) return value;
  return isPair(value) && value[0] === null ? value[1] : undefined;
}

function unlisted(packing: Shape['packing'], f: string, given: Json): Json | undefined {
  const skipped = packing === 'arguments' ? 0 : 1;
  const list = given ?? [];
  if (!Array.isArray(list) || list.length < skipped) return undefined;
  const rest = list.slice(skipped);
  if (rest.length !== (Object.hasOwn(ARGUMENTS, f) ? ARGUMENTS[f] : skipped === 1 ? rest.length : -1)) return undefined;
  return rest.length > 1 ? rest : (rest[0] ?? null);
}

/** The result in what completed an operation. Undefined if that has another shape, or another key than `asked`. */
export function resultIn({ packing, versions }: Shape, f: string, asked: Json, given: Json): Json | undefined {
  if (packing !== 'plain' && packing !== 'tuple') return sameJson(asked, given) ? null : given;
  const inner = packing === 'tuple' ? behindKey(f, given) : undefined;
  if (inner !== undefined && !sameJson((given as Json[])[0] as Json, (asked as Json[])[0] as Json)) return undefined;
  const value = inner === undefined ? given : inner;
  if (!versions || value === null) return value;
  return isPair(value) && (value[0] === null || Number.isInteger(value[0])) ? value[1] : undefined;
}

/** What a client asked, and what it was answered if it succeeded. */
export interface Exchange {
  readonly f: string;
  readonly asked: Json;
  readonly answered: Json | undefined;
}

/** A shape that is only suggested is taken at the end of the file, if nothing ruled it out. */
export type Evidence = 'rules out' | 'none' | 'suggests' | 'proves';

export function evidenceFor(shape: Shape, { f, asked, answered }: Exchange): Evidence {
  // A read that never got under way may lack its key.
  if (isRead(f) && asked === null && answered === undefined) return 'none';
  const argument = argumentIn(shape, f, asked);
  if (argument === undefined || (answered !== undefined && resultIn(shape, f, asked, answered) === undefined))
    return 'rules out';
  if (shape.versions) {
    const pair = shape.packing === 'tuple' ? behindKey(f, answered ?? null) : answered;
    return isPair(pair) && pair[0] !== null ? 'proves' : 'none';
  }
  if (shape.packing === 'plain') return 'proves';
  if (shape.packing === 'tuple') return forTuples(f, asked, argument);
  const isNested = Array.isArray(asked) && Array.isArray(asked.at(-1));
  if (isNested || (isRead(f) && Array.isArray(answered))) return 'rules out';
  if (isRead(f)) return asked !== null && answered !== undefined ? 'proves' : 'none';
  // An ordinary compare-and-set also takes a pair.
  return shape.packing === 'arguments' && f !== 'cas' ? 'suggests' : 'none';
}

function forTuples(f: string, asked: Json, argument: Json): Evidence {
  if (isSteps(asked)) return 'rules out';
  if (f === 'txn') return Array.isArray(argument) && argument.every(Array.isArray) ? 'proves' : 'rules out';
  if (isSteps(argument) || (returnsFoundValue(f) && argument === null)) return 'proves';
  if (f !== 'cas') return 'suggests';
  if (!isPair(argument)) return 'rules out';
  // `[[1 2] [3 4]]` could be a plain compare-and-set from one pair to another.
  return isPair(asked) && isPair(asked[0]) ? 'none' : 'suggests';
}
