/**
 * Tells whether data moved between nodes at all. Weak promises hold for nodes that never replicate, so their pass must
 * say so.
 */

import type { Json, Operation } from '../../history/operation.ts';
import { microOpsOf } from '../../workload/operation-kinds.ts';

type Step = readonly [f: string, key: Json, value: Json];

/**
 * Registers and transactions as steps that write ("w") or read ("r"). The other models' passes already need the nodes
 * to agree.
 */
function stepsIn(operation: Operation): readonly Step[] {
  const { f, key, value, result, outcome } = operation;
  if (f === 'txn') return microOpsOf({ f, key, value: outcome === 'ok' ? result : value });
  if (f === 'read') return [['r', key, result]];
  if (f === 'write') return [['w', key, value]];
  return f === 'cas' && Array.isArray(value) ? [['w', key, value[1] ?? null]] : [];
}

/**
 * Whether a read through one node returned what was written through another. Null if nothing of that kind was written.
 */
export function didWritesSpread(operations: readonly Operation[]): boolean | null {
  const writers = new Map<string, string | null>();
  // In invocation order, which misses only the reads that began before their write.
  for (const operation of operations) {
    const { node, outcome } = operation;
    if (outcome === 'fail') continue;
    for (const [f, key, value] of stepsIn(operation)) {
      if (f !== 'r') writers.set(JSON.stringify([key, value]), node);
      else if (
        outcome === 'ok' &&
        writers.size > 0 &&
        [value].flat().some((one) => (writers.get(JSON.stringify([key, one])) ?? node) !== node)
      )
        return true;
    }
  }
  return writers.size === 0 ? null : false;
}
