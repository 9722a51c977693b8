/**
 * What the increments of a history return. Stores answer with the new total, the previous one, or another number, such
 * as a revision or a count of rows. Totals form a chain: most begin where another one ended.
 */

import { groupBy } from '../../history/lists.ts';
import { endTimeOf, type Json, type Operation } from '../../history/operation.ts';
import { reasonsOf } from '../../history/reasons/reason.ts';
import { plus } from '../porcupine-ts/src/counters/amounts.ts';
import type { Verdict } from '../verdict.ts';

export type Totals = 'new' | 'previous' | 'other numbers' | 'none';

/** The number that an increment or a decrement returned, quoted or not. */
export function numberReturnedBy({ f, outcome, result }: Operation): number | undefined {
  if ((f !== 'inc' && f !== 'dec') || outcome !== 'ok') return undefined;
  if (typeof result === 'string' && /^-?\d{1,15}$/.test(result)) return Number(result);
  return typeof result === 'number' ? result : undefined;
}

const changeOf = ({ f, value }: Operation): number => (f === 'dec' ? -1 : 1) * Number(value ?? 1);

/** The count after an increment that returned a number. */
export const totalAfter = (operation: Operation, totals: Totals): number =>
  plus(numberReturnedBy(operation) as number, totals === 'previous' ? changeOf(operation) : 0);

/** With a smaller lead than this, timeouts may have made the wrong meaning look better. */
const CLEAR_LEAD = 10;

/** @param passes whether a short search finds the history correct under that meaning */
export function totalsIn(operations: readonly Operation[], passes: (totals: Totals) => boolean): Totals {
  const answered = operations.filter((one) => numberReturnedBy(one) !== undefined);
  const [first] = answered;
  if (first === undefined) return 'none';
  const isConstant = answered.every(({ result }) => result === first.result);
  if (isConstant || answered.every(({ value, result }) => value === result)) return 'other numbers';
  const counters = [...groupBy(operations, ({ key }) => key).values()];
  const links = (totals: Totals): number => counters.reduce((sum, own) => sum + linksIn(own, totals), 0);
  const asNew = links('new');
  const asPrevious = links('previous');
  if (2 * Math.max(asNew, asPrevious) < answered.length) return 'other numbers';
  const [likely, other]: [Totals, Totals] = asPrevious > asNew ? ['previous', 'new'] : ['new', 'previous'];
  return Math.abs(asNew - asPrevious) < CLEAR_LEAD && passes(other) && !passes(likely) ? other : likely;
}

const isCount = ({ f, outcome }: Operation): boolean => f === 'read' && outcome === 'ok';

/** How well one counter's numbers fit this meaning: about one point for each increment that begins at a known count. */
function linksIn(operations: readonly Operation[], totals: Totals): number {
  const answered = operations.filter((one) => numberReturnedBy(one) !== undefined);
  const ends = new Set<Json>(answered.map((one) => totalAfter(one, totals)));
  const starts = answered.map((one) => plus(totalAfter(one, totals), -changeOf(one)));
  const last = operations.findLast(isCount);
  const isAhead = (one: Operation): boolean =>
    last !== undefined && endTimeOf(one) < last.invokedAt && totalAfter(one, totals) > Number(last.result);
  // With steps of 1, revisions form a chain too. But it begins above zero, and stays ahead of what is read.
  if (starts.every((start) => start > 0) && answered.some(isAhead)) return 0;
  const links = answered.every((one) => changeOf(one) > 0)
    ? risingLinks(answered, totals, operations.filter(({ f, outcome }) => f !== 'read' && outcome === 'info').length)
    : starts.filter((start) => start === 0 || ends.has(start)).length;
  const repeats = operations.filter((one, at) => isRepeated(operations[at - 1], one, totals)).length;
  // Steps of 1 form a chain under both meanings, so the reads must tell these apart.
  return links + 2 * repeats + (ends.has(last?.result ?? null) ? 0.5 : 0);
}

/**
 * In a counter that only rises, each total builds on the next lower one. A timeout may explain a gap, but nothing an
 * overlap.
 */
function risingLinks(answered: readonly Operation[], totals: Totals, timeouts: number): number {
  let count = 0;
  let links = 0;
  let gaps = 0;
  let overlaps = 0;
  for (const one of answered.toSorted((a, b) => totalAfter(a, totals) - totalAfter(b, totals))) {
    const expected = plus(count, changeOf(one));
    const total = totalAfter(one, totals);
    if (total === expected) links++;
    else if (total > expected) gaps++;
    else if (total !== count) overlaps++;
    count = total;
  }
  return links + Math.min(gaps, timeouts) / 2 - overlaps;
}

/** A read repeats the new total of the increment before it, or the previous total of the one after it. */
function isRepeated(earlier: Operation | undefined, later: Operation, totals: Totals): boolean {
  if (earlier === undefined || endTimeOf(earlier) >= later.invokedAt) return false;
  const [change, read] = totals === 'new' ? [earlier, later] : [later, earlier];
  return isCount(read) && read.result === numberReturnedBy(change);
}

/** Spells out what a verdict assumed, for a part of its history that is too short to show it. */
export function withTotalsNamed(operations: readonly Operation[], verdict: Verdict): readonly Operation[] {
  const totals = reasonsOf(verdict).find(({ code }) => code === 'totals-assumed')?.data.totals as Totals | undefined;
  if (totals === undefined) return operations;
  return operations.map((one) =>
    numberReturnedBy(one) === undefined
      ? one
      : { ...one, f: 'add-and-get', value: changeOf(one), result: totalAfter(one, totals) },
  );
}
