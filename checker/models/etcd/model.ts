/**
 * The model of etcd's key-value API as its robustness tests record it. The revisions in the answers order nearly all
 * operations, so two fast but incomplete methods come before the general linearizability search: follow.ts looks for a
 * contradiction, and order.ts builds a linearization. The state machine is in store.ts.
 */

import { isRecord, type Json } from '../../../history/operation.ts';
import { findRevisionAnomaly } from '../../explain/etcd.ts';
import { type Model, VETTED } from '../../porcupine-ts/src/model.ts';
import { type Decision, decideFirst } from '../../porcupine-ts/src/search/decide.ts';
import { createGeneralSearch } from '../../porcupine-ts/src/search/general.ts';
import { createOperationError, type HistoryModel, partitionByKey, shortJson } from '../history-model.ts';
import { ARGUMENT_AND_ANSWER } from '../judged-parts.ts';
import { TOTAL_ORDER_TRAITS } from '../traits.ts';
import { followKeys } from './follow.ts';
import { findLinearization } from './order.ts';
import type { EtcdTimeline } from './revisions.ts';
import { EMPTY_STATE, type EtcdAnswer, type EtcdRequest, type EtcdState, type PastEntry, step } from './store.ts';

function decideByRevisions(history: EtcdTimeline, isOutOfTime: () => boolean): Decision | null {
  const analysis = followKeys(history, isOutOfTime);
  if (analysis === null) return null;
  if ('culprit' in analysis) return { outcome: 'violation', witness: null };
  const order = findLinearization(history, analysis, isOutOfTime);
  return order === null ? null : { outcome: 'pass', order };
}

/**
 * Gives equal lists of overwritten entries the same number, so that the key of a state does not grow with the history.
 */
function createPastInterner(): (past: PastEntry | null) => number {
  const known = new WeakMap<PastEntry, number>();
  const numbers = new Map<string, number>();
  return function numberOf(past): number {
    if (past === null) return 0;
    if (!known.has(past)) {
      const text = JSON.stringify({ ...past, earlier: numberOf(past.earlier) });
      if (!numbers.has(text)) numbers.set(text, numbers.size + 1);
      known.set(past, numbers.get(text) ?? 0);
    }
    return known.get(past) ?? 0;
  };
}

function createEtcdStateMachine(): Model<EtcdState, EtcdRequest, EtcdAnswer | null> {
  const numberOf = createPastInterner();
  const model: Model<EtcdState, EtcdRequest, EtcdAnswer | null> = {
    name: 'etcd',
    // A built-in model needs none of the runtime checks that guard a user's.
    [VETTED]: true,
    init: () => EMPTY_STATE,
    step,
    key: (state) => JSON.stringify({ ...state, past: numberOf(state.past) }),
    observes: ({ f }) => f === 'range' || f === 'unchecked',
    specialised(history, relaxation) {
      // The fast methods assume the unmodified history, from an empty store. Null selects the general search.
      if (relaxation !== undefined) return null;
      const fallback = () => createGeneralSearch(model, history);
      return decideFirst(
        'order of revisions',
        history,
        (isOutOfTime) => decideByRevisions(history, isOutOfTime),
        fallback,
      );
    },
    describeState: ({ revision, entries }) =>
      `revision ${revision}, ${shortJson(Object.fromEntries(entries.map(({ key, value }) => [key, value])))}`,
  };
  return model;
}

function isAnswer(result: Json): boolean {
  if (!isRecord(result)) return false;
  const found = result.found ?? [];
  return Array.isArray(found) && found.every((rows) => Array.isArray(rows) && rows.every(Array.isArray));
}

export const etcdModel: HistoryModel = {
  name: 'etcd',
  summary:
    'an etcd that starts empty, with its revisions, range reads, conditional transactions, leases and compaction',
  conventions: "the files client-N/operations.json of etcd's robustness tests, with --join",
  traits: { ...TOTAL_ORDER_TRAITS, holds: 'other', readBack: null },
  reads: {
    range: ARGUMENT_AND_ANSWER,
    transaction: ARGUMENT_AND_ANSWER,
    grant: ARGUMENT_AND_ANSWER,
    revoke: ARGUMENT_AND_ANSWER,
    compact: ARGUMENT_AND_ANSWER,
  },
  expectedForm: ({ result }) =>
    result === null || isAnswer(result) ? null : "an answer from a report of etcd's robustness tests",
  explainers: { byRevisions: findRevisionAnomaly },
  functions: {
    // Roles: 'asks' looks up its argument, and 'tries' changes the state only if it can.
    range: 'asks',
    transaction: 'tries',
    grant: 'other',
    revoke: 'other',
    compact: 'tries',
    unchecked: 'other',
  },
  initial: null,
  byKey: true,
  createStateMachine: () => partitionByKey(createEtcdStateMachine()),
  translate(operation) {
    const { f, key, value, outcome, result } = operation;
    const requestFields = f === 'range' ? ['get', 'to'] : f === 'transaction' ? ['if', 'do', 'else'] : null;
    const isInvalid =
      requestFields === null
        ? f === 'compact' && typeof value !== 'number'
        : !Object.keys(value ?? {}).some((name) => requestFields.includes(name));
    if (isInvalid)
      throw createOperationError(
        operation,
        `has the value ${shortJson(value)}`,
        "a request from a report of etcd's robustness tests",
      );
    return { input: { f, key, value }, output: outcome === 'ok' ? result : undefined };
  },
};
