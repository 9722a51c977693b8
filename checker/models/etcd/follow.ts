/**
 * Follows each key through the revisions, with all the entries that it may hold. A placed write changes them, a free
 * revision adds what any candidate would leave, and an answer removes those that it contradicts. Keys are treated as
 * independent, and a candidate may be used many times. That allows more than etcd does, so a key without any
 * possibility is a violation.
 */

import { pushToGroup } from '../../../history/lists.ts';
import { type Candidate, candidatesOf, type Naming, namingOf } from './candidates.ts';
import { applyPlaced } from './claims.ts';
import { type FreeRevision, Possibilities } from './possibilities.ts';
import {
  type Call,
  type Contradiction,
  type History,
  type Placed,
  placeOperations,
  type Revisions,
} from './revisions.ts';
import type { Range } from './store.ts';

export interface Followed {
  readonly writers: Revisions['writers'];
  readonly free: ReadonlyMap<number, FreeRevision>;
  readonly nameOf: Naming;
}

/** Null if time or memory ran out. */
export function followKeys(history: History, isOver: () => boolean): Followed | Contradiction | null {
  const revisions = placeOperations(history);
  if ('culprit' in revisions) return revisions;
  const { last, writers, readers, unplaced } = revisions;
  const reads = new Map<number, Placed[]>();
  for (const [revision, all] of readers)
    for (const one of all) {
      const asked = one.failed === null ? revision : ((one.call.input.value as Range).revision ?? revision);
      if (asked > revision)
        return { culprit: one.call, summary: `succeeded, but the store was only at revision ${revision}`, others: [] };
      pushToGroup(reads, asked, one);
    }
  // Without unplaced writes a key has one possibility, which needs no name.
  const nameOf = unplaced.length === 0 ? () => '' : namingOf(history.operations);
  const waiting = candidatesOf(history.operations, unplaced, nameOf).reverse();
  const keys = new Possibilities(nameOf);
  const free = new Map<number, FreeRevision>();
  let active: Candidate[] = [];
  let supply = 0;
  for (let revision = 1; revision <= last; revision++) {
    const writer = writers.get(revision);
    if (writer === undefined && revision > 1) {
      for (let next = waiting.at(-1); next !== undefined && next.from <= revision; next = waiting.at(-1)) {
        supply += next.calls.length;
        active.push(next);
        waiting.pop();
      }
      if (free.size >= supply) return unwritten(history, revision);
      active = active.filter(({ to }) => to >= revision);
      const changed = (reads.get(revision) ?? []).flatMap(({ call }) => revokedBy(call, keys));
      const able = active.filter((candidate) => changed.every((key) => candidate.keys.includes(key)));
      const widened = keys.widen(able, revision);
      if (widened === null) return null;
      free.set(revision, widened);
    }
    let found = writer === undefined ? null : applyPlaced(keys, writer, revision, revision - 1);
    for (const read of reads.get(revision) ?? []) found ??= applyPlaced(keys, read, revision, revision);
    if (found !== null || isOver()) return found;
  }
  keys.lookBack(free);
  for (const [revision, { candidates }] of free) if (candidates.size === 0) return unwritten(history, revision);
  return { writers, free, nameOf };
}

/**
 * The keys that certainly hold the lease that this call revokes. Whoever wrote its revision must have changed them all.
 */
function revokedBy({ input: { f, value } }: Call, keys: Possibilities): string[] {
  if (f !== 'revoke' || !value) return [];
  return [...keys.keys()].filter((key) => keys.entriesOf(key).every((entry) => entry?.lease === value));
}

/** Blames the answer that is closest to a revision without a writer. */
function unwritten({ operations }: History, revision: number): Contradiction {
  const of = ({ output }: Call): number => output?.revision ?? 0;
  const culprit = operations.filter((call) => of(call) >= revision).reduce((a, b) => (of(b) < of(a) ? b : a));
  return {
    culprit,
    summary: `was answered at revision ${of(culprit)}, but no request can have written revision ${revision}`,
    others: [],
  };
}
