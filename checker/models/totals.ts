/**
 * What the increments of a history return. Stores answer with the new total, the previous one, or another number, such as
 * a revision or a count of rows. Totals form a chain: most begin where another one ended.
 */

import { groupBy } from '../../history/lists.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { plus } from '../porcupine-ts/src/counters/amounts.ts';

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

export function totalsIn(operations: readonly Operation[]): Totals {
  const answered = operations.filter((one) => numberReturnedBy(one) !== undefined);
  const [first] = answered;
  if (first === undefined) return 'none';
  const isConstant = answered.every(({ result }) => result === first.result);
  if (isConstant || answered.every(({ value, result }) => value === result)) return 'other numbers';
  const counters = [...groupBy(operations, ({ key }) => key).values()];
  const links = (totals: Totals): number => counters.reduce((sum, own) => sum + linksIn(own, totals), 0);
  const [asNew, asPrevious] = [links('new'), links('previous')];
  if (2 * Math.max(asNew, asPrevious) < answered.length) return 'other numbers';
  return asPrevious > asNew ? 'previous' : 'new';
}

/** How many increments of one counter begin at a known count, plus one if the last read found one of their totals. */
function linksIn(operations: readonly Operation[], totals: Totals): number {
  const answered = operations.filter((one) => numberReturnedBy(one) !== undefined);
  const ends = answered.map((one) => totalAfter(one, totals));
  const read = operations.filter(({ f, outcome }) => f === 'read' && outcome === 'ok').map(({ result }) => result);
  const known = new Set([0, ...ends, ...read]);
  // Revisions form a chain too, but what is read has nothing to do with it.
  const chain = new Set<Json>([...ends, ...answered.map((one, at) => plus(ends[at] as number, -changeOf(one)))]);
  const counts = read.filter(Boolean);
  if (2 * counts.filter((count) => chain.has(count)).length < counts.length) return 0;
  const links = answered.filter((one, at) => known.has(plus(ends[at] as number, -changeOf(one)))).length;
  return links + Number(ends.includes(read.at(-1) as number));
}
