/**
 * Decides which trial of an aged store comes next: its next stage, or the best of the branches that earlier trials have
 * offered. It knows only their changes of files, and nothing of any store.
 */

import { isClosingSite, isSendSite } from '../../../history/crash-sites.ts';
import type { CrashCounts } from '../../../nemesis/crash-sites/counts.ts';
import type { SeenChange } from '../../../nemesis/scheduling/moments.ts';
import type { TrialSummary } from '../../summary.ts';
import {
  type AgedStore,
  type CrashVariant,
  listStepsBefore,
  planBranch,
  planClosing,
  planStage,
  STAGE_WRITES,
} from './plans.ts';
import { type Candidate, type CrashWindow, countCrash, nameChange, nameWindow, Ranking } from './ranking.ts';
import { type AgedStep, countWrites, fitsTrial, listDownNodes, listStepTimes } from './steps.ts';

/** A trial of an aged store. */
export interface AgedTrial {
  readonly store: AgedStore;
  readonly steps: readonly AgedStep[];
  /** Set for a stage. */
  readonly stage?: number;
  /** Set for a branch. */
  readonly window?: CrashWindow;
}

export interface AgeingCoverage {
  /** The most writes by which a store has aged. */
  readonly writes: number;
  readonly branches: number;
  /** How many distinct changes of files the trials had, and at how many of them one has crashed. */
  readonly seen: number;
  readonly crashed: number;
}

const BRANCHES_BEFORE_CLOSING = 16;
const BRANCHES_OF_NEW_STAGE = 16;
const UNUSUAL_MIN = 0.5;
/** A stage may take this share of the budget on one thread, by an estimate that is mostly too high. */
const STAGE_SHARE_MAX = 2 / 3;
const CANDIDATES_MAX = 20_000;

interface PlannedTrial extends AgedTrial {
  readonly afterBranches: number;
}

export class Exploration {
  readonly #budgetMs: number;
  readonly #ranking: Ranking;
  readonly #planned: PlannedTrial[] = [];
  #candidates: Candidate[] = [];
  /** Each window is a candidate once for each age of a store, and each window of the crash before it. */
  readonly #offered = new Set<string>();
  readonly #seen = new Set<string>();
  readonly #crashed = new Set<string>();
  /** How long each store's latest stage took. */
  readonly #stageMs = new Map<AgedStore, number>();
  #takenCount = 0;
  #takenAtStage = 0;
  #branches = 0;
  #writes = 0;

  /** `crashCounts` has the tries of the hunt's seeds so far. */
  constructor(budgetMs: number, crashCounts: CrashCounts) {
    this.#ranking = new Ranking(crashCounts);
    this.#budgetMs = budgetMs;
  }

  get coverage(): AgeingCoverage {
    return { writes: this.#writes, branches: this.#branches, seen: this.#seen.size, crashed: this.#crashed.size };
  }

  /** Whether a stage is to come, or a window that no branch has tried. */
  get hasUntried(): boolean {
    return this.#planned.length > 0 || this.#candidates.some((candidate) => this.#ranking.isUntried(candidate));
  }

  /** Whether a stage is to come, or the last one still has its best windows untried. */
  get isPromising(): boolean {
    const isStageNew = this.#takenCount < this.#takenAtStage + BRANCHES_OF_NEW_STAGE;
    return this.#planned.some(({ stage }) => stage !== undefined) || (isStageNew && this.#hasUnusualWindow());
  }

  takeNext(): AgedTrial | undefined {
    const isDue = ({ afterBranches }: PlannedTrial) =>
      afterBranches <= this.#takenCount || this.#candidates.length === 0;
    const position = this.#planned.findIndex(isDue);
    if (position >= 0) return this.#planned.splice(position, 1)[0];
    // After the best windows of a new stage, each change gets a branch before any gets another.
    const coversChanges = !this.isPromising && this.#candidates.some((one) => this.#ranking.hasUntriedChange(one));
    const scores = this.#candidates.map((one) =>
      coversChanges && !this.#ranking.hasUntriedChange(one) ? 0 : this.#ranking.score(one),
    );
    const best = scores.reduce((leader, score, index) => (score > (scores[leader] as number) ? index : leader), 0);
    const [candidate] = this.#candidates.splice(best, 1);
    if (candidate === undefined) return undefined;
    const { window, variant } = candidate;
    this.#ranking.noteTried(candidate);
    this.#takenCount++;
    return { store: window.store, steps: planBranch(window.store, window.played, window.change, variant), window };
  }

  /**
   * Counts a trial that has ended, and returns its sites and its own crash for the hunt's table. Unlike `learnFrom`,
   * this does not affect the order of trials.
   */
  count({ steps, window }: AgedTrial, { outcome, changes = [], writes = 0 }: TrialSummary): CrashCounts {
    if (outcome !== 'pass' && outcome !== 'violation') return {};
    for (const change of changes) this.#seen.add(nameChange(change));
    if (window !== undefined) this.#branches++;
    else if (outcome === 'pass') this.#writes = Math.max(this.#writes, Math.min(writes, countWrites(steps)));
    const seen = Object.fromEntries(changes.map(({ site }) => [site, {}]));
    if (!window || !changes.some((change) => isSameChange(change, window.change))) return seen;
    this.#crashed.add(nameChange(window.change));
    return { ...seen, ...countCrash(window.change, steps.findLast(({ point }) => point)?.tearSeed !== undefined) };
  }

  /** `ms` is how long the trial took. */
  learnFrom(trial: AgedTrial, { outcome, oracle, writes = 0, changes }: TrialSummary, ms: number): void {
    if (changes === undefined || outcome === 'broken') return;
    if (trial.stage !== undefined && writes >= countWrites(trial.steps))
      this.#planAfterStage(trial.store, trial.stage, ms);
    if (outcome === 'violation' && trial.window)
      this.#ranking.noteViolation(trial.window, oracle?.violation === 'crash');
    // The branches of a trial that failed would mostly fail in the same way.
    if (outcome !== 'pass') return;
    const windows = listNewWindows(trial, changes, this.#ranking.rate(changes, trial.stage));
    // The next stage has the same windows, and shows better whether the clients survive their crash.
    if (trial.stage === 0 && STAGE_WRITES.length > 1) return;
    // A branch that interrupts the first clean stop would have none that took effect.
    for (const window of windows.some(({ change }) => isClosingSite(change.site)) ? windows.toReversed() : windows)
      this.#offer(window);
    if (this.#candidates.length > CANDIDATES_MAX) this.#dropWorseHalf();
  }

  #hasUnusualWindow(): boolean {
    return this.#candidates.some((one) => one.window.unusualness > UNUSUAL_MIN && this.#ranking.isUntried(one));
  }

  #planAfterStage(store: AgedStore, stage: number, ms: number): void {
    this.#takenAtStage = this.#takenCount;
    const plan = (steps: readonly AgedStep[], branches = 0, next?: number): void =>
      void this.#planned.push({
        store,
        steps,
        afterBranches: this.#takenCount + branches,
        ...(next !== undefined && { stage: next }),
      });
    if (stage === 1 && store.allows.cleanStops) plan(planClosing(store, stage), BRANCHES_BEFORE_CLOSING);
    const [earlierWrites = 0, writes = 0, nextWrites] = [-1, 0, 1].map((offset) => STAGE_WRITES[stage + offset]);
    // Only long stages differ by more than chance.
    const msPerWrite = stage < 2 ? 0 : (ms - (this.#stageMs.get(store) ?? 0)) / (writes - earlierWrites);
    this.#stageMs.set(store, ms);
    // Stages can only run one after another, so each starts at once, and branches fill the other threads.
    if (nextWrites !== undefined && msPerWrite * nextWrites <= STAGE_SHARE_MAX * this.#budgetMs)
      plan(planStage(store, stage + 1), 0, stage + 1);
  }

  #offer(window: CrashWindow): void {
    const { store, played, change, parent } = window;
    const name = [store.seed, countWrites(played), nameWindow(window), parent && nameWindow(parent)].join('\n');
    if (this.#offered.has(name)) return;
    this.#offered.add(name);
    for (const variant of listVariants(window))
      if (fitsTrial(planBranch(store, played, change, variant))) this.#candidates.push({ window, variant });
  }

  #dropWorseHalf(): void {
    this.#candidates = this.#candidates
      .map((candidate) => ({ candidate, score: this.#ranking.score(candidate) }))
      .sort((a, b) => b.score - a.score)
      .slice(0, CANDIDATES_MAX / 2)
      .map(({ candidate }) => candidate);
  }
}

const isSameChange = (a: SeenChange, b: SeenChange): boolean =>
  a.before === b.before && a.node === b.node && a.site === b.site && a.count === b.count;

/** The windows after the part that the trial shares with an earlier one. */
function listNewWindows(
  { store, steps, stage, window: parent }: AgedTrial,
  changes: readonly SeenChange[],
  unusualness: readonly number[],
): CrashWindow[] {
  const crashes = steps.flatMap(({ withClients, point }, index) => ((withClients ?? point) ? index : []));
  const sharedSteps = crashes.at(stage === undefined ? -1 : -2) ?? 0;
  const sharedUntil = listStepTimes(steps)[sharedSteps] as number;
  return changes.flatMap((change, index) => {
    if (change.before <= sharedUntil) return [];
    const isNext = ({ node, before, site }: SeenChange) =>
      node === change.node && before === change.before && !isSendSite(site);
    const nextSite = changes.slice(index + 1).find(isNext)?.site;
    const played = listStepsBefore(steps, change);
    return { store, played, change, nextSite, unusualness: unusualness[index] ?? 0, parent };
  });
}

function listVariants({ store: { allows, nodes }, played }: CrashWindow): CrashVariant[] {
  const kinds = [...(allows.kills ? [false] : []), ...(allows.powerCuts ? [true] : [])];
  // With one quorum, the second variant differs only in what a power cut keeps.
  const withAll = kinds.flatMap((isPowerCut) =>
    (nodes.length > 2 || isPowerCut ? ([0, 1] as const) : ([0] as const)).map((firstQuorum) => ({
      isPowerCut,
      firstQuorum,
    })),
  );
  // The others can run on only in a trial that begins at the last image, so that must not lie many writes back.
  const sinceImage = played.slice(played.findLastIndex(({ withClients }) => withClients) + 1);
  const runsOn = played.at(-1)?.action === 'start' && countWrites(sinceImage) === 0;
  const hasOthers = nodes.length - listDownNodes(played).length > 1;
  return [...withAll, ...(runsOn && hasOthers ? [{ isPowerCut: !allows.kills, firstQuorum: null }] : [])];
}
