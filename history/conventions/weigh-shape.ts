/** Tells the shape of a file's values from what the built-in functions take and return. */

import {
  extractArgument,
  extractResult,
  isPair,
  type OperationValues,
  type ShapeEvidence,
  stripKey,
  type ValueShape,
} from '../formats/dialect/shapes.ts';
import { isStepList } from '../formats/dialect/steps.ts';
import { standardFunctionName } from '../formats/dialect/vocabulary.ts';
import type { Json } from '../operation.ts';
import { isRead, returnsFoundValue } from '../operation-names.ts';

/**
 * What one operation says about a shape. Values that do not fit rule it out. Examples of those that fit:
 * - A completion with a version, `[7 3]` after `[nil 3]`, proves versions.
 * - `read [x nil]` proves tuples. `write [x 1]` only suggests them, since the value may be a pair.
 * - `read ["x"]` that returns 1 proves a key and arguments. `write [1]` suggests arguments.
 * - Any value "proves" the plain shape, so the caller considers that shape last.
 */
export function weighShape(shape: ValueShape, { f: name, invoked, completed }: OperationValues): ShapeEvidence {
  const f = standardFunctionName(name);
  // A read that never got under way may lack its key.
  if (isRead(f) && invoked === null && completed === undefined) return 'none';
  const argument = extractArgument(shape, f, invoked);
  if (argument === undefined || (completed !== undefined && extractResult(shape, f, invoked, completed) === undefined))
    return 'rules out';
  if (shape.versions) {
    const pair = shape.packing === 'tuple' ? stripKey(f, completed ?? null) : completed;
    return isPair(pair) && pair[0] !== null ? 'proves' : 'none';
  }
  if (shape.packing === 'plain') return 'proves';
  if (shape.packing === 'tuple') return weighTupleShape(f, invoked, argument);
  const isNested = Array.isArray(invoked) && Array.isArray(invoked.at(-1));
  if (isNested || (isRead(f) && Array.isArray(completed))) return 'rules out';
  if (isRead(f)) return invoked !== null && completed !== undefined ? 'proves' : 'none';
  // An ordinary compare-and-set also takes a pair.
  return shape.packing === 'arguments' && f !== 'cas' ? 'suggests' : 'none';
}

function weighTupleShape(f: string, invoked: Json, argument: Json): ShapeEvidence {
  if (isStepList(invoked)) return 'rules out';
  if (f === 'txn') return Array.isArray(argument) && argument.every(Array.isArray) ? 'proves' : 'rules out';
  if (isStepList(argument) || (returnsFoundValue(f) && argument === null)) return 'proves';
  if (f !== 'cas') return 'suggests';
  if (!isPair(argument)) return 'rules out';
  // `[[1 2] [3 4]]` could be a plain compare-and-set from one pair to another.
  return isPair(invoked) && isPair(invoked[0]) ? 'none' : 'suggests';
}
