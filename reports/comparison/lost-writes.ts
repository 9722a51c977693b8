/** Finds writes that a system acknowledged but that are missing after all faults have healed. */

import { groupByKey } from '../../history/lists.ts';
import type { Operation } from '../../history/operation.ts';
import { changesState } from '../../history/operation-names.ts';
import { findLostQueueElements, findLostSetElements } from '../trial/loss/collections.ts';

export interface AcknowledgedWrites {
  readonly writes: readonly Operation[];
  /**
   * Indexes of the lost writes. Null if losses can't be detected, as in a register, where writes overwrite each other.
   */
  readonly lost: ReadonlySet<number> | null;
}

export function findAcknowledgedWrites(operations: readonly Operation[]): AcknowledgedWrites {
  const writes = operations.filter(({ f, outcome }) => outcome === 'ok' && changesState(f));
  // Loss can be counted only in a workload that is purely a set or purely a queue.
  const findLost = writes.every(({ f }) => f === 'add')
    ? findLostSetElements
    : writes.every(({ f }) => f === 'enqueue')
      ? findLostQueueElements
      : null;
  if (findLost === null || writes.length === 0) return { writes, lost: null };
  const lost = [...groupByKey(operations).values()].flatMap((keyOperations) => findLost(keyOperations));
  return { writes, lost: new Set(lost.map(({ index }) => index)) };
}
