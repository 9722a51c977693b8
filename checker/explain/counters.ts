/**
 * Classifies a counter's violation of linearizability, for explain.ts: checks a returned count against the lower and
 * upper bounds that the adds invoked so far allow. An operation's field `call` is its invocation time. An anomaly's
 * proof is the operations that show it, and its premises are further operations for the report to name.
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
  withPremises,
} from './detection.ts';
import type { Recount } from './explainers.ts';

/** Finds a count that is too low or too high in a core, a small subhistory that is known not to be linearizable. */
export function classifyCounterCore(
  { calls, initial }: RejectedPartition,
  core: readonly CheckedCall[],
): ClassifiedAnomaly | null {
  for (const read of [...core].reverse()) {
    const { output } = read;
    if (typeof output !== 'number') continue;
    const { least: leastByAdds, most } = computeCountBounds(calls, read, Number(initial));
    let least = leastByAdds;
    // Without decrements, the count cannot fall below a value that was read earlier.
    const earlierCounts = core
      .filter((operation) => isBefore(operation, read) && typeof operation.output === 'number')
      .map((operation) => Number(operation.output));
    if (calls.every(({ input }) => (input.amount ?? 0) >= 0)) least = Math.max(least, ...earlierCounts);
    const invokedAdds = calls.filter(
      (operation) => operation !== read && operation.input.amount !== undefined && operation.call <= endOf(read),
    );
    const proof = [...invokedAdds, read];
    const earlier = core.filter(
      (operation) => least > leastByAdds && isBefore(operation, read) && operation.output === least,
    );
    if (output < least) return withPremises(classifyAs('lost-increment', { read: read.id }, { least }, proof), earlier);
    if (output > most) return classifyAs('count-too-high', { read: read.id }, { most }, proof);
  }
  return null;
}

/** The lowest and highest count that an operation may return, given the count at the start or at an earlier read. */
function computeCountBounds(
  calls: readonly CheckedCall[],
  read: CheckedCall,
  count: number,
  earlier?: CheckedCall,
): { least: number; most: number } {
  let least = count;
  let most = count;
  for (const add of calls) {
    if (add.call > endOf(read) || add === earlier || (earlier !== undefined && isBefore(add, earlier))) continue;
    const { amount = 0 } = add.input;
    // An add certainly counts if it is this add-and-get itself, or ran wholly after `earlier` and before `read`. Any
    // other may count or not, so it only widens the bounds.
    const isCertain = add === read || (isBefore(add, read) && (earlier === undefined || isBefore(earlier, add)));
    if (isCertain || amount < 0) least = addExact(least, amount);
    if (isCertain || amount > 0) most = addExact(most, amount);
  }
  return { least, most };
}

/** With more adds of unknown outcome than this, no search confirms a violation in time. */
const INDETERMINATE_MAX = 16;

/** Confirms a count that is out of bounds by summing the adds again, one by one. */
export function confirmByRecounting(
  { calls, initial }: RejectedPartition,
  timeline: Timeline<unknown, unknown>,
): Recount | null {
  const indeterminateCount = calls.length - timeline.completed;
  if (indeterminateCount <= INDETERMINATE_MAX) return null;
  const counterTimeline = timeline as Timeline<CounterInput, CounterOutput>;
  const positions = findOutOfBoundsRead(counterTimeline, Number(initial)) ?? [];
  const reads = positions.flatMap((index) => calls[index] ?? []);
  const [read, earlier] = reads.toReversed();
  if (read === undefined || (earlier !== undefined && !isBefore(earlier, read))) return null;
  const { least, most } = computeCountBounds(calls, read, Number(earlier?.output ?? initial), earlier);
  const roles = { read: read.id };
  // Only increments prove a count too low, and only decrements prove one too high.
  const sign = Number(read.output) < least ? 1 : -1;
  const proof = buildBoundsWitness(counterTimeline, positions)
    .flatMap((index) => calls[index] ?? [])
    .filter((operation) => reads.includes(operation) || sign * (operation.input.amount ?? 0) > 0);
  const why = `No choice among the adds ${earlier ? 'between these reads' : 'before this read'} gives this count.`;
  const withArgument = (anomaly: ClassifiedAnomaly): Recount => ({ ...withPremises(anomaly, reads), why });
  if (Number(read.output) < least) return withArgument(classifyAs('lost-increment', roles, { least }, proof));
  return Number(read.output) > most ? withArgument(classifyAs('count-too-high', roles, { most }, proof)) : null;
}
