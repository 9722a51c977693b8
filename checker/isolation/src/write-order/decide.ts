/**
 * Decides one level where the write order is open. Looks for a cycle among the certain edges, prunes the open orders,
 * and searches the rest. If the search takes long, prunes with a wider window and searches longer.
 */

import type { Budget } from '../budget.ts';
import { eventsOf } from '../certificate.ts';
import { hasSingleRw } from '../graph/cycle-levels.ts';
import type { Decision } from '../judgement.ts';
import { type Model, STRONG } from '../levels.ts';
import { Choices } from './choices.ts';
import { addPrecedence, type Layout, layoutOf, type Problem } from './problem.ts';
import { prune } from './prune.ts';
import { Reachability } from './reachability.ts';
import { Solver } from './solver.ts';

/** The first window, in words of 32 nodes. */
const FIRST_WORDS = 32;
/** The lengths of the search before pruning and of the first one after it, for each node and certain edge. */
const QUICK_STEPS = 10;
const FIRST_STEPS = 300;
/** An estimate of the memory that an edge takes, with the graphs that are built from it. */
const EDGE_BYTES = 50;

export const decideLevel = (given: Problem, model: Model, budget: Budget): Decision => {
  const problem = { ...given, edges: given.edges.copy() };
  const { edges } = problem;
  const search = (layout: Layout, steps: number) => {
    const part = budget.part(steps * (edges.nodes + edges.length + 1));
    const choices = new Choices(problem, layout, part);
    const isSolved = new Solver(choices, part).solve();
    return { isSolved, isOutOfMemory: isSolved === 'unknown' && !part.isSpent, circle: choices.lastCircle };
  };
  const holdsIn = ({ graph, nodeAt }: Layout): Decision => ({
    outcome: 'holds',
    events: eventsOf(graph, nodeAt, edges.transactions),
  });

  let layout = checkedLayout(problem, model, budget);
  // With times, the first layout is often so nearly right that pruning costs more than it saves.
  if (layout !== null && model.strength === STRONG && !budget.isSpent && search(layout, QUICK_STEPS).isSolved === true)
    return holdsIn(layout);
  for (let effort = 1; layout !== null && !budget.isSpent; effort *= 4) {
    layout = prunedLayout(problem, layout, model, effort, budget);
    if (layout === null || budget.isSpent) break;
    const { isSolved, isOutOfMemory, circle } = search(layout, effort * FIRST_STEPS);
    if (isSolved === true) return holdsIn(layout);
    if (isSolved === false) {
      for (const [before, after] of circle) addPrecedence(problem, before, after);
      return { outcome: 'broken', edges };
    }
    if (isOutOfMemory) break;
  }
  return layout === null ? { outcome: 'broken', edges } : { outcome: 'unknown' };
};

/** Null if the certain edges break the level. */
const checkedLayout = (problem: Problem, model: Model, budget: Budget): Layout | null => {
  const { edges } = problem;
  budget.spend(5 * edges.length + 10 * edges.nodes);
  const isStale = model.level === 'parallel-snapshot-isolation' && hasSingleRw(edges, model.strength, budget) === true;
  return isStale ? null : layoutOf(problem, model);
};

/** Adds certain edges to the problem until a round finds few more. Null if they break the level. */
const prunedLayout = (problem: Problem, start: Layout, model: Model, effort: number, budget: Budget): Layout | null => {
  // At causal, the order of two writes makes nothing visible, so it settles no others.
  if (model.level === 'causal') return start;
  const { edges } = problem;
  const { nodes } = start.graph;
  const halfOfMemory = budget.memoryBytes / 2;
  const words = Math.min(effort * FIRST_WORDS, (nodes >> 5) + 2, Math.floor(halfOfMemory / (4 * nodes + 1)));
  const paths = new Reachability(nodes, words);
  let layout: Layout | null = start;
  while (layout !== null && !budget.isSpent && EDGE_BYTES * edges.length < halfOfMemory) {
    const { length } = edges;
    paths.compute(layout, budget);
    prune(problem, layout, paths, budget);
    if (edges.length > length) layout = checkedLayout(problem, model, budget);
    if (edges.length - length <= length / (100 * effort ** 2)) break;
  }
  return layout;
};
