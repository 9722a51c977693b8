/**
 * The shapes of a trial's data: how long its keys and values are on their way to the store, and how many keys the store
 * holds. The history keeps short keys and small numbers. encoding.ts converts between the two, bulk.ts loads the many
 * keys, and preflight.ts learns which shapes a store takes.
 */

import { draws, pick } from '../../runtime/draw.ts';
import { withoutUndefined } from '../../trial/project/project.ts';
import { type SpecNames, workloadOf } from '../spec/definitions.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import type { Shapes } from '../spec/shapes.ts';

/** The lengths that a key and its value have in the store. Without one, that part is sent as it is. */
export interface Lengths {
  readonly keyBytes?: number | undefined;
  readonly valueBytes?: number | undefined;
}

/** No built-in workload's own key is longer. */
export const PLAIN_KEY_BYTES_MAX = 10;
/** So many bulk keys are enough to have each length that a hunt draws, both on a kept key and on a deleted one. */
export const SWEEP_KEYS = 128;
/** Neighbours with one length differ only in their last bytes, so any shorter prefix confuses them. */
const KEYS_PER_LENGTH = 4;
/** Longer keys and values are rare, or they would use up a trial's time. */
const CHEAP_BYTES_MAX = 300;
const EXPENSIVE_ONE_IN = 16;
/** Between the rotating keys and the write-once keys. */
const FIRST_BULK_NUMBER = 800_001;

/** Bulk keys need `read` and `write`, and a register's model to judge them. */
export function takesBulkKeys(names: SpecNames): boolean {
  const { isRegister, hasOwnRules } = workloadOf(names).traits;
  return isRegister && !hasOwnRules;
}

/** Undefined if the trial's data is plain. `valueBytes` is short for a single length of values. */
export function shapesOf(spec: CompleteSpec): Shapes | undefined {
  const { shapes, valueBytes, largeValues } = spec;
  if (largeValues === false || (shapes ?? valueBytes) === undefined) return undefined;
  const { takesShapes, isRegister } = workloadOf(spec).traits;
  // A user's workload of registers takes `valueBytes` even if it declares nothing.
  if (shapes === undefined) return isRegister && valueBytes !== undefined ? { valueBytes: [valueBytes] } : undefined;
  return takesShapes ? normalize({ ...shapes, ...(!takesBulkKeys(spec) && { bulkKeys: undefined }) }) : undefined;
}

/** The spec with these shapes in place of its own. */
export function withShapes(given: CompleteSpec, wanted: Shapes | undefined): CompleteSpec {
  const { shapes: earlier, valueBytes, ...spec } = given;
  const shapes = wanted && normalize(wanted);
  if (shapes === undefined) return spec;
  return earlier === undefined && shapes.valueBytes?.join() === String(valueBytes) ? given : { ...spec, shapes };
}

function normalize({ keyPrefixBytes, valueBytes, bulkKeys, bulkKeyBytes }: Shapes): Shapes | undefined {
  const shapes = withoutUndefined({
    keyPrefixBytes: keyPrefixBytes || undefined,
    valueBytes: valueBytes?.length ? valueBytes : undefined,
    bulkKeys: bulkKeys || undefined,
    bulkKeyBytes: bulkKeys && bulkKeyBytes?.length ? bulkKeyBytes : undefined,
  });
  return Object.keys(shapes).length > 0 ? shapes : undefined;
}

export const formatBulkKey = (position: number): string => `k${FIRST_BULK_NUMBER + position}`;

/** The lengths of the key and of one of its values. They do not depend on the seed, so reruns keep them. */
export function lengthsOf(shapes: Shapes, key: string | null, value = 0): Lengths {
  const { keyPrefixBytes, valueBytes = [], bulkKeys = 0, bulkKeyBytes = [] } = shapes;
  const position = Number(key?.slice(1)) - FIRST_BULK_NUMBER;
  if (position >= 0 && position < bulkKeys)
    return {
      keyBytes: takeInTurn(bulkKeyBytes, Math.floor(position / KEYS_PER_LENGTH)),
      valueBytes: takeInTurn(valueBytes, Math.floor(position / 2)),
    };
  const draw = draws(0, `shapes.${key}`);
  const cheap = valueBytes.filter((bytes) => bytes <= CHEAP_BYTES_MAX);
  const choices = cheap.length === 0 || draw(value, 0) % EXPENSIVE_ONE_IN === 0 ? valueBytes : cheap;
  return {
    keyBytes: keyPrefixBytes && key !== null ? keyPrefixBytes + key.length : undefined,
    valueBytes: choices.length === 0 ? undefined : pick(draw(value, 1), choices),
  };
}

/** Each length once, and then only the cheap ones. */
function takeInTurn(lengths: readonly number[], turn: number): number | undefined {
  const cheap = lengths.filter((bytes) => bytes <= CHEAP_BYTES_MAX);
  return lengths[turn] ?? cheap[turn % cheap.length];
}
