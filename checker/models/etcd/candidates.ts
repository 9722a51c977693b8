/**
 * What the unplaced writes can do to each key. Writes that differ only in values that nobody read are one candidate.
 */

import { pushToGroup } from '../../../history/lists.ts';
import type { Json } from '../../../history/operation.ts';
import { type Call, nameOfValue, stepsOf, type Unplaced } from './revisions.ts';
import {
  afterPut,
  branchOf,
  type Entry,
  holds,
  isRange,
  keyWrittenBy,
  type Transaction,
  transactionOf,
} from './store.ts';

export interface Candidate {
  /** Interchangeable operations, in call order. */
  readonly calls: Call[];
  /** The span of revisions that the first of them may have made. */
  readonly from: number;
  readonly to: number;
  /** The keys that it may change. */
  readonly keys: readonly string[];
  /** The entries that it may leave at a key if it makes this revision, whatever the other keys hold. */
  outcomes(key: string, entry: Entry | undefined, revision: number): readonly (Entry | undefined)[];
}

/**
 * Names an entry by the parts that some answer or condition mentions. No operation can tell two entries with the same
 * name apart.
 */
export type Naming = (entry: Entry | undefined) => string;

export function namingOf(operations: readonly Call[]): Naming {
  const values = new Set<string>();
  const revisions = new Set<string>();
  const versioned = new Set<string>();
  const mention = (key: string, revision: number | undefined, version: number | null | undefined): void => {
    revisions.add(`${revision} ${key}`);
    if (version != null) versioned.add(key);
  };
  for (const { input, output } of operations) {
    for (const { key, revision, version } of transactionOf(input)?.if ?? []) mention(key, revision, version);
    for (const [key, value, revision, version] of output?.found?.flat() ?? []) {
      values.add(nameOfValue(key, value));
      mention(key, revision, version);
    }
  }
  return (entry) => {
    if (entry === undefined) return '';
    const { key, revision, version, lease } = entry;
    const value = nameOfValue(key, entry.value);
    return `${revisions.has(`${revision} ${key}`) && revision} ${versioned.has(key) && version} ${lease} ${values.has(value) && value}`;
  };
}

/** In order of `from`. */
export function candidatesOf(operations: readonly Call[], unplaced: readonly Unplaced[], nameOf: Naming): Candidate[] {
  const leased = new Map<Json, string[]>();
  for (const step of operations.flatMap(stepsOf)) if ('lease' in step) pushToGroup(leased, step.lease, step.put);
  const candidates = new Map<string | Call, Candidate>();
  for (const { call, from, to } of unplaced) {
    const { value } = call.input;
    const transaction = transactionOf(call.input);
    const writes = (failed: boolean) =>
      branchOf(transaction ?? {}, failed).flatMap((step): Json[] =>
        isRange(step) ? [] : 'put' in step ? [[step.put, nameOf(afterPut(step, undefined, 0))]] : [step.delete],
      );
    const effect =
      call.return === null ? JSON.stringify([transaction ? transaction.if : value, writes(false), writes(true)]) : call;
    const keys = transaction ? stepsOf(call).flatMap((step) => keyWrittenBy(step) ?? []) : leased.get(value);
    const outcomes: Candidate['outcomes'] = (key, entry, revision) =>
      transaction ? outcomesOf(transaction, key, entry, revision) : entry?.lease === value ? [undefined] : [];
    if (!candidates.has(effect)) candidates.set(effect, { calls: [], from, to, keys: [...new Set(keys)], outcomes });
    candidates.get(effect)?.calls.push(call);
  }
  return [...candidates.values()].sort((a, b) => a.from - b.from);
}

function outcomesOf(
  transaction: Transaction,
  key: string,
  entry: Entry | undefined,
  revision: number,
): (Entry | undefined)[] {
  const conditions = transaction.if ?? [];
  const mayHold = conditions.every((one) => one.key !== key || holds(one, entry));
  const mayFail = !mayHold || conditions.some((one) => one.key !== key);
  const after = (failed: boolean): (Entry | undefined)[] => {
    let entries = [entry];
    let isChanged = false;
    for (const step of branchOf(transaction, failed)) {
      if (keyWrittenBy(step) !== key) continue;
      isChanged ||= 'put' in step || entry !== undefined;
      if (!('put' in step)) entries = [undefined];
      // A put whose lease is gone is skipped.
      else entries = [...(step.lease == null ? [] : entries), ...entries.map((old) => afterPut(step, old, revision))];
    }
    return isChanged ? entries : [];
  };
  return [...(mayHold ? after(false) : []), ...(mayFail ? after(true) : [])];
}
