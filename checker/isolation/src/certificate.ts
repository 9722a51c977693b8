/** A certificate proves that a level holds. It lists all snapshots and commits in an order that verify.ts can replay. */

import { type Edges, WW } from './edges.ts';
import { componentsOf } from './graph.ts';
import type { Strength } from './levels.ts';
import { levelGraph } from './rules.ts';

/** Weaker levels have no single order that all transactions observe. */
export const ORDERED_LEVELS = ['serializable', 'snapshot-isolation', 'prefix'] as const;

export type OrderedLevel = (typeof ORDERED_LEVELS)[number];

export interface Certificate {
  /** The level it proves. */
  readonly level: OrderedLevel;
  readonly strength: Strength;
  /** The events in order. Transaction t appears as t for its snapshot and as ~t for its commit. */
  readonly events: Int32Array;
}

/** Null if no order was found; the level may still hold. */
export type Certify = (level: OrderedLevel, strength: Strength) => Certificate | null;

/**
 * An order that respects every edge of the level; null if none was found.
 * @param isCommitted by transaction; uncommitted ones are left out of the order
 * @param unordered groups of transactions that wrote the same key in unknown order
 */
export const orderOf = (
  edges: Edges,
  isCommitted: Uint8Array,
  level: OrderedLevel,
  strength: Strength,
  unordered: Iterable<readonly number[]> = [],
): Certificate | null => {
  const events = sorted(edges, isCommitted, level, strength);
  if (level !== 'snapshot-isolation' || events === null) return events && { level, strength, events };
  // Writers of one key must not overlap: each commits before the next takes its snapshot.
  const place = new Int32Array(edges.transactions);
  for (const [at, event] of events.entries()) if (event < 0) place[~event] = at;
  const length = edges.length;
  for (const writers of unordered) {
    const inOrder = [...writers].sort((a, b) => place[a]! - place[b]!);
    for (let at = 1; at < inOrder.length; at++) edges.add(inOrder[at - 1]!, inOrder[at]!, WW);
  }
  const settled = edges.length === length ? events : sorted(edges, isCommitted, level, strength);
  return settled && { level, strength, events: settled };
};

const sorted = (edges: Edges, isCommitted: Uint8Array, level: OrderedLevel, strength: Strength): Int32Array | null => {
  const graph = levelGraph(edges, level, strength);
  const { of, anyCircular } = componentsOf(graph);
  if (anyCircular) return null;
  // No edge leads from a lower component to a higher one, and each is a single node.
  const byPlace = new Int32Array(graph.nodes);
  for (let node = 0; node < graph.nodes; node++) byPlace[graph.nodes - 1 - of[node]!] = node;
  const hasSnapshots = graph.snapshot(0) !== graph.commit(0);
  const events: number[] = [];
  for (const node of byPlace) {
    const transaction = graph.transactionOf(node);
    if (transaction >= edges.transactions || isCommitted[transaction] === 0) continue;
    if (!hasSnapshots) events.push(transaction, ~transaction);
    else events.push(graph.snapshot(transaction) === node ? transaction : ~transaction);
  }
  return Int32Array.from(events);
};
