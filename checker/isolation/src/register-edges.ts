/** The edges between transactions that read and write registers. */

import { type Core, partOf } from './core.ts';
import { Edges, RW, WR, WW } from './edges.ts';
import type { TransactionHistory } from './history.ts';
import { push } from './lists.ts';
import { INITIAL, type RegisterVersions } from './register-versions.ts';
import { addTimeEdges } from './time-edges.ts';
import { NODES_MAX, type OpenPair } from './version-search.ts';
import type { Writes } from './writes.ts';

/** Builds all edges, assuming that each register's versions have the given order. */
export const orderedEdges = (
  history: TransactionHistory,
  { owner }: Writes,
  { isCommitted, reads, strayReads }: RegisterVersions,
  order: readonly Int32Array[],
): Edges => {
  const edges = new Edges(history.size);
  addTimeEdges(edges, history, isCommitted);
  const next = new Int32Array(owner.length).fill(-1);
  for (const versions of order)
    for (let at = 1; at < versions.length; at++) {
      edges.add(owner[versions[at - 1]!]!, owner[versions[at]!]!, WW);
      next[versions[at - 1]!] = versions[at]!;
    }
  for (const { transaction, version } of strayReads)
    if (version !== INITIAL) edges.add(owner[version]!, transaction, WR);
  for (const { transaction, key, version } of reads) {
    if (version !== INITIAL) edges.add(owner[version]!, transaction, WR);
    const overwritten = version === INITIAL ? (order[key]![0] ?? -1) : next[version]!;
    if (overwritten >= 0 && owner[overwritten] !== transaction) edges.add(transaction, owner[overwritten]!, RW);
  }
  return edges;
};

export interface RegisterProblem extends Core {
  readonly pairs: readonly OpenPair[];
}

/** Searching more pairs of writes than this would take too long. */
const PAIRS_MAX = 300_000;

/** Whether the problem is small enough to search. */
export const isSmall = (
  { owner }: Writes,
  { versions }: RegisterVersions,
  transactions: number,
  isMember: Uint8Array,
): boolean => {
  let pairs = 0;
  for (const all of versions) {
    let inside = 0;
    for (const version of all) inside += isMember[owner[version]!]!;
    pairs += (inside * (inside - 1)) / 2;
  }
  // Each transaction needs two nodes (snapshot and commit) and at most one time node.
  return pairs <= PAIRS_MAX && 3 * transactions <= NODES_MAX;
};

/** The known edges within a subset of the transactions, and its pairs of writes whose order is unknown. */
export const registerProblem = (
  history: TransactionHistory,
  { owner }: Writes,
  { reads, strayReads, versions }: RegisterVersions,
  isMember: Uint8Array,
): RegisterProblem => {
  const edges = new Edges(history.size);
  addTimeEdges(edges, history, isMember);
  const isIn = (version: number): boolean => isMember[owner[version]!] === 1;
  const readers = new Map<number, number[]>();
  for (const { transaction, version } of strayReads)
    if (isMember[transaction] === 1 && version !== INITIAL && isIn(version))
      edges.add(owner[version]!, transaction, WR);
  for (const { transaction, key, version } of reads) {
    if (isMember[transaction] === 0) continue;
    if (version === INITIAL) {
      for (const first of versions[key]!)
        if (isIn(first) && owner[first] !== transaction) edges.add(transaction, owner[first]!, RW);
    } else if (isIn(version)) {
      edges.add(owner[version]!, transaction, WR);
      push(readers, version, transaction);
    }
  }
  const core = partOf(
    edges,
    (node) => node >= history.size || isMember[node] === 1,
    () => true,
    byCompletion(history),
  );
  const pairs: OpenPair[] = [];
  const readersOf = (version: number): readonly number[] =>
    (readers.get(version) ?? []).map((reader) => core.inCore[reader]!);
  for (const all of versions) {
    const inside = all.filter(isIn);
    for (let at = 0; at < inside.length; at++)
      for (let other = at + 1; other < inside.length; other++)
        pairs.push({
          first: core.inCore[owner[inside[at]!]!]!,
          second: core.inCore[owner[inside[other]!]!]!,
          readersOfFirst: readersOf(inside[at]!),
          readersOfSecond: readersOf(inside[other]!),
        });
  }
  return { ...core, pairs };
};

/** Completion order, the most likely order in which the transactions took effect. */
const byCompletion = ({ events, size }: TransactionHistory): Iterable<number> => {
  const completed = new Set<number>();
  for (const event of events) if (event < 0) completed.add(~event);
  for (let transaction = 0; transaction < size; transaction++) completed.add(transaction);
  return completed;
};
