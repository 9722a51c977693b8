/** Counters: checks a returned count against the lower and upper bounds set by the additions invoked so far. */

import { type CounterInput, type CounterOutput, plus } from '../porcupine-ts/src/counters/amounts.ts';
import { outOfBounds, withSureAdds } from '../porcupine-ts/src/counters/bounds.ts';
import type { Timeline } from '../porcupine-ts/src/timeline.ts';
import type { Recount } from './explainers.ts';
import { type Call, endOf, type Found, found, isBefore, type Part, withPremises } from './part.ts';

export function counterAnomaly({ calls, initial }: Part, core: readonly Call[]): Found | null {
  for (const answer of [...core].reverse()) {
    const { output } = answer;
    if (typeof output !== 'number') continue;
    let [least, most] = boundsOf(calls, answer, Number(initial));
    const leastByAdds = least;
    // Without decrements, the count cannot fall below a value that was read earlier.
    const seen = core
      .filter((one) => isBefore(one, answer) && typeof one.output === 'number')
      .map((one) => Number(one.output));
    if (calls.every(({ input }) => (input.amount ?? 0) >= 0)) least = Math.max(least, ...seen);
    const counted = calls.filter(
      (one) => one !== answer && one.input.amount !== undefined && one.call <= endOf(answer),
    );
    const proof = [...counted, answer];
    const earlier = core.filter((one) => least > leastByAdds && isBefore(one, answer) && one.output === least);
    if (output < least) return withPremises(found('lost-increment', { read: answer.id }, { least }, proof), earlier);
    if (output > most) return found('count-too-high', { read: answer.id }, { most }, proof);
  }
  return null;
}

/** The lowest and highest count that an operation may return, given the count at the start or at an earlier read. */
function boundsOf(calls: readonly Call[], answer: Call, count: number, earlier?: Call): [number, number] {
  let least = count;
  let most = count;
  for (const add of calls) {
    if (add.call > endOf(answer) || add === earlier || (earlier !== undefined && isBefore(add, earlier))) continue;
    const { amount = 0 } = add.input;
    const isSure = add === answer || (isBefore(add, answer) && (earlier === undefined || isBefore(earlier, add)));
    if (isSure || amount < 0) least = plus(least, amount);
    if (isSure || amount > 0) most = plus(most, amount);
  }
  return [least, most];
}

/** With more adds of unknown outcome than this, no search confirms a violation in time. */
const UNRETURNED_MAX = 16;

/** Confirms a count that is out of bounds by summing the adds again, one by one. */
export function recounted({ calls, initial }: Part, timeline: Timeline<unknown, unknown>): Recount | null {
  if (calls.length - timeline.completed <= UNRETURNED_MAX) return null;
  const counts = timeline as Timeline<CounterInput, CounterOutput>;
  const positions = outOfBounds(counts, Number(initial)) ?? [];
  const reads = positions.flatMap((at) => calls[at] ?? []);
  const [answer, earlier] = reads.toReversed();
  if (answer === undefined || (earlier !== undefined && !isBefore(earlier, answer))) return null;
  const [least, most] = boundsOf(calls, answer, Number(earlier?.output ?? initial), earlier);
  const roles = { read: answer.id };
  // Only increments prove a count too low, and only decrements prove one too high.
  const sign = Number(answer.output) < least ? 1 : -1;
  const proof = withSureAdds(counts, positions)
    .flatMap((at) => calls[at] ?? [])
    .filter((one) => reads.includes(one) || sign * (one.input.amount ?? 0) > 0);
  const why = `No choice among the adds ${earlier ? 'between these reads' : 'before this read'} gives this count.`;
  const argued = (anomaly: Found): Recount => ({ ...withPremises(anomaly, reads), why });
  if (Number(answer.output) < least) return argued(found('lost-increment', roles, { least }, proof));
  return Number(answer.output) > most ? argued(found('count-too-high', roles, { most }, proof)) : null;
}
