/**
 * The first step in checking an etcd history: places operations, that is, assigns each the revision at which it ran.
 * Every revision after the first has exactly one writer, and an answer names the revision that it saw or made. A
 * timed-out write is placed too, if a read shows a value that no other request puts. The revisions that remain are
 * free: each was made by one of the unplaced writes. follow.ts continues from here.
 */

import type { Json } from '../../../history/operation.ts';
import type { CheckOperation } from '../../porcupine-ts/src/operation.ts';
import type { Timeline } from '../../porcupine-ts/src/timeline.ts';
import { toCanonicalJson } from '../../porcupine-ts/src/value.ts';
import { indexLeases, type LeaseIndex } from './leases.ts';
import {
  branchOf,
  type EtcdAnswer,
  type EtcdRequest,
  type EtcdStep,
  type EtcdTransaction,
  isRange,
  oldestRevisionNeeded,
  transactionOf,
} from './store.ts';

export type EtcdTimeline = Timeline<EtcdRequest, EtcdAnswer | null>;
export type EtcdCall = CheckOperation<EtcdRequest, EtcdAnswer | null>;

export interface RevisionContradiction {
  readonly culprit: EtcdCall;
  /** Completes a sentence whose subject is the culprit. */
  readonly summary: string;
  /** The operations that it contradicts. */
  readonly others: readonly EtcdCall[];
}

/** An operation that ran at a known revision. */
export interface PlacedOperation {
  readonly call: EtcdCall;
  /** Whether the transaction's conditions failed, so that its `else` branch ran; null if its effect is unknown. */
  readonly failed: boolean | null;
  /** The read that placed it, if its own answer did not. */
  readonly shownBy?: EtcdCall;
}

/** An operation that may have made one of the free revisions in a span. */
export interface UnplacedWrite {
  readonly call: EtcdCall;
  readonly from: number;
  readonly to: number;
}

export interface RevisionPlacement {
  readonly last: number;
  readonly writers: ReadonlyMap<number, PlacedOperation>;
  /** The other operations whose answers name a revision. */
  readonly readers: ReadonlyMap<number, readonly PlacedOperation[]>;
  /** In call order. */
  readonly unplaced: readonly UnplacedWrite[];
}

export const stepsOf = ({ input }: EtcdCall): readonly EtcdStep[] => {
  const transaction = transactionOf(input) ?? {};
  return [...branchOf(transaction), ...branchOf(transaction, true)];
};

export const nameOfValue = (key: string, value: Json | undefined): string => toCanonicalJson([key, value ?? '']);

const revisionOf = (call: EtcdCall | undefined): number => call?.output?.revision ?? 1;

export function placeOperations(history: EtcdTimeline): RevisionPlacement | RevisionContradiction {
  const { operations, events } = history;
  const writers = new Map<number, PlacedOperation>();
  const readers = new Map<number, PlacedOperation[]>();
  const unplaced: UnplacedWrite[] = [];
  const leases = indexLeases(operations);
  // Of the operations that have returned, those with the highest revision and the highest compaction.
  let latest: EtcdCall | undefined;
  let compaction: EtcdCall | undefined;
  for (const event of events) {
    // An event is an operation's index for its call, and the bitwise complement of the index for its return.
    const call = operations[event < 0 ? ~event : event] as EtcdCall;
    const { input, output } = call;
    // A `partial` answer gives at most the revision of its request.
    const hasSucceeded = output != null && !output.partial && output.refused === undefined;
    const compacted = Number(compaction?.input.value ?? -1);
    if (event < 0) {
      if (revisionOf(call) > revisionOf(latest)) latest = call;
      if (hasSucceeded && input.f === 'compact' && Number(input.value) > compacted) compaction = call;
      continue;
    }
    if (hasSucceeded && compaction !== undefined && (oldestRevisionNeeded(input) ?? compacted) < compacted)
      return {
        culprit: call,
        summary: `succeeded, but revision ${compacted} was already compacted`,
        others: [compaction],
      };
    const revision = output?.revision ?? null;
    const transaction = hasSucceeded && revision !== null ? transactionOf(input) : null;
    const madeRevision = transaction === null ? null : hasMadeRevision(call, transaction, leases);
    const mayWrite = madeRevision === null && (input.f === 'revoke' || !stepsOf(call).every(isRange));
    const revisionAtCall = revisionOf(latest);
    if (mayWrite)
      unplaced.push({
        call,
        from: Math.max(revisionAtCall + 1, revision ?? 0),
        to: revision ?? lastPossibleRevisionOf(call, leases),
      });
    if (revision === null) continue;
    const claim = `${madeRevision ? 'reported a change' : 'was answered'} at revision ${revision}`;
    // No answer may name a revision below the one at its call, and a write must name a higher one.
    if (revision < revisionAtCall + Number(madeRevision))
      return {
        culprit: call,
        summary: `${claim}, but the store had reached revision ${revisionAtCall} before it began`,
        others: latest ? [latest] : [],
      };
    const placed = { call, failed: madeRevision === null ? null : (output?.failed ?? false) };
    const rival = madeRevision ? writers.get(revision) : undefined;
    if (rival !== undefined)
      return { culprit: call, summary: `${claim}, and so did another request`, others: [rival.call] };
    if (madeRevision) writers.set(revision, placed);
    else readers.getOrInsert(revision, []).push(placed);
  }
  return { last: revisionOf(latest), writers, readers, unplaced: placeByValues(operations, unplaced, writers) };
}

/** Whether an answered transaction made a revision; null if its answer does not tell all that it changed. */
function hasMadeRevision(call: EtcdCall, transaction: EtcdTransaction, leases: LeaseIndex): boolean | null {
  const steps = branchOf(transaction, call.output?.failed);
  if (steps.some((step) => 'put' in step && step.lease != null && !leases.existedDuring(step.lease, call))) return null;
  if (steps.some((step) => 'put' in step)) return true;
  const deleted = steps.flatMap((step, at) => ('delete' in step ? [call.output?.deleted?.[at] ?? null] : []));
  return deleted.includes(1) || (deleted.includes(null) ? null : false);
}

/** A put with a lease cannot take effect after the lease has ended. */
function lastPossibleRevisionOf(call: EtcdCall, leases: LeaseIndex): number {
  const [step, another] = stepsOf(call);
  return leases.endOf(step !== undefined && another === undefined && 'put' in step ? (step.lease ?? null) : null);
}

/** Adds to `writers` the writes whose revision a read has shown. Returns the others. */
function placeByValues(
  operations: readonly EtcdCall[],
  unplaced: UnplacedWrite[],
  writers: Map<number, PlacedOperation>,
): UnplacedWrite[] {
  if (unplaced.length === 0) return unplaced;
  const putCounts = new Map<string, number>();
  const observed = new Map<string, { readonly revision: number; readonly by: EtcdCall }>();
  for (const call of operations) {
    for (const step of stepsOf(call)) {
      const name = 'put' in step ? nameOfValue(step.put, step.value) : null;
      if (name !== null) putCounts.set(name, (putCounts.get(name) ?? 0) + 1);
    }
    for (const [key, value, revision] of call.output?.found?.flat() ?? []) {
      // A read of keys only has no values.
      const name = value && revision <= revisionOf(call) ? nameOfValue(key, value) : null;
      if (name !== null && !observed.has(name)) observed.set(name, { revision, by: call });
    }
  }
  return unplaced.filter(({ call, from, to }) => {
    for (const failed of [false, true]) {
      const steps = branchOf(transactionOf(call.input) ?? {}, failed);
      // A second put with a lease may have been skipped.
      if (steps.length > 1 && steps.some((step) => 'lease' in step)) continue;
      for (const step of steps) {
        const name = 'put' in step ? nameOfValue(step.put, step.value) : '';
        const { revision = 0, by } = observed.get(name) ?? {};
        if (by === undefined || putCounts.get(name) !== 1 || revision < from || revision > to || writers.has(revision))
          continue;
        writers.set(revision, { call, failed, shownBy: by });
        return false;
      }
    }
    return true;
  });
}
