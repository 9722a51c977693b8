/**
 * A read is answered from a state that holds everything that was committed anywhere when the read reached its node.
 * ReadIndex and leases promise that (dissertation, section 6.4), and linearizability follows, since every acknowledged
 * write is committed. Clients notice a stale read only if it happens to miss a write to its key; this check catches it
 * at once.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator.
 */

import type { Invariant, InvariantContext } from './invariant.ts';

export function currentReads(context: InvariantContext): Invariant {
  return {
    responded({ id, view, replica }, { request, committedBefore }, response) {
      if (request.kind !== 'read' || !response.ok || replica === null || !('result' in response)) return;
      const { appliedIndex } = replica.inspect();
      if (appliedIndex >= committedBefore) return;
      context.reportViolation(
        'current reads',
        `${id} answered a read before applying entry ${committedBefore}, which was already committed when the read arrived`,
        [id],
        {
          index: committedBefore,
          appliedIndex,
          role: view.role,
          term: view.term,
          command: JSON.stringify(request.command),
          answer: response.result,
          request: request.id,
        },
      );
    },
  };
}
