/**
 * Settles write orders by reachability, after Cobra (Tan et al., 2020) and PolySI (Huang et al., 2023): if one order of
 * two runs would close a cycle, the edges of the other order are certain.
 */

import type { Budget } from '../budget.ts';
import { RW, WW } from '../graph/edges.ts';
import { isCircleLevel } from '../rules.ts';
import { type Layout, type Problem, runsByKey } from './problem.ts';
import type { Reachability } from './reachability.ts';

/** One round. Adds to the problem's edges, but only those that no known path implies. */
export const prune = ({ edges, runs }: Problem, layout: Layout, paths: Reachability, budget: Budget): void => {
  const { graph, placeOf } = layout;
  const { offsets, targets: readers } = runs.readers;
  const entry = runs.first.map((writer) => placeOf[layout.entry(writer)]!);
  const firstCommit = runs.first.map((writer) => placeOf[graph.commit(writer)]!);
  const lastCommit = runs.last.map((writer) => placeOf[graph.commit(writer)]!);
  const snapshots = readers.map((reader) => placeOf[graph.snapshot(reader)]!);
  const hasRwEdges = isCircleLevel(layout.level);

  const mustPrecede = (before: number, after: number): boolean => {
    if (paths.reaches(entry[before]!, lastCommit[after]!)) return true;
    budget.spend(1 + offsets[after + 1]! - offsets[after]!);
    for (let at = offsets[after]!; at < offsets[after + 1]!; at++)
      if (paths.reaches(firstCommit[before]!, snapshots[at]!)) return true;
    return false;
  };
  const isSettled = (before: number, after: number): boolean => paths.reaches(lastCommit[before]!, entry[after]!);
  /** Whether an edge adds nothing to the paths in the window. */
  const isNeedless = (from: number, to: number): boolean => to - from >= paths.window - 32 || paths.reaches(from, to);
  const settle = (before: number, after: number): void => {
    const writer = runs.first[after]!;
    const { length } = edges;
    for (let at = offsets[before]!; at < offsets[before + 1]!; at++) {
      const isNew = hasRwEdges
        ? !isNeedless(snapshots[at]!, firstCommit[after]!)
        : paths.reaches(firstCommit[after]!, snapshots[at]!);
      if (isNew && readers[at] !== writer) edges.add(readers[at]!, writer, RW);
    }
    // An example needs the ww edge to tell which key an rw edge is about.
    if (edges.length > length || !isNeedless(lastCommit[before]!, entry[after]!))
      edges.add(runs.last[before]!, writer, WW);
  };

  const sorted = runsByKey(runs, layout);
  /** For each position in `sorted`, the last one whose run may still precede it. */
  const lastOpen = new Int32Array(sorted.length);
  for (let at = sorted.length - 1; at >= 0 && budget.spend(10); at--) {
    const run = sorted[at]!;
    const successors: number[] = [];
    let predecessors: number[] = [];
    lastOpen[at] = at;
    for (let next = at + 1, end = sorted.length - 1; next <= end; next++) {
      const other = sorted[next]!;
      if (runs.key[other] !== runs.key[run] || firstCommit[other]! - lastCommit[run]! > paths.window) break;
      budget.spend(1 + successors.length + predecessors.length);
      if (mustPrecede(run, other)) {
        // What follows the other run follows this one too.
        end = Math.min(end, lastOpen[next]!);
        if (!successors.some((one) => isSettled(one, other))) successors.push(other);
        continue;
      }
      lastOpen[at] = next;
      if (mustPrecede(other, run)) predecessors = [...predecessors.filter((one) => !isSettled(one, other)), other];
    }
    for (const other of successors) settle(run, other);
    for (const other of predecessors) settle(other, run);
  }
};
