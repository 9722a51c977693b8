import { expect, it } from 'vitest';
import { type Anomaly, findVersionOrderReads } from '../../src/anomalies/anomalies.ts';
import { checkIsolation } from '../../src/check.ts';
import type { HistoryKind, Value } from '../../src/history/history.ts';
import { isAtLeast, isHeld, LEVEL_NAMES, propagateToStronger } from '../../src/levels/levels.ts';
import { judgeByBruteForce } from '../brute-force.ts';
import { buildHistory, type Step, type Transaction } from '../cases.ts';
import { readCases } from '../data.ts';
import { createRandom, drawHistory } from '../random-histories.ts';
import { seriesLength } from '../series-length.ts';

const HISTORIES = seriesLength({ suite: 30, nightly: 60 });
const SEED = Number(process.env.ISOLATION_SEED ?? 1);

/** The anomaly's transactions, and the writes of the transactions whose values they read. */
const alone = (all: readonly Transaction[], { steps, circle }: Anomaly): Transaction[] => {
  const named = [
    ...[...steps, ...findVersionOrderReads({ circle })].map(({ transaction }) => transaction),
    ...circle.map(({ from }) => from),
  ];
  const reads = named.flatMap((at) => (all[at]!.result ?? []).filter(([f]) => f === 'r'));
  const isRead = ([, key, value]: Step): boolean =>
    reads.some(([, of, found]) => of === key && [found].flat().includes(value as Value));
  return all.flatMap((transaction, at) => {
    const writes = transaction.value.filter(([f]) => f !== 'r');
    if (named.includes(at)) return [transaction];
    return writes.some(isRead) ? [{ ...transaction, value: writes, result: writes }] : [];
  });
};

it.each<HistoryKind>(['list-append', 'rw-register'])(
  'at every level, a violation has an example that brute force rejects by itself: %s',
  (kind) => {
    const shown = new Set<string>();
    const random = Array.from({ length: HISTORIES }, (_, at) => drawHistory(kind, createRandom(SEED + at), 4));
    // Few random histories break only causal or prefix.
    const subtle = readCases(kind).filter(({ broken }) => broken.some((level) => /causal|prefix/.test(level)));
    for (const [at, all] of [...random, ...subtle.slice(0, 20).map(({ operations }) => operations)].entries()) {
      const seed = SEED + at;
      const operations = all.toSorted((a, b) => a.invokedAt - b.invokedAt);
      const history = buildHistory(kind, operations);
      const { broken } = checkIsolation(history, { expect: [] });
      const violated = LEVEL_NAMES.filter((level) => broken.some((weakest) => isAtLeast(level, weakest)));
      // The weakest broken levels have the fewest examples to choose from. The others take turns.
      for (const level of new Set([...broken, ...violated.filter((_, place) => (place + at) % 12 === 0)])) {
        const { anomalies } = checkIsolation(history, { expect: [level] });
        const examples = anomalies.filter(({ breaks }) => isAtLeast(level, breaks));
        const unproved = examples.filter((example) => {
          const truth = propagateToStronger(judgeByBruteForce(kind, alone(operations, example)));
          return isHeld(example.breaks, truth, truth);
        });
        expect({ seed, level, isShown: examples.length > 0, unproved }).toEqual({
          seed,
          level,
          isShown: true,
          unproved: [],
        });
        shown.add(level);
      }
    }
    expect([...shown]).toEqual(expect.arrayContaining(['prefix', 'strong-causal', 'strong-session-read-atomic']));
  },
);
