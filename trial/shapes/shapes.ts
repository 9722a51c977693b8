/**
 * The shapes of a trial's data: how long its keys and values are on their way to the store, and how many keys the store
 * holds. The history keeps short keys and small numbers. encoding.ts converts between the two, bulk.ts loads the many
 * keys, and limits.ts keeps all within what the system states.
 */

import { draws, pick } from '../../runtime/draw.ts';
import type { Limits } from '../../systems/define/limits.ts';
import { groupOfKey } from '../../workload/rotating-keys.ts';
import { type SpecNames, workloadOf } from '../spec/definitions.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import type { Shapes } from '../spec/shapes.ts';
import { fitShapes, type Lengths, limitsOf } from './limits.ts';

/** So many bulk keys are enough to have each length that a hunt draws, both on a kept key and on a deleted one. */
export const SWEEP_KEYS = 128;
/** Neighbours with one length differ only in their last bytes, so any shorter prefix confuses them. */
const KEYS_PER_LENGTH = 4;
/** Longer keys and values are rare, or they would use up a trial's time. */
const CHEAP_BYTES_MAX = 300;
const EXPENSIVE_ONE_IN = 16;
/** Between the rotating keys and the write-once keys. */
const FIRST_BULK_NUMBER = 800_001;

/** The workload's own keys would make a store fail only under faults. So about as many more bulk keys are written. */
const SPARE_KEYS = { factor: 2, max: 500 };

/** Bulk keys need a workload whose final reads and model Ordeal knows. */
export function takesBulkKeys(names: SpecNames): boolean {
  const { takesShapes, hasOwnRules } = workloadOf(names).traits;
  return takesShapes && !hasOwnRules;
}

/** Undefined if the trial's data is plain. `valueBytes` is short for a single length of values. */
export function shapesOf(spec: CompleteSpec): Shapes | undefined {
  const { shapes, valueBytes, largeValues } = spec;
  if (largeValues === false || (shapes ?? valueBytes) === undefined) return undefined;
  const { takesShapes, isRegister } = workloadOf(spec).traits;
  // A user's workload of registers takes `valueBytes` even if it declares nothing.
  if (!(shapes === undefined ? isRegister : takesShapes)) return undefined;
  const wanted = {
    ...(shapes ?? { valueBytes: [valueBytes as number] }),
    ...(!takesBulkKeys(spec) && { bulkKeys: undefined }),
    // One scan reads all bulk keys, so they share the workload's prefix.
    ...(!isRegister && { bulkKeyBytes: undefined }),
  };
  return normalize(wanted, limitsOf(spec));
}

/** The shapes with the spare bulk keys. */
export function sentShapesOf(spec: CompleteSpec): Shapes | undefined {
  const shapes = shapesOf(spec);
  if (shapes?.bulkKeys === undefined) return shapes;
  const bulkKeys = shapes.bulkKeys + Math.min(SPARE_KEYS.factor * shapes.bulkKeys, SPARE_KEYS.max);
  return normalize({ ...shapes, bulkKeys }, limitsOf(spec));
}

/** The spec with these shapes in place of its own. */
export function withShapes(given: CompleteSpec, wanted: Shapes | undefined): CompleteSpec {
  const { shapes: earlier, valueBytes, ...spec } = given;
  const shapes = wanted && normalize(wanted);
  if (shapes === undefined) return spec;
  return earlier === undefined && shapes.valueBytes?.join() === String(valueBytes) ? given : { ...spec, shapes };
}

function normalize(wanted: Shapes, limits: Limits = {}): Shapes | undefined {
  const shapes = fitShapes(wanted, limits);
  return Object.keys(shapes).length > 0 ? shapes : undefined;
}

export const formatBulkKey = (position: number): string => `k${FIRST_BULK_NUMBER + position}`;

/** The lengths of the key and of one of its values. They do not depend on the seed, so reruns keep them. */
export function lengthsOf(shapes: Shapes, key: string | null, value = 0): Lengths {
  const { keyPrefixBytes, valueBytes = [], bulkKeys = 0, bulkKeyBytes = [] } = shapes;
  const position = key === null ? -1 : Number(groupOfKey(key).slice(1)) - FIRST_BULK_NUMBER;
  const keyBytes = keyPrefixBytes && key !== null ? keyPrefixBytes + key.length : undefined;
  if (position >= 0 && position < bulkKeys)
    return {
      keyBytes: bulkKeyBytes.length > 0 ? takeInTurn(bulkKeyBytes, Math.floor(position / KEYS_PER_LENGTH)) : keyBytes,
      valueBytes: takeInTurn(valueBytes, Math.floor(position / 2)),
    };
  const draw = draws(0, `shapes.${key}`);
  const cheap = valueBytes.filter((bytes) => bytes <= CHEAP_BYTES_MAX);
  const choices = cheap.length === 0 || draw(value, 0) % EXPENSIVE_ONE_IN === 0 ? valueBytes : cheap;
  return { keyBytes, valueBytes: choices.length === 0 ? undefined : pick(draw(value, 1), choices) };
}

/** Each length once, and then only the cheap ones. */
function takeInTurn(lengths: readonly number[], turn: number): number | undefined {
  const cheap = lengths.filter((bytes) => bytes <= CHEAP_BYTES_MAX);
  return lengths[turn] ?? cheap[turn % cheap.length];
}
