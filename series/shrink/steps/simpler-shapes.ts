/** Drops the shapes of the data that a failure does not need, and reduces the others. */

import { SWEEP_KEYS, shapesOf, withShapes } from '../../../trial/shapes/shapes.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { Shapes } from '../../../trial/spec/shapes.ts';
import type { FailingRun } from './step.ts';

const PREFIX_BYTES = [8, 16, 32, 64, 128];
const FEW_BULK_KEYS = 4;

const splitInHalves = (lengths: readonly number[] = []): number[][] =>
  lengths.length < 2 ? [] : [lengths.slice(0, lengths.length >> 1), lengths.slice(lengths.length >> 1)];

/** One length of the anomaly's own key or values, if the trial has several. */
function listSuspectLengths({ valueBytes = [], bulkKeyBytes = [] }: Shapes, lengths: FailingRun['lengths']): Shapes[] {
  const { values = [], keyBytes = 0 } = lengths ?? {};
  const isOneOfSeveral = (bytes: number, all: readonly number[]): boolean => all.length > 1 && all.includes(bytes);
  return [
    ...values.flatMap(({ bytes }) => (isOneOfSeveral(bytes, valueBytes) ? { valueBytes: [bytes] } : [])),
    ...(isOneOfSeveral(keyBytes, bulkKeyBytes) ? [{ bulkKeyBytes: [keyBytes], bulkKeys: FEW_BULK_KEYS }] : []),
  ];
}

export const proposePlainData = ({ spec }: FailingRun): CompleteSpec[] =>
  (spec.shapes ?? spec.valueBytes) === undefined ? [] : [withShapes(spec, undefined)];

export function proposeSimplerShapes({ spec, lengths }: FailingRun): CompleteSpec[] {
  const shapes = shapesOf(spec);
  if (shapes === undefined) return [];
  const { keyPrefixBytes = 0, valueBytes, bulkKeys = 0, bulkKeyBytes } = shapes;
  const fewKeys = Math.min(bulkKeys, SWEEP_KEYS);
  // Trials with many keys take longest, so they come last.
  const candidates: Shapes[] = [
    ...listSuspectLengths(shapes, lengths),
    { keyPrefixBytes },
    { valueBytes },
    { valueBytes, bulkKeys: fewKeys },
    { bulkKeyBytes, bulkKeys: fewKeys },
    { ...shapes, bulkKeys: undefined },
    { ...shapes, bulkKeys: fewKeys },
    { bulkKeys },
    { ...shapes, keyPrefixBytes: undefined },
    { ...shapes, valueBytes: undefined },
    { ...shapes, bulkKeyBytes: undefined },
    ...splitInHalves(valueBytes).map((half) => ({ ...shapes, valueBytes: half })),
    ...splitInHalves(bulkKeyBytes).map((half) => ({ ...shapes, bulkKeyBytes: half })),
    ...PREFIX_BYTES.filter((bytes) => bytes < keyPrefixBytes).map((bytes) => ({ ...shapes, keyPrefixBytes: bytes })),
    ...[FEW_BULK_KEYS, Math.floor(bulkKeys / 2), Math.floor(0.8 * bulkKeys)]
      .filter((count) => count >= FEW_BULK_KEYS && count < bulkKeys)
      .map((count) => ({ ...shapes, bulkKeys: count })),
  ];
  const specs = candidates.map((candidate) => withShapes(spec, candidate));
  const distinct = new Map(specs.map((candidate) => [JSON.stringify(shapesOf(candidate)), candidate]));
  for (const known of [shapes, undefined]) distinct.delete(JSON.stringify(known));
  return [...distinct.values()];
}
