import { expect, it } from 'vitest';
import { whyCertificateInvalid } from '../../src/certificate/verify.ts';
import { HistoryBuilder, type TransactionHistory } from '../../src/history/history.ts';
import { checkIsolation } from '../../src/index.ts';

interface Shape {
  readonly clients: number;
  readonly keys: number;
  readonly size: number;
  /** The number of distinct values written; unlimited if omitted. */
  readonly values?: number;
  /** Adds a very stale read in the middle of the history. */
  readonly isWrong?: boolean;
}

/**
 * Transactions of many clients that take effect one after the other, each at some moment between its call and its
 * answer.
 */
function serialHistory(seed: number, { clients, keys, size, values, isWrong }: Shape): TransactionHistory {
  let state = seed;
  const below = (limit: number): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * limit);
  };
  const builder = new HistoryBuilder('rw-register');
  const registers = new Array<number | null>(keys).fill(null);
  const open = new Map<number, { readonly transaction: number; steps: (() => void)[] | null }>();
  let begun = 0;
  let written = 0;
  let isSpoiled = false;
  while (begun < size || open.size > 0) {
    const client = below(clients);
    const current = open.get(client);
    if (current === undefined) {
      if (begun++ < size) open.set(client, { transaction: builder.invoke(client), steps: null });
    } else if (current.steps === null)
      current.steps = Array.from({ length: 1 + below(4) }, () => {
        const key = below(keys);
        if (below(2) === 0) {
          const isStale = isWrong === true && !isSpoiled && begun > size / 2 && registers[key] !== null;
          isSpoiled ||= isStale;
          const value = isStale ? null : registers[key]!;
          return () => builder.readRegister(key, value);
        }
        const value = written++ % (values ?? Number.POSITIVE_INFINITY);
        registers[key] = value;
        return () => builder.write(key, value);
      });
    else {
      builder.complete(current.transaction, 'ok');
      for (const step of current.steps) step();
      open.delete(client);
    }
  }
  return builder.finish();
}

it.each([
  [20, 12, 1000],
  [30, 8, 5000],
  [20, 100, 10_000],
])('finds an order for %i clients and %i registers, even if the first guess has cycles', (clients, keys, size) => {
  for (const seed of [1, 2]) expect(checkIsolation(serialHistory(seed, { clients, keys, size })).valid).toBe(true);
});

it.each([3, 50])('finds an order for 20 clients that reuse %i values', (values) => {
  const history = serialHistory(1, { clients: 20, keys: 12, size: 5000, values });
  const { valid, certificate } = checkIsolation(history);
  expect(valid).toBe(true);
  expect(whyCertificateInvalid(history, certificate!)).toBeNull();
});

it.each([3, 50])('proves a stale read with a few transactions when %i values are reused', (values) => {
  const history = serialHistory(1, { clients: 20, keys: 12, size: 2000, values, isWrong: true });
  const { valid, anomalies } = checkIsolation(history);
  expect(valid).toBe(false);
  expect(new Set(anomalies[0]!.steps.map(({ transaction }) => transaction)).size).toBeLessThanOrEqual(5);
  // Only steps on the registers involved are included.
  expect(anomalies[0]!.steps.length).toBeLessThanOrEqual(12);
});
