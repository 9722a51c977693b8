/**
 * Classifies a counter's violation of linearizability, for explain.ts: checks a returned count against the lower and
 * upper bounds that the adds invoked so far allow.
 *
 * For example, after an acknowledged add of 2 and an add of 3 that timed out, a read must return from 2 to 5. If it
 * returns 1, the anomaly's proof (the operations that show it) is that read and the adds. If a bound rests on an
 * earlier read, `withPremises` makes the report's sentence name that read too.
 */

import { addExact, type CounterInput, type CounterOutput } from '../porcupine-ts/src/counters/amounts.ts';
import { buildBoundsWitness, findOutOfBoundsRead } from '../porcupine-ts/src/counters/bounds.ts';
import type { Timeline } from '../porcupine-ts/src/timeline.ts';
import {
  type CheckedCall,
  type ClassifiedAnomaly,
  classifyAs,
  endOf,
  isBefore,
  type RejectedPartition,
  startOf,
  withPremises,
} from './detection.ts';
import type { Recount } from './explainers.ts';

/** Finds a count that is too low or too high in a core, a small subhistory that is known not to be linearizable. */
export function classifyCounterCore(
  { calls: operations, initial }: RejectedPartition,
  core: readonly CheckedCall[],
): ClassifiedAnomaly | null {
  for (const read of [...core].reverse()) {
    const { output } = read;
    if (typeof output !== 'number') continue;
    const { least: leastByAdds, most } = computeCountBounds(operations, read, Number(initial));
    let least = leastByAdds;
    // Without decrements, the count cannot fall below a value that was read earlier.
    const earlierCounts = core
      .filter((operation) => isBefore(operation, read) && typeof operation.output === 'number')
      .map((operation) => Number(operation.output));
    if (operations.every(({ input }) => (input.amount ?? 0) >= 0)) least = Math.max(least, ...earlierCounts);
    const invokedAdds = operations.filter(
      (operation) => operation !== read && operation.input.amount !== undefined && startOf(operation) <= endOf(read),
    );
    const proof = [...invokedAdds, read];
    const earlierRead = core.filter(
      (operation) => least > leastByAdds && isBefore(operation, read) && operation.output === least,
    );
    if (output < least)
      return withPremises(classifyAs('lost-increment', { read: read.id }, { least }, proof), earlierRead);
    if (output > most) return classifyAs('count-too-high', { read: read.id }, { most }, proof);
  }
  return null;
}

/** The lowest and highest count that an operation may return, given the count at the start or at an earlier read. */
function computeCountBounds(
  operations: readonly CheckedCall[],
  read: CheckedCall,
  count: number,
  earlierRead?: CheckedCall,
): { least: number; most: number } {
  let least = count;
  let most = count;
  for (const add of operations) {
    if (startOf(add) > endOf(read) || add === earlierRead || (earlierRead !== undefined && isBefore(add, earlierRead)))
      continue;
    const { amount = 0 } = add.input;
    // An add certainly counts if it is this add-and-get itself, or ran wholly after `earlierRead` and before `read`.
    // Any other may count or not, so it only widens the bounds.
    const isCertain =
      add === read || (isBefore(add, read) && (earlierRead === undefined || isBefore(earlierRead, add)));
    if (isCertain || amount < 0) least = addExact(least, amount);
    if (isCertain || amount > 0) most = addExact(most, amount);
  }
  return { least, most };
}

/** With more adds of unknown outcome than this, no search confirms a violation in time. */
const INDETERMINATE_MAX = 16;

/** Confirms a count that is out of bounds by summing the adds again, one by one. */
export function confirmByRecounting(
  { calls: operations, initial }: RejectedPartition,
  timeline: Timeline<unknown, unknown>,
): Recount | null {
  const indeterminateCount = operations.length - timeline.completed;
  if (indeterminateCount <= INDETERMINATE_MAX) return null;
  const counterTimeline = timeline as Timeline<CounterInput, CounterOutput>;
  // The read that is out of bounds comes last. If its bounds start from an earlier read, that one comes first.
  const readIndexes = findOutOfBoundsRead(counterTimeline, Number(initial)) ?? [];
  const reads = readIndexes.flatMap((index) => operations[index] ?? []);
  const [read, earlierRead] = reads.toReversed();
  if (read === undefined || (earlierRead !== undefined && !isBefore(earlierRead, read))) return null;
  const { least, most } = computeCountBounds(operations, read, Number(earlierRead?.output ?? initial), earlierRead);
  const roles = { read: read.id };
  // Only increments prove a count too low, and only decrements prove one too high.
  const sign = Number(read.output) < least ? 1 : -1;
  const readAndAddIndexes = buildBoundsWitness(counterTimeline, readIndexes);
  const proof = readAndAddIndexes
    .flatMap((index) => operations[index] ?? [])
    .filter((operation) => reads.includes(operation) || sign * (operation.input.amount ?? 0) > 0);
  const why = `No choice among the adds ${earlierRead ? 'between these reads' : 'before this read'} gives this count.`;
  const withExplanation = (anomaly: ClassifiedAnomaly): Recount => ({ ...withPremises(anomaly, reads), why });
  if (Number(read.output) < least) return withExplanation(classifyAs('lost-increment', roles, { least }, proof));
  return Number(read.output) > most ? withExplanation(classifyAs('count-too-high', roles, { most }, proof)) : null;
}
