/** Names the violations of queues, stacks and priority queues. */

import type { Value } from '../porcupine-ts/src/model.ts';
import { type Discipline, skipsIn } from '../porcupine-ts/src/queues/skipped.ts';
import type { Step } from '../porcupine-ts/src/queues/spans.ts';
import type { Timeline } from '../porcupine-ts/src/timeline.ts';
import type { Explainers, Recount } from './explainers.ts';
import { type Call, endOf, type Found, found, identity, isBefore, type Part, withPremises } from './part.ts';

type Order = Discipline['isAhead'];

export const queueExplainers = (discipline: Discipline): Explainers => ({
  byRecounting: (part, timeline) => recountedSkips(part, timeline as Timeline<Step, Value>, discipline),
  ofCore: (part, core) => queueAnomaly(part, core, discipline.isAhead),
});

const putsOf = ({ calls }: Part, value: Value): readonly Call[] =>
  calls.filter(({ input }) => input.f === 'put' && identity(input.value ?? null) === identity(value));

function queueAnomaly(part: Part, core: readonly Call[], comesFirst: Order): Found | null {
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

/** Confirms that more elements are gone than timed-out takes can explain, by checking each of them again. */
function recountedSkips(part: Part, timeline: Timeline<Step, Value>, discipline: Discipline): Recount | null {
  const { calls } = part;
  const skips = (skipsIn(timeline, discipline)?.skips ?? []).map(({ put, answer }) => ({
    put: calls[put] as Call,
    answer: calls[answer] as Call,
  }));
  const last = skips.at(-1);
  // A single element has a proof that is small enough to search.
  if (last === undefined || skips.length === 1) return null;
  const takes = calls.filter(({ input }) => input.f === 'take');
  const unknown = takes.filter(({ output, call }) => output === undefined && call <= endOf(last.answer));
  const skipped = new Set(skips.map(({ put }) => put)).size;
  if (skipped <= unknown.length) return null;
  const returned = new Set(takes.map(({ output }) => identity(output ?? null)));
  const proof = new Set<Call>();
  for (const { put, answer } of skips) {
    const instead = putsOf(part, answer.output ?? null);
    const isDue = isBefore(put, answer) && instead.every((other) => discipline.isAhead(put, other));
    if (!isDue || returned.has(identity(put.input.value ?? null)) || endOf(answer) > endOf(last.answer)) return null;
    for (const one of [put, answer, ...instead]) proof.add(one);
  }
  const roles = { read: last.answer.id, other: last.put.id };
  const core = calls.filter((one) => proof.has(one));
  return {
    ...found('skipped-elements', roles, { skipped, unknown: unknown.length }, core),
    why: `Each of the ${skipped} elements had to be gone by then, but a request that timed out removes at most one.`,
  };
}
