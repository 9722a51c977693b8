/**
 * Decides the levels of a register history. Guesses a version order from the timing; any level that this order satisfies holds. If the
 * guess has cycles, decides the weak levels, searches for a total order of the transactions, then tries to repair the guess. The remaining levels are decided one by
 * one, on all transactions or, if there are too many, on each cyclic component of the guess.
 */

import { type Anomaly, type CircleGraph, circleAnomalies, partialAnomaly } from './anomalies.ts';
import type { Budget } from './budget.ts';
import { type Certify, orderOf } from './certificate.ts';
import { circlesIn } from './circle-levels.ts';
import { coreOf, inWhole } from './core.ts';
import { Edges } from './edges.ts';
import type { Evidence } from './evidence.ts';
import { Faults } from './faults.ts';
import type { Components } from './graph.ts';
import type { TransactionHistory } from './history.ts';
import { type Judgement, type OnHeld, withoutCircles } from './judgement.ts';
import {
  type BrokenFrom,
  type From,
  impliedBy,
  LEVELS,
  type Level,
  type LevelName,
  modelOf,
  NEVER,
  NOTHING_HELD,
  PLAIN,
  STRONG,
  type Strength,
  UNBROKEN,
} from './levels.ts';
import { push } from './lists.ts';
import { mendedOrder, orderedVersions } from './mended-order.ts';
import { missedWrites } from './missed-writes.ts';
import { isSmall, orderedEdges, type RegisterProblem, registerProblem } from './register-edges.ts';
import { registerEvidence } from './register-evidence.ts';
import { heldInOrder } from './register-held.ts';
import { likelyOrder, orderOfCompletion } from './register-order.ts';
import { INITIAL, type RegisterVersions, registerVersions } from './register-versions.ts';
import { findOrder, hasClientAtOnce } from './repeated-values.ts';
import { decideLevel } from './version-search.ts';
import { WEAK_LEVELS, WeakLevels } from './weak-levels.ts';
import type { Writes } from './writes.ts';

/** Placing a transaction takes about 100 tries under high concurrency. */
const TRIES_PER_TRANSACTION = 300;
const TRIES_MIN = 100_000;
/** Maximum number of cyclic components to examine, smallest first. */
const PARTS_MAX = 100;
/** Of a component that is too large to search, this many transactions are examined. */
const SAMPLE = 300;

/** The edges that break a level, and the problem that they belong to. */
interface Proof {
  readonly problem: CircleGraph;
  readonly edges: Edges;
}

const shownIn = ({ problem, edges }: Proof): CircleGraph => ({ edges, original: problem.original });

export const judgeRegisters = (
  history: TransactionHistory,
  writes: Writes,
  budget: Budget,
  onHeld: OnHeld,
): Judgement => {
  const faults = new Faults();
  const versions = registerVersions(history, writes, faults);
  if (faults.breakEverything) return withoutCircles(faults, () => null);
  /** The edges of each candidate version order; each order satisfies some levels. */
  const orders: Edges[] = [];
  const certify: Certify = (level, strength) => {
    for (const edges of orders) {
      const certificate = orderOf(edges, versions.isCommitted, level, strength);
      if (certificate !== null) return certificate;
    }
    return null;
  };
  const guess = orderedVersions(history, writes, versions, likelyOrder(history, writes, versions));
  const weak = guess.components.anyCircular ? weakLevelsOf(history, writes, versions, budget) : null;
  if (weak !== null) onHeld(faults, weak.heldBelow);
  if (weak?.proofs.size === 0 && !hasClientAtOnce(history)) {
    const certificate = findOrder(history, TRIES_MIN + TRIES_PER_TRANSACTION * history.size, budget);
    if (certificate !== null) return withoutCircles(faults, () => certificate);
  }
  const { order, edges: likely, components } = mendedOrder(history, writes, versions, guess, budget);
  orders.push(likely);
  if (weak === null || !components.anyCircular) return withoutCircles(faults, certify);

  const problems = problemsOf(history, writes, versions, components, budget);
  const { heldBelow } = weak;
  // With lost updates, completion order may satisfy more levels.
  for (const tried of [order, orderOfCompletion(history, writes, versions)]) {
    if (budget.isSpent) break;
    const edges = tried === order ? likely : orderedEdges(history, writes, versions, tried);
    if (edges !== likely) orders.push(edges);
    const held = heldInOrder(edges, writes, versions, tried, budget);
    for (const level of LEVELS) heldBelow[level] = Math.max(heldBelow[level], held[level]) as From;
  }
  const brokenFrom: Record<Level, From> = { ...UNBROKEN };
  const proofs = new Map<Level, Proof>();
  for (const level of [...LEVELS].reverse()) {
    const limit = Math.min(...impliedBy(level).map((weaker) => brokenFrom[weaker]));
    for (let strength = limit - 1; strength >= heldBelow[level]; strength--) {
      const searched = decide(problems, level, strength as Strength, history.size, budget);
      const found = searched === 'unknown' ? (weak.proofs.get(`${level} ${strength}`) ?? searched) : searched;
      if (found instanceof Edges) {
        orders.push(found);
        heldBelow[level] = (strength + 1) as From;
        break;
      }
      if (found === 'unknown') continue;
      brokenFrom[level] = strength as Strength;
      proofs.set(level, found);
    }
  }
  const evidence = registerEvidence(history, writes, versions);
  const core = coreOf(likely, components);
  const anomalies = anomaliesOf(evidence, brokenFrom, proofs, core, budget);
  const partial = (breaks: LevelName): Anomaly | null => {
    const { level } = modelOf(breaks);
    const proof = proofs.get(level);
    if (proof === undefined) return null;
    const graphs = [shownIn(proof), core];
    return partialAnomaly(
      breaks,
      level === 'prefix' ? graphs : [missedWrites(graphs[0]!), ...graphs],
      evidence,
      budget,
    );
  };
  return { faults, brokenFrom, heldBelow, anomalies, partialAnomaly: partial, certify };
};

/** The weak levels that hold, and a proof for each level and strength that does not. */
const weakLevelsOf = (history: TransactionHistory, writes: Writes, versions: RegisterVersions, budget: Budget) => {
  const weak = new WeakLevels(history, writes, versions);
  const problem = { edges: weak.known, original: new Int32Array(history.size).map((_, at) => at) };
  const heldBelow: Record<Level, From> = { ...NOTHING_HELD, 'read-uncommitted': NEVER };
  const proofs = new Map<string, Proof>();
  let strength: number = STRONG;
  for (const level of WEAK_LEVELS) {
    for (; strength >= PLAIN; strength--) {
      const { outcome, edges } = weak.decide(level, strength as Strength, budget);
      if (outcome === 'holds') break;
      if (outcome === 'broken') proofs.set(`${level} ${strength}`, { problem, edges });
    }
    heldBelow[level] = (strength + 1) as From;
  }
  return { heldBelow, proofs };
};

interface Problems {
  /** A part can prove that a level is broken, but not that it holds. */
  readonly parts: readonly RegisterProblem[];
  /** The problem for the whole history, or null if it is too large to search. */
  readonly whole: RegisterProblem | null;
}

const problemsOf = (
  history: TransactionHistory,
  writes: Writes,
  versions: RegisterVersions,
  { of, count, isCircular }: Components,
  budget: Budget,
): Problems => {
  const problemOf = (members: readonly number[]): RegisterProblem | null => {
    if (budget.isSpent) return null;
    const isMember = new Uint8Array(history.size);
    for (const member of members) isMember[member] = 1;
    return isSmall(writes, versions, members.length, isMember)
      ? registerProblem(history, writes, versions, isMember)
      : null;
  };
  const committed = [...versions.isCommitted.keys()].filter((transaction) => versions.isCommitted[transaction] === 1);
  const whole = problemOf(committed);
  if (whole !== null || budget.isSpent) return { parts: [], whole };

  const members: number[][] = Array.from({ length: count }, () => []);
  for (const transaction of committed) members[of[transaction]!]!.push(transaction);
  const circular = members.filter((_, component) => isCircular[component] === 1);
  circular.sort((a, b) => a.length - b.length);
  // A transaction's reads constrain its position, so each part also includes the writers it read from.
  const writersOf = new Map<number, number[]>();
  for (const { transaction, version } of versions.reads)
    if (version !== INITIAL) push(writersOf, transaction, writes.owner[version]!);
  const withWriters = (some: readonly number[]): readonly number[] => [
    ...new Set([...some, ...some.flatMap((transaction) => writersOf.get(transaction) ?? [])]),
  ];
  const parts = circular
    .slice(0, PARTS_MAX)
    .map((part) => problemOf(withWriters(withWriters(part))) ?? problemOf(withWriters(part.slice(0, SAMPLE))));
  return { parts: parts.filter((problem) => problem !== null), whole };
};

/** If the level holds, returns the edges of an order that satisfies it. */
const decide = (
  { parts, whole }: Problems,
  level: Level,
  strength: Strength,
  transactions: number,
  budget: Budget,
): Proof | Edges | 'unknown' => {
  for (const problem of whole === null ? parts : [whole]) {
    const { outcome, edges } = decideLevel(problem.edges, problem.pairs, level, strength, budget);
    if (outcome === 'broken') return { problem, edges };
    if (outcome === 'holds' && problem === whole) return inWhole(edges, problem, transactions);
  }
  return 'unknown';
};

/** A level is skipped if a weaker one is broken, since the same anomaly breaks both. */
const anomaliesOf = (
  evidence: Evidence,
  brokenFrom: BrokenFrom,
  proofs: ReadonlyMap<Level, Proof>,
  /** Cycles in the likely version order, which are easier to follow than cycles that leave the order open. */
  likely: CircleGraph,
  budget: Budget,
): readonly Anomaly[] => {
  if (proofs.size === 0) return [];
  const least = (...strengths: From[]): From => Math.min(...strengths) as From;
  // Cycles among the known edges exist regardless of what else is broken.
  const problem = [...proofs.values()][0]!.problem;
  const sure = circlesIn(problem.edges, budget);
  const single = least(
    sure.parallel.broken,
    brokenFrom['parallel-snapshot-isolation'],
    brokenFrom.causal,
    brokenFrom['read-atomic'],
  );
  const nonadjacent = least(single, sure['snapshot-isolation'], brokenFrom['snapshot-isolation'], brokenFrom.prefix);
  const circles: BrokenFrom = {
    ...brokenFrom,
    'parallel-snapshot-isolation': single,
    'snapshot-isolation': nonadjacent,
    serializable: least(sure.serializable, brokenFrom.serializable),
  };
  const shownBy = (level: Level): readonly CircleGraph[] => {
    const culprit = impliedBy(level).find((weaker) => proofs.has(weaker) && brokenFrom[weaker] === circles[level]);
    const proof = culprit === undefined ? undefined : proofs.get(culprit);
    return [proof === undefined ? problem : shownIn(proof), likely];
  };
  return circleAnomalies(shownBy, evidence, circles, budget);
};
