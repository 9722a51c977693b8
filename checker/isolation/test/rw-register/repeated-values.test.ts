import { expect, it } from 'vitest';
import { Budget } from '../../src/budget.ts';
import { whyCertificateInvalid } from '../../src/certificate/verify.ts';
import type { Value } from '../../src/history/history.ts';
import { searchSerialOrder } from '../../src/rw-register/repeated-values/search.ts';
import { buildHistory, type Step, type Transaction } from '../cases.ts';
import { createRandom, drawHistory } from '../random-histories.ts';
import { seriesLength } from '../series-length.ts';

const HISTORIES = seriesLength({ suite: 400, nightly: 1000 });

/** Tries every order. Failed transactions are omitted, and indeterminate ones are optional. */
const hasOrder = (operations: readonly Transaction[], state: ReadonlyMap<Value, Value> = new Map()): boolean => {
  if (operations.every(({ outcome }) => outcome !== 'ok')) return true;
  const isFree = ({ invokedAt }: Transaction): boolean =>
    operations.every(({ outcome, completedAt }) => outcome !== 'ok' || completedAt! >= invokedAt);
  return operations.some((operation) => {
    if (operation.outcome === 'fail' || !isFree(operation)) return false;
    const next = new Map(state);
    for (const [f, key, value] of operation.result ?? operation.value)
      if (f === 'w') next.set(key, value as Value);
      else if (operation.outcome === 'ok' && (next.get(key) ?? null) !== value) return false;
    return hasOrder(
      operations.filter((one) => one !== operation),
      next,
    );
  });
};

const writesOf = (one: Transaction): Transaction => {
  const writes = one.value.filter(([f]) => f === 'w');
  return { ...one, value: writes, result: writes };
};

it('agrees with brute force on registers with repeated values', () => {
  const found = { holds: 0, broken: 0, unknown: 0 };
  for (let seed = 1; seed <= HISTORIES; seed++) {
    const few = ([f, key, value]: Step): Step => [f, key, typeof value === 'number' ? value % 3 || null : value];
    const operations = drawHistory('rw-register', createRandom(seed), 6).map((one) => ({
      ...one,
      value: one.value.map(few),
      result: (one.result ?? one.value).map(few),
    }));
    const history = buildHistory('rw-register', operations);
    const search = searchSerialOrder(history, new Budget());
    found[search.outcome]++;
    expect({ seed, outcome: search.outcome }).toEqual({ seed, outcome: hasOrder(operations) ? 'holds' : 'broken' });
    if (search.outcome === 'holds')
      expect({ seed, wrong: whyCertificateInvalid(history, search.certificate) }).toEqual({ seed, wrong: null });
    if (search.outcome !== 'broken') continue;
    const inOrder = [...operations].sort((a, b) => a.invokedAt - b.invokedAt);
    const core = inOrder.filter((_, at) => search.core.includes(at));
    const others = inOrder.filter((one, at) => !search.core.includes(at) && one.outcome !== 'fail');
    // The others may or may not have happened, and their reads are unknown.
    for (let choice = 0; choice < 2 ** others.length; choice++) {
      const happened = others.filter((_, at) => (choice >> at) % 2 === 1).map(writesOf);
      expect({ seed, choice, hasOrder: hasOrder([...core, ...happened]) }).toEqual({ seed, choice, hasOrder: false });
    }
  }
  expect(Math.min(found.holds, found.broken)).toBeGreaterThan(HISTORIES / 10);
});
