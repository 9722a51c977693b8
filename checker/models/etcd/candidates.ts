/**
 * Groups etcd's unplaced writes, those whose revision is unknown (mostly timeouts), into candidates, and computes what
 * each may do to a key. follow.ts uses them to fill the revisions that have no known writer. Writes that differ only in
 * values that nobody read are one candidate, which keeps the number of possibilities small.
 */

import type { Json } from '../../../history/operation.ts';
import { type EtcdCall, nameOfValue, stepsOf, type UnplacedWrite } from './revisions.ts';
import {
  applyPut,
  branchOf,
  type EtcdEntry,
  type EtcdTransaction,
  isConditionMet,
  isRange,
  keyWrittenBy,
  transactionOf,
} from './store.ts';

export interface WriteCandidate {
  /** Interchangeable operations, in call order. */
  readonly calls: EtcdCall[];
  /** The span of revisions that the first of them may have made. */
  readonly from: number;
  readonly to: number;
  /** The keys that it may change. */
  readonly keys: readonly string[];
  /** The entries that it may leave at a key if it makes this revision, whatever the other keys hold. */
  outcomes(key: string, entry: EtcdEntry | undefined, revision: number): readonly (EtcdEntry | undefined)[];
}

/**
 * Maps a key's entry to the name of its equivalence class. The name omits a value, revision or version that no answer
 * or condition in the history mentions. For example, two entries that differ only in values that nobody read get the
 * same name.
 */
export type EntryNaming = (entry: EtcdEntry | undefined) => string;

export function createEntryNaming(operations: readonly EtcdCall[]): EntryNaming {
  const values = new Set<string>();
  const revisions = new Set<string>();
  const versionedKeys = new Set<string>();
  const recordMention = (key: string, revision: number | undefined, version: number | null | undefined): void => {
    revisions.add(`${revision} ${key}`);
    if (version != null) versionedKeys.add(key);
  };
  for (const { input, output } of operations) {
    for (const { key, revision, version } of transactionOf(input)?.if ?? []) recordMention(key, revision, version);
    for (const [key, value, revision, version] of output?.found?.flat() ?? []) {
      values.add(nameOfValue(key, value));
      recordMention(key, revision, version);
    }
  }
  return (entry) => {
    if (entry === undefined) return '';
    const { key, revision, version, lease } = entry;
    const value = nameOfValue(key, entry.value);
    return `${revisions.has(`${revision} ${key}`) && revision} ${versionedKeys.has(key) && version} ${lease} ${values.has(value) && value}`;
  };
}

/** Returns the candidates sorted by `from`. */
export function buildCandidates(
  operations: readonly EtcdCall[],
  unplaced: readonly UnplacedWrite[],
  nameOf: EntryNaming,
): WriteCandidate[] {
  const keysByLease = new Map<Json, string[]>();
  for (const step of operations.flatMap(stepsOf))
    if ('lease' in step) keysByLease.getOrInsert(step.lease, []).push(step.put);
  const candidates = new Map<string | EtcdCall, WriteCandidate>();
  for (const { call, from, to } of unplaced) {
    const { value } = call.input;
    const transaction = transactionOf(call.input);
    const writesOfBranch = (isElseBranch: boolean) =>
      branchOf(transaction ?? {}, isElseBranch).flatMap((step): Json[] =>
        isRange(step) ? [] : 'put' in step ? [[step.put, nameOf(applyPut(step, undefined, 0))]] : [step.delete],
      );
    // Timed-out writes with equal conditions and equivalent writes share a candidate. An answered one stands alone.
    const groupKey =
      call.return === null
        ? JSON.stringify([transaction ? transaction.if : value, writesOfBranch(false), writesOfBranch(true)])
        : call;
    // A write that is no transaction revokes the lease `value`, which deletes that lease's keys.
    const keys = transaction ? stepsOf(call).flatMap((step) => keyWrittenBy(step) ?? []) : keysByLease.get(value);
    const outcomes: WriteCandidate['outcomes'] = (key, entry, revision) =>
      transaction ? listOutcomes(transaction, key, entry, revision) : entry?.lease === value ? [undefined] : [];
    if (!candidates.has(groupKey))
      candidates.set(groupKey, { calls: [], from, to, keys: [...new Set(keys)], outcomes });
    candidates.get(groupKey)?.calls.push(call);
  }
  return [...candidates.values()].sort((a, b) => a.from - b.from);
}

/** The entries to which the transaction may change this key. A condition on another key may go either way. */
function listOutcomes(
  transaction: EtcdTransaction,
  key: string,
  entry: EtcdEntry | undefined,
  revision: number,
): (EtcdEntry | undefined)[] {
  const conditions = transaction.if ?? [];
  const mayHold = conditions.every((condition) => condition.key !== key || isConditionMet(condition, entry));
  const mayFail = !mayHold || conditions.some((condition) => condition.key !== key);
  const applyBranch = (isElseBranch: boolean): (EtcdEntry | undefined)[] => {
    let entries = [entry];
    let isChanged = false;
    for (const step of branchOf(transaction, isElseBranch)) {
      if (keyWrittenBy(step) !== key) continue;
      isChanged ||= 'put' in step || entry !== undefined;
      if (!('put' in step)) entries = [undefined];
      // A put whose lease is gone is skipped.
      else entries = [...(step.lease == null ? [] : entries), ...entries.map((old) => applyPut(step, old, revision))];
    }
    return isChanged ? entries : [];
  };
  return [...(mayHold ? applyBranch(false) : []), ...(mayFail ? applyBranch(true) : [])];
}
