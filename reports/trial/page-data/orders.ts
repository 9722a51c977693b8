/**
 * Finds a linearization of each key for the report's timeline to draw, with the model's state after each step. For a
 * failing key, it linearizes the longest prefix that allows it. Verdicts do not store their orders, so the checker
 * searches again. Its limit is in steps, not time, so that the same trial always gives the same page.
 */

import { rewriteAssumedAnswers } from '../../../checker/judge.ts';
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
import { truncate } from '../../../runtime/text.ts';
import type { TrialData } from '../trial-data.ts';
import { checkerSettingsOf, findPerKeyModel } from './judging.ts';
import type { KeyOrder } from './page-data.ts';

/** Limits for all keys of a page together. Failing keys come first. */
const OPERATIONS_MAX = 20_000;
const TOTAL_SEARCH_STEPS_MAX = 500_000;
/** One hard search must leave steps for the other keys. */
const SEARCH_STEPS_MAX = 100_000;
/** The state of a set or a queue grows with its history, so describing each one takes quadratic time. */
const COLLECTION_OPERATIONS_MAX = 2000;
const STATE_CHARACTERS_MAX = 60;

type KeyModel = Model<unknown, unknown, Value>;
type KeyHistory = readonly CheckOperation<unknown, Value>[];
/** Returns the operations' ids in linearization order, or the checker's outcome if it found no such order. */
type Search = (history: KeyHistory) => readonly number[] | 'violation' | 'unknown';

/**
 * `shown` must hold whole keys. A key gets no order if it exceeds a limit, or if the search differs from the verdict.
 */
export function findKeyOrders(data: TrialData, shown: readonly Operation[]): KeyOrder[] {
  try {
    return searchKeys(data, shown);
  } catch (error) {
    // The verdict already reports a history that does not fit its model.
    if (error instanceof ModelError || error instanceof HistoryError) return [];
    throw error;
  }
}

function searchKeys(data: TrialData, recorded: readonly Operation[]): KeyOrder[] {
  const plainModel = findPerKeyModel(data);
  if (plainModel === null) return [];
  // An order must also explain the answers whose meaning the checker worked out.
  const judged = rewriteAssumedAnswers(data.operations, data.verdict);
  const historyModel = plainModel.specialiseFor?.(judged) ?? plainModel;
  const indexes = new Set(recorded.map(({ index }) => index));
  const shown = judged === data.operations ? recorded : judged.filter(({ index }) => indexes.has(index));
  const settings = checkerSettingsOf(data.verdict);
  const { initial, initialWrites } = resolveInitial(
    historyModel,
    data.operations,
    settings.initial ?? settings.initialOfFormat,
  );
  const model = historyModel.createStateMachine(initial);
  const search = createBudgetedSearch(model);
  const failing = new Set(data.verdict.anomalies.filter(({ core }) => core.length > 0).map(({ key }) => key));
  for (const { key, valid } of data.verdict.keys) if (valid === false) failing.add(key);
  // With `nilReads: 'any'`, a read of nil is legal in every state, so it is left out.
  const keys = [
    ...groupByKey([...initialWrites, ...(settings.nilReads === 'any' ? shown.filter(isNotNilRead) : shown)]),
  ];
  keys.sort(([a], [b]) => Number(failing.has(b)) - Number(failing.has(a)));
  // Only registers can be checked for session guarantees.
  const isRegister = historyModel.acceptedOptions?.includes('sessions');
  const orders: KeyOrder[] = [];
  let operationsLeft = OPERATIONS_MAX;
  for (const [key, operations] of keys) {
    if (operations.length > operationsLeft || (!isRegister && operations.length > COLLECTION_OPERATIONS_MAX)) continue;
    operationsLeft -= operations.length;
    const history = translateOperations(operations, historyModel);
    const result = search(history);
    const contradictsVerdict = (result === 'violation') !== failing.has(key);
    if (result === 'unknown' || contradictsVerdict) continue;
    const found = result === 'violation' ? findLongestOrder(history, search) : { ids: result, stuckAt: null };
    if (found !== null) orders.push({ key, stuckAt: found.stuckAt, ...replayOrder(model, history, found.ids) });
  }
  return orders;
}

function createBudgetedSearch(model: KeyModel): Search {
  let stepsLeft = TOTAL_SEARCH_STEPS_MAX;
  return (history) => {
    if (history.length === 0) return [];
    // Some models split a key further, such as a set by element. No single order is searched for then.
    if (stepsLeft <= 0 || (model.partition?.(history).length ?? 1) > 1) return 'unknown';
    const stepsMax = Math.min(stepsLeft, SEARCH_STEPS_MAX);
    const { outcome, partitions, statistics } = check(model, history, { stepsMax, explainMax: 0 });
    stepsLeft -= statistics.steps;
    const ids = partitions[0]?.linearization ?? [];
    return outcome !== 'pass' ? outcome : verify(model, history, ids) === null ? ids : 'unknown';
  };
}

/**
 * Finds by binary search the first return at which the history's prefix is not linearizable. This works because every
 * longer prefix then fails too.
 */
function findLongestOrder(
  history: KeyHistory,
  search: Search,
): { readonly ids: readonly number[]; readonly stuckAt: number } | null {
  const timeline = buildTimeline(history);
  // An event is an operation's position for a call, and the bitwise complement of that for a return.
  const returns = [...timeline.events.entries()].filter(([, event]) => event < 0);
  let ids: readonly number[] = [];
  let lastLinearizable = -1;
  let firstFailing = returns.length - 1;
  while (firstFailing - lastLinearizable > 1) {
    const middle = (lastLinearizable + firstFailing) >> 1;
    const found = search(listCalledBefore(timeline, returns[middle]?.[0] ?? 0));
    if (found === 'unknown') return null;
    if (found === 'violation') firstFailing = middle;
    else {
      lastLinearizable = middle;
      ids = found;
    }
  }
  const stuckAt = timeline.operations[~(returns[firstFailing]?.[1] ?? 0)]?.id;
  return stuckAt === undefined ? null : { ids, stuckAt };
}

function replayOrder(model: KeyModel, history: KeyHistory, ids: readonly number[]): Pick<KeyOrder, 'steps' | 'states'> {
  const byId = new Map(history.map((operation) => [operation.id, operation]));
  const formatState = (state: unknown): string => truncate(describeState(model, state), STATE_CHARACTERS_MAX);
  let state = model.init();
  const states = [formatState(state)];
  for (const id of ids) {
    state = model.step(state, byId.get(id)?.input, byId.get(id)?.output);
    states.push(formatState(state));
  }
  // Initial values are written by operations that precede all recorded ones, and have negative ids.
  const steps = ids.filter((id) => id >= 0);
  return { steps, states: states.slice(ids.length - steps.length) };
}
