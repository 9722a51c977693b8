/**
 * Causal and parallel snapshot isolation let a reader come after a write that it missed, unless a path leads from the
 * writer to the reader. This finds such paths in a suggested write order. At causal, ww edges are no part of them.
 */

import type { Budget } from '../budget.ts';
import { LINK, RW } from '../graph/edges.ts';
import { targetsOf } from '../groups.ts';
import type { Layout, Problem } from './problem.ts';
import type { Precedence, RunOrder } from './run-order.ts';
import { NONE, Walk } from './walk.ts';

/** The function returns the precedences that make some read stale; null if none is, or if the budget is spent. */
export const staleReadFinder = (
  { edges, runs }: Problem,
  { level, graph, placeOf, nodeAt }: Layout,
  order: RunOrder,
  budget: Budget,
): (() => readonly Precedence[] | null) => {
  const missed = edges.graphOf(RW | LINK);
  const walk = new Walk(graph.nodes);

  const staleReadOf = (reader: number): readonly Precedence[] | null => {
    const precedences: Precedence[] = [];
    const isInTime = (node: number): boolean => placeOf[node]! <= placeOf[reader]!;
    const reachOverwriters = (run: number, from: number): void => {
      for (let later = order.neighbour(run, 1); later !== NONE; later = order.neighbour(later, 1)) {
        const writer = runs.first[later]!;
        if (!isInTime(writer) || (from === NONE && writer === reader)) return;
        budget.spend(5);
        walk.reachLater(writer, from, precedences.push([run, later]) - 1);
      }
    };
    walk.clear();
    for (const open = [reader]; open.length > 0; budget.spend(10))
      for (const node of targetsOf(missed, open.pop()!))
        if (node >= edges.transactions) open.push(node);
        else if (isInTime(node)) walk.reach(node);
    for (const run of targetsOf(order.read, reader)) reachOverwriters(run, NONE);
    for (let node = walk.take(); node !== NONE && budget.spend(20); node = walk.take()) {
      if (node === reader) return walk.choicesTo(reader).map((choice) => precedences[choice]!);
      for (const target of targetsOf(graph, node)) if (isInTime(target)) walk.reach(target, node);
      if (level !== 'causal' && node < edges.transactions)
        for (const run of targetsOf(order.ended, node)) reachOverwriters(run, node);
    }
    return null;
  };

  // Each call goes on where the last one stopped, once around the layout.
  let place = 0;
  return () => {
    for (let left = graph.nodes; left > 0 && budget.spend(10); left--, place = (place + 1) % graph.nodes) {
      const found = nodeAt[place]! < edges.transactions ? staleReadOf(nodeAt[place]!) : null;
      if (found !== null) return found;
    }
    return null;
  };
};
