/**
 * Presents the open write orders to the solver. A pair of runs becomes a choice only when the layout puts it in neither
 * order, so most pairs never do. Taking back a choice leaves the layout as it is, so the work on the rest of a long
 * history is not lost.
 */

import type { Budget } from '../budget.ts';
import { isCircleLevel } from '../rules.ts';
import { OrderedGraph } from './ordered-graph.ts';
import type { Layout, Problem, Runs } from './problem.ts';
import { type Precedence, RunOrder } from './run-order.ts';
import type { Conflict, Theory } from './solver.ts';
import { staleReadFinder } from './stale-reads.ts';

export class Choices implements Theory {
  /** The precedences that closed the last forbidden cycle. */
  lastCircle: readonly Precedence[] = [];
  private readonly runs: Runs;
  private readonly layout: Layout;
  private readonly order: RunOrder;
  private readonly graph: OrderedGraph;
  /** Null if the layout has the rw edges, so that a stale read is a cycle. */
  private readonly findStaleRead: ReturnType<typeof staleReadFinder> | null;
  /** By literal. */
  private readonly precedences: Precedence[] = [];
  private readonly literals = new Map<number, number>();
  /** For each assumed literal, the number of chosen edges before it. */
  private readonly lengths: number[] = [];

  /** The search rearranges `layout`, which ends up as the solution. */
  constructor(problem: Problem, layout: Layout, budget: Budget) {
    this.runs = problem.runs;
    this.layout = layout;
    this.order = new RunOrder(problem.runs, problem.edges.transactions, layout);
    this.graph = new OrderedGraph(layout, (node, direction) => this.order.onMoved(node, direction), budget);
    this.findStaleRead = isCircleLevel(layout.level) ? null : staleReadFinder(problem, layout, this.order, budget);
  }

  next(): number | Conflict | null {
    const pair = this.order.overlapping();
    if (pair !== null) return this.literalOf(pair);
    const stale = this.findStaleRead?.() ?? null;
    if (stale === null) return null;
    this.lastCircle = stale;
    return stale.map((precedence) => this.literalOf(precedence));
  }

  assume(literal: number): Conflict | null {
    const { first, last, readers } = this.runs;
    const { commit, snapshot } = this.layout.graph;
    const [before, after] = this.precedences[literal]!;
    const writer = first[after]!;
    this.lengths.push(this.graph.length);
    const hasRwEdges = this.findStaleRead === null;
    const snapshots: number[] = [];
    if (hasRwEdges)
      for (let at = readers.offsets[before]!; at < readers.offsets[before + 1]!; at++)
        if (readers.targets[at] !== writer) snapshots.push(snapshot(readers.targets[at]!));
    const conflict =
      this.graph.add(snapshots, commit(writer), literal) ??
      this.graph.add([commit(last[before]!)], this.layout.entry(writer), literal);
    // A stale read makes a better example than a cycle of writes.
    if (conflict !== null && (hasRwEdges || this.lastCircle.length === 0))
      this.lastCircle = conflict.map((one) => this.precedences[one]!);
    return conflict;
  }

  retract(count: number): void {
    if (count >= this.lengths.length) return;
    this.graph.truncate(this.lengths[count]!);
    this.lengths.length = count;
  }

  private literalOf([before, after]: Precedence): number {
    if (before > after) return this.literalOf([after, before]) ^ 1;
    const pair = (after - before) * this.runs.key.length + before;
    if (!this.literals.has(pair)) this.literals.set(pair, this.precedences.push([before, after], [after, before]) - 2);
    return this.literals.get(pair)!;
  }
}
