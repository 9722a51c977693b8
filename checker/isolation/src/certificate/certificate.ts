/**
 * A certificate proves that a level holds. It lists all snapshots and commits in an order that verify.ts can replay.
 */

import { type Edges, WW } from '../graph/edges.ts';
import { findComponents } from '../graph/graph.ts';
import { buildLevelGraph, type LevelGraph } from '../graph/level-graph.ts';
import type { Strength } from '../levels/levels.ts';

/** Weaker levels have no single order that all transactions observe. */
export const CERTIFIABLE_LEVELS = ['serializable', 'snapshot-isolation', 'prefix'] as const;

export type CertifiableLevel = (typeof CERTIFIABLE_LEVELS)[number];

export interface Certificate {
  /** The level it proves. */
  readonly level: CertifiableLevel;
  readonly strength: Strength;
  /** The events in order. Transaction t appears as t for its snapshot and as ~t for its commit. */
  readonly events: Int32Array;
}

/** Null if no order was found; the level may still hold. */
export type Certify = (level: CertifiableLevel, strength: Strength) => Certificate | null;

/**
 * Builds a certificate by sorting the level's graph topologically. Returns null if that fails. At snapshot isolation it
 * tries only one order of the unordered writers, so the level may hold even then.
 * @param isCommitted 1 for each transaction that took effect; the others are left out of the order
 * @param unordered groups of transactions that wrote the same key in unknown order
 */
export const buildCertificate = (
  edges: Edges,
  isCommitted: Uint8Array,
  level: CertifiableLevel,
  strength: Strength,
  unordered: Iterable<readonly number[]> = [],
): Certificate | null => {
  const events = sortEvents(edges, isCommitted, level, strength);
  if (level !== 'snapshot-isolation' || events === null) return events && { level, strength, events };
  // Writers of one key must not overlap: each commits before the next takes its snapshot.
  const commitPosition = new Int32Array(edges.transactions);
  for (const [at, event] of events.entries()) if (event < 0) commitPosition[~event] = at;
  const knownEdgeCount = edges.length;
  for (const writers of unordered) {
    const inOrder = [...writers].sort((a, b) => commitPosition[a]! - commitPosition[b]!);
    for (let at = 1; at < inOrder.length; at++) edges.add(inOrder[at - 1]!, inOrder[at]!, WW);
  }
  const finalEvents = edges.length === knownEdgeCount ? events : sortEvents(edges, isCommitted, level, strength);
  // Remove the guessed ww edges from the caller's graph.
  for (const column of [edges.sources, edges.targets, edges.kinds]) column.length = knownEdgeCount;
  return finalEvents && { level, strength, events: finalEvents };
};

const sortEvents = (
  edges: Edges,
  isCommitted: Uint8Array,
  level: CertifiableLevel,
  strength: Strength,
): Int32Array | null => {
  const graph = buildLevelGraph(edges, level, strength);
  const { componentOf, hasCycle } = findComponents(graph);
  if (hasCycle) return null;
  // No edge leads from a lower component to a higher one, and each is a single node.
  const sortedNodes = new Int32Array(graph.nodes);
  for (let node = 0; node < graph.nodes; node++) sortedNodes[graph.nodes - 1 - componentOf[node]!] = node;
  return keepCommittedEvents(nodesToEvents(graph, sortedNodes, edges.transactions), isCommitted);
};

/** The snapshots and commits among a graph's nodes, in the given order. */
export const nodesToEvents = (graph: LevelGraph, nodes: Int32Array, transactions: number): Int32Array => {
  const events = new Int32Array(2 * transactions);
  let length = 0;
  for (const node of nodes) {
    const transaction = graph.transactionOf(node);
    // Higher numbers are helper nodes, which stand for no transaction.
    if (transaction >= transactions) continue;
    if (node === graph.snapshot(transaction)) events[length++] = transaction;
    if (node === graph.commit(transaction)) events[length++] = ~transaction;
  }
  return events;
};

export const keepCommittedEvents = (events: Int32Array, isCommitted: Uint8Array): Int32Array =>
  isCommitted.includes(0) ? events.filter((event) => isCommitted[event < 0 ? ~event : event] === 1) : events;
