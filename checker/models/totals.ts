/**
 * Guesses what the increments of a counter history return, for the counter model. Stores answer with the new total, the
 * previous total, or an unrelated number, such as a revision or a count of rows. Real totals form a chain, in which
 * most increments start from the total at which another ended. So each interpretation is scored by the links that it
 * gives.
 */

import { endTimeOf, type Json, type Operation } from '../../history/operation.ts';
import { reasonsOf } from '../../history/reasons/reason.ts';
import { addExact } from '../porcupine-ts/src/counters/amounts.ts';
import type { Verdict } from '../verdict.ts';

export type IncrementResultKind = 'new' | 'previous' | 'other numbers' | 'none';

/** The number that an increment or a decrement returned, quoted or not. */
export function numberReturnedBy({ f, outcome, result }: Operation): number | undefined {
  if ((f !== 'inc' && f !== 'dec') || outcome !== 'ok') return undefined;
  if (typeof result === 'string' && /^-?\d{1,15}$/.test(result)) return Number(result);
  return typeof result === 'number' ? result : undefined;
}

const deltaOf = ({ f, value }: Operation): number => (f === 'dec' ? -1 : 1) * Number(value ?? 1);

/** The count after an increment that returned a number. */
export const totalAfter = (operation: Operation, resultKind: IncrementResultKind): number =>
  addExact(numberReturnedBy(operation) as number, resultKind === 'previous' ? deltaOf(operation) : 0);

/** With a smaller lead than this, timeouts may have made the wrong meaning look better. */
const CLEAR_LEAD = 10;

/** @param passes whether a short search finds the history correct under that meaning */
export function guessIncrementResults(
  operations: readonly Operation[],
  passes: (totals: IncrementResultKind) => boolean,
): IncrementResultKind {
  const answered = operations.filter((operation) => numberReturnedBy(operation) !== undefined);
  const [first] = answered;
  if (first === undefined) return 'none';
  const isConstant = answered.every(({ result }) => result === first.result);
  if (isConstant || answered.every(({ value, result }) => value === result)) return 'other numbers';
  const counters = [...Map.groupBy(operations, ({ key }) => key).values()];
  const scoreOf = (totals: IncrementResultKind): number =>
    counters.reduce((sum, keyOperations) => sum + scoreChain(keyOperations, totals), 0);
  const newScore = scoreOf('new');
  const previousScore = scoreOf('previous');
  // Real totals would link at least half of the increments.
  if (2 * Math.max(newScore, previousScore) < answered.length) return 'other numbers';
  const likely = previousScore > newScore ? 'previous' : 'new';
  const other = likely === 'new' ? 'previous' : 'new';
  return Math.abs(newScore - previousScore) < CLEAR_LEAD && passes(other) && !passes(likely) ? other : likely;
}

const isSuccessfulRead = ({ f, outcome }: Operation): boolean => f === 'read' && outcome === 'ok';

/** How well one counter's numbers fit this meaning: about one point for each increment that begins at a known count. */
function scoreChain(operations: readonly Operation[], resultKind: IncrementResultKind): number {
  const answered = operations.filter((operation) => numberReturnedBy(operation) !== undefined);
  const ends = new Set<Json>(answered.map((operation) => totalAfter(operation, resultKind)));
  const starts = answered.map((operation) => addExact(totalAfter(operation, resultKind), -deltaOf(operation)));
  const lastRead = operations.findLast(isSuccessfulRead);
  const isAhead = (operation: Operation): boolean =>
    lastRead !== undefined &&
    endTimeOf(operation) < lastRead.invokedAt &&
    totalAfter(operation, resultKind) > Number(lastRead.result);
  // With steps of 1, revisions form a chain too. But it begins above zero, and stays ahead of what is read.
  if (starts.every((start) => start > 0) && answered.some(isAhead)) return 0;
  const links = answered.every((operation) => deltaOf(operation) > 0)
    ? scoreRisingChain(
        answered,
        resultKind,
        operations.filter(({ f, outcome }) => f !== 'read' && outcome === 'info').length,
      )
    : starts.filter((start) => start === 0 || ends.has(start)).length;
  const confirmations = operations.filter((operation, at) =>
    isConfirmedByRead(operations[at - 1], operation, resultKind),
  ).length;
  // Increments of 1 form a chain both as new and as previous totals, so a confirming read counts double. The last read
  // breaks ties.
  return links + 2 * confirmations + (ends.has(lastRead?.result ?? null) ? 0.5 : 0);
}

/**
 * In a counter that only rises, each total builds on the next lower one. An indeterminate increment may explain a gap,
 * but nothing explains an overlap.
 */
function scoreRisingChain(answered: readonly Operation[], resultKind: IncrementResultKind, timeouts: number): number {
  let count = 0;
  let links = 0;
  let gaps = 0;
  let overlaps = 0;
  for (const operation of answered.toSorted((a, b) => totalAfter(a, resultKind) - totalAfter(b, resultKind))) {
    const expected = addExact(count, deltaOf(operation));
    const total = totalAfter(operation, resultKind);
    if (total === expected) links++;
    else if (total > expected) gaps++;
    else if (total !== count) overlaps++;
    count = total;
  }
  return links + Math.min(gaps, timeouts) / 2 - overlaps;
}

/** A read repeats the new total of the increment before it, or the previous total of the one after it. */
function isConfirmedByRead(earlier: Operation | undefined, later: Operation, resultKind: IncrementResultKind): boolean {
  if (earlier === undefined || endTimeOf(earlier) >= later.invokedAt) return false;
  const [change, read] = resultKind === 'new' ? [earlier, later] : [later, earlier];
  return isSuccessfulRead(read) && read.result === numberReturnedBy(change);
}

/**
 * If the verdict assumed that increments return totals, rewrites them as add-and-get. A short part of the history is
 * then judged the same way, although the guess could not be made from it.
 */
export function rewriteAsAddAndGet(operations: readonly Operation[], verdict: Verdict): readonly Operation[] {
  const totals = reasonsOf(verdict).find(({ code }) => code === 'totals-assumed')?.data.totals as
    | IncrementResultKind
    | undefined;
  if (totals === undefined) return operations;
  return operations.map((operation) =>
    numberReturnedBy(operation) === undefined
      ? operation
      : { ...operation, f: 'add-and-get', value: deltaOf(operation), result: totalAfter(operation, totals) },
  );
}
