/** Draws the shapes of a seed's data (trial/shapes/): the lengths of its keys and values, and its bulk keys. */

import { namedDraws, pick } from '../../../runtime/draw.ts';
import { SWEEP_KEYS, takesBulkKeys } from '../../../trial/shapes/shapes.ts';
import { namedSystem, systemOf, workloadOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { Hunt } from '../hunt.ts';
import type { ScenarioTurn } from '../scenarios/scenario.ts';
import { takeVariant } from '../scenarios/scenario.ts';
import { isRegister } from '../workloads.ts';
import { drawReplicaExamination } from './examination.ts';
import type { Outline } from './spec.ts';

/** Both have long keys and values. `many keys` also loads thousands of keys. */
export type ShapeKind = 'lengths' | 'many keys';

/** A length field gets a further byte, or a record no longer fits a page. A store may add quotes or a terminator. */
const around = (boundary: number): number[] => [boundary - 2, boundary - 1, boundary, boundary + 1];
const sorted = (lengths: readonly number[]): number[] => lengths.toSorted((a, b) => a - b);

/** The round numbers are common limits, up to which a store that refuses more is still tested. */
const KEY_BYTES = sorted([
  9,
  15,
  16,
  17,
  32,
  33,
  64,
  65,
  100,
  250,
  512,
  1000,
  1024,
  4096,
  ...[128, 256].flatMap(around),
]);
const VALUE_BYTES = sorted([
  ...[31, 32, 63, 64, 100, 250, 512, 1000, 1024, 2048, 8192, 32_767, 32_768],
  ...[128, 256, 4096, 16_384, 65_536].flatMap(around),
]);
/** With the workload's own keys, the lengths lie on both sides of a boundary. */
const KEY_PREFIX_BYTES = [6, 14, 30, 62, 125, 253, 253, 300];
/**
 * With the spare keys, just beyond the powers of two and the round numbers at which tables grow. Simulated calls are
 * expensive.
 */
const BULK_KEYS = { simulated: [1700, 1700, 3800], real: [4700, 10_000, 16_500] };

/** Every length that a seed may have, and the fewest of its many keys. */
export const ALL_SHAPES = {
  keyPrefixBytes: Math.max(...KEY_PREFIX_BYTES),
  valueBytes: VALUE_BYTES,
  bulkKeys: Math.min(...BULK_KEYS.simulated),
  bulkKeyBytes: KEY_BYTES,
};

/** Many protocols end at 64 KB. */
const LARGE_VALUE_BYTES = 60_000;

/**
 * The workloads for a seed with these shapes. Empty if the hunt has none: a `--time` leaves no room, and Maelstrom's
 * protocol has numbers for keys and values.
 */
export function listShapedWorkloads(kind: ShapeKind, { target, plan }: Pick<Hunt, 'target' | 'plan'>): string[] {
  if (target.largeValues === false || plan.timeMs !== null || namedSystem(target).runsPrograms) return [];
  const shaped = plan.workloads.filter((workload) => workloadOf({ ...target, workload }).traits.takesShapes);
  const withBulkKeys = shaped.filter((workload) => takesBulkKeys({ ...target, workload }));
  return kind === 'many keys' && withBulkKeys.length > 0 ? withBulkKeys : shaped;
}

type Shaping = Pick<Outline, 'workloads' | 'finish'>;

/** Only registers take large values. */
export function withLargeValues({ plan }: Hunt): Shaping {
  const workloads = plan.workloads.filter(isRegister);
  return workloads.length === 0 ? {} : { workloads, finish: () => ({ valueBytes: LARGE_VALUE_BYTES }) };
}

export const withDrawnShapes = (kind: ShapeKind, turn: ScenarioTurn): Shaping => ({
  workloads: listShapedWorkloads(kind, turn.hunt),
  finish: (spec) => drawShapes(kind, spec, turn),
});

function drawShapes(kind: ShapeKind, spec: CompleteSpec, turn: ScenarioTurn): Partial<CompleteSpec> {
  const draw = namedDraws(spec.seed, 'hunt.shapes', ['prefix']);
  const counts = BULK_KEYS[turn.hunt.kind === 'servers' ? 'simulated' : 'real'];
  // An existing cluster would keep the keys of all trials.
  const hasMany = kind === 'many keys' && systemOf(spec).existingCluster === undefined;
  return {
    // A length that was encoded wrongly often shows only when the store reads its files.
    ...drawReplicaExamination(spec, turn.hunt.plan.faults, true),
    shapes: {
      keyPrefixBytes: pick(draw('prefix'), KEY_PREFIX_BYTES),
      valueBytes: VALUE_BYTES,
      ...(takesBulkKeys(spec) && {
        bulkKeys: hasMany ? takeVariant(turn, counts) : SWEEP_KEYS,
        bulkKeyBytes: KEY_BYTES,
      }),
    },
  };
}
