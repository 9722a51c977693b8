/**
 * etcd's key-value API as its robustness tests record it. The revisions in the answers order nearly all operations, so
 * two direct methods come before the general search: one looks for a contradiction, the other builds an order. Neither
 * has to succeed.
 */

import { isRecord, type Json } from '../../../history/operation.ts';
import { revisionAnomaly } from '../../explain/etcd.ts';
import { type Model, VETTED } from '../../porcupine-ts/src/model.ts';
import { type Decision, decideFirst } from '../../porcupine-ts/src/search/decide.ts';
import { generalSearch } from '../../porcupine-ts/src/search/general.ts';
import { type HistoryModel, perKey, shortJson, wrongOperation } from '../history-model.ts';
import { ORDERED } from '../traits.ts';
import { followKeys } from './follow.ts';
import { orderOf } from './order.ts';
import type { History } from './revisions.ts';
import { type Answer, EMPTY, type Past, type Request, type State, step } from './store.ts';

function decide(history: History, isOver: () => boolean): Decision | null {
  const keys = followKeys(history, isOver);
  if (keys === null) return null;
  if ('culprit' in keys) return { outcome: 'violation', witness: null };
  const order = orderOf(history, keys, isOver);
  return order === null ? null : { outcome: 'pass', order };
}

/** Gives equal pasts the same number, so that the key of a state does not grow with the history. */
function pastNumbers(): (past: Past | null) => number {
  const known = new WeakMap<Past, number>();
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

function store(): Model<State, Request, Answer | null> {
  const numberOf = pastNumbers();
  const model: Model<State, Request, Answer | null> = {
    name: 'etcd',
    [VETTED]: true,
    init: () => EMPTY,
    step,
    key: (state) => JSON.stringify({ ...state, past: numberOf(state.past) }),
    observes: ({ f }) => f === 'range' || f === 'unchecked',
    specialised(history, relaxation) {
      if (relaxation !== undefined) return null;
      const otherwise = () => generalSearch(model, history);
      return decideFirst('order of revisions', history, (isOver) => decide(history, isOver), otherwise);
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
  traits: { ...ORDERED, holds: 'other', readBack: null },
  expectedForm: ({ result }) =>
    result === null || isAnswer(result) ? null : "an answer from a report of etcd's robustness tests",
  explainers: { byRevisions: revisionAnomaly },
  functions: {
    range: 'asks',
    transaction: 'tries',
    grant: 'other',
    revoke: 'other',
    compact: 'tries',
    unchecked: 'other',
  },
  initial: null,
  byKey: true,
  checked: () => perKey(store()),
  meaning(operation) {
    const { f, key, value, outcome, result } = operation;
    const parts = f === 'range' ? ['get', 'to'] : f === 'transaction' ? ['if', 'do', 'else'] : null;
    const isWrong =
      parts === null
        ? f === 'compact' && typeof value !== 'number'
        : !Object.keys(value ?? {}).some((name) => parts.includes(name));
    if (isWrong)
      throw wrongOperation(
        operation,
        `has the value ${shortJson(value)}`,
        "a request from a report of etcd's robustness tests",
      );
    return { input: { f, key, value }, output: outcome === 'ok' ? result : undefined };
  },
};
