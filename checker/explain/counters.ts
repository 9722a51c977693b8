/** Counters: checks a returned count against the lower and upper bounds set by the additions invoked so far. */

import { type Call, endOf, type Found, found, isBefore, type Part } from './part.ts';

export function counterAnomaly({ calls, initial }: Part, core: readonly Call[]): Found | null {
  for (const answer of [...core].reverse()) {
    const { output } = answer;
    if (typeof output !== 'number') continue;
    let least = Number(initial);
    let most = least;
    for (const add of calls) {
      const { amount = 0 } = add.input;
      const isSure = add === answer || isBefore(add, answer);
      if (add.call > endOf(answer)) continue;
      if (isSure || amount < 0) least += amount;
      if (isSure || amount > 0) most += amount;
    }
    // Without decrements, the count cannot fall below a value that was read earlier.
    const seen = core
      .filter((one) => isBefore(one, answer) && typeof one.output === 'number')
      .map((one) => Number(one.output));
    if (calls.every(({ input }) => (input.amount ?? 0) >= 0)) least = Math.max(least, ...seen);
    const counted = calls.filter(
      (one) => one !== answer && one.input.amount !== undefined && one.call <= endOf(answer),
    );
    const proof = [...counted, answer];
    if (output < least) return found('lost-increment', { read: answer.id }, { least }, proof);
    if (output > most) return found('count-too-high', { read: answer.id }, { most }, proof);
  }
  return null;
}
