/** Determines which isolation levels a transaction history satisfies. */

import { type Anomaly, faultAnomalies } from './anomalies.ts';
import { Budget } from './budget.ts';
import { type Certificate, ORDERED_LEVELS } from './certificate.ts';
import { excerptsOf } from './excerpt.ts';
import { BROKEN_BY_FAULTS, type Faults } from './faults.ts';
import type { TransactionHistory } from './history.ts';
import type { Goals, Judgement } from './judgement.ts';
import {
  type BrokenFrom,
  closed,
  type From,
  isAtLeast,
  isHeld,
  LEVELS,
  type Level,
  type LevelName,
  type LevelSummary,
  levelName,
  NOTHING_HELD,
  PLAIN,
  STRONG,
  type Strength,
  summarise,
  UNBROKEN,
} from './levels.ts';
import { judgeLists } from './list-append/check.ts';
import { judgeRegisters } from './rw-register/check.ts';
import { hasRepeatedValues, searchOrder } from './rw-register/repeated-values.ts';
import { selfContained } from './self-contained.ts';
import { Writes } from './writes.ts';

export interface CheckOptions {
  /** The levels that were promised. */
  readonly expect?: readonly LevelName[];
  /** Levels that were not promised, but are decided with the same effort. */
  readonly alsoDecide?: readonly LevelName[];
  /** Limits for the searches. Levels that need more stay undecided. */
  readonly timeMs?: number | undefined;
  readonly memoryBytes?: number | undefined;
  /** Gives all other levels only little effort, and at most this time. Default: they may use all that is left. */
  readonly strongerMs?: number | undefined;
}

export interface IsolationResult extends LevelSummary {
  /** Whether the history satisfies all expected levels (default: strict serializability). */
  readonly valid: boolean | 'unknown';
  readonly anomalies: readonly Anomaly[];
  /** An order that proves the strongest certifiable level; null if none was found. */
  readonly certificate: Certificate | null;
}

/** The time for finding the transactions that the cycles rely on. */
const EXAMPLES_MS = 2000;

/** Throws HistoryRefused for a history that can't be judged. */
export const checkIsolation = (history: TransactionHistory, options: CheckOptions = {}): IsolationResult => {
  const { expect = ['strict-serializable'], alsoDecide = [], strongerMs } = options;
  const budget = new Budget(options.timeMs, options.memoryBytes);
  if (history.kind === 'rw-register' && hasRepeatedValues(history)) return checkRepeated(history, expect, budget);
  const judge = history.kind === 'list-append' ? judgeLists : judgeRegisters;
  const writes = new Writes(history);
  const circles = judge(history, writes, budget, { levels: [...expect, ...alsoDecide], othersMs: strongerMs });
  const { faults } = circles;
  const byFaults = brokenByFaults(faults);
  const brokenFrom = closed(leastOf(byFaults, circles.brokenFrom));
  const heldBelow = closed(leastOf(byFaults, circles.heldBelow));
  const provable = ORDERED_LEVELS.flatMap((level) => {
    const strength = heldBelow[level] - 1;
    return strength < PLAIN ? [] : [{ level, strength: strength as Strength }];
  });
  // Pick the strongest provable level that implies all expected levels.
  const proved = provable.find(({ level, strength }) =>
    expect.every((promised) => isAtLeast(levelName(level, strength), promised)),
  );
  const kept = expect.map((level) => isHeld(level, brokenFrom, heldBelow));
  const summary = summarise(brokenFrom, heldBelow);
  const plain = faultAnomalies(history, faults);
  let cyclic = withPartial(circles, plain, summary.broken, expect);
  if (cyclic.some((anomaly) => breaksAny(anomaly, expect))) {
    const limit = new Budget(Math.min(EXAMPLES_MS, options.timeMs ?? EXAMPLES_MS), options.memoryBytes);
    const surroundings = {
      size: history.size,
      excerpt: excerptsOf(history, writes),
      judge: (part: TransactionHistory, goals: Goals) => judge(part, new Writes(part), limit, goals),
      budget: limit,
    };
    cyclic = cyclic.map((anomaly) => (breaksAny(anomaly, expect) ? selfContained(anomaly, surroundings) : anomaly));
  }
  return {
    valid: kept.includes(false) ? false : kept.includes('unknown') ? 'unknown' : true,
    ...summary,
    anomalies: [...plain, ...cyclic],
    certificate: proved === undefined ? null : circles.certify(proved.level, proved.strength),
  };
};

const breaksAny = ({ breaks }: Anomaly, levels: readonly LevelName[]): boolean =>
  levels.some((level) => isAtLeast(level, breaks));

/**
 * The cyclic anomalies, with one for each expected level that is broken and has none yet. It replaces an example of the
 * same name that breaks no expected level.
 */
const withPartial = (
  { anomalies, partialAnomaly }: Judgement,
  faults: readonly Anomaly[],
  broken: readonly LevelName[],
  expect: readonly LevelName[],
): readonly Anomaly[] => {
  let all = anomalies();
  for (const level of expect) {
    const weakest = broken.find((one) => isAtLeast(level, one));
    if (weakest === undefined || [...faults, ...all].some((anomaly) => breaksAny(anomaly, [level]))) continue;
    const found = partialAnomaly(weakest);
    if (found !== null) all = [found, ...all.filter((one) => one.name !== found.name || breaksAny(one, expect))];
  }
  return all;
};

/** With repeated values, the only available test is to search for a total order of the transactions. */
const checkRepeated = (history: TransactionHistory, expect: readonly LevelName[], budget: Budget): IsolationResult => {
  const search = searchOrder(history, budget);
  const brokenFrom: BrokenFrom = search.outcome === 'broken' ? { ...UNBROKEN, serializable: STRONG } : UNBROKEN;
  const heldBelow = search.outcome === 'holds' ? UNBROKEN : NOTHING_HELD;
  const kept = expect.map((level) => isHeld(level, brokenFrom, heldBelow));
  const stepsOf = (transaction: number) =>
    Array.from({ length: history.stepsTo[transaction]! - history.stepsFrom[transaction]! }, (_, step) => ({
      transaction,
      step,
    })).filter(
      ({ step }) =>
        search.outcome !== 'broken' ||
        search.keys === null ||
        search.keys.includes(history.stepKey[history.stepsFrom[transaction]! + step]!),
    );
  return {
    valid: kept.includes(false) ? false : kept.includes('unknown') ? 'unknown' : true,
    ...summarise(brokenFrom, heldBelow),
    anomalies:
      search.outcome === 'broken'
        ? [
            {
              name: 'no-order',
              breaks: 'strict-serializable',
              count: 1,
              steps: search.core.flatMap(stepsOf),
              circle: [],
              isShortest: false,
            },
          ]
        : [],
    certificate: search.outcome === 'holds' ? search.certificate : null,
  };
};

const leastOf = (one: BrokenFrom, other: BrokenFrom): BrokenFrom =>
  Object.fromEntries(LEVELS.map((level) => [level, Math.min(one[level], other[level])])) as unknown as BrokenFrom;

const brokenByFaults = (faults: Faults): BrokenFrom => {
  const brokenFrom: Record<Level, From> = { ...UNBROKEN };
  for (const name of faults.byName.keys()) brokenFrom[BROKEN_BY_FAULTS[name]] = PLAIN;
  return brokenFrom;
};
