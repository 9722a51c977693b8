/**
 * A certificate proves that a level holds. It lists all snapshots and commits in an order that verify.ts can replay.
 */

import { type Edges, WW } from './graph/edges.ts';
import { componentsOf } from './graph/graph.ts';
import type { Strength } from './levels.ts';
import { type LevelGraph, levelGraph } from './rules.ts';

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
  for (const column of [edges.sources, edges.targets, edges.kinds]) column.length = length;
  return settled && { level, strength, events: settled };
};

const sorted = (edges: Edges, isCommitted: Uint8Array, level: OrderedLevel, strength: Strength): Int32Array | null => {
  const graph = levelGraph(edges, level, strength);
  const { of, anyCircular } = componentsOf(graph);
  if (anyCircular) return null;
  // No edge leads from a lower component to a higher one, and each is a single node.
  const byPlace = new Int32Array(graph.nodes);
  for (let node = 0; node < graph.nodes; node++) byPlace[graph.nodes - 1 - of[node]!] = node;
  return committedIn(eventsOf(graph, byPlace, edges.transactions), isCommitted);
};

/** The snapshots and commits among a graph's nodes, in the given order. */
export const eventsOf = (graph: LevelGraph, nodes: Int32Array, transactions: number): Int32Array => {
  const events = new Int32Array(2 * transactions);
  let length = 0;
  for (const node of nodes) {
    const transaction = graph.transactionOf(node);
    if (transaction >= transactions) continue;
    if (node === graph.snapshot(transaction)) events[length++] = transaction;
    if (node === graph.commit(transaction)) events[length++] = ~transaction;
  }
  return events;
};

export const committedIn = (events: Int32Array, isCommitted: Uint8Array): Int32Array =>
  isCommitted.includes(0) ? events.filter((event) => isCommitted[event < 0 ? ~event : event] === 1) : events;
