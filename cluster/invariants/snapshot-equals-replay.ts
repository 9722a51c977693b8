/**
 * Restoring a snapshot must give the same state as applying every entry. The check remembers the first state hash seen
 * at each applied index, and compares every other node's hash with it. No index is skipped, because the next write can
 * hide what a snapshot lost.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator.
 */

import type { RaftNodeId } from '../raft/types.ts';
import type { Invariant, InvariantContext } from './invariant.ts';

const REMEMBERED_MAX = 20_000;

export function snapshotEqualsReplay(context: InvariantContext): Invariant {
  const hashes = new Map<number, { readonly hash: number; readonly node: RaftNodeId }>();
  return {
    applied({ id, replica }) {
      if (replica === null) return;
      const { appliedIndex: index, machine } = replica.inspect();
      const hash = machine.hash();
      const first = hashes.get(index);
      if (first === undefined) {
        hashes.set(index, { hash, node: id });
        // Maps keep insertion order: the oldest go first.
        if (hashes.size > REMEMBERED_MAX) hashes.delete(hashes.keys().next().value as number);
      } else if (first.hash !== hash)
        context.reportViolation(
          'snapshot equals replay',
          `at applied index ${index} the state of ${id} differs from that of ${first.node}`,
          [first.node, id],
          {
            index,
            hash: hash.toString(16),
            otherHash: first.hash.toString(16),
          },
        );
    },
  };
}
