/** Random small histories: each transaction sees the writes of some others, so that all levels occur. */

import type { HistoryKind, Outcome, Value } from '../src/history/history.ts';
import type { Step, Transaction } from './cases.ts';

/** A seeded generator of integers from 0 up to, but not including, the limit. */
export const createRandom = (seed: number): ((limit: number) => number) => {
  let state = seed | 0;
  return (limit) => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) % limit;
  };
};

export const drawHistory = (kind: HistoryKind, draw: (limit: number) => number, most = 5): Transaction[] => {
  const size = 2 + draw(most - 1);
  const keys = ['x', 'y', 'z'].slice(0, 1 + draw(3));
  const clients = 1 + draw(3);
  const readsOften = draw(2) === 0;
  const freeAt = new Array<number>(clients).fill(0);
  let value = 0;
  const transactions: Transaction[] = [];
  /** Whether each transaction sees nearly all earlier ones, or an arbitrary subset. */
  const isOrderly = draw(3) > 0;
  const sees: boolean[][] = [];
  for (let at = 0; at < size; at++) {
    const process = draw(clients);
    const invokedAt = freeAt[process]! + draw(4);
    const completedAt = invokedAt + 1 + draw(6);
    const outcome: Outcome = draw(8) === 0 ? (draw(2) === 0 ? 'fail' : 'info') : 'ok';
    // A client issues nothing more after a missing response.
    freeAt[process] = outcome === 'info' ? 1000 * (at + 1) : completedAt + draw(2);
    const steps = Array.from({ length: 1 + draw(4) }, (): Step => {
      const key = keys[draw(keys.length)]!;
      if (draw(readsOften ? 3 : 2) > 0) return ['r', key, null];
      return [kind === 'list-append' ? 'append' : 'w', key, ++value];
    });
    sees.push(transactions.map(() => (isOrderly ? draw(6) > 0 : draw(2) === 0)));
    transactions.push({ process, value: steps, outcome, invokedAt, completedAt });
  }
  const written = (at: number, key: Value): Value[] =>
    transactions[at]!.value.filter(([f, other]) => f !== 'r' && other === key).map(([, , value]) => value as Value);
  return transactions.map((transaction, at) => {
    const result = transaction.value.map(([f, key, value], step): Step => {
      if (f !== 'r') return [f, key, value];
      const others = transactions.flatMap((other, before) => {
        if (before >= at || !sees[at]![before] || (other.outcome === 'fail' && draw(10) > 0)) return [];
        const all = written(before, key);
        return draw(25) === 0 ? all.slice(0, 1) : all;
      });
      const own = transaction.value.slice(0, step).filter(([f, other]) => f !== 'r' && other === key);
      const found = [...others, ...(draw(25) === 0 ? [] : own.map(([, , value]) => value as Value))];
      return ['r', key, kind === 'list-append' ? found : (found.at(-1) ?? null)];
    });
    return { ...transaction, result };
  });
};
