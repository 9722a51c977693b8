/**
 * Finds reads of a version whose overwriter was visible to the reader, that is, cycles with a single rw edge. Read
 * atomic, causal and parallel snapshot isolation all forbid such reads, and differ in which paths make a transaction
 * visible.
 *
 * This is a reachability question, but the transitive closure is too large to store. So the strongly connected
 * components are sorted topologically, and versions are handled 32 at a time, one bit each. A version's bit is set at
 * its overwriters and flows along the edges; if it arrives at one of the version's readers, that read is stale. Each
 * batch scans only the positions between its first overwriter and its last reader.
 */

import type { Budget } from '../budget.ts';
import type { Edges } from './edges.ts';
import { buildGraph, findComponents } from './graph.ts';

/** Versions that were read and overwritten. */
export interface OverwrittenVersions {
  readonly count: number;
  /** Calls `visit` for every writer of a later version, in version order, until it returns false. */
  readonly forEachOverwriter: (version: number, visit: (node: number) => boolean) => void;
  readonly readers: (version: number) => Iterable<number>;
}

export interface VisibilityRule {
  /** The mask of the edge kinds that make their source visible to their target. */
  readonly kinds: number;
  /** Edge kinds that only affect the traversal order, to narrow the range that is scanned. */
  readonly orderedBy?: number;
  /**
   * Whether visibility is transitive through transactions. It always is through helper nodes, which stand for a moment
   * or a set of transactions and are numbered after the transactions.
   */
  readonly isTransitive: boolean;
}

/**
 * Returns whether some reader sees the writer of a newer version than the one it read, or 'unknown' if the budget runs
 * out.
 * @param onFound receives every such read; without it, the first one ends the search
 */
export const findVisibleOverwrites = (
  edges: Edges,
  overwritten: OverwrittenVersions,
  rule: VisibilityRule,
  budget: Budget,
  onFound?: (version: number, reader: number) => void,
): boolean | 'unknown' => {
  if (budget.isSpent) return 'unknown';
  const { transactions, nodes } = edges;
  const edgeKinds = edges.kinds.used;
  const graph = edges.toGraph(rule.kinds | (rule.orderedBy ?? 0));
  const { componentOf, count, isCyclic } = findComponents(graph);
  /** Components are numbered in reverse topological order. */
  const positionOf = (node: number): number => count - 1 - componentOf[node]!;
  const byPosition = buildGraph(count, nodes, positionOf, (node) => node);

  // For each version, the positions of its first overwriter and its last reader. A path can only lead forwards.
  const spans: { readonly version: number; readonly first: number; readonly last: number }[] = [];
  for (let version = 0; version < overwritten.count; version++) {
    if (!budget.spend(50)) return 'unknown';
    let last = -1;
    for (const reader of overwritten.readers(version)) last = Math.max(last, positionOf(reader));
    let first = Number.POSITIVE_INFINITY;
    overwritten.forEachOverwriter(version, (writer) => {
      first = Math.min(first, positionOf(writer));
      return positionOf(writer) <= last;
    });
    if (first <= last) spans.push({ version, first, last });
  }
  spans.sort((a, b) => a.first - b.first);

  // By position: the versions of the batch whose overwriter is visible there, and those that are overwritten there.
  const visibleBits = new Int32Array(count);
  const overwriteBits = new Int32Array(count);
  let isFound = false;
  for (let begin = 0; begin < spans.length; begin += 32) {
    if (budget.isSpent) return 'unknown';
    const batch = spans.slice(begin, begin + 32);
    const first = batch[0]!.first;
    const last = batch.reduce((latest, span) => Math.max(latest, span.last), first);
    for (const [bit, { version }] of batch.entries())
      overwritten.forEachOverwriter(version, (writer) => {
        if (positionOf(writer) <= last) overwriteBits[positionOf(writer)]! |= 1 << bit;
        return positionOf(writer) <= last;
      });
    for (let position = first; position <= last; position++) {
      // The members of a cyclic component reach each other.
      if (isCyclic[count - 1 - position] === 1) visibleBits[position]! |= overwriteBits[position]!;
      const visibleHere = visibleBits[position]!;
      const overwrittenHere = overwriteBits[position]!;
      if ((visibleHere | overwrittenHere) === 0) continue;
      for (let at = byPosition.offsets[position]!; at < byPosition.offsets[position + 1]!; at++) {
        const node = byPosition.targets[at]!;
        const outgoingBits =
          node >= transactions || rule.isTransitive ? visibleHere | overwrittenHere : overwrittenHere;
        if (outgoingBits === 0) continue;
        for (let out = graph.offsets[node]!; out < graph.offsets[node + 1]!; out++) {
          const target = positionOf(graph.targets[out]!);
          if (target <= last && (edgeKinds[graph.edges[out]!]! & rule.kinds) !== 0)
            visibleBits[target]! |= outgoingBits;
        }
      }
    }
    for (const [bit, { version }] of batch.entries())
      for (const reader of overwritten.readers(version)) {
        if ((visibleBits[positionOf(reader)]! & (1 << bit)) === 0) continue;
        if (onFound === undefined) return true;
        onFound(version, reader);
        isFound = true;
      }
    budget.spend(5 * (last - first));
    visibleBits.fill(0, first, last + 1);
    overwriteBits.fill(0, first, last + 1);
  }
  return isFound;
};
