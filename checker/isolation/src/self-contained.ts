/**
 * Makes a cycle prove its violation without the rest of the history. Where reads do not show the order of two writes, a
 * cycle assumes one order, and other transactions rule out the opposite one. These are found by judging ever smaller
 * excerpts.
 */

import { type Anomaly, isPartial, orderReads } from './anomalies.ts';
import type { Budget } from './budget.ts';
import type { ProvenEdge, StepReference } from './evidence.ts';
import type { Excerpt } from './excerpt.ts';
import type { TransactionHistory, Value } from './history.ts';
import type { Goals, Judgement } from './judgement.ts';
import { closed, modelOf } from './levels.ts';

/** Nobody can follow an example with more transactions than this. */
const TRANSACTIONS_MAX = 30;

export interface Surroundings {
  /** The number of transactions in the whole history. */
  readonly size: number;
  readonly excerpt: (members: readonly number[]) => Excerpt;
  readonly judge: (history: TransactionHistory, goals: Goals) => Judgement;
  readonly budget: Budget;
}

/** Returns the anomaly unchanged if its cycle is enough, or if the budget runs out. */
export const selfContained = (anomaly: Anomaly, { size, excerpt, judge, budget }: Surroundings): Anomaly => {
  const { level, strength } = modelOf(anomaly.breaks);
  const onlyLevel: Goals = { levels: [anomaly.breaks], othersMs: 0, ignoresFaults: true };
  const isEnough = (members: readonly number[]): boolean =>
    !budget.isSpent && closed(judge(excerpt(members).history, onlyLevel).brokenFrom)[level] <= strength;
  const named = [...anomaly.circle.map(({ from }) => from), ...orderReads(anomaly).map((read) => read.transaction)];
  if (isEnough(named)) return anomaly;
  // Take a value's writer as a starting point too: it may have run long before the cycle.
  const members = smallest(enoughAround(excerpt(named).original, size, isEnough, budget), isEnough);
  if (members.length === 0 || members.length > TRANSACTIONS_MAX) return anomaly;

  const small = excerpt(members);
  const { anomalies, partialAnomaly } = judge(small.history, { levels: [anomaly.breaks] });
  const found = (isPartial(level) ? [partialAnomaly(anomaly.breaks)] : anomalies()).find(
    (one) => one?.name === anomaly.name,
  );
  const circle = found?.circle.map((edge) => inWhole(edge, small)) ?? anomaly.circle;
  // Of the writers that the members read from, only those on the cycle's keys are worth showing.
  const keys = circle.map(({ key }) => key);
  const others = small.original.flatMap((transaction, at) => {
    if (circle.some(({ from }) => from === transaction)) return [];
    return members.includes(transaction) ? sharedSteps(at, small) : stepsOn(at, small, (key) => keys.includes(key));
  });
  return { ...anomaly, circle, steps: others, isShortest: false };
};

/**
 * Adds ever more neighbours until the transactions are enough; empty if they never are. The starting points come last.
 */
const enoughAround = (
  starts: readonly number[],
  size: number,
  isEnough: (members: readonly number[]) => boolean,
  budget: Budget,
): readonly number[] => {
  for (let radius = 4; radius < 4 * size + 4 && !budget.isSpent; radius *= 4) {
    const near = new Set<number>();
    for (const start of starts.length === 0 ? [0] : starts)
      for (let one = Math.max(0, start - radius); one < Math.min(size, start + radius); one++) near.add(one);
    for (const start of starts) near.delete(start);
    if (isEnough([...near, ...starts])) return [...near, ...starts];
  }
  return [];
};

/** Removes halves, then quarters, and at last single transactions, from the front. */
const smallest = (members: readonly number[], isEnough: (members: readonly number[]) => boolean): readonly number[] => {
  let kept = members;
  for (let chunk = kept.length; chunk > 1; ) {
    chunk = Math.ceil(chunk / 2);
    for (let at = 0; at < kept.length; ) {
      const fewer = kept.toSpliced(at, chunk);
      if (isEnough(fewer)) kept = fewer;
      else at += chunk;
    }
  }
  return kept;
};

const inWhole = ({ from, to, fromStep, toStep, proof, ...edge }: ProvenEdge, small: Excerpt): ProvenEdge => ({
  ...edge,
  from: small.original[from]!,
  to: small.original[to]!,
  ...(fromStep !== undefined && { fromStep: small.steps[from]![fromStep]!.step }),
  ...(toStep !== undefined && { toStep: small.steps[to]![toStep]!.step }),
  ...(proof !== undefined && { proof: small.steps[proof.transaction]![proof.step]! }),
});

/** A transaction's steps on the keys that others in the excerpt use too. */
const sharedSteps = (at: number, small: Excerpt): readonly StepReference[] => {
  const { stepsFrom, stepsTo, stepKey, keys } = small.history;
  const usedByOthers = new Set(stepKey.filter((_, step) => step < stepsFrom[at]! || step >= stepsTo[at]!));
  return stepsOn(at, small, (key) => usedByOthers.has(keys.indexOf(key)));
};

const stepsOn = (
  at: number,
  { history, steps }: Excerpt,
  isWanted: (key: Value) => boolean,
): readonly StepReference[] =>
  steps[at]!.filter((_, step) => isWanted(history.keys[history.stepKey[history.stepsFrom[at]! + step]!]!));
