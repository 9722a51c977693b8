/**
 * The simulator gives hosted nodes and Maelstrom's programs faults from their first event on. So their preflight is a
 * fault-free trial of its own, and the other trials start from what it has found.
 */

import { shapesOf } from '../../trial/shapes/shapes.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { selectTestedFields } from '../../trial/spec/tested.ts';
import { hasServers } from '../../trial/spec/world-kind.ts';

/** The fields of the preflight that this trial needs. Null if it has its own, or the built-in cluster needs none. */
export function selectPreflightFields(spec: CompleteSpec) {
  if (spec.onlyPreflight || hasServers(spec) || systemOf(spec).selfTest !== undefined) return null;
  const { nodes, date, environment, startMs, recoveryMs, systemRecoveryMs, deletes, shapes, valueBytes } = spec;
  const faultFree = { seed: 0, world: 'simulator', faults: [], check: { invariants: false }, onlyPreflight: true };
  const data = shapesOf(spec) && { shapes, valueBytes };
  return {
    ...selectTestedFields(spec),
    nodes,
    date,
    environment,
    startMs,
    recoveryMs,
    systemRecoveryMs,
    deletes,
    ...data,
    ...faultFree,
  };
}
