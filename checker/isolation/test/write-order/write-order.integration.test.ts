import { describe, expect, it } from 'vitest';
import { Budget } from '../../src/budget.ts';
import { whyCertificateInvalid } from '../../src/certificate/verify.ts';
import { type CheckOptions, checkIsolation } from '../../src/check.ts';
import { decideCycleLevels } from '../../src/graph/cycle-levels.ts';
import { Edges, RW, WR, WW } from '../../src/graph/edges.ts';
import { isAtLeast, type LevelName, NO_LEVEL_BROKEN, PLAIN, propagateToStronger } from '../../src/levels/levels.ts';
import { Solver } from '../../src/write-order/solver.ts';
import { buildHistory, type Step, type Transaction } from '../cases.ts';
import { createRandom } from '../random-histories.ts';
import { injectTransactions, recordDatabase, removeTimes } from '../register-database.ts';
import { seriesLength } from '../series-length.ts';

const HISTORIES = seriesLength({ suite: 15, nightly: 40 });
const SEED = Number(process.env.ISOLATION_SEED ?? 1);

/** Decides only the given level, replays a pass, and demands an example for a violation. */
const isValid = (transactions: readonly Transaction[], level: LevelName, limits: CheckOptions = {}) => {
  const history = buildHistory('rw-register', transactions);
  const { valid, certificate, anomalies } = checkIsolation(history, { expect: [level], strongerMs: 0, ...limits });
  if (valid === true && isAtLeast(level, 'prefix')) expect(whyCertificateInvalid(history, certificate!)).toBeNull();
  if (valid === false)
    expect(anomalies.some(({ breaks, circle }) => isAtLeast(level, breaks) && circle.length > 1)).toBe(true);
  return valid;
};

const WRITE_SKEW = ['rx0 wy1', 'ry0 wx1'];
/** Only pruning shows that the second values follow the first. */
const LONG_FORK = ['wx1 wy1 wz1', 'rz1 wx2', 'rz1 wy2', 'rx2 ry1', 'rx1 ry2'];

describe.each([
  ['with times', (transactions: Transaction[]) => transactions],
  ['without times', removeTimes],
])('a long history %s', (_, recorded) => {
  it.each([
    { level: 'serializable', size: 3000, clients: 12, keys: 25, steps: 4, timeouts: 200 },
    { level: 'snapshot-isolation', size: 3000, clients: 24, keys: 30, steps: 4, timeouts: 200 },
    { level: 'snapshot-isolation', size: 600, clients: 20, keys: 3000, steps: 15 },
    { level: 'prefix', size: 1000, clients: 10, keys: 100, steps: 6, timeouts: 20 },
  ] as const)('passes, and fails once it is spoiled: %j', (load) => {
    const correct = recordDatabase(SEED, load);
    const wrong = injectTransactions(correct, load.level === 'serializable' ? WRITE_SKEW : LONG_FORK);
    expect(isValid(recorded(correct), load.level)).toBe(true);
    expect(isValid(recorded(wrong), load.level)).toBe(false);
  });
});

it('finds an order although snapshots lag behind the sessions', () => {
  const load = { level: 'snapshot-isolation', size: 1000, clients: 10, keys: 100, steps: 4, lag: 20 } as const;
  const transactions = recordDatabase(SEED, load);
  expect(isValid(transactions, 'strong-session-causal')).toBe(false);
  expect(isValid(transactions, 'causal')).toBe(true);
  expect(isValid(transactions, 'snapshot-isolation')).toBe(true);
});

it.each([{ timeMs: 0 }, { memoryBytes: 0 }])('with %j gives up the search, but finds a certain cycle', (limits) => {
  const correct = recordDatabase(SEED, { level: 'serializable', size: 500, clients: 12, keys: 25, steps: 4 });
  expect(isValid(removeTimes(correct), 'serializable', limits)).toBe('unknown');
  expect(isValid(removeTimes(injectTransactions(correct, WRITE_SKEW)), 'serializable', limits)).toBe(false);
});

it('shows a write skew of two beside a long cycle that breaks a weaker level', () => {
  const steps = ['rx0 wy1 wa1', 'ra1 wb1', 'rb1 wc1', 'rc1 wd1', 'rd1 ry0 wx1'];
  const idle = recordDatabase(SEED, { level: 'serializable', size: 20, clients: 1, keys: 1, steps: 0 });
  const { anomalies } = checkIsolation(buildHistory('rw-register', injectTransactions(idle, steps)), {
    expect: ['serializable'],
  });
  expect(anomalies.map(({ name, circle }) => `${name} ${circle.length}`)).toEqual(['G-single 5', 'G2-item 2']);
});

it('agrees with trying every write order, where pruning settles none', () => {
  const KEYS = 5;
  const WRITERS = 2 * KEYS;
  const outcomes = new Set<unknown>();
  for (let seed = SEED; seed < SEED + HISTORIES; seed++) {
    const draw = createRandom(seed);
    // Writers 2k and 2k + 1 write key k. Each has one reader, which also sees some writers of other keys.
    const writers = Array.from({ length: WRITERS }, (_, writer) => writer);
    const seen = writers.map((own) => writers.filter((other) => other >> 1 !== own >> 1 && draw(5) < 2));
    const steps = (f: string, writer: number, marks: readonly number[]): Step[] => [
      [f, writer >> 1, writer],
      ...marks.map((mark): Step => [f, `mark ${mark}`, 1]),
    ];
    const transactions = [
      ...writers.map((writer) => steps('w', writer, [writer])),
      ...writers.map((writer) => steps('r', writer, seen[writer]!)),
    ].map((value, process): Transaction => ({ process, value, outcome: 'ok', invokedAt: 0, completedAt: 1 }));
    const byOrder = Array.from({ length: 2 ** KEYS }, (_, order) => {
      const edges = new Edges(2 * WRITERS);
      for (const writer of writers) {
        for (const source of [writer, ...seen[writer]!]) edges.add(source, WRITERS + writer, WR);
        if (((order >> (writer >> 1)) & 1) !== (writer & 1)) continue;
        edges.add(writer, writer ^ 1, WW);
        edges.add(WRITERS + writer, writer ^ 1, RW);
      }
      return propagateToStronger({ ...NO_LEVEL_BROKEN, ...decideCycleLevels(edges, new Budget()) });
    });
    const level = (['serializable', 'snapshot-isolation', 'prefix'] as const)[seed % 3]!;
    const valid = byOrder.some((brokenFromStrength) => brokenFromStrength[level] > PLAIN);
    expect({ seed, valid: isValid(transactions, level) }).toEqual({ seed, valid });
    outcomes.add(valid);
  }
  expect(outcomes.size).toBe(2);
});

it('the solver agrees with trying every assignment', () => {
  const CHOICES = 10;
  for (let seed = SEED; seed < SEED + 5 * HISTORIES; seed++) {
    const draw = createRandom(seed);
    const conflicts = Array.from({ length: 42 }, () => [draw(2 * CHOICES), draw(2 * CHOICES), draw(2 * CHOICES)]);
    const assumed: number[] = [];
    const theory = {
      assume(literal: number) {
        assumed.push(literal);
        return conflicts.find((conflict) => conflict.every((one) => assumed.includes(one))) ?? null;
      },
      retract: (count: number) => assumed.splice(count),
      next: () => conflicts.flat().find((one) => !assumed.includes(one) && !assumed.includes(one ^ 1)) ?? null,
    };
    const exists = [...Array(2 ** CHOICES).keys()].some(
      (bits) => !conflicts.some((conflict) => conflict.every((one) => ((bits >> (one >> 1)) & 1) === (one & 1))),
    );
    expect({ seed, exists: new Solver(theory, new Budget()).solve() }).toEqual({ seed, exists });
  }
});
