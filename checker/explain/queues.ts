/** Classifies a confirmed core of queue, stack or priority-queue operations. */

import type { Value } from '../porcupine-ts/src/model.ts';
import { precedes } from '../porcupine-ts/src/models/queues.ts';
import { type Call, endOf, type Found, found, identity, isBefore, type Part, withPremises } from './part.ts';

/** Whether the element of one put must come out before that of another. */
type Order = (put: Call, other: Call) => boolean;

export const oldestFirst: Order = (put, other) => isBefore(put, other);
export const newestFirst: Order = (put, other) => isBefore(other, put);
export const smallestFirst: Order = (put, other) => precedes(put.input.value ?? null, other.input.value ?? null);

const putsOf = ({ calls }: Part, value: Value): readonly Call[] =>
  calls.filter(({ input }) => input.f === 'put' && identity(input.value ?? null) === identity(value));

export function queueAnomaly(part: Part, core: readonly Call[], comesFirst: Order): Found | null {
  const answers = core.filter(({ input, output }) => input.f !== 'put' && output !== undefined).reverse();
  for (const answer of answers) {
    const value = answer.output ?? null;
    if (value === null) continue;
    const puts = putsOf(part, value);
    const roles = { read: answer.id };
    if (puts.length === 0) {
      const failed = part.recorded.find((one) => one.outcome === 'fail' && identity(one.value) === identity(value));
      return failed === undefined
        ? found('never-added', roles)
        : found('failed-add-seen', { ...roles, other: failed.index });
    }
    const [first] = puts;
    if (first !== undefined && !puts.some((put) => put.call <= endOf(answer)))
      return found('added-later', { ...roles, other: first.id });
    const takes = answers
      .filter((one) => identity(one.output ?? null) === identity(value) && one.input.f === 'take')
      // A peek may see an element until a take of it has ended.
      .filter((take) => answer.input.f === 'take' || isBefore(take, answer));
    const other = takes.find((one) => one !== answer);
    if (other !== undefined && takes.length + Number(!takes.includes(answer)) > puts.length)
      return withPremises(found('taken-twice', { ...roles, other: other.id }, { times: puts.length }), takes);
  }
  return passedOver(part, core, answers, comesFirst);
}

/** Finds a result that skipped an element, although that element should have come out first. */
function passedOver(part: Part, core: readonly Call[], answers: readonly Call[], comesFirst: Order): Found | null {
  const puts = core.filter(({ input }) => input.f === 'put');
  for (const answer of [...answers].reverse())
    for (const put of puts) {
      const value = identity(put.input.value ?? null);
      // Any operation whose answer is unknown may have taken it.
      const mayHaveTaken = part.calls.filter(
        ({ input, output }) => input.f === 'take' && (output === undefined || identity(output) === value),
      );
      if (value === identity(answer.output ?? null) || !isBefore(put, answer)) continue;
      if (mayHaveTaken.some((one) => one.call <= endOf(answer))) continue;
      const roles = { read: answer.id, other: put.id };
      if (answer.output !== null) {
        const own = putsOf(part, answer.output ?? null).filter((one) => one.call <= endOf(answer));
        if (own.length === 0 || !own.every((one) => comesFirst(put, one))) continue;
        return found('fifo-violation', roles, {}, [put, ...own, answer]);
      }
      const isDrained = part.calls.some(({ call, output }) => call >= part.finalFrom && output === null);
      return found(isDrained && mayHaveTaken.length === 0 ? 'lost-element' : 'wrongly-empty', roles, {}, [put, answer]);
    }
  return null;
}
