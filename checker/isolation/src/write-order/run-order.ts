/** The write order that a layout suggests: each key's runs by their first commit. It follows the nodes as they move. */

import type { Graph } from '../graph/graph.ts';
import { groupsOf, reversed } from '../groups.ts';
import { isCircleLevel } from '../rules.ts';
import type { Direction } from './ordered-graph.ts';
import { type Layout, type Runs, runsByKey, runsByPlace } from './problem.ts';
import { NONE } from './walk.ts';

export type Precedence = readonly [before: number, after: number];

export class RunOrder {
  /** These lead from a transaction to the runs that it reads, ends and begins. */
  readonly read: Graph;
  readonly ended: Graph;
  private readonly begun: Graph;
  private readonly runs: Runs;
  private readonly layout: Layout;
  private readonly hasRwEdges: boolean;
  private readonly sorted: Int32Array;
  private readonly positionOf: Int32Array;
  /** A stack of the runs that may overlap their successors. */
  private readonly unchecked: number[];
  private readonly isUnchecked: Uint8Array;

  constructor(runs: Runs, transactions: number, layout: Layout) {
    const { length } = runs.key;
    this.runs = runs;
    this.layout = layout;
    this.hasRwEdges = isCircleLevel(layout.level);
    this.read = reversed(runs.readers, transactions);
    this.ended = groupsOf(transactions, length, (run) => runs.last[run]!);
    this.begun = groupsOf(transactions, length, (run) => runs.first[run]!);
    this.sorted = runsByKey(runs, layout);
    this.positionOf = new Int32Array(length);
    for (let at = 0; at < length; at++) this.positionOf[this.sorted[at]!] = at;
    this.unchecked = Array.from(runsByPlace(runs, layout).reverse());
    this.isUnchecked = new Uint8Array(length).fill(1);
  }

  /** The next or the previous run of the same key, or NONE. */
  neighbour(run: number, direction: Direction): number {
    const at = this.positionOf[run]! + direction;
    const { key } = this.runs;
    return at >= 0 && at < key.length && key[at] === key[run] ? this.sorted[at]! : NONE;
  }

  /** Two runs that the layout puts in neither order, in the order that is nearer to it. Null if there are none. */
  overlapping(): Precedence | null {
    for (const { unchecked } = this; unchecked.length > 0; this.isUnchecked[unchecked.pop()!] = 0) {
      const run = unchecked[unchecked.length - 1]!;
      const next = this.neighbour(run, 1);
      const overlap = next === NONE ? 0 : this.overlap(run, next);
      if (overlap > 0) return overlap <= this.overlap(next, run) ? [run, next] : [next, run];
    }
    return null;
  }

  onMoved(node: number, direction: Direction): void {
    const { begun, ended, read } = this;
    const { graph } = this.layout;
    const transaction = graph.transactionOf(node);
    if (transaction >= begun.nodes) return;
    for (let at = begun.offsets[transaction]!; at < begun.offsets[transaction + 1]!; at++) {
      this.recheck(this.neighbour(begun.targets[at]!, -1));
      if (node === graph.commit(transaction)) this.resort(begun.targets[at]!, direction);
    }
    if (direction === 1)
      for (const { offsets, targets } of [ended, read])
        for (let at = offsets[transaction]!; at < offsets[transaction + 1]!; at++) this.recheck(targets[at]!);
  }

  /** The most places by which an edge would lead backwards if one run preceded the other. */
  private overlap(before: number, after: number): number {
    const { graph, placeOf, entry } = this.layout;
    const { first, last, readers } = this.runs;
    const commit = this.placeOf(after);
    let most = placeOf[graph.commit(last[before]!)]! - placeOf[entry(first[after]!)]!;
    if (this.hasRwEdges)
      for (let at = readers.offsets[before]!; at < readers.offsets[before + 1]!; at++)
        most = Math.max(most, placeOf[graph.snapshot(readers.targets[at]!)]! - commit);
    return most;
  }

  private placeOf(run: number): number {
    return this.layout.placeOf[this.layout.graph.commit(this.runs.first[run]!)]!;
  }

  private resort(run: number, direction: Direction): void {
    const { sorted, positionOf } = this;
    for (let other = this.neighbour(run, direction); other !== NONE; other = this.neighbour(run, direction)) {
      if (direction * this.placeOf(other) > direction * this.placeOf(run)) break;
      positionOf[run]! += direction;
      positionOf[other]! -= direction;
      sorted[positionOf[run]!] = run;
      sorted[positionOf[other]!] = other;
    }
    this.recheck(run);
    this.recheck(this.neighbour(run, -1));
  }

  private recheck(run: number): void {
    if (run === NONE || this.isUnchecked[run] === 1) return;
    this.isUnchecked[run] = 1;
    this.unchecked.push(run);
  }
}
