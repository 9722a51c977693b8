/** etcd's key-value API as its robustness tests record it: one store with revisions, range reads, conditional transactions and leases. */

import type { Json } from '../../history/operation.ts';
import { sameJson } from '../../history/same-json.ts';
import type { Model } from '../porcupine-ts/src/model.ts';
import { type HistoryModel, perKey, shortJson, wrongOperation } from './history-model.ts';

interface Entry {
  readonly key: string;
  readonly value: Json;
  readonly revision: number;
  readonly version: number;
  readonly lease: Json;
}

interface State {
  readonly revision: number;
  /** Sorted by key. */
  readonly entries: readonly Entry[];
  readonly leases: readonly Json[];
}

type Step =
  | { readonly put: string; readonly value?: Json; readonly lease?: Json }
  | { readonly delete: string }
  | { readonly get?: string; readonly to?: string; readonly limit?: number };

interface Transaction {
  readonly if?: readonly { readonly key: string; readonly revision?: number; readonly version?: number }[];
  readonly do?: readonly Step[];
  readonly else?: readonly Step[];
}

interface Answer {
  readonly revision?: number;
  readonly failed?: boolean;
  /** For each step, the entries that it read. */
  readonly found?: readonly Json[];
}

function transact(state: State, transaction: Transaction, answer: Answer | null): State | undefined {
  let { entries, revision } = state;
  const entryOf = (key: string): Entry | undefined => entries.find((entry) => entry.key === key);
  const failed = (transaction.if ?? []).some(({ key, version, revision: expected = 0 }) =>
    version === undefined ? (entryOf(key)?.revision ?? 0) !== expected : entryOf(key)?.version !== version,
  );
  for (const [at, step] of ((failed ? transaction.else : transaction.do) ?? []).entries()) {
    if ('put' in step) {
      const { put: key, value = '', lease = null } = step;
      if (lease !== null && !state.leases.includes(lease)) continue;
      revision = state.revision + 1;
      const entry = { key, value, revision, version: (entryOf(key)?.version ?? 0) + 1, lease };
      entries = [...entries.filter((one) => one.key < key), entry, ...entries.filter((one) => one.key > key)];
    } else if ('delete' in step) {
      if (entryOf(step.delete) !== undefined) revision = state.revision + 1;
      entries = entries.filter(({ key }) => key !== step.delete);
    } else if (answer !== null) {
      const { get = '', to, limit } = step;
      const read = entries.filter(({ key }) =>
        to === undefined ? key === get : key >= get && (to === '\0' || key < to),
      );
      if (
        !sameJson(
          read.slice(0, limit).map((one) => [one.key, one.value, one.revision]),
          answer.found?.[at] ?? [],
        )
      )
        return undefined;
    }
  }
  if (answer !== null && (failed !== (answer.failed ?? false) || revision !== (answer.revision ?? revision)))
    return undefined;
  return { ...state, entries, revision };
}

const store: Model<State, { readonly f: string; readonly value: Json }, Answer | null> = {
  name: 'etcd',
  init: () => ({ revision: 1, entries: [], leases: [] }),
  step(state, { f, value }, answer = null) {
    if (f === 'range') return transact(state, { do: [value as Step] }, answer);
    if (f === 'transaction') return transact(state, value as Transaction, answer);
    if (f === 'grant') return value ? { ...state, leases: [...state.leases, value].sort() } : state;
    if (f !== 'revoke') return state;
    const deletes = state.entries.flatMap(({ key, lease }) => (lease === value ? { delete: key } : []));
    return transact({ ...state, leases: state.leases.filter((lease) => lease !== value) }, { do: deletes }, answer);
  },
  key: (state) => JSON.stringify(state),
  observes: ({ f }) => f === 'range' || f === 'unchecked',
  describeState: ({ revision, entries }) =>
    `revision ${revision}, ${shortJson(Object.fromEntries(entries.map(({ key, value }) => [key, value])))}`,
};

export const etcdModel: HistoryModel = {
  name: 'etcd',
  summary: 'an etcd that starts empty, with its revisions, range reads, conditional transactions and leases',
  conventions: "the files client-N/operations.json of etcd's robustness tests, with --join",
  functions: { range: 'asks', transaction: 'tries', grant: 'other', revoke: 'other', unchecked: 'other' },
  initial: null,
  byKey: true,
  checked: () => perKey(store),
  meaning(operation) {
    const { f, key, value, outcome, result } = operation;
    const parts = f === 'range' ? ['get', 'to'] : f === 'transaction' ? ['if', 'do', 'else'] : null;
    if (parts !== null && !Object.keys(value ?? {}).some((name) => parts.includes(name)))
      throw wrongOperation(
        operation,
        `has the value ${shortJson(value)}`,
        "a request from a report of etcd's robustness tests",
      );
    return { input: { f, key, value }, output: outcome === 'ok' ? result : undefined };
  },
};
