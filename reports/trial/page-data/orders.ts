/**
 * The order in which each key's operations can have taken effect, with the state after each step. Verdicts do not store
 * their orders, so the checker searches again. Its limit is in steps, not time, so that the same trial always gives the
 * same page.
 */

import { isNotNilRead, translateOperations } from '../../../checker/linearizability.ts';
import { ModelError } from '../../../checker/models/history-model.ts';
import { resolveInitial } from '../../../checker/models/initial-values.ts';
import { check } from '../../../checker/porcupine-ts/src/check.ts';
import { describeState, type Model, type Value } from '../../../checker/porcupine-ts/src/model.ts';
import { type CheckOperation, HistoryError } from '../../../checker/porcupine-ts/src/operation.ts';
import { listCalledBefore } from '../../../checker/porcupine-ts/src/search/relaxed.ts';
import { buildTimeline } from '../../../checker/porcupine-ts/src/timeline.ts';
import { verify } from '../../../checker/porcupine-ts/src/verify.ts';
import { groupByKey } from '../../../history/lists.ts';
import type { Operation } from '../../../history/operation.ts';
import { shortened } from '../../wording.ts';
import type { TrialData } from '../trial-data.ts';
import { judgingOf, modelOfEachKey } from './judged.ts';

/** Limits for all keys of a page together. Failing keys come first. */
const OPERATIONS_MAX = 20_000;
const STEPS_MAX = 500_000;
/** One hard search must leave steps for the other keys. */
const SEARCH_STEPS_MAX = 100_000;
/** The state of a set or a queue grows with its history, so describing each one takes quadratic time. */
const COLLECTION_OPERATIONS_MAX = 2000;
const STATE_CHARACTERS_MAX = 60;

export interface Order {
  readonly key: string | null;
  /** Indexes of operations. Those that certainly had no effect and say nothing about the state are left out. */
  readonly steps: readonly number[];
  /** The state at first, and then after each step. */
  readonly states: readonly string[];
  /** For a failing key, the first operation that no order can include. `steps` has all that ended before it. */
  readonly stuckAt: number | null;
}

type KeyModel = Model<unknown, unknown, Value>;
type Part = readonly CheckOperation<unknown, Value>[];
/** The ids in order, or why there are none. */
type Search = (part: Part) => readonly number[] | 'violation' | 'unknown';

/**
 * `shown` must hold whole keys. A key gets no order if it exceeds a limit, or if the search differs from the verdict.
 */
export function ordersOf(data: TrialData, shown: readonly Operation[]): Order[] {
  try {
    return searchKeys(data, shown);
  } catch (error) {
    // The verdict already reports a history that does not fit its model.
    if (error instanceof ModelError || error instanceof HistoryError) return [];
    throw error;
  }
}

function searchKeys(data: TrialData, shown: readonly Operation[]): Order[] {
  const named = modelOfEachKey(data);
  if (named === null) return [];
  const judging = judgingOf(data.verdict);
  const { initial, initialWrites: opening } = resolveInitial(
    named,
    data.operations,
    judging.initial ?? judging.initialOfFormat,
  );
  const model = named.createStateMachine(initial);
  const search = searchWith(model);
  const failing = new Set(data.verdict.anomalies.filter(({ core }) => core.length > 0).map(({ key }) => key));
  for (const { key, valid } of data.verdict.keys) if (valid === false) failing.add(key);
  const keys = [...groupByKey([...opening, ...(judging.nilReads === 'any' ? shown.filter(isNotNilRead) : shown)])];
  keys.sort(([a], [b]) => Number(failing.has(b)) - Number(failing.has(a)));
  const orders: Order[] = [];
  let room = OPERATIONS_MAX;
  for (const [key, operations] of keys) {
    if (
      operations.length > Math.min(room, named.acceptedOptions?.includes('sessions') ? room : COLLECTION_OPERATIONS_MAX)
    )
      continue;
    room -= operations.length;
    const part = translateOperations(operations, named);
    const whole = search(part);
    if (whole === 'unknown' || (whole === 'violation') !== failing.has(key)) continue;
    const found = whole === 'violation' ? longestOrder(part, search) : { ids: whole, stuckAt: null };
    if (found !== null) orders.push({ key, stuckAt: found.stuckAt, ...replayed(model, part, found.ids) });
  }
  return orders;
}

function searchWith(model: KeyModel): Search {
  let stepsLeft = STEPS_MAX;
  return (part) => {
    if (part.length === 0) return [];
    // Some models split a key further, such as a set by element. No single order is searched for then.
    if (stepsLeft <= 0 || (model.partition?.(part).length ?? 1) > 1) return 'unknown';
    const stepsMax = Math.min(stepsLeft, SEARCH_STEPS_MAX);
    const { outcome, partitions, statistics } = check(model, part, { stepsMax, explainMax: 0 });
    stepsLeft -= statistics.steps;
    const ids = partitions[0]?.linearization ?? [];
    return outcome !== 'pass' ? outcome : verify(model, part, ids) === null ? ids : 'unknown';
  };
}

/**
 * Finds by bisection the first answer at which the history so far has no order. Once it has none, no later answer gives
 * it one.
 */
function longestOrder(
  part: Part,
  search: Search,
): { readonly ids: readonly number[]; readonly stuckAt: number } | null {
  const timeline = buildTimeline(part);
  const answers = [...timeline.events.entries()].filter(([, event]) => event < 0);
  let ids: readonly number[] = [];
  let explained = -1;
  let stuck = answers.length - 1;
  while (stuck - explained > 1) {
    const middle = (explained + stuck) >> 1;
    const found = search(listCalledBefore(timeline, answers[middle]?.[0] ?? 0));
    if (found === 'unknown') return null;
    if (found === 'violation') stuck = middle;
    else [explained, ids] = [middle, found];
  }
  const stuckAt = timeline.operations[~(answers[stuck]?.[1] ?? 0)]?.id;
  return stuckAt === undefined ? null : { ids, stuckAt };
}

function replayed(model: KeyModel, part: Part, ids: readonly number[]): Pick<Order, 'steps' | 'states'> {
  const byId = new Map(part.map((operation) => [operation.id, operation]));
  const described = (state: unknown): string => shortened(describeState(model, state), STATE_CHARACTERS_MAX);
  let state = model.init();
  const states = [described(state)];
  for (const id of ids) {
    state = model.step(state, byId.get(id)?.input, byId.get(id)?.output);
    states.push(described(state));
  }
  // Initial values are written by operations that precede all recorded ones, and have negative ids.
  const steps = ids.filter((id) => id >= 0);
  return { steps, states: states.slice(ids.length - steps.length) };
}
