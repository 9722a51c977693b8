/**
 * Looks for an order breadth first, keeping only the most promising beginnings of each length. Where repeated values
 * happen to explain a store's stale reads, a wrong choice shows too late for a depth-first search to take it back. This
 * can find an order, but not rule one out.
 */

import type { Limits } from '../porcupine-ts/src/limits.ts';
import { ConfigurationSet } from '../porcupine-ts/src/search/seen.ts';
import { HASH_WORDS, Prefix } from './prefix.ts';
import { areAlike, isRequired, type Registers, type Step } from './steps.ts';

/** A beginning of an order: its parent, and one more choice. */
interface Node {
  readonly parent: Node | null;
  readonly choice: Step | null;
  readonly depth: number;
  /** Of the order. */
  readonly length: number;
  readonly score: number;
}

const NODE_BYTES = 200;
/**
 * A required step scores 1, less this for each place that it comes too early: a client that runs ahead has no writes
 * left for the others.
 */
const EARLY_COST = 0.01;
/** A write of unknown outcome is better kept, because it can explain a read at any later time. */
const OPTIONAL_COST = 4;

const scoreOf = (step: Step, place: number): number =>
  isRequired(step) ? 1 - EARLY_COST * (step.id - place) : -OPTIONAL_COST;

export function beamSearch(
  steps: readonly Step[],
  registers: Registers,
  effort: number,
  limits: Limits,
): readonly Step[] | null {
  const prefix = new Prefix(steps, registers, true);
  const width = Math.min(effort, limits.memoryMax / NODE_BYTES / steps.length);
  const path: Node[] = [{ parent: null, choice: null, depth: 0, length: prefix.order.length, score: 0 }];
  const moveTo = (node: Node): void => {
    const missing: Node[] = [];
    let shared = node;
    for (; path[shared.depth] !== shared; shared = shared.parent!) missing.push(shared);
    path.length = shared.depth + 1;
    prefix.cutTo(shared.length);
    for (const next of missing.reverse()) {
      prefix.extend(next.choice!);
      path.push(next);
    }
  };
  for (let beam = [...path]; beam.length > 0; ) {
    const seen = new ConfigurationSet(HASH_WORDS);
    const children: Node[] = [];
    for (const parent of beam) {
      moveTo(parent);
      const allowed = [...prefix.ready].filter((step) => prefix.allows(step)).sort((a, b) => a.id - b.id);
      for (const choice of allowed.filter((step, at) => !areAlike(step, allowed[at - 1]))) {
        if (!limits.spend(1) || limits.interrupted()) return null;
        prefix.extend(choice);
        if (prefix.first === prefix.required) return prefix.order;
        let { score } = parent;
        for (let at = parent.length; at < prefix.order.length; at++) score += scoreOf(prefix.order[at]!, at);
        if (seen.add(prefix.hash))
          children.push({ parent, choice, depth: parent.depth + 1, length: prefix.order.length, score });
        prefix.cutTo(parent.length);
      }
    }
    // Staying in the order of the parents keeps the moves between nodes short.
    const best = new Set(children.toSorted((a, b) => b.score - a.score).slice(0, width));
    beam = children.filter((child) => best.has(child));
  }
  return null;
}
