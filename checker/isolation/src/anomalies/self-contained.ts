/**
 * Makes a reported cycle prove its violation without the rest of the history. Where reads do not show the order of two
 * writes, a cycle assumes one order, and other transactions rule out the opposite one.
 *
 * These transactions are found by checking excerpts (subhistories): grow a window around the cycle until it breaks the
 * level by itself, and then shrink it by delta debugging. The transactions that remain beside the cycle go into the
 * anomaly's `steps`.
 */

import type { Budget } from '../budget.ts';
import type { Excerpt } from '../history/excerpt.ts';
import type { TransactionHistory, Value } from '../history/history.ts';
import type { Goals, Judgement } from '../judgement.ts';
import { modelOf, propagateToStronger } from '../levels/levels.ts';
import { type Anomaly, findVersionOrderReads, needsSpecificCycle } from './anomalies.ts';
import type { ProvenEdge, StepReference } from './evidence.ts';

/** Nobody can follow an example with more transactions than this. */
const TRANSACTIONS_MAX = 30;

export interface ExcerptContext {
  /** The number of transactions in the whole history. */
  readonly size: number;
  readonly excerpt: (members: readonly number[]) => Excerpt;
  /**
   * Checks an excerpt. The result has the lowest strength at which each level is broken: 0 is plain, 1 adds session
   * order, and 2 real time too.
   */
  readonly judge: (history: TransactionHistory, goals: Goals) => Judgement;
  readonly budget: Budget;
}

/** Returns the anomaly unchanged if its cycle is enough, or if the budget runs out. */
export const makeSelfContained = (anomaly: Anomaly, { size, excerpt, judge, budget }: ExcerptContext): Anomaly => {
  const { level, strength } = modelOf(anomaly.breaks);
  const onlyLevel: Goals = { levels: [anomaly.breaks], othersMs: 0, ignoresNonCycleAnomalies: true };
  const breaksLevel = (members: readonly number[]): boolean =>
    !budget.isSpent &&
    propagateToStronger(judge(excerpt(members).history, onlyLevel).brokenFromStrength)[level] <= strength;
  const cycleTransactions = [
    ...anomaly.circle.map(({ from }) => from),
    ...findVersionOrderReads(anomaly).map((read) => read.transaction),
  ];
  if (breaksLevel(cycleTransactions)) return anomaly;
  // The excerpt's transactions (`numberInHistory`) include the writers of the values read. They are seeds too, because
  // they may have run long before the cycle.
  const members = shrinkMembers(
    growUntilBroken(excerpt(cycleTransactions).numberInHistory, size, breaksLevel, budget),
    breaksLevel,
  );
  if (members.length === 0 || members.length > TRANSACTIONS_MAX) return anomaly;

  const minimal = excerpt(members);
  const { findCycles, findSpecificCycle } = judge(minimal.history, { levels: [anomaly.breaks] });
  const found = (needsSpecificCycle(level) ? [findSpecificCycle(anomaly.breaks)] : findCycles()).find(
    (candidate) => candidate?.name === anomaly.name,
  );
  const cycle = found?.circle.map((edge) => toOriginalEdge(edge, minimal)) ?? anomaly.circle;
  // Of the writers that the members read from, only those on the cycle's keys are worth showing.
  const keys = cycle.map(({ key }) => key);
  const supportingSteps = minimal.numberInHistory.flatMap((transaction, index) => {
    if (cycle.some(({ from }) => from === transaction)) return [];
    return members.includes(transaction)
      ? listStepsOnSharedKeys(index, minimal)
      : listStepsOnKeys(index, minimal, (key) => keys.includes(key));
  });
  return { ...anomaly, circle: cycle, steps: supportingSteps, isShortest: false };
};

/**
 * Adds ever more neighbours of the seeds, in invocation order, until the transactions break the level; empty if they
 * never do. The seeds come last, so that shrinking tries to remove them last.
 */
const growUntilBroken = (
  seeds: readonly number[],
  size: number,
  breaksLevel: (members: readonly number[]) => boolean,
  budget: Budget,
): readonly number[] => {
  for (let radius = 4; radius < 4 * size + 4 && !budget.isSpent; radius *= 4) {
    const neighbours = new Set<number>();
    for (const start of seeds.length === 0 ? [0] : seeds)
      for (let neighbour = Math.max(0, start - radius); neighbour < Math.min(size, start + radius); neighbour++)
        neighbours.add(neighbour);
    for (const start of seeds) neighbours.delete(start);
    if (breaksLevel([...neighbours, ...seeds])) return [...neighbours, ...seeds];
  }
  return [];
};

/** Removes halves, then quarters, and at last single transactions, from the front. */
const shrinkMembers = (
  members: readonly number[],
  breaksLevel: (members: readonly number[]) => boolean,
): readonly number[] => {
  let kept = members;
  for (let chunk = kept.length; chunk > 1;) {
    chunk = Math.ceil(chunk / 2);
    for (let index = 0; index < kept.length;) {
      const fewer = kept.toSpliced(index, chunk);
      if (breaksLevel(fewer)) kept = fewer;
      else index += chunk;
    }
  }
  return kept;
};

/** Translates an edge from the numbering of the excerpt to that of the whole history. */
const toOriginalEdge = ({ from, to, fromStep, toStep, proof, ...edge }: ProvenEdge, minimal: Excerpt): ProvenEdge => ({
  ...edge,
  from: minimal.numberInHistory[from]!,
  to: minimal.numberInHistory[to]!,
  ...(fromStep !== undefined && { fromStep: minimal.steps[from]![fromStep]!.step }),
  ...(toStep !== undefined && { toStep: minimal.steps[to]![toStep]!.step }),
  ...(proof !== undefined && { proof: minimal.steps[proof.transaction]![proof.step]! }),
});

/** A transaction's steps on the keys that others in the excerpt use too. */
const listStepsOnSharedKeys = (index: number, minimal: Excerpt): readonly StepReference[] => {
  const { stepsFrom, stepsTo, stepKey, keys } = minimal.history;
  const usedByOthers = new Set(stepKey.filter((_, step) => step < stepsFrom[index]! || step >= stepsTo[index]!));
  return listStepsOnKeys(index, minimal, (key) => usedByOthers.has(keys.indexOf(key)));
};

const listStepsOnKeys = (
  index: number,
  { history, steps }: Excerpt,
  isWanted: (key: Value) => boolean,
): readonly StepReference[] =>
  steps[index]!.filter((_, step) => isWanted(history.keys[history.stepKey[history.stepsFrom[index]! + step]!]!));
