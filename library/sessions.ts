/**
 * A recorded client is one session, but a process of a history has one operation at a time. So overlapping calls split
 * a client into several processes, and the order between those is lost. A violation stands, because more order could
 * only add to it. A pass of a promise about sessions does not.
 */

import { isWeakerPromise } from '../checker/expectations.ts';
import { withoutSessions } from '../checker/files/unnamed-clients.ts';
import { judge } from '../checker/judge.ts';
import type { JudgeOptions } from '../checker/judge-options.ts';
import type { Verdict } from '../checker/verdict.ts';
import { groupBy } from '../history/lists.ts';
import { ended, type Operation } from '../history/operation.ts';

const LOST =
  'calls of one recorded client overlapped or failed: call record() once for each task that runs concurrently';

export interface Sessions {
  readonly operations: readonly Operation[];
  /** Whether some session has several processes. */
  readonly areSplit: boolean;
}

/**
 * Keeps each session in one process, as far as the expected promises allow. The operations are in order of
 * invocation.
 */
export function inSessions(
  operations: readonly Operation[],
  clientOf: (operation: Operation) => number,
  { expect = [] }: JudgeOptions,
): Sessions {
  const areSplit = new Set(operations.map(({ process }) => process)).size > new Set(operations.map(clientOf)).size;
  if (!areSplit || expect.length === 0 || !expect.every(isWeakerPromise)) return { operations, areSplit };
  const isKeyByKey = !expect.includes('sequential-across-keys');
  const sessions = groupBy(operations, (one) => JSON.stringify([clientOf(one), isKeyByKey && one.key]));
  const renumbered = [...operations];
  let processes = 0;
  for (const session of sessions.values()) {
    // These promises let a process go on after an unknown outcome.
    const busyUntil: number[] = [];
    for (const operation of session) {
      const idle = busyUntil.findIndex((until) => until <= operation.invokedAt);
      const at = idle < 0 ? busyUntil.length : idle;
      busyUntil[at] = ended(operation);
      renumbered[operation.index] = { ...operation, process: processes + at };
    }
    processes += busyUntil.length;
  }
  return { operations: renumbered, areSplit: processes > sessions.size };
}

export async function judgeSessions({ operations, areSplit }: Sessions, options: JudgeOptions): Promise<Verdict> {
  const verdict = await judge(operations, options);
  if (!areSplit) return verdict;
  const doubted = withoutSessions(verdict, { traits: { timeless: false, excerpt: false, unnamed: LOST } });
  if (doubted.outcome === verdict.outcome) return doubted;
  // An order that respects real time respects every session.
  const { expect: _, ...strictest } = options;
  return (await judge(operations, strictest)).outcome === 'pass' ? verdict : doubted;
}
