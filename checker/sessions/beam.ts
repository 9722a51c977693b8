/**
 * Beam search for a legal order of register reads and writes (the steps of steps.ts): a breadth-first search that keeps
 * only the best-scoring prefixes at each depth. decide.ts falls back on it. Where repeated values happen to explain a
 * store's stale reads, a wrong choice shows too late for a depth-first search to backtrack to it.
 *
 * The search is incomplete: it can find an order, but cannot rule one out.
 */

import type { Limits } from '../porcupine-ts/src/limits.ts';
import { ConfigurationSet } from '../porcupine-ts/src/search/configuration-set.ts';
import { HASH_WORDS, OrderPrefix } from './prefix.ts';
import { areInterchangeable, type EncodedHistory, isRequired, type OrderStep } from './steps.ts';

/** A prefix of an order: its parent's prefix, extended by one chosen step. */
interface BeamNode {
  readonly parent: BeamNode | null;
  readonly choice: OrderStep | null;
  readonly depth: number;
  /** The number of steps in the prefix. It can exceed `depth`, because most reads are added without a choice. */
  readonly length: number;
  readonly score: number;
}

/** An estimate of the memory that one node takes. */
const NODE_BYTES = 200;
/**
 * A required (acknowledged) step scores 1, minus this for each position by which it is ahead of its `id`, its rank in
 * the order of completion. A client that runs ahead uses up the writes that other clients' reads will need.
 */
const EARLY_COST = 0.01;
/** The penalty for using an indeterminate write, which could otherwise explain a read at any later time. */
const OPTIONAL_COST = 4;

const scoreOf = (step: OrderStep, position: number): number =>
  isRequired(step) ? 1 - EARLY_COST * (step.id - position) : -OPTIONAL_COST;

/** Returns a legal order, or null if none was found. `effort` is the width of the beam, memory permitting. */
export function beamSearch(
  steps: readonly OrderStep[],
  registers: EncodedHistory,
  effort: number,
  limits: Limits,
): readonly OrderStep[] | null {
  const prefix = new OrderPrefix(steps, registers, true);
  const width = Math.min(effort, limits.memoryMax / NODE_BYTES / steps.length);
  const path: BeamNode[] = [{ parent: null, choice: null, depth: 0, length: prefix.order.length, score: 0 }];
  /** All nodes share one mutable prefix. This rewinds it to the common ancestor, and replays the choices to `node`. */
  const moveTo = (node: BeamNode): void => {
    const missing: BeamNode[] = [];
    let ancestor = node;
    for (; path[ancestor.depth] !== ancestor; ancestor = ancestor.parent!) missing.push(ancestor);
    path.length = ancestor.depth + 1;
    prefix.truncate(ancestor.length);
    for (const next of missing.reverse()) {
      prefix.extend(next.choice!);
      path.push(next);
    }
  };
  for (let beam = [...path]; beam.length > 0;) {
    const seen = new ConfigurationSet(HASH_WORDS);
    const children: BeamNode[] = [];
    for (const parent of beam) {
      moveTo(parent);
      const allowed = [...prefix.ready].filter((step) => prefix.allows(step)).sort((a, b) => a.id - b.id);
      for (const choice of allowed.filter((step, at) => !areInterchangeable(step, allowed[at - 1], prefix.deadline))) {
        if (!limits.spend(1) || limits.interrupted()) return null;
        prefix.extend(choice);
        const isComplete = prefix.firstPendingId === prefix.requiredCount;
        if (isComplete) return prefix.order;
        let { score } = parent;
        for (let at = parent.length; at < prefix.order.length; at++) score += scoreOf(prefix.order[at]!, at);
        if (seen.add(prefix.hash))
          children.push({ parent, choice, depth: parent.depth + 1, length: prefix.order.length, score });
        prefix.truncate(parent.length);
      }
    }
    // Staying in the order of the parents keeps the moves between nodes short.
    const best = new Set(children.toSorted((a, b) => b.score - a.score).slice(0, width));
    beam = children.filter((child) => best.has(child));
  }
  return null;
}
