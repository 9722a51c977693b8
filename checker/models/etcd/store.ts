/** What etcd may answer: one store with revisions, range reads, conditional transactions, leases and compaction. */

import type { Json } from '../../../history/operation.ts';
import { sameJson } from '../../../history/same-json.ts';

export interface Entry {
  readonly key: string;
  readonly value: Json;
  /** The revision of its last put. */
  readonly revision: number;
  readonly version: number;
  readonly lease: Json;
}

/** The entries that were overwritten or deleted, latest first. */
export interface Past {
  readonly entry: Entry;
  readonly endedAt: number;
  readonly earlier: Past | null;
}

export interface State {
  readonly revision: number;
  readonly compacted: number;
  /** Sorted by key. */
  readonly entries: readonly Entry[];
  readonly leases: readonly Json[];
  readonly past: Past | null;
}

/** etcd accepts a compaction of revision 0. */
export const EMPTY: State = { revision: 1, compacted: -1, entries: [], leases: [], past: null };

export interface Put {
  readonly put: string;
  readonly value?: Json;
  readonly lease?: Json;
}

export interface Range {
  readonly get?: string;
  readonly to?: string;
  readonly limit?: number;
  readonly keysOnly?: boolean;
  /** Reads the store as it was at this revision. */
  readonly revision?: number;
}

export type Step = Put | { readonly delete: string } | Range;

export interface Condition {
  readonly key: string;
  readonly revision?: number;
  readonly version?: number;
}

export interface Transaction {
  readonly if?: readonly Condition[];
  readonly do?: readonly Step[];
  readonly else?: readonly Step[];
}

export interface Request {
  readonly f: string;
  readonly value: Json;
}

export type Row = readonly [key: string, value: Json, revision: number, version?: number | null];

/** Older reports and stored operations lack some of the numbers. What is missing is not compared. */
export interface Answer {
  readonly revision?: number | null;
  readonly failed?: boolean;
  /** These three have one item for each step. */
  readonly found?: readonly (readonly Row[])[];
  readonly counts?: readonly (number | null)[];
  readonly deleted?: readonly (number | null)[];
  readonly refused?: 'compacted' | 'future';
  /** The request took effect, but at most its revision is known. */
  readonly partial?: boolean;
}

export const isRange = (step: Step): step is Range => !('put' in step || 'delete' in step);

export const keyWrittenBy = (step: Step): string | null =>
  'put' in step ? step.put : 'delete' in step ? step.delete : null;

const byKey = (a: Entry, b: Entry): number => (a.key < b.key ? -1 : 1);

export const covers = ({ get = '', to }: Range, key: string): boolean =>
  to === undefined ? key === get : key >= get && (to === '\0' || key < to);

export const holds = ({ revision = 0, version }: Condition, entry: Entry | undefined): boolean =>
  version === undefined ? (entry?.revision ?? 0) === revision : entry?.version === version;

export const afterPut = ({ put, value, lease }: Put, old: Entry | undefined, revision: number): Entry => ({
  key: put,
  value: value ?? '',
  revision,
  version: (old?.version ?? 0) + 1,
  lease: lease ?? null,
});

export const shows = ([key, value, revision, version]: Row, entry: Entry | undefined, { keysOnly }: Range): boolean =>
  entry?.key === key &&
  entry.revision === revision &&
  entry.version === (version ?? entry.version) &&
  sameJson(value ?? '', keysOnly ? '' : entry.value);

/** Null for a request that has no steps of its own. */
export const transactionOf = ({ f, value }: Request): Transaction | null =>
  f === 'range' ? { do: [value as Range] } : f === 'transaction' ? (value as Transaction) : null;

export const branchOf = (transaction: Transaction, failed = false): readonly Step[] =>
  (failed ? transaction.else : transaction.do) ?? [];

/** Whether the answer has the right rows and count for a step, given all entries in the step's range. */
function listsRightly({ found, counts }: Answer, at: number, range: Range, entries: readonly Entry[]): boolean {
  const rows = found?.[at] ?? [];
  return (
    rows.length === Math.min(entries.length, range.limit ?? entries.length) &&
    rows.every((row, place) => shows(row, entries[place], range)) &&
    entries.length === (counts?.[at] ?? entries.length)
  );
}

function entriesAt({ entries, past }: State, revision: number): readonly Entry[] {
  const all = [...entries];
  for (let one = past; one !== null && one.endedAt > revision; one = one.earlier) all.push(one.entry);
  return all.filter((entry) => entry.revision <= revision).sort(byKey);
}

function transact(state: State, transaction: Transaction, answer: Answer | null): State | undefined {
  let { entries, revision, past } = state;
  const entryOf = (key: string): Entry | undefined => entries.find((entry) => entry.key === key);
  const replace = (key: string, old: Entry | undefined, ...added: readonly Entry[]): void => {
    revision = state.revision + 1;
    entries = [...entries.filter((one) => one.key < key), ...added, ...entries.filter((one) => one.key > key)];
    if (old !== undefined) past = { entry: old, endedAt: revision, earlier: past };
  };
  const failed = !(transaction.if ?? []).every((condition) => holds(condition, entryOf(condition.key)));
  const steps = branchOf(transaction, failed);
  if (answer !== null && (failed !== (answer.failed ?? false) || (answer.found ?? steps).length !== steps.length))
    return undefined;
  for (const [at, step] of steps.entries()) {
    const old = isRange(step) ? undefined : entryOf('put' in step ? step.put : step.delete);
    // As in etcd's own model, a put with an unknown lease is skipped.
    if ('put' in step && (step.lease == null || state.leases.includes(step.lease)))
      replace(step.put, old, afterPut(step, old, state.revision + 1));
    const deleted = 'delete' in step && old !== undefined ? 1 : 0;
    if (deleted === 1 && old !== undefined) replace(old.key, old);
    if (answer === null) continue;
    const range = isRange(step) ? step : null;
    const visible = range === null ? [] : range.revision === undefined ? entries : entriesAt(state, range.revision);
    const read = visible.filter(({ key }) => covers(range ?? {}, key));
    if (deleted !== (answer.deleted?.[at] ?? deleted) || !listsRightly(answer, at, range ?? {}, read)) return undefined;
  }
  return revision === state.revision ? state : { ...state, entries, revision, past };
}

/** The lowest revision that must not be compacted for the request to succeed; null if it names no revision. */
export const oldestNeeded = ({ f, value }: Request): number | null =>
  f === 'compact' ? Number(value) - 1 : f === 'range' ? ((value as Range).revision ?? null) : null;

function refusalOf(state: State, request: Request): Answer['refused'] {
  const oldest = oldestNeeded(request);
  if (oldest === null) return undefined;
  if (oldest < state.compacted) return 'compacted';
  return (request.f === 'compact' ? oldest + 1 : oldest) > state.revision ? 'future' : undefined;
}

function carryOut(state: State, request: Request, answer: Answer | null): State | undefined {
  const { f, value } = request;
  const transaction = transactionOf(request);
  if (transaction !== null) return transact(state, transaction, answer);
  if (f === 'compact') return { ...state, compacted: Number(value) };
  if (f === 'grant' && value) return { ...state, leases: [...state.leases, value].sort() };
  if (f !== 'revoke' || !state.leases.includes(value)) return state;
  const deletes = state.entries.flatMap(({ key, lease }) => (lease === value ? { delete: key } : []));
  return transact({ ...state, leases: state.leases.filter((lease) => lease !== value) }, { do: deletes }, null);
}

/** The state after a request, which is the same object if nothing changed; undefined if the answer is wrong. */
export function step(state: State, request: Request, answer: Answer | null = null): State | undefined {
  const whole = answer?.partial ? null : answer;
  const refused = refusalOf(state, request);
  if (whole !== null && whole.refused !== refused) return undefined;
  const next = refused === undefined ? carryOut(state, request, whole) : state;
  return next?.revision === (answer?.revision ?? next?.revision) ? next : undefined;
}
