/**
 * Decides the levels of an rw-register history in which each value is written to a key only once. Reads then identify
 * their writers, but the version order is unknown. Levels up to causal can be decided in polynomial time
 * (weak-levels.ts). The stronger ones are NP-complete (Biswas and Enea, 2019) and need a search for a version order
 * (write-order/).
 *
 * This file sets the order of the attempts and their budgets: read committed first, then the requested consistency
 * models, then all others with what is left. A model is a level at a strength: plain, strong session or strong.
 */

import { NonCycleAnomalies } from '../anomalies/non-cycle.ts';
import { Budget } from '../budget.ts';
import { keepCommittedEvents } from '../certificate/certificate.ts';
import type { TransactionHistory } from '../history/history.ts';
import type { WriteIndex } from '../history/write-index.ts';
import { createAcyclicJudgement, type Decision, type Goals, type Judgement } from '../judgement.ts';
import { type ConsistencyModel, implies, type Level, MODELS, modelOf, NEVER_BROKEN } from '../levels/levels.ts';
import { decideLevel } from '../write-order/decide.ts';
import type { Polygraph } from '../write-order/polygraph.ts';
import { findRegisterCycles, findSpecificRegisterCycle } from './anomalies.ts';
import { estimateCommitTimes } from './commit-times.ts';
import { createRegisterEdgeProver } from './evidence.ts';
import { LevelSearch } from './level-search.ts';
import { buildObservedEdges, buildRegisterPolygraph } from './polygraph.ts';
import { inferRegisterVersions } from './versions.ts';
import { isWeakLevel, WeakLevelChecker } from './weak-levels.ts';

/** The work for the other levels. A violation gets more, because the weakest broken level names its anomaly. */
const WORK_AFTER_PASS = 20_000_000;
const WORK_AFTER_VIOLATION = 200_000_000;
/**
 * The work allowed after the budget is spent. It is enough for read atomic, unless the history is huge or its
 * transactions are very wide.
 */
const OVERTIME_WORK = 50_000_000;

/** Each level at all strengths, the highest first: it has the most known edges, and so the least to search. */
const atAllStrengths = (...levels: Level[]): readonly ConsistencyModel[] =>
  levels.flatMap((level) => MODELS.filter((model) => model.level === level));

/** The cheap and the familiar levels come first. */
const OTHER_MODELS = atAllStrengths(
  'read-atomic',
  'causal',
  'snapshot-isolation',
  'serializable',
  'prefix',
  'parallel-snapshot-isolation',
);

/** The models to attempt for a goal: first those that are quicker to decide and may settle it, then the goal itself. */
const planAttempts = (goal: ConsistencyModel): readonly ConsistencyModel[] => {
  const { level, strength } = goal;
  if (level === 'read-atomic') return [goal];
  if (level === 'causal') return [modelOf('strong-session-causal'), goal];
  const levels = level === 'serializable' ? atAllStrengths(level) : atAllStrengths('snapshot-isolation', level);
  return levels.filter((model) => model.strength >= strength);
};

export const judgeRegisters = (
  history: TransactionHistory,
  writes: WriteIndex,
  budget: Budget,
  goals: Goals,
): Judgement => {
  const nonCycleAnomalies = new NonCycleAnomalies();
  const versions = inferRegisterVersions(history, writes, nonCycleAnomalies);
  if (nonCycleAnomalies.breaksEveryLevel) return createAcyclicJudgement(nonCycleAnomalies, () => null);
  const observed = buildObservedEdges(history, writes, versions);
  const weakLevels = new WeakLevelChecker(history, writes, versions, observed);
  const polygraphs = new Map<boolean, Polygraph>();
  const polygraphFor = (level: Level): Polygraph => {
    const forbidsLostUpdates = implies(level, 'parallel-snapshot-isolation');
    const polygraph = polygraphs.get(forbidsLostUpdates) ?? {
      ...buildRegisterPolygraph(history, writes, versions, observed, forbidsLostUpdates),
      estimatedTime: estimateCommitTimes(history, observed),
    };
    polygraphs.set(forbidsLostUpdates, polygraph);
    return polygraph;
  };
  const decide = (model: ConsistencyModel, attemptBudget: Budget): Decision =>
    (isWeakLevel(model.level) ? weakLevels.decide(model, attemptBudget) : null) ??
    decideLevel(polygraphFor(model.level), model, attemptBudget);

  const search = new LevelSearch(decide, history.stepKind.length);
  // Read uncommitted holds at every strength: the unknown version order can always be chosen without a cycle of writes.
  search.heldBelowStrength['read-uncommitted'] = NEVER_BROKEN;
  for (const model of atAllStrengths('read-committed')) search.attempt(model, budget);
  const requested = goals.levels.map(modelOf);
  const isViolated = (): boolean =>
    requested.some((goal) => nonCycleAnomalies.breaks(goal.level) || search.isBroken(goal));
  const toDecide = requested.filter(({ level }) => goals.ignoresNonCycleAnomalies || !nonCycleAnomalies.breaks(level));
  search.decideInTurns(
    toDecide.flatMap(planAttempts),
    budget,
    () => !toDecide.some((goal) => search.isUndecided(goal)),
  );
  // Even if the budget is spent, try what needs no search: read atomic, and a cycle among the known edges.
  const overtime = new Budget(Number.POSITIVE_INFINITY, budget.memoryBytes).createShare(OVERTIME_WORK);
  for (const goal of toDecide)
    if (goal.level === 'read-atomic') search.attempt(goal, overtime);
    else if (!search.attempted.has(goal)) search.attempt(goal, budget);

  // `othersMs` limits the models that were not requested: undefined leaves them the rest of the budget, and 0 skips
  // them.
  const othersWork = isViolated() ? WORK_AFTER_VIOLATION : WORK_AFTER_PASS;
  const othersBudget = budget.createShare(goals.othersMs === undefined ? Number.POSITIVE_INFINITY : othersWork);
  othersBudget.shorten(goals.othersMs ?? Number.POSITIVE_INFINITY);
  if (goals.othersMs !== 0) search.decideInTurns([modelOf('strict-serializable'), ...OTHER_MODELS], othersBudget);

  const proveEdge = createRegisterEdgeProver(history, writes, versions);
  const getKnownEdges = () => (othersBudget.isSpent ? undefined : polygraphFor('prefix').edges);
  return {
    nonCycleAnomalies,
    brokenFromStrength: search.brokenFromStrength,
    heldBelowStrength: search.heldBelowStrength,
    findCycles: () => findRegisterCycles(search, getKnownEdges, proveEdge, isViolated() ? budget : othersBudget),
    findSpecificCycle: (breaks) => findSpecificRegisterCycle(search, breaks, proveEdge, budget),
    certify(level, strength) {
      const events = search.eventsFor({ level, strength });
      return events === undefined
        ? null
        : { level, strength, events: keepCommittedEvents(events, versions.isCommitted) };
    },
  };
};
