/**
 * Finds cycles with a single rw edge: a transaction read a version, yet the writer of a later version precedes it via
 * other edges. The transitive closure is too large to store, so 32 versions at a time are propagated as a bit mask in
 * topological order, and only over the range between their writers and readers.
 */

import type { Budget } from '../budget.ts';
import type { Edges } from './edges.ts';
import { componentsOf, graphOf } from './graph.ts';

/** Versions that were read and overwritten. */
export interface Overwritten {
  readonly count: number;
  /** Calls `each` for every writer of a later version, in version order, until it returns false. */
  readonly writers: (version: number, each: (node: number) => boolean) => void;
  readonly readers: (version: number) => Iterable<number>;
}

export interface ReachOptions {
  /** Kinds of edges that count. */
  readonly kinds: number;
  /** Edge kinds that only affect the traversal order, to narrow the range that is scanned. */
  readonly orderedBy?: number;
  /** Whether visibility is transitive through transactions. It always is through helpers. */
  readonly isTransitive: boolean;
}

/**
 * Whether a reader comes after the writer of a newer version than the one it read.
 * @param onReached receives every such read; without it, the first one ends the search
 */
export const isReached = (
  edges: Edges,
  overwritten: Overwritten,
  options: ReachOptions,
  budget: Budget,
  onReached?: (version: number, reader: number) => void,
): boolean | 'unknown' => {
  if (budget.isSpent) return 'unknown';
  const { transactions, nodes } = edges;
  const edgeKinds = edges.kinds.used;
  const graph = edges.graphOf(options.kinds | (options.orderedBy ?? 0));
  const { of, count, isCircular } = componentsOf(graph);
  /** Components are numbered in reverse topological order. */
  const positionOf = (node: number): number => count - 1 - of[node]!;
  const byPosition = graphOf(count, nodes, positionOf, (node) => node);

  const spans: { readonly version: number; readonly first: number; readonly last: number }[] = [];
  for (let version = 0; version < overwritten.count; version++) {
    if (!budget.spend(50)) return 'unknown';
    let last = -1;
    for (const reader of overwritten.readers(version)) last = Math.max(last, positionOf(reader));
    let first = Number.POSITIVE_INFINITY;
    overwritten.writers(version, (writer) => {
      first = Math.min(first, positionOf(writer));
      return positionOf(writer) <= last;
    });
    if (first <= last) spans.push({ version, first, last });
  }
  spans.sort((a, b) => a.first - b.first);

  const arrived = new Int32Array(count);
  const started = new Int32Array(count);
  let isFound = false;
  for (let begin = 0; begin < spans.length; begin += 32) {
    if (budget.isSpent) return 'unknown';
    const batch = spans.slice(begin, begin + 32);
    const first = batch[0]!.first;
    const last = batch.reduce((latest, span) => Math.max(latest, span.last), first);
    for (const [bit, { version }] of batch.entries())
      overwritten.writers(version, (writer) => {
        if (positionOf(writer) <= last) started[positionOf(writer)]! |= 1 << bit;
        return positionOf(writer) <= last;
      });
    for (let position = first; position <= last; position++) {
      if (isCircular[count - 1 - position] === 1) arrived[position]! |= started[position]!;
      const saw = arrived[position]!;
      const wrote = started[position]!;
      if ((saw | wrote) === 0) continue;
      for (let at = byPosition.offsets[position]!; at < byPosition.offsets[position + 1]!; at++) {
        const node = byPosition.targets[at]!;
        const passed = node >= transactions || options.isTransitive ? saw | wrote : wrote;
        if (passed === 0) continue;
        for (let out = graph.offsets[node]!; out < graph.offsets[node + 1]!; out++) {
          const target = positionOf(graph.targets[out]!);
          if (target <= last && (edgeKinds[graph.edges[out]!]! & options.kinds) !== 0) arrived[target]! |= passed;
        }
      }
    }
    for (const [bit, { version }] of batch.entries())
      for (const reader of overwritten.readers(version)) {
        if ((arrived[positionOf(reader)]! & (1 << bit)) === 0) continue;
        if (onReached === undefined) return true;
        onReached(version, reader);
        isFound = true;
      }
    budget.spend(5 * (last - first));
    arrived.fill(0, first, last + 1);
    started.fill(0, first, last + 1);
  }
  return isFound;
};
