/**
 * Classifies violations of linearizability in queues, stacks and priority queues, for explain.ts. Their operations
 * arrive as put, take and peek, and a `Discipline` says which of two elements must come out first. A core is a small
 * subhistory that is known not to be linearizable.
 */

import { putsValue } from '../../history/operation-names.ts';
import type { Value } from '../porcupine-ts/src/model.ts';
import { type Discipline, findSkips } from '../porcupine-ts/src/queues/skipped.ts';
import type { ContainerInput } from '../porcupine-ts/src/queues/spans.ts';
import type { Timeline } from '../porcupine-ts/src/timeline.ts';
import {
  type CheckedCall,
  type ClassifiedAnomaly,
  classifyAs,
  endOf,
  isBefore,
  type RejectedPartition,
  startOf,
  toMapKey,
  withPremises,
} from './detection.ts';
import type { Explainers, Recount } from './explainers.ts';

type Order = Discipline['isAhead'];

export const createQueueExplainers = (discipline: Discipline): Explainers => ({
  byRecounting: (part, timeline) =>
    confirmSkipsByCounting(part, timeline as Timeline<ContainerInput, Value>, discipline),
  classifyCore: (part, core) => classifyQueueCore(part, core, discipline.isAhead),
});

const putsOf = ({ calls }: RejectedPartition, value: Value): readonly CheckedCall[] =>
  calls.filter(({ input }) => input.f === 'put' && toMapKey(input.value ?? null) === toMapKey(value));

/**
 * Tests each returned element, latest first. The first rule that applies decides:
 * 1. Nobody put it, or its put failed.
 * 2. All its puts began after it was returned.
 * 3. It came out more often than it was put.
 *
 * If no rule applies to any element, looks for one that was skipped.
 */
function classifyQueueCore(
  part: RejectedPartition,
  core: readonly CheckedCall[],
  comesFirst: Order,
): ClassifiedAnomaly | null {
  // The takes and peeks with a known result, latest first. An output of null means that the queue was empty.
  const answers = core.filter(({ input, output }) => input.f !== 'put' && output !== undefined).reverse();
  for (const answer of answers) {
    const value = answer.output ?? null;
    if (value === null) continue;
    const puts = putsOf(part, value);
    const roles = { read: answer.id };
    if (puts.length === 0) {
      const failed = part.recorded.find(
        (operation) =>
          operation.outcome === 'fail' && putsValue(operation.f) && toMapKey(operation.value) === toMapKey(value),
      );
      return failed === undefined
        ? classifyAs('never-added', roles)
        : classifyAs('failed-add-seen', { ...roles, other: failed.index });
    }
    const [first] = puts;
    if (first !== undefined && !puts.some((put) => startOf(put) <= endOf(answer)))
      return classifyAs('added-later', { ...roles, other: first.id });
    const takes = answers
      .filter((operation) => toMapKey(operation.output ?? null) === toMapKey(value) && operation.input.f === 'take')
      // A peek may see an element until a take of it has ended.
      .filter((take) => answer.input.f === 'take' || isBefore(take, answer));
    const other = takes.find((operation) => operation !== answer);
    // Each take needs its own copy of the element, and a peek after them needs one more.
    const copiesNeeded = takes.length + Number(!takes.includes(answer));
    if (other !== undefined && copiesNeeded > puts.length)
      return withPremises(classifyAs('taken-twice', { ...roles, other: other.id }, { times: puts.length }), takes);
  }
  return findSkippedElement(part, core, answers, comesFirst);
}

/** Finds a result that skipped an element, although that element should have come out first. */
function findSkippedElement(
  part: RejectedPartition,
  core: readonly CheckedCall[],
  answers: readonly CheckedCall[],
  comesFirst: Order,
): ClassifiedAnomaly | null {
  const puts = core.filter(({ input }) => input.f === 'put');
  for (const answer of [...answers].reverse())
    for (const put of puts) {
      const value = toMapKey(put.input.value ?? null);
      // Any operation whose answer is unknown may have taken it.
      const mayHaveTaken = part.calls.filter(
        ({ input, output }) => input.f === 'take' && (output === undefined || toMapKey(output) === value),
      );
      if (value === toMapKey(answer.output ?? null) || !isBefore(put, answer)) continue;
      if (mayHaveTaken.some((operation) => startOf(operation) <= endOf(answer))) continue;
      const roles = { read: answer.id, other: put.id };
      if (answer.output !== null) {
        const returnedPuts = putsOf(part, answer.output ?? null).filter(
          (operation) => startOf(operation) <= endOf(answer),
        );
        if (returnedPuts.length === 0 || !returnedPuts.every((operation) => comesFirst(put, operation))) continue;
        return classifyAs('fifo-violation', roles, {}, [put, ...returnedPuts, answer]);
      }
      // The element counts as lost only if a final read, one after the last change, found the queue empty.
      const isDrained = part.calls.some(
        ({ call: invokedAt, output }) => invokedAt >= part.finalFrom && output === null,
      );
      return classifyAs(isDrained && mayHaveTaken.length === 0 ? 'lost-element' : 'wrongly-empty', roles, {}, [
        put,
        answer,
      ]);
    }
  return null;
}

/** Confirms that more elements are gone than timed-out takes can explain, by checking each of them again. */
function confirmSkipsByCounting(
  part: RejectedPartition,
  timeline: Timeline<ContainerInput, Value>,
  discipline: Discipline,
): Recount | null {
  const { calls } = part;
  const skips = (findSkips(timeline, discipline)?.skips ?? []).map(({ put, reader: answer }) => ({
    put: calls[put] as CheckedCall,
    answer: calls[answer] as CheckedCall,
  }));
  const last = skips.at(-1);
  // A single skipped element involves so few operations that a search can confirm it.
  if (last === undefined || skips.length === 1) return null;
  const takes = calls.filter(({ input }) => input.f === 'take');
  const indeterminateTakes = takes.filter(
    ({ output, call: invokedAt }) => output === undefined && invokedAt <= endOf(last.answer),
  );
  const skipped = new Set(skips.map(({ put }) => put)).size;
  if (skipped <= indeterminateTakes.length) return null;
  const returned = new Set(takes.map(({ output }) => toMapKey(output ?? null)));
  const involved = new Set<CheckedCall>();
  for (const { put, answer } of skips) {
    const returnedPuts = putsOf(part, answer.output ?? null);
    const isDue = isBefore(put, answer) && returnedPuts.every((other) => discipline.isAhead(put, other));
    if (!isDue || returned.has(toMapKey(put.input.value ?? null)) || endOf(answer) > endOf(last.answer)) return null;
    for (const operation of [put, answer, ...returnedPuts]) involved.add(operation);
  }
  const roles = { read: last.answer.id, other: last.put.id };
  const involvedInOrder = calls.filter((operation) => involved.has(operation));
  return {
    ...classifyAs('skipped-elements', roles, { skipped, unknown: indeterminateTakes.length }, involvedInOrder),
    why: `Each of the ${skipped} elements had to be gone by then, but a request that timed out removes at most one.`,
  };
}
