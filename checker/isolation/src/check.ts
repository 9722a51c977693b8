/**
 * The entry point: determines which isolation levels a transaction history satisfies. The checker for the history's
 * kind (list-append or rw-register) finds the non-cycle anomalies and decides which levels dependency cycles break.
 * This file combines the two findings, picks the examples to report, and asks for a certificate of a level that holds.
 *
 * Each level is decided at three strengths: 0 (PLAIN), 1 with session order, and 2 (STRONG) with real time too. It is
 * proven to hold below `heldBelowStrength[level]`, proven broken from `brokenFromStrength[level]` up, and undecided in
 * between. A `LevelName`, such as "strong-session-serializable", names a level at a strength, and `isAtLeast(a, b)`
 * says that a implies b.
 */

import { type Anomaly, listNonCycleAnomalies } from './anomalies/anomalies.ts';
import type { NonCycleAnomalies } from './anomalies/non-cycle.ts';
import { findPrematureReads } from './anomalies/premature-reads.ts';
import { makeSelfContained } from './anomalies/self-contained.ts';
import { Budget } from './budget.ts';
import { CERTIFIABLE_LEVELS, type Certificate } from './certificate/certificate.ts';
import { createExcerptBuilder } from './history/excerpt.ts';
import type { TransactionHistory } from './history/history.ts';
import { WriteIndex } from './history/write-index.ts';
import type { Goals, Judgement } from './judgement.ts';
import {
  isAtLeast,
  isHeld,
  LEVELS,
  type Level,
  type LevelBounds,
  type LevelName,
  type LevelSummary,
  levelName,
  NO_LEVEL_BROKEN,
  NO_LEVEL_PROVEN,
  PLAIN,
  propagateToStronger,
  STRONG,
  type Strength,
  type StrengthBound,
  summariseLevels,
} from './levels/levels.ts';
import { judgeLists } from './list-append/check.ts';
import { judgeRegisters } from './rw-register/check.ts';
import { hasRepeatedValues, searchSerialOrder } from './rw-register/repeated-values/search.ts';

export interface CheckOptions {
  /** The levels that the system claims to provide. */
  readonly expect?: readonly LevelName[];
  /** Further levels to decide with the same effort. They do not affect `valid`. */
  readonly alsoDecide?: readonly LevelName[];
  /** The events come from one clock, so a read from a transaction that began later fails whatever is expected. */
  readonly hasClock?: boolean;
  /** Limits for the searches. Levels that need more stay undecided. */
  readonly timeMs?: number | undefined;
  /** A limit for the searches that is the same on every machine. One unit is about one visit of an edge. */
  readonly workMax?: number | undefined;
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

/** The time for making the reported cycles self-contained, by finding the other transactions that they rely on. */
const EXAMPLES_MS = 2000;

/** Throws HistoryRefused for a history that can't be judged. */
export const checkIsolation = (history: TransactionHistory, options: CheckOptions = {}): IsolationResult => {
  const { expect = ['strict-serializable'], alsoDecide = [], strongerMs } = options;
  const budget = new Budget(options.timeMs, options.memoryBytes).createShare(options.workMax ?? Infinity);
  if (history.kind === 'rw-register' && hasRepeatedValues(history)) return checkRepeatedValues(history, expect, budget);
  const judge = history.kind === 'list-append' ? judgeLists : judgeRegisters;
  const writes = new WriteIndex(history);
  const judgement = judge(history, writes, budget, { levels: [...expect, ...alsoDecide], othersMs: strongerMs });
  const { nonCycleAnomalies } = judgement;
  // From this level on, a premature read is a cycle with a realtime edge.
  const expectsRealTime = expect.some((level) => isAtLeast(level, 'strong-read-committed'));
  if (options.hasClock && !expectsRealTime) findPrematureReads(history, writes, nonCycleAnomalies);
  const brokenWithoutCycles = findLevelsBrokenBy(nonCycleAnomalies);
  const brokenFromStrength = propagateToStronger(minBounds(brokenWithoutCycles, judgement.brokenFromStrength));
  const heldBelowStrength = propagateToStronger(minBounds(brokenWithoutCycles, judgement.heldBelowStrength));
  const certifiableModels = CERTIFIABLE_LEVELS.flatMap((level) => {
    const strength = heldBelowStrength[level] - 1;
    return strength < PLAIN ? [] : [{ level, strength: strength as Strength }];
  });
  // Certify the strongest of these that implies all expected levels.
  const modelToCertify = certifiableModels.find(({ level, strength }) =>
    expect.every((expected) => isAtLeast(levelName(level, strength), expected)),
  );
  const verdicts = expect.map((level) => isHeld(level, brokenFromStrength, heldBelowStrength));
  // The levels keep their definitions, which allow a premature read. But no store can give that answer.
  const isRefuted = verdicts.includes(false) || nonCycleAnomalies.has('premature-read');
  const summary = summariseLevels(brokenFromStrength, heldBelowStrength);
  const nonCycleExamples = listNonCycleAnomalies(history, nonCycleAnomalies);
  let cycleExamples = collectCycleExamples(judgement, nonCycleExamples, summary.broken, expect);
  if (cycleExamples.some((anomaly) => breaksAny(anomaly, expect))) {
    const exampleBudget = new Budget(Math.min(EXAMPLES_MS, options.timeMs ?? EXAMPLES_MS), options.memoryBytes);
    const context = {
      size: history.size,
      excerpt: createExcerptBuilder(history, writes),
      judge: (part: TransactionHistory, goals: Goals) => judge(part, new WriteIndex(part), exampleBudget, goals),
      budget: exampleBudget,
    };
    cycleExamples = cycleExamples.map((anomaly) =>
      breaksAny(anomaly, expect) ? makeSelfContained(anomaly, context) : anomaly,
    );
  }
  return {
    valid: isRefuted ? false : verdicts.includes('unknown') ? 'unknown' : true,
    ...summary,
    anomalies: [...nonCycleExamples, ...cycleExamples],
    certificate: modelToCertify === undefined ? null : judgement.certify(modelToCertify.level, modelToCertify.strength),
  };
};

const breaksAny = ({ breaks }: Anomaly, levels: readonly LevelName[]): boolean =>
  levels.some((level) => isAtLeast(level, breaks));

/**
 * Lists the cycle anomalies. If an expected level is broken but no example shows that, this adds a cycle specific to
 * the level. The new cycle replaces an example of the same name that breaks no expected level.
 */
const collectCycleExamples = (
  { findCycles, findSpecificCycle }: Judgement,
  nonCycleAnomalies: readonly Anomaly[],
  broken: readonly LevelName[],
  expect: readonly LevelName[],
): readonly Anomaly[] => {
  let examples = findCycles();
  for (const level of expect) {
    const weakest = broken.find((brokenLevel) => isAtLeast(level, brokenLevel));
    if (weakest === undefined || [...nonCycleAnomalies, ...examples].some((anomaly) => breaksAny(anomaly, [level])))
      continue;
    const found = findSpecificCycle(weakest);
    if (found !== null)
      examples = [found, ...examples.filter((example) => example.name !== found.name || breaksAny(example, expect))];
  }
  return examples;
};

/** With repeated values, the only available test is to search for a total order of the transactions. */
const checkRepeatedValues = (
  history: TransactionHistory,
  expect: readonly LevelName[],
  budget: Budget,
): IsolationResult => {
  const search = searchSerialOrder(history, budget);
  const brokenFromStrength: LevelBounds =
    search.outcome === 'broken' ? { ...NO_LEVEL_BROKEN, serializable: STRONG } : NO_LEVEL_BROKEN;
  const heldBelowStrength = search.outcome === 'holds' ? NO_LEVEL_BROKEN : NO_LEVEL_PROVEN;
  const verdicts = expect.map((level) => isHeld(level, brokenFromStrength, heldBelowStrength));
  const listRelevantSteps = (transaction: number) =>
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
    valid: verdicts.includes(false) ? false : verdicts.includes('unknown') ? 'unknown' : true,
    ...summariseLevels(brokenFromStrength, heldBelowStrength),
    anomalies:
      search.outcome === 'broken'
        ? [
            {
              name: 'no-order',
              breaks: 'strict-serializable',
              count: 1,
              steps: search.core.flatMap(listRelevantSteps),
              circle: [],
              isShortest: false,
            },
          ]
        : [],
    certificate: search.outcome === 'holds' ? search.certificate : null,
  };
};

const minBounds = (a: LevelBounds, b: LevelBounds): LevelBounds =>
  Object.fromEntries(LEVELS.map((level) => [level, Math.min(a[level], b[level])])) as unknown as LevelBounds;

const findLevelsBrokenBy = (nonCycleAnomalies: NonCycleAnomalies): LevelBounds => {
  const brokenFromStrength: Record<Level, StrengthBound> = { ...NO_LEVEL_BROKEN };
  for (const level of LEVELS) if (nonCycleAnomalies.breaks(level)) brokenFromStrength[level] = PLAIN;
  return brokenFromStrength;
};
