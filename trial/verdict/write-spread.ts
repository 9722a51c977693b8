/**
 * Tells whether data moved between nodes at all. Nodes that never replicate still satisfy weak consistency models, so
 * their pass must say so.
 */

import type { Json, Operation } from '../../history/operation.ts';
import { microOpsOf } from '../../workload/operation-kinds.ts';

type MicroOp = readonly [f: string, key: Json, value: Json];

/**
 * Registers and transactions as steps that write ("w") or read ("r"). The other models' passes already need the nodes
 * to agree.
 */
function toMicroOps(operation: Operation): readonly MicroOp[] {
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
    for (const [f, key, value] of toMicroOps(operation)) {
      const wasWrittenElsewhere = (element: Json): boolean =>
        (writers.get(JSON.stringify([key, element])) ?? node) !== node;
      if (f !== 'r') writers.set(JSON.stringify([key, value]), node);
      else if (outcome === 'ok' && writers.size > 0 && [value].flat().some(wasWrittenElsewhere)) return true;
    }
  }
  return writers.size === 0 ? null : false;
}
