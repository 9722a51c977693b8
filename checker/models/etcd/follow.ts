/**
 * Looks for a contradiction in an etcd history without a search, by following each key through the revisions with the
 * set of entries that it may hold. A write with a known revision (placed) changes these entries. A revision without a
 * known writer (free) adds what any candidate, a write of unknown revision, would leave. An answer removes the entries
 * that it contradicts.
 *
 * Keys are treated as independent, and a candidate may be used many times. That allows more than etcd does, so a key
 * without any possible entry is a violation. If there is none, the result guides order.ts.
 */

import { buildCandidates, createEntryNaming, type EntryNaming, type WriteCandidate } from './candidates.ts';
import { applyPlacedOperation } from './claims.ts';
import { type FreeRevision, KeyPossibilities } from './possibilities.ts';
import {
  type EtcdCall,
  type EtcdTimeline,
  type PlacedOperation,
  placeOperations,
  type RevisionContradiction,
  type RevisionPlacement,
} from './revisions.ts';
import type { EtcdRange } from './store.ts';

export interface RevisionAnalysis {
  readonly writers: RevisionPlacement['writers'];
  readonly free: ReadonlyMap<number, FreeRevision>;
  readonly nameOf: EntryNaming;
}

/** Null if time or memory ran out. */
export function followKeys(
  history: EtcdTimeline,
  isOutOfTime: () => boolean,
): RevisionAnalysis | RevisionContradiction | null {
  const revisions = placeOperations(history);
  if ('culprit' in revisions) return revisions;
  const { last, writers, readers, unplaced } = revisions;
  const reads = new Map<number, PlacedOperation[]>();
  for (const [revision, readersAtRevision] of readers)
    for (const reader of readersAtRevision) {
      // A range read may ask for an earlier revision. `failed` is null if it is unknown what the operation did.
      const readRevision =
        reader.failed === null ? revision : ((reader.call.input.value as EtcdRange).revision ?? revision);
      if (readRevision > revision)
        return {
          culprit: reader.call,
          summary: `succeeded, but the store was only at revision ${revision}`,
          others: [],
        };
      reads.getOrInsert(readRevision, []).push(reader);
    }
  // Without unplaced writes a key has one possibility, which needs no name.
  const nameOf = unplaced.length === 0 ? () => '' : createEntryNaming(history.operations);
  const waiting = buildCandidates(history.operations, unplaced, nameOf).reverse();
  const keys = new KeyPossibilities(nameOf);
  const free = new Map<number, FreeRevision>();
  let active: WriteCandidate[] = [];
  let availableWrites = 0;
  for (let revision = 1; revision <= last; revision++) {
    const writer = writers.get(revision);
    // Revision 1 is the empty store, which has no writer.
    if (writer === undefined && revision > 1) {
      for (let next = waiting.at(-1); next !== undefined && next.from <= revision; next = waiting.at(-1)) {
        availableWrites += next.calls.length;
        active.push(next);
        waiting.pop();
      }
      // Each free revision needs an unplaced write of its own.
      if (free.size >= availableWrites) return reportMissingWriter(history, revision);
      active = active.filter(({ to }) => to >= revision);
      const changed = (reads.get(revision) ?? []).flatMap(({ call }) => findRevokedKeys(call, keys));
      const eligible = active.filter((candidate) => changed.every((key) => candidate.keys.includes(key)));
      const widened = keys.widen(eligible, revision);
      if (widened === null) return null;
      free.set(revision, widened);
    }
    let contradiction = writer === undefined ? null : applyPlacedOperation(keys, writer, revision, revision - 1);
    for (const read of reads.get(revision) ?? [])
      contradiction ??= applyPlacedOperation(keys, read, revision, revision);
    if (contradiction !== null || isOutOfTime()) return contradiction;
  }
  keys.propagateBackwards(free);
  for (const [revision, { candidates }] of free)
    if (candidates.size === 0) return reportMissingWriter(history, revision);
  return { writers, free, nameOf };
}

/**
 * The keys that certainly hold the lease that this call revokes. Whoever wrote its revision must have changed them all.
 */
function findRevokedKeys({ input: { f, value } }: EtcdCall, keys: KeyPossibilities): string[] {
  if (f !== 'revoke' || !value) return [];
  return [...keys.keys()].filter((key) => keys.entriesOf(key).every((entry) => entry?.lease === value));
}

/** Blames the answer that is closest to a revision without a writer. */
function reportMissingWriter({ operations }: EtcdTimeline, revision: number): RevisionContradiction {
  const revisionOf = ({ output }: EtcdCall): number => output?.revision ?? 0;
  const culprit = operations
    .filter((call) => revisionOf(call) >= revision)
    .reduce((a, b) => (revisionOf(b) < revisionOf(a) ? b : a));
  return {
    culprit,
    summary: `was answered at revision ${revisionOf(culprit)}, but no request can have written revision ${revision}`,
    others: [],
  };
}
