/**
 * Every method that can check a history, exposed separately: searches, fast paths, and scans that only find violations.
 */

import { check } from '../src/check.ts';
import { precedes } from '../src/models/queues.ts';
import { createUnambiguousDecider, type OrderFinder } from '../src/queues/intervals.ts';
import { createPriorityOrderFinder } from '../src/queues/priority-queue-order.ts';
import { findQueueOrder } from '../src/queues/queue-order.ts';
import { createRepeatedQueueSearch } from '../src/queues/repeated-values.ts';
import { findStackOrder } from '../src/queues/stack-order.ts';
import { encodeRegister, type RegisterHistory } from '../src/register/history.ts';
import { createRegisterSearch } from '../src/register/search.ts';
import type { Decision } from '../src/search/decide.ts';
import { createGeneralSearch } from '../src/search/general.ts';
import type { Search, SearchStatus } from '../src/search/search.ts';
import { isRefuted } from '../src/search/shortcuts.ts';
import { decideGrowingSet } from '../src/sets/whole-reads.ts';
import { textbookSearch } from '../src/textbook-search.ts';
import { buildTimeline, type Timeline } from '../src/timeline.ts';
import type { AnyModel, AnyOperation, Operations } from './core-rules.ts';
import { encodeRegisterOperation } from './subjects.ts';

export interface Verdict {
  readonly outcome: 'pass' | 'violation';
  /** For a pass: operation IDs in order. Null if the method provides none. */
  readonly order: readonly number[] | null;
  /**
   * For a violation: operations that have no valid order, whatever the others did. Null if the method provides none.
   */
  readonly witness: Operations | null;
}

/**
 * Returns null if undecided.
 * @param operations one partition, in call order
 */
export type Judge = (model: AnyModel, operations: Operations, stepsMax: number) => Verdict | null;
export type Judges = { readonly [name: string]: Judge };

const never = (): boolean => false;
const VIOLATION: Verdict = { outcome: 'violation', order: null, witness: null };
const PASS: Verdict = { outcome: 'pass', order: null, witness: null };

/** Plain searches use a lot of memory per step. */
const TEXTBOOK_SHARE = 1 / 10;

/** How a search's step budget is sliced, and how often it is interrupted within a slice. */
interface Dealing {
  readonly slice: number;
  readonly interrupted: () => boolean;
}

const AT_ONCE: Dealing = { slice: Number.POSITIVE_INFINITY, interrupted: never };
const INTERRUPTED_EVERY = 50;

const inPieces = (): Dealing => {
  let polls = 0;
  return { slice: 7, interrupted: () => ++polls % INTERRUPTED_EVERY === 0 };
};

const ofSearch = (
  search: Search | null,
  { operations }: Timeline<unknown, unknown>,
  stepsMax: number,
  { slice, interrupted } = AT_ONCE,
): Verdict | null => {
  if (search === null) return null;
  let status: SearchStatus = 'more';
  for (let spent = 0; status === 'more' && spent < stepsMax; spent += slice)
    status = search.advance(Math.min(slice, stepsMax - spent), interrupted);
  if (status === 'more') return null;
  if (status === 'pass')
    return { ...PASS, order: Array.from(search.linearization(), (index) => operations[index]!.id) };
  return { ...VIOLATION, witness: search.witness?.()?.map((index) => operations[index]!) ?? null };
};

/** Decides without a fallback search: null if the history is ambiguous or the method gives up. */
export const decideUnambiguous = (...given: Parameters<typeof createUnambiguousDecider>): Decision | null => {
  const decide = createUnambiguousDecider(...given);
  for (;;) {
    const decision = decide?.() ?? null;
    if (decision !== 'more') return decision;
  }
};

const ofDecision = (decision: Decision | null, { operations }: Timeline<unknown, unknown>): Verdict | null => {
  if (decision === null) return null;
  if (decision.outcome === 'pass') return { ...PASS, order: Array.from(decision.order, (at) => operations[at]!.id) };
  // A violation found in a projection also holds for the full operations, but only together with the adds of every
  // element read.
  return { ...VIOLATION, witness: decision.witness?.map((index) => operations[index]!) ?? null };
};

const checked =
  (change: (model: AnyModel) => AnyModel): Judge =>
  (model, operations, stepsMax) => {
    const { partitions, outcome } = check(change(model), operations, { explainMax: 0, stepsMax });
    if (outcome === 'unknown') return null;
    return { outcome, order: partitions.length === 1 ? partitions[0]!.linearization : null, witness: null };
  };

const withoutHints = ({ name, init, step, key }: AnyModel): AnyModel => ({ name, init, step, key });

/** Each method runs on the whole history and on each partition. */
export const CHECKS: Judges = {
  check: checked((model) => model),
  'check of all keys at once': checked(({ partition: _, ...model }) => model),
};

export const SEARCHES: Judges = {
  "the model's search": (model, operations, stepsMax) => {
    const timeline = buildTimeline(operations);
    return ofSearch(model.specialised?.(timeline) ?? null, timeline, stepsMax);
  },
  "the model's search, interrupted": (model, operations, stepsMax) => {
    const timeline = buildTimeline(operations);
    return ofSearch(model.specialised?.(timeline) ?? null, timeline, stepsMax, inPieces());
  },
  'the general search': (model, operations, stepsMax) => {
    const timeline = buildTimeline(operations);
    return ofSearch(createGeneralSearch(model, timeline), timeline, stepsMax);
  },
  'the general search without hints': (model, operations, stepsMax) => {
    const timeline = buildTimeline(operations);
    return ofSearch(createGeneralSearch(withoutHints(model), timeline), timeline, stepsMax);
  },
  'the textbook search': (model, operations, stepsMax) => {
    const { outcome, linearization } = textbookSearch(model, operations, { stepsMax: stepsMax * TEXTBOOK_SHARE });
    return outcome === 'unknown' ? null : { outcome, order: linearization, witness: null };
  },
  'a look at less': (model, operations) =>
    model.focus !== undefined && model.focus(operations, operations.length - 1, never, null) !== null
      ? VIOLATION
      : null,
  'a look at the last operations': (model, operations, stepsMax) => {
    if (model.cutStates === undefined) return null;
    const timeline = buildTimeline(operations);
    const { events } = timeline;
    for (let at = 0; at < events.length; at += 1 + (events.length >> 4))
      if (events[at]! < 0 && isRefuted(model, timeline, at, 16, never, stepsMax / 10)) return VIOLATION;
    return null;
  },
};

const byValues = (orderOf: OrderFinder): Judges => ({
  'intervals of values': (_, operations) => {
    const timeline = buildTimeline(operations);
    return ofDecision(decideUnambiguous(timeline as never, orderOf), timeline);
  },
});

export const QUEUE_JUDGES: Judges = {
  ...byValues(findQueueOrder),
  'the search in the order of the queue': (_, operations, stepsMax) => {
    const timeline = buildTimeline(operations);
    return ofSearch(createRepeatedQueueSearch(timeline as never), timeline, stepsMax);
  },
};
export const STACK_JUDGES = byValues(findStackOrder);
export const PRIORITY_QUEUE_JUDGES = byValues(createPriorityOrderFinder(precedes));

export const SET_JUDGES: Judges = {
  'the chain of reads': (_, operations) => {
    const timeline = buildTimeline(operations);
    return ofDecision(decideGrowingSet(timeline as never), timeline);
  },
};

const registerOf = (timeline: Timeline<unknown, unknown>): RegisterHistory =>
  encodeRegister(timeline as never, null, encodeRegisterOperation);

export const REGISTER_JUDGES: Judges = {
  'the register search': (_, operations, stepsMax) => {
    const timeline = buildTimeline(operations);
    return ofSearch(createRegisterSearch(registerOf(timeline)), timeline, stepsMax);
  },
};

/** Whether the operations have an order when all others are optional; null if undecided. */
export const isContradiction = (
  model: AnyModel,
  operations: Operations,
  all: Operations,
  stepsMax: number,
): boolean | null => {
  const members = new Set<AnyOperation>(operations);
  const timeline = buildTimeline(all);
  const optional = Uint8Array.from(timeline.operations, (one) => (members.has(one) ? 0 : 1));
  const status = createGeneralSearch(model, timeline, { optional }).advance(stepsMax, never);
  return status === 'more' ? null : status === 'violation';
};
