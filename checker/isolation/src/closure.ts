/** Transitive closure of a graph. Uses one bit per pair of nodes, so it suits only small graphs. */

import { componentsOf, type Graph } from './graph.ts';

export class Closure {
  readonly graph: Graph;
  readonly isCircular: boolean;
  private readonly words: number;
  private readonly rows: Int32Array;

  constructor(graph: Graph) {
    const { nodes, offsets, targets } = graph;
    this.graph = graph;
    const { of, anyCircular } = componentsOf(graph);
    this.isCircular = anyCircular;
    this.words = Math.ceil(nodes / 32);
    this.rows = new Int32Array(nodes * this.words);
    const lastFirst = Int32Array.from(of.keys()).sort((a, b) => of[a]! - of[b]!);
    // Reverse topological order. The closure of a cyclic graph comes out incomplete, but is never needed.
    for (const node of lastFirst) {
      // Visit the nearest successors first, so that the nodes they reach need not be merged again.
      const next = targets.slice(offsets[node]!, offsets[node + 1]!).sort((a, b) => of[b]! - of[a]!);
      for (const target of next) if (!this.reaches(node, target)) this.join(node, target);
    }
  }

  private join(node: number, target: number): void {
    const { rows, words } = this;
    rows[node * words + (target >>> 5)]! |= 1 << (target & 31);
    for (let word = 0; word < words; word++) rows[node * words + word]! |= rows[target * words + word]!;
  }

  reaches(from: number, to: number): boolean {
    return (this.rows[from * this.words + (to >>> 5)]! & (1 << (to & 31))) !== 0;
  }
}
