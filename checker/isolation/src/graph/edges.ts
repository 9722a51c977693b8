/**
 * The dependency graph (Adya's direct serialization graph, with Elle's process and realtime edges), as a list of edges.
 * An edge means that its source precedes its target. Its kind is one bit, so that kinds combine into masks.
 *
 * Nodes are the transactions, numbered as in the history, followed by helper nodes. A helper represents a moment in
 * time or a set of transactions, which reduces the number of edges.
 */

import { createByteList, createInt32List } from '../growing-array.ts';
import { buildGraph, type Graph } from './graph.ts';

/** The second transaction overwrote the first one's version. */
export const WW = 1;
/** The second read what the first wrote. */
export const WR = 2;
/** The first read a version that the second overwrote. */
export const RW = 4;
/** One client ran the first transaction and then the second. */
export const PROCESS = 8;
/** The first was acknowledged before the second began. */
export const REALTIME = 16;
/** Links a helper node to the RW targets that it represents. */
export const LINK = 32;
/** Exclusive upper bound of the edge kinds. */
export const KINDS_END = 64;

export class Edges {
  readonly transactions: number;
  /** The number of nodes, counting both transactions and helpers. */
  nodes: number;
  readonly sources;
  readonly targets;
  readonly kinds;

  /** @param capacity how many edges to reserve room for */
  constructor(transactions: number, capacity?: number) {
    this.sources = createInt32List(capacity);
    this.targets = createInt32List(capacity);
    this.kinds = createByteList(capacity);
    this.transactions = transactions;
    this.nodes = transactions;
  }

  get length(): number {
    return this.sources.length;
  }

  add(source: number, target: number, kind: number): void {
    this.sources.push(source);
    this.targets.push(target);
    this.kinds.push(kind);
  }

  addHelperNode(): number {
    return this.nodes++;
  }

  copy(): Edges {
    const copy = new Edges(this.transactions);
    copy.nodes = this.nodes;
    for (const column of ['sources', 'targets', 'kinds'] as const) {
      copy[column].values = this[column].values.slice();
      copy[column].length = this.length;
    }
    return copy;
  }

  /** The graph of the edges whose kind is in the mask. */
  toGraph(kindMask: number): Graph {
    const sources = this.sources.used;
    const targets = this.targets.used;
    const kinds = this.kinds.used;
    return buildGraph(
      this.nodes,
      this.length,
      (edge) => ((kinds[edge]! & kindMask) === 0 ? -1 : sources[edge]!),
      (edge) => targets[edge]!,
    );
  }
}
