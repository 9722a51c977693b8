/**
 * Preserves session order when `check` tests recorded clients for a model such as sequential consistency.
 *
 * A recorded client is one session, but a process of a history has one operation at a time. So overlapping calls split
 * a client into several processes, and the order between those is lost. A violation is still valid, because more order
 * only adds constraints. A pass is not, if the consistency model depends on session order.
 */

import { isWeakConsistency } from '../checker/expectations.ts';
import { retractSessionGuarantees } from '../checker/files/unnamed-clients.ts';
import { judge } from '../checker/judge.ts';
import type { JudgeOptions } from '../checker/judge-options.ts';
import type { Verdict } from '../checker/verdict.ts';
import { endTimeOf, type Operation } from '../history/operation.ts';

const SPLIT_SESSION_ADVICE =
  'calls of one recorded client overlapped or failed: call record() once for each task that runs concurrently';

export interface SessionHistory {
  readonly operations: readonly Operation[];
  /** Whether some session has several processes. */
  readonly areSplit: boolean;
}

/**
 * Renumbers processes so that each session uses as few as the expected consistency models allow. The operations must be
 * in order of invocation.
 */
export function mergeSessionProcesses(
  operations: readonly Operation[],
  clientOf: (operation: Operation) => number,
  { expect = [] }: JudgeOptions,
): SessionHistory {
  const areSplit = new Set(operations.map(({ process }) => process)).size > new Set(operations.map(clientOf)).size;
  if (!areSplit || expect.length === 0 || !expect.every(isWeakConsistency)) return { operations, areSplit };
  const isPerKey = !expect.includes('sequential-across-keys');
  const sessions = Map.groupBy(operations, (operation) =>
    JSON.stringify([clientOf(operation), isPerKey && operation.key]),
  );
  const renumbered = [...operations];
  let processes = 0;
  for (const session of sessions.values()) {
    // Under these consistency models, a process may continue after an indeterminate operation.
    const busyUntil: number[] = [];
    for (const operation of session) {
      const idleSlot = busyUntil.findIndex((until) => until <= operation.invokedAt);
      const slot = idleSlot < 0 ? busyUntil.length : idleSlot;
      busyUntil[slot] = endTimeOf(operation);
      renumbered[operation.index] = { ...operation, process: processes + slot };
    }
    processes += busyUntil.length;
  }
  return { operations: renumbered, areSplit: processes > sessions.size };
}

/**
 * Judges the history. With split sessions, a pass that depends on session order stands only if the history is also
 * linearizable.
 */
export async function judgeSessions({ operations, areSplit }: SessionHistory, options: JudgeOptions): Promise<Verdict> {
  const verdict = await judge(operations, options);
  if (!areSplit) return verdict;
  // Treat it like a history that does not name its sessions. `unnamed` holds the explanation for the user.
  const downgraded = retractSessionGuarantees(verdict, {
    traits: { timeless: false, excerpt: false, unnamed: SPLIT_SESSION_ADVICE },
  });
  if (downgraded.outcome === verdict.outcome) return downgraded;
  // An order that respects real time respects every session.
  const { expect: _, ...linearizableOptions } = options;
  return (await judge(operations, linearizableOptions)).outcome === 'pass' ? verdict : downgraded;
}
