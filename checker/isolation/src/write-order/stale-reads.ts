/**
 * Finds the solver's conflicts at causal and parallel snapshot isolation. These levels let a reader commit after a
 * write that it missed, so their layout (the solver's current topological order) has no rw edges. They only forbid a
 * path from the missed writer to the reader. At causal, ww edges are no part of such a path.
 *
 * For each reader, a traversal starts at the overwriters of what it read, under the version order that the layout
 * suggests. If it reaches the reader, the orders of chains (runs of consecutive versions) that the path used cannot all
 * hold.
 */

import type { Budget } from '../budget.ts';
import { LINK, RW } from '../graph/edges.ts';
import { targetsOf } from '../graph/groups.ts';
import type { ChainOrder, Precedence } from './chain-order.ts';
import type { Layout, Polygraph } from './polygraph.ts';
import { NONE, Traversal } from './traversal.ts';

/** The function returns the precedences that make some read stale; null if none is, or if the budget is spent. */
export const createStaleReadFinder = (
  { edges, chains }: Polygraph,
  { level, graph, positionOf, nodeAt }: Layout,
  order: ChainOrder,
  budget: Budget,
): (() => readonly Precedence[] | null) => {
  const rwGraph = edges.toGraph(RW | LINK);
  const traversal = new Traversal(graph.nodes);

  const findStaleRead = (reader: number): readonly Precedence[] | null => {
    const precedences: Precedence[] = [];
    const isAtOrBeforeReader = (node: number): boolean => positionOf[node]! <= positionOf[reader]!;
    /**
     * Queues the first writers of the key's later chains, each with the precedence that it assumes. `from` is NONE at
     * the start of a path.
     */
    const reachOverwriters = (chain: number, from: number): void => {
      for (let later = order.neighbour(chain, 1); later !== NONE; later = order.neighbour(later, 1)) {
        const writer = chains.firstWriter[later]!;
        if (!isAtOrBeforeReader(writer) || (from === NONE && writer === reader)) return;
        budget.spend(5);
        traversal.reachLater(writer, from, precedences.push({ before: chain, after: later }) - 1);
      }
    };
    traversal.clear();
    // Start at the targets of the reader's known rw edges, looking through helper nodes.
    for (const stack = [reader]; stack.length > 0; budget.spend(10))
      for (const node of targetsOf(rwGraph, stack.pop()!))
        if (node >= edges.transactions) stack.push(node);
        else if (isAtOrBeforeReader(node)) traversal.reach(node);
    for (const chain of targetsOf(order.readBy, reader)) reachOverwriters(chain, NONE);
    for (let node = traversal.takeNext(); node !== NONE && budget.spend(20); node = traversal.takeNext()) {
      if (node === reader) return traversal.choicesTo(reader).map((choice) => precedences[choice]!);
      for (const target of targetsOf(graph, node)) if (isAtOrBeforeReader(target)) traversal.reach(target, node);
      if (level !== 'causal' && node < edges.transactions)
        for (const chain of targetsOf(order.endedBy, node)) reachOverwriters(chain, node);
    }
    return null;
  };

  // Each call goes on where the last one stopped, once around the layout.
  let position = 0;
  return () => {
    for (
      let remaining = graph.nodes;
      remaining > 0 && budget.spend(10);
      remaining--, position = (position + 1) % graph.nodes
    ) {
      const found = nodeAt[position]! < edges.transactions ? findStaleRead(nodeAt[position]!) : null;
      if (found !== null) return found;
    }
    return null;
  };
};
