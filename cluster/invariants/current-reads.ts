/**
 * A read is answered from a state that holds everything that was committed anywhere when the read reached its node.
 * ReadIndex and leases promise that (dissertation, section 6.4), and linearizability follows, since every acknowledged
 * write is committed. Clients notice a stale read only if it happens to miss a write to its key; this check catches it
 * at once.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator.
 */

import type { Json } from '../../history/operation.ts';
import type { InvariantFacts } from '../../history/schemas/anomaly-facts.ts';
import type { CommittedHistory } from '../../world/raft-rules/committed-history.ts';
import type { KvCommand } from '../kv/command.ts';
import type { Invariant, InvariantContext } from './invariant.ts';
import { findMissedChanges } from './missed-changes.ts';

export function currentReads(context: InvariantContext, history: CommittedHistory): Invariant {
  /**
   * Describes the effect on the client: the answer it got, the correct answer, and the last change that the read
   * missed.
   */
  const buildStaleReadFacts = (command: KvCommand, answer: Json, from: number, to: number): InvariantFacts => {
    if (command.f !== 'get') return {};
    const missed = findMissedChanges(context.nodes, command.key, answer, from, to);
    const last = missed?.changes.at(-1);
    return {
      key: command.key,
      answer,
      ...(missed === null ? {} : { wouldBe: missed.wouldBe, missed: missed.changes.length }),
      ...(last === undefined ? {} : { change: last.command as unknown as Json, changeIndex: last.index }),
      ...(last === undefined
        ? {}
        : { changeBy: history.at(last.index).node, changeTerm: history.at(last.index).committerTerm }),
    };
  };

  return {
    responded({ id, view, replica }, { request, committedBefore }, response) {
      if (request.kind !== 'read' || !response.ok || replica === null || !('result' in response)) return;
      const { appliedIndex } = replica.inspect();
      if (appliedIndex >= committedBefore) return;
      context.reportViolation(
        'current reads',
        `${id} answered a read from its state at index ${appliedIndex}, but index ${committedBefore} was committed before the read arrived`,
        [id],
        {
          appliedIndex,
          committedBefore,
          role: view.role,
          term: view.term,
          command: JSON.stringify(request.command),
          request: request.id,
          ...buildStaleReadFacts(request.command, response.result, appliedIndex, committedBefore),
        },
      );
    },
  };
}
