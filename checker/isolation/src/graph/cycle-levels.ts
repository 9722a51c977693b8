/**
 * Decides isolation levels from a dependency graph whose version order is known. Most levels hold if their graph
 * (level-graph.ts) is acyclic. Parallel snapshot isolation, causal and read atomic instead forbid reading a version
 * whose overwriter is visible to the reader (visible-overwrites.ts).
 *
 * Each level is decided at three strengths: PLAIN, SESSION (with process edges) and STRONG (with realtime edges too).
 * More edges only add cycles, so the answer for a level is the lowest strength at which it is broken, or NEVER_BROKEN.
 * These four are the numbers 0 to 3.
 */

import type { Budget } from '../budget.ts';
import {
  type Level,
  NEVER_BROKEN,
  PLAIN,
  SESSION,
  STRONG,
  type Strength,
  type StrengthBound,
} from '../levels/levels.ts';
import { type Edges, KINDS_END, LINK, PROCESS, REALTIME, RW, WR, WW } from './edges.ts';
import { findComponents } from './graph.ts';
import { buildLevelGraph, type CycleLevel, hasCycleThrough } from './level-graph.ts';
import { findVisibleOverwrites, type OverwrittenVersions, type VisibilityRule } from './visible-overwrites.ts';

/**
 * The strength from which a level is proven broken, and the one below which it is proven to hold. They differ if time
 * ran out.
 */
interface ProvenBounds {
  readonly brokenFromStrength: StrengthBound;
  readonly heldBelowStrength: StrengthBound;
}

/** The edges along which transactions see each other, and the versions that were read and overwritten. */
export interface Visibility {
  /** WR implies visibility; WW only orders writes. PROCESS and REALTIME link a transaction to all its predecessors. */
  readonly edges: Edges;
  readonly overwritten: OverwrittenVersions;
}

const timeEdgeKindsAt = (strength: Strength): number => {
  if (strength === PLAIN) return 0;
  return strength === SESSION ? PROCESS : PROCESS | REALTIME;
};

/** Whether a cycle has exactly one rw edge, which parallel snapshot isolation forbids. */
export const hasGSingle = (edges: Edges, strength: Strength, budget: Budget): boolean | 'unknown' =>
  findVisibleOverwrites(
    edges,
    collectOverwrittenVersions(edges),
    { kinds: WW | WR | timeEdgeKindsAt(strength), isTransitive: true },
    budget,
  );

/** What a transaction must see: transitively at causal, only directly at read atomic. */
export const visibilityRuleAt = (strength: Strength, isTransitive: boolean): VisibilityRule => ({
  kinds: WR | timeEdgeKindsAt(strength),
  orderedBy: WW,
  isTransitive,
});

/** Decides all levels for a known version order. */
export const decideAllLevels = (
  edges: Edges,
  buildVisibility: () => Visibility,
  budget: Budget,
): Record<'brokenFromStrength' | 'heldBelowStrength', Record<Level, StrengthBound>> => {
  const { parallelSnapshotIsolation, ...cycleBounds } = decideCycleLevels(edges, budget);
  // These checks are the slowest, so skip them where prefix consistency or parallel snapshot isolation already implies
  // the level.
  const impliedBelowStrength = Math.max(
    cycleBounds.prefix,
    parallelSnapshotIsolation.heldBelowStrength,
  ) as StrengthBound;
  const visibility = impliedBelowStrength === NEVER_BROKEN || budget.isSpent ? null : buildVisibility();
  const decideByVisibility = (isTransitive: boolean): ProvenBounds =>
    findLowestBrokenStrength(
      (strength) =>
        visibility === null
          ? 'unknown'
          : findVisibleOverwrites(
              visibility.edges,
              visibility.overwritten,
              visibilityRuleAt(strength, isTransitive),
              budget,
            ),
      impliedBelowStrength,
    );
  const atomic = decideByVisibility(false);
  const causal = decideByVisibility(true);
  const collectBounds = (side: keyof ProvenBounds): Record<Level, StrengthBound> => ({
    ...cycleBounds,
    'parallel-snapshot-isolation': parallelSnapshotIsolation[side],
    causal: causal[side],
    'read-atomic': atomic[side],
  });
  return {
    brokenFromStrength: collectBounds('brokenFromStrength'),
    heldBelowStrength: collectBounds('heldBelowStrength'),
  };
};

/**
 * Decides all levels but causal and read atomic. Each gets the lowest strength at which it is broken. Parallel snapshot
 * isolation gets two thresholds, because its check may run out of budget. For snapshot isolation and serializability,
 * only cycles with an rw edge count, because the others already break read committed.
 */
export const decideCycleLevels = (
  edges: Edges,
  budget: Budget,
): Record<CycleLevel, StrengthBound> & { readonly parallelSnapshotIsolation: ProvenBounds } => {
  const findCycleStrength = (level: CycleLevel, kinds: number): StrengthBound =>
    findLowestBrokenStrength((strength) => {
      const graph = buildLevelGraph(edges, level, strength);
      return hasCycleThrough(edges, graph, findComponents(graph), kinds);
    }).brokenFromStrength;
  const anyKind = KINDS_END - 1;
  // A LINK edge continues an rw edge that ends at a helper node, so it counts as rw.
  const snapshotIsolationStrength = findCycleStrength('snapshot-isolation', RW | LINK);
  const parallelSnapshotIsolation = findLowestBrokenStrength(
    (strength) => hasGSingle(edges, strength, budget),
    snapshotIsolationStrength,
  );
  return {
    'read-uncommitted': findCycleStrength('read-uncommitted', anyKind),
    'read-committed': findCycleStrength('read-committed', anyKind),
    parallelSnapshotIsolation,
    prefix: findCycleStrength('prefix', anyKind),
    'snapshot-isolation': snapshotIsolationStrength,
    serializable: findCycleStrength('serializable', RW | LINK),
  };
};

/** Tests a level from the highest strength down. It is known to hold below `heldBelowStrength`. */
const findLowestBrokenStrength = (
  isBroken: (strength: Strength) => boolean | 'unknown',
  heldBelowStrength: StrengthBound = PLAIN,
): ProvenBounds => {
  let brokenFromStrength: StrengthBound = NEVER_BROKEN;
  for (const strength of [STRONG, SESSION, PLAIN] as const) {
    const answer = strength >= heldBelowStrength && isBroken(strength);
    if (answer === 'unknown') return { brokenFromStrength, heldBelowStrength };
    if (!answer) break;
    brokenFromStrength = strength;
  }
  return { brokenFromStrength, heldBelowStrength: brokenFromStrength };
};

/**
 * Treats each target of rw edges as one overwritten version. The sources of the edges are its readers. Its overwriter
 * is the target or, if that is a helper node, each transaction that the helper links to.
 */
const collectOverwrittenVersions = (edges: Edges): OverwrittenVersions => {
  const readersOf = new Map<number, number[]>();
  const links = new Map<number, number[]>();
  for (let edge = 0; edge < edges.length; edge++) {
    const kind = edges.kinds.values[edge]!;
    const source = edges.sources.values[edge]!;
    const target = edges.targets.values[edge]!;
    if (kind === RW) readersOf.getOrInsert(target, []).push(source);
    else if (kind === LINK) links.getOrInsert(source, []).push(target);
  }
  const targets = [...readersOf.keys()];
  return {
    count: targets.length,
    readers: (version) => readersOf.get(targets[version]!)!,
    forEachOverwriter(version, visit) {
      for (const stack = [targets[version]!]; stack.length > 0;) {
        const node = stack.pop()!;
        if (node < edges.transactions) visit(node);
        else for (const next of links.get(node) ?? []) stack.push(next);
      }
    },
  };
};
