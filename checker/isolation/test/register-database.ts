/** Long histories of a simulated database that reads from snapshots and aborts conflicting transactions. */

import type { Step, Transaction } from './cases.ts';
import { createRandom } from './random-histories.ts';

export interface Load {
  readonly level: 'serializable' | 'snapshot-isolation' | 'prefix';
  /** The number of commits. */
  readonly size: number;
  readonly clients: number;
  readonly keys: number;
  readonly steps: number;
  /** So many clients give up on a transaction, which may still commit much later. */
  readonly timeouts?: number;
  /** A snapshot may miss so many of the latest commits, even the client's own. */
  readonly lag?: number;
}

export const recordDatabase = (seed: number, load: Load): Transaction[] => {
  const { level, size, clients, keys, steps, timeouts = 0, lag = 0 } = load;
  const draw = createRandom(seed);
  const versions = Array.from({ length: keys }, () => [{ commit: -Infinity, value: null as number | null }]);
  const recorded: Transaction[] = [];
  let time = 0;
  let commits = 0;
  let written = 0;
  let timedOut = 0;

  function* transaction(process: number, isAnswered: boolean): Generator<void> {
    const invokedAt = time;
    for (let wait = isAnswered ? 0 : draw(30); wait >= 0; wait--) yield;
    const snapshot = commits - draw(lag + 1);
    const own = new Map<number, number>();
    const value = Array.from({ length: steps }, (): Step => {
      const key = draw(keys);
      if (draw(2) === 0)
        return ['r', key, own.get(key) ?? versions[key]!.findLast(({ commit }) => commit <= snapshot)!.value];
      own.set(key, ++written);
      return ['w', key, written];
    });
    yield;
    const guarded =
      level === 'prefix' || own.size === 0 ? [] : value.filter(([f]) => f === 'w' || level === 'serializable');
    const isAborted = guarded.some(([, key]) => versions[Number(key)]!.at(-1)!.commit > snapshot);
    if (!isAborted) {
      commits++;
      for (const [key, value] of own) versions[key]!.push({ commit: commits, value });
    }
    yield;
    const answer = isAborted ? 'fail' : 'ok';
    recorded.push({ process, value, outcome: isAnswered ? answer : 'info', invokedAt, completedAt: time });
  }

  function* client(process: number): Generator<void> {
    while (commits < size) {
      if (timedOut < (timeouts * commits) / size) running.push(transaction(clients + timedOut++, false));
      yield* transaction(process, true);
      yield;
    }
  }

  const running = Array.from({ length: clients }, (_, process) => client(process));
  for (; running.length > 0; time++) {
    const at = draw(running.length);
    if (running[at]!.next().done) running.splice(at, 1);
  }
  return recorded;
};

/** As in logs that are kept per client: one client after the other, with positions for times. */
export const removeTimes = (transactions: readonly Transaction[]): Transaction[] =>
  transactions
    .toSorted((a, b) => a.process - b.process)
    .map((transaction, at) => ({ ...transaction, invokedAt: 2 * at, completedAt: 2 * at + 1 }));

/**
 * Adds steps to consecutive commits in the middle of a history.
 * @param additions one for each transaction, such as "rx1 wy2": read 1 from x, write 2 to y; 0 is the initial value
 */
export const injectTransactions = (
  transactions: readonly Transaction[],
  additions: readonly string[],
): Transaction[] => {
  const left = [...additions];
  return transactions.map((transaction, at) => {
    const added = at > transactions.length / 2 && transaction.outcome === 'ok' ? left.shift() : undefined;
    const steps = added?.split(' ').map(([f, key, value]): Step => [f!, key!, Number(value) || null]) ?? [];
    return { ...transaction, value: [...transaction.value, ...steps] };
  });
};
