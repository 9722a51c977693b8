/**
 * Tells whether data moved between nodes at all. Nodes that never replicate still satisfy weak consistency models, so
 * their pass must say so.
 */

import { type KeyValue, listReads, listWrites } from '../../history/declarations/keys-and-values.ts';
import { isRegisterWrite, isTransaction } from '../../history/declarations/questions.ts';
import type { Operation } from '../../history/operation.ts';

/** Only registers and transactions count. The other models' passes already need the nodes to agree. */
const mayStayOnNode = (operation: Operation): boolean => isRegisterWrite(operation) || isTransaction(operation);

/**
 * Whether a read through one node returned what was written through another. Null if nothing of that kind was written.
 */
export function didWritesSpread(operations: readonly Operation[]): boolean | null {
  const writers = new Map<string, string | null>();
  // In invocation order, which misses only the reads that began before their write.
  for (const operation of operations) {
    const { node, outcome } = operation;
    if (outcome === 'fail') continue;
    const hasForeignValue = ([key, value]: KeyValue): boolean =>
      [value].flat().some((element) => (writers.get(JSON.stringify([key, element])) ?? node) !== node);
    if (writers.size > 0 && listReads(operation).some(hasForeignValue)) return true;
    if (mayStayOnNode(operation))
      for (const written of listWrites(operation)) writers.set(JSON.stringify(written), node);
  }
  return writers.size === 0 ? null : false;
}
