/** Decides the levels of a register history: first those that were asked for, then the others with little effort. */

import { Budget } from '../budget.ts';
import { committedIn } from '../certificate.ts';
import { Faults } from '../faults.ts';
import type { TransactionHistory } from '../history.ts';
import { type Decision, type Goals, type Judgement, withoutCircles } from '../judgement.ts';
import { LevelSearch } from '../level-search.ts';
import { implies, type Level, MODELS, type Model, modelOf, NEVER } from '../levels.ts';
import { likelyTimes } from '../likely-times.ts';
import { isWeak, WeakLevels } from '../weak-levels.ts';
import { decideLevel } from '../write-order/decide.ts';
import type { Problem } from '../write-order/problem.ts';
import type { Writes } from '../writes.ts';
import { registerAnomalies, registerPartialAnomaly } from './anomalies.ts';
import { registerEvidence } from './evidence.ts';
import { observedEdges, registerProblem } from './problem.ts';
import { registerVersions } from './versions.ts';

/** The work for the other levels. A violation gets more, because the weakest broken level names its anomaly. */
const STEPS_AFTER_PASS = 20_000_000;
const STEPS_AFTER_VIOLATION = 200_000_000;
/** Enough for read atomic, unless the history is huge or its transactions are very wide. */
const OVERTIME_STEPS = 50_000_000;

/** Each level at all strengths, the strongest first: it has the most certain edges, and so the least to search. */
const modelsOf = (...levels: Level[]): readonly Model[] =>
  levels.flatMap((level) => MODELS.filter((model) => model.level === level));

/** The cheap and the familiar levels come first. */
const OTHERS = modelsOf(
  'read-atomic',
  'causal',
  'snapshot-isolation',
  'serializable',
  'prefix',
  'parallel-snapshot-isolation',
);

/** The level, after those that are quicker to decide and may settle it. */
const waysTo = (goal: Model): readonly Model[] => {
  const { level, strength } = goal;
  if (level === 'read-atomic') return [goal];
  if (level === 'causal') return [modelOf('strong-session-causal'), goal];
  const levels = level === 'serializable' ? modelsOf(level) : modelsOf('snapshot-isolation', level);
  return levels.filter((model) => model.strength >= strength);
};

export const judgeRegisters = (
  history: TransactionHistory,
  writes: Writes,
  budget: Budget,
  goals: Goals,
): Judgement => {
  const faults = new Faults();
  const versions = registerVersions(history, writes, faults);
  if (faults.breakEverything) return withoutCircles(faults, () => null);
  const observed = observedEdges(history, writes, versions);
  const weak = new WeakLevels(history, writes, versions, observed);
  const problems = new Map<boolean, Problem>();
  const problemAt = (level: Level): Problem => {
    const forbidsLostUpdates = implies(level, 'parallel-snapshot-isolation');
    const problem = problems.get(forbidsLostUpdates) ?? {
      ...registerProblem(history, writes, versions, observed, forbidsLostUpdates),
      likelyTime: likelyTimes(history, observed),
    };
    problems.set(forbidsLostUpdates, problem);
    return problem;
  };
  const decide = (model: Model, turn: Budget): Decision =>
    (isWeak(model.level) ? weak.decide(model, turn) : null) ?? decideLevel(problemAt(model.level), model, turn);

  const search = new LevelSearch(decide, history.stepKind.length);
  search.heldBelow['read-uncommitted'] = NEVER;
  for (const model of modelsOf('read-committed')) search.attempt(model, budget);
  const asked = goals.levels.map(modelOf);
  const isViolated = (): boolean => asked.some((goal) => faults.breaks(goal.level) || search.isBroken(goal));
  const open = asked.filter(({ level }) => goals.ignoresFaults || !faults.breaks(level));
  search.takeTurns(open.flatMap(waysTo), budget, () => !open.some((goal) => search.isOpen(goal)));
  // Even if the budget is spent, what needs no search is tried: read atomic, and a cycle among the certain edges.
  const overtime = new Budget(Number.POSITIVE_INFINITY, budget.memoryBytes).part(OVERTIME_STEPS);
  for (const goal of open)
    if (goal.level === 'read-atomic') search.attempt(goal, overtime);
    else if (!search.attempted.has(goal)) search.attempt(goal, budget);

  const steps = isViolated() ? STEPS_AFTER_VIOLATION : STEPS_AFTER_PASS;
  const rest = budget.part(goals.othersMs === undefined ? Number.POSITIVE_INFINITY : steps);
  rest.shorten(goals.othersMs ?? Number.POSITIVE_INFINITY);
  if (goals.othersMs !== 0) search.takeTurns([modelOf('strict-serializable'), ...OTHERS], rest);

  const evidence = registerEvidence(history, writes, versions);
  const certainEdges = () => (rest.isSpent ? undefined : problemAt('prefix').edges);
  return {
    faults,
    brokenFrom: search.brokenFrom,
    heldBelow: search.heldBelow,
    anomalies: () => registerAnomalies(search, certainEdges, evidence, isViolated() ? budget : rest),
    partialAnomaly: (breaks) => registerPartialAnomaly(search, breaks, evidence, budget),
    certify(level, strength) {
      const events = search.eventsFor({ level, strength });
      return events === undefined ? null : { level, strength, events: committedIn(events, versions.isCommitted) };
    },
  };
};
