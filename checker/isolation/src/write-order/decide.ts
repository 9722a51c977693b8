/**
 * Decides whether some version order satisfies a consistency model, given a polygraph: the known dependency edges, and
 * the writes whose order is unknown. As in Cobra and PolySI, there are three stages:
 *
 * 1. Sort the known edges topologically, which gives a "layout". A cycle breaks the model.
 * 2. Prune: where one order of two writes would close a cycle, the edges of the other become known.
 * 3. Search the remaining orders with a CDCL solver. On success, the layout is the certificate.
 *
 * If the search runs out of its share of the budget, stages 2 and 3 are repeated with four times the effort.
 */

import type { Budget } from '../budget.ts';
import { nodesToEvents } from '../certificate/certificate.ts';
import { hasGSingle } from '../graph/cycle-levels.ts';
import type { Decision } from '../judgement.ts';
import { type ConsistencyModel, STRONG } from '../levels/levels.ts';
import { addPrecedence, buildLayout, type Layout, type Polygraph } from './polygraph.ts';
import { prunePolygraph } from './prune.ts';
import { Reachability } from './reachability.ts';
import { Solver } from './solver.ts';
import { WriteOrderTheory } from './theory.ts';

/** How far pruning looks ahead in the layout at first, in words of 32 nodes. */
const FIRST_WINDOW_WORDS = 32;
/** The budgets of the search before pruning and of the first one after it, for each node and known edge. */
const QUICK_SEARCH_WORK = 10;
const FIRST_SEARCH_WORK = 300;
/** An estimate of the memory that an edge takes, with the graphs that are built from it. */
const EDGE_BYTES = 50;

export const decideLevel = (given: Polygraph, model: ConsistencyModel, budget: Budget): Decision => {
  const polygraph = { ...given, edges: given.edges.copy() };
  const { edges } = polygraph;
  // `isSolved` is true if a version order exists, false if none does, and 'unknown' if work or memory ran out.
  const search = (layout: Layout, workPerItem: number) => {
    const share = budget.createShare(workPerItem * (edges.nodes + edges.length + 1));
    const theory = new WriteOrderTheory(polygraph, layout, share);
    const isSolved = new Solver(theory, share).solve();
    return { isSolved, isOutOfMemory: isSolved === 'unknown' && !share.isSpent, cycle: theory.lastCycle };
  };
  const toHoldsDecision = ({ graph, nodeAt }: Layout): Decision => ({
    outcome: 'holds',
    events: nodesToEvents(graph, nodeAt, edges.transactions),
  });

  let layout = checkKnownEdges(polygraph, model, budget);
  // With realtime edges, the first layout is often so nearly right that pruning costs more than it saves.
  if (
    layout !== null &&
    model.strength === STRONG &&
    !budget.isSpent &&
    search(layout, QUICK_SEARCH_WORK).isSolved === true
  )
    return toHoldsDecision(layout);
  for (let effort = 1; layout !== null && !budget.isSpent; effort *= 4) {
    layout = pruneRepeatedly(polygraph, layout, model, effort, budget);
    if (layout === null || budget.isSpent) break;
    const { isSolved, isOutOfMemory, cycle } = search(layout, effort * FIRST_SEARCH_WORK);
    if (isSolved === true) return toHoldsDecision(layout);
    if (isSolved === false) {
      // Every order has a cycle. Add the last one that the solver met, as the example.
      for (const { before, after } of cycle) addPrecedence(polygraph, before, after);
      return { outcome: 'broken', edges };
    }
    if (isOutOfMemory) break;
  }
  return layout === null ? { outcome: 'broken', edges } : { outcome: 'unknown' };
};

/** Null if the known edges break the level. */
const checkKnownEdges = (polygraph: Polygraph, model: ConsistencyModel, budget: Budget): Layout | null => {
  const { edges } = polygraph;
  budget.spend(5 * edges.length + 10 * edges.nodes);
  const hasStaleRead =
    model.level === 'parallel-snapshot-isolation' && hasGSingle(edges, model.strength, budget) === true;
  return hasStaleRead ? null : buildLayout(polygraph, model);
};

/**
 * Adds known edges to the polygraph until a round finds few more, and returns the new layout. Null if they break the
 * level.
 */
const pruneRepeatedly = (
  polygraph: Polygraph,
  start: Layout,
  model: ConsistencyModel,
  effort: number,
  budget: Budget,
): Layout | null => {
  // At causal, the order of two writes makes nothing visible, so it settles no others.
  if (model.level === 'causal') return start;
  const { edges } = polygraph;
  const { nodes } = start.graph;
  const halfOfMemory = budget.memoryBytes / 2;
  const wordsForAllNodes = (nodes >> 5) + 2;
  const wordsThatFit = Math.floor(halfOfMemory / (Int32Array.BYTES_PER_ELEMENT * nodes + 1));
  const words = Math.min(effort * FIRST_WINDOW_WORDS, wordsForAllNodes, wordsThatFit);
  const paths = new Reachability(nodes, words);
  let layout: Layout | null = start;
  while (layout !== null && !budget.isSpent && EDGE_BYTES * edges.length < halfOfMemory) {
    const { length } = edges;
    paths.compute(layout, budget);
    prunePolygraph(polygraph, layout, paths, budget);
    if (edges.length > length) layout = checkKnownEdges(polygraph, model, budget);
    // Stop once a round adds at most 1% more edges. A higher effort lowers that threshold.
    if (edges.length - length <= length / (100 * effort ** 2)) break;
  }
  return layout;
};
