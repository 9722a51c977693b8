/**
 * The sequential specification of etcd, as a pure state machine: one store with revisions, range reads, conditional
 * transactions, leases and compaction. `step` checks an answer against a state and returns the next state.
 */

import type { Json } from '../../../history/operation.ts';
import { sameJson } from '../../../history/same-json.ts';

export interface EtcdEntry {
  readonly key: string;
  readonly value: Json;
  /** The revision of its last put. */
  readonly revision: number;
  readonly version: number;
  readonly lease: Json;
}

/** The entries that were overwritten or deleted, latest first. */
export interface PastEntry {
  readonly entry: EtcdEntry;
  readonly endedAt: number;
  readonly earlier: PastEntry | null;
}

export interface EtcdState {
  readonly revision: number;
  readonly compacted: number;
  /** Sorted by key. */
  readonly entries: readonly EtcdEntry[];
  readonly leases: readonly Json[];
  readonly past: PastEntry | null;
}

/** `compacted` starts at -1, because etcd accepts a compaction of revision 0. */
export const EMPTY_STATE: EtcdState = { revision: 1, compacted: -1, entries: [], leases: [], past: null };

export interface EtcdPut {
  readonly put: string;
  readonly value?: Json;
  readonly lease?: Json;
}

/** Reads the key `get`, or the keys from `get` up to but excluding `to`. As in etcd, a `to` of "\0" means no end. */
export interface EtcdRange {
  readonly get?: string;
  readonly to?: string;
  readonly limit?: number;
  readonly keysOnly?: boolean;
  /** Reads the store as it was at this revision. */
  readonly revision?: number;
}

export type EtcdStep = EtcdPut | { readonly delete: string } | EtcdRange;

export interface EtcdCondition {
  readonly key: string;
  readonly revision?: number;
  readonly version?: number;
}

export interface EtcdTransaction {
  readonly if?: readonly EtcdCondition[];
  readonly do?: readonly EtcdStep[];
  readonly else?: readonly EtcdStep[];
}

export interface EtcdRequest {
  readonly f: string;
  readonly value: Json;
}

export type EtcdRow = readonly [key: string, value: Json, revision: number, version?: number | null];

/** Older reports and stored operations lack some of the numbers. What is missing is not compared. */
export interface EtcdAnswer {
  readonly revision?: number | null;
  /** The transaction's conditions did not hold, so its `else` branch ran. */
  readonly failed?: boolean;
  /** These three have one item for each step. */
  readonly found?: readonly (readonly EtcdRow[])[];
  readonly counts?: readonly (number | null)[];
  readonly deleted?: readonly (number | null)[];
  readonly refused?: 'compacted' | 'future';
  /** The request took effect, but at most its revision is known. */
  readonly partial?: boolean;
}

export const isRange = (step: EtcdStep): step is EtcdRange => !('put' in step || 'delete' in step);

export const keyWrittenBy = (step: EtcdStep): string | null =>
  'put' in step ? step.put : 'delete' in step ? step.delete : null;

const byKey = (a: EtcdEntry, b: EtcdEntry): number => (a.key < b.key ? -1 : 1);

export const isInRange = ({ get = '', to }: EtcdRange, key: string): boolean =>
  to === undefined ? key === get : key >= get && (to === '\0' || key < to);

export const isConditionMet = ({ revision = 0, version }: EtcdCondition, entry: EtcdEntry | undefined): boolean =>
  version === undefined ? (entry?.revision ?? 0) === revision : entry?.version === version;

export const applyPut = ({ put, value, lease }: EtcdPut, old: EtcdEntry | undefined, revision: number): EtcdEntry => ({
  key: put,
  value: value ?? '',
  revision,
  version: (old?.version ?? 0) + 1,
  lease: lease ?? null,
});

export const matchesEntry = (
  [key, value, revision, version]: EtcdRow,
  entry: EtcdEntry | undefined,
  { keysOnly }: EtcdRange,
): boolean =>
  entry?.key === key &&
  entry.revision === revision &&
  entry.version === (version ?? entry.version) &&
  sameJson(value ?? '', keysOnly ? '' : entry.value);

/** Null for a request that has no steps of its own. */
export const transactionOf = ({ f, value }: EtcdRequest): EtcdTransaction | null =>
  f === 'range' ? { do: [value as EtcdRange] } : f === 'transaction' ? (value as EtcdTransaction) : null;

export const branchOf = (transaction: EtcdTransaction, failed = false): readonly EtcdStep[] =>
  (failed ? transaction.else : transaction.do) ?? [];

/** Whether the answer has the right rows and count for a step, given all entries in the step's range. */
function hasCorrectRows(
  { found, counts }: EtcdAnswer,
  stepIndex: number,
  range: EtcdRange,
  entries: readonly EtcdEntry[],
): boolean {
  const rows = found?.[stepIndex] ?? [];
  return (
    rows.length === Math.min(entries.length, range.limit ?? entries.length) &&
    rows.every((row, rowIndex) => matchesEntry(row, entries[rowIndex], range)) &&
    entries.length === (counts?.[stepIndex] ?? entries.length)
  );
}

function entriesAt({ entries, past }: EtcdState, revision: number): readonly EtcdEntry[] {
  const all = [...entries];
  for (let link = past; link !== null && link.endedAt > revision; link = link.earlier) all.push(link.entry);
  return all.filter((entry) => entry.revision <= revision).sort(byKey);
}

function applyTransaction(
  state: EtcdState,
  transaction: EtcdTransaction,
  answer: EtcdAnswer | null,
): EtcdState | undefined {
  let { entries, revision, past } = state;
  const entryOf = (key: string): EtcdEntry | undefined => entries.find((entry) => entry.key === key);
  const replace = (key: string, old: EtcdEntry | undefined, ...added: readonly EtcdEntry[]): void => {
    revision = state.revision + 1;
    entries = [...entries.filter((entry) => entry.key < key), ...added, ...entries.filter((entry) => entry.key > key)];
    if (old !== undefined) past = { entry: old, endedAt: revision, earlier: past };
  };
  const failed = !(transaction.if ?? []).every((condition) => isConditionMet(condition, entryOf(condition.key)));
  const steps = branchOf(transaction, failed);
  if (answer !== null && (failed !== (answer.failed ?? false) || (answer.found ?? steps).length !== steps.length))
    return undefined;
  for (const [stepIndex, step] of steps.entries()) {
    const old = isRange(step) ? undefined : entryOf('put' in step ? step.put : step.delete);
    // As in etcd's own model, a put with an unknown lease is skipped.
    if ('put' in step && (step.lease == null || state.leases.includes(step.lease)))
      replace(step.put, old, applyPut(step, old, state.revision + 1));
    const deleted = 'delete' in step && old !== undefined ? 1 : 0;
    if (deleted === 1 && old !== undefined) replace(old.key, old);
    if (answer === null) continue;
    const range = isRange(step) ? step : null;
    const visible = range === null ? [] : range.revision === undefined ? entries : entriesAt(state, range.revision);
    const read = visible.filter(({ key }) => isInRange(range ?? {}, key));
    if (deleted !== (answer.deleted?.[stepIndex] ?? deleted) || !hasCorrectRows(answer, stepIndex, range ?? {}, read))
      return undefined;
  }
  return revision === state.revision ? state : { ...state, entries, revision, past };
}

/** The lowest revision that must not be compacted for the request to succeed; null if it names no revision. */
export const oldestRevisionNeeded = ({ f, value }: EtcdRequest): number | null =>
  f === 'compact' ? Number(value) - 1 : f === 'range' ? ((value as EtcdRange).revision ?? null) : null;

function whyRefused(state: EtcdState, request: EtcdRequest): EtcdAnswer['refused'] {
  const oldest = oldestRevisionNeeded(request);
  if (oldest === null) return undefined;
  if (oldest < state.compacted) return 'compacted';
  return (request.f === 'compact' ? oldest + 1 : oldest) > state.revision ? 'future' : undefined;
}

function applyRequest(state: EtcdState, request: EtcdRequest, answer: EtcdAnswer | null): EtcdState | undefined {
  const { f, value } = request;
  const transaction = transactionOf(request);
  if (transaction !== null) return applyTransaction(state, transaction, answer);
  if (f === 'compact') return { ...state, compacted: Number(value) };
  if (f === 'grant' && value) return { ...state, leases: [...state.leases, value].sort() };
  if (f !== 'revoke' || !state.leases.includes(value)) return state;
  const deletes = state.entries.flatMap(({ key, lease }) => (lease === value ? { delete: key } : []));
  return applyTransaction({ ...state, leases: state.leases.filter((lease) => lease !== value) }, { do: deletes }, null);
}

/** The state after a request, which is the same object if nothing changed; undefined if the answer is wrong. */
export function step(state: EtcdState, request: EtcdRequest, answer: EtcdAnswer | null = null): EtcdState | undefined {
  const fullAnswer = answer?.partial ? null : answer;
  const refused = whyRefused(state, request);
  if (fullAnswer !== null && fullAnswer.refused !== refused) return undefined;
  const next = refused === undefined ? applyRequest(state, request, fullAnswer) : state;
  return next?.revision === (answer?.revision ?? next?.revision) ? next : undefined;
}
