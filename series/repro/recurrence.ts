/**
 * The one answer to "is it fixed?", for `repro`, bisecting, nightly replays and the corpus. It runs, in this order:
 *
 * 1. the recorded trial: once in the simulator, repeatedly on processes;
 * 2. the original trial, if the recorded one was shrunk from it;
 * 3. neighbours of both (other seeds and timing), because any code change shifts the events of a seed;
 * 4. a short hunt, if those runs missed a crash site that the failure had reached (sites/).
 *
 * The failure *recurs* if a run shows it. It is *gone* if no run failed in any way, and enough runs were conclusive,
 * which means that they could have failed, and the code has changed. Otherwise it is *undecided*. A shrunk trial may be
 * too small ever to be conclusive; runs of the original then take the place of its runs.
 */

import type { TrialOutcome } from '../../history/trial-records.ts';
import { buildOriginalSpec } from '../../trial/spec/original.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { worldKindOf } from '../../trial/spec/world-kind.ts';
import { isSimulated } from '../../world/name.ts';
import { describeFailure } from '../describe-failure.ts';
import { whyInconclusive, withoutIgnored } from '../evidence.ts';
import type { RecordedFailure } from '../failure/failure.ts';
import { isSameFailure } from '../identity/compare.ts';
import type { TrialSummary } from '../summary.ts';
import { Tally } from '../tally.ts';
import { countOriginalRuns, countRuns, describeCertainty, limitsOf, type TryPlan } from './certainty.ts';
import { buildNeighbourSpec, fitSpecToFailover, measureTimeScale } from './neighbours.ts';
import { type ProgressListener, reportTries } from './progress.ts';
import { type RepeatOptions, type RepeatResult, repeatTrial, storeDecisiveRun } from './repeat-trial.ts';
import { SiteHunt } from './sites/site-hunt.ts';

const SITE_HUNT = 'a hunt over the present crash sites';

export type RerunStage =
  'the recorded trial' | 'the original trial' | 'a nearby seed' | 'a seed near the original trial' | typeof SITE_HUNT;

export interface RecurrenceOptions extends Omit<RepeatOptions, 'failure' | 'onTry'>, TryPlan {
  /** The runs test the very code that failed. */
  readonly isCodeUnchanged?: boolean;
  readonly onProgress?: ProgressListener;
}

export interface Recurrence {
  readonly answer: 'recurs' | 'gone' | 'undecided';
  /** An undecided answer is a violation if a run showed another failure. */
  readonly outcome: TrialOutcome;
  /** The anomaly's sentence, or how sure "gone" is, or why the answer is undecided. */
  readonly why: string;
  /** Enough runs were clean. Only unchanged code can then leave the answer undecided. */
  readonly isClean: boolean;
  /** Unless the runs were clean: the run that shows why, and its stage. */
  readonly decisiveRun: TrialSummary | undefined;
  readonly stage: RerunStage;
  /** The runs of the recorded trial itself. */
  readonly recorded: RepeatResult;
  /** How many of the planned tries were conclusive. Zero if any run failed. */
  readonly cleanTries: number;
  /** The tries missed a crash site of the failure, so a hunt ran that code. */
  readonly hasHunted: boolean;
  /** Holds all runs. */
  readonly tally: Tally;
}

const UNCHANGED_CODE = 'the commit is still the one that failed';
export const NO_TIME = 'the budget left too little time';

/** Throws InputError if the original trial no longer suits the system. */
export async function decideRecurrence(failure: RecordedFailure, options: RecurrenceOptions): Promise<Recurrence> {
  const { parent, isExcused } = options;
  const tally = new Tally({ parent, isExcused, isConclusive: (run) => whyInconclusive(run, failure) === null });
  const reruns = await runStages(failure, { ...options, parent: tally });
  const { stages, recorded } = reruns;
  const { cleanTries, untestedCode } = await requireCrashSites(failure, reruns, {
    ...options,
    parent: tally,
  });
  const isEnough = reruns.isEnough && untestedCode === null;
  tally.interrupted = options.signal?.aborted ?? false;
  const runs = [...stages.values()].flatMap(({ trials }) => trials);
  const violations = withoutIgnored(tally.finds.keys(), failure);
  // Only one run is reported, so an expected failure must not take the place of another.
  const unexcused = violations.filter((run) => !isExcused?.(run));
  const finds = unexcused.length > 0 || tally.doubts.length > 0 ? unexcused : violations;
  const recurring = finds.findLast((run) => isSameFailure(run, failure));
  const failed =
    recurring ??
    finds[0] ??
    tally.brokenOrUnknown.find(({ outcome }) => outcome === tally.outcome) ??
    tally.brokenOrUnknown[0];
  const isClean = isEnough && failed === undefined && !tally.interrupted;
  const run = isClean ? undefined : (failed ?? runs.findLast((one) => whyInconclusive(one, failure) !== null));
  const [stage = 'the recorded trial'] = [...stages].find(([, { trials }]) => run && trials.includes(run)) ?? [];
  const decisiveRun = await storeDecisiveRun(run, runs, options);
  const hasFailed = finds.length > 0 || tally.doubts.length > 0;
  const hasHunted = stages.has(SITE_HUNT) && cleanTries < reruns.cleanTries;
  const details = { isClean, decisiveRun, stage, recorded, tally, hasHunted, cleanTries: hasFailed ? 0 : cleanTries };

  if (recurring) return { ...details, answer: 'recurs', outcome: 'violation', why: recurring.summary };
  if (isClean && options.isCodeUnchanged)
    return { ...details, answer: 'undecided', outcome: 'unknown', why: UNCHANGED_CODE };
  if (isClean) {
    const certainty = hasHunted
      ? `replays missed a crash site of the failure, but ${SITE_HUNT} ran that code, and found nothing`
      : describeCertainty(failure.rate, cleanTries + (options.cleanBefore ?? 0));
    const refused = runs.find(({ areShapesRefused }) => areShapesRefused)?.refusedShapes;
    const why = [
      certainty,
      refused && `the store refused some data, so the replays lacked ${refused}`,
      failure.spec.original && 'the original trial no longer fails either',
    ];
    return { ...details, answer: 'gone', outcome: 'pass', why: why.filter(Boolean).join('; ') };
  }
  const undecided = { ...details, answer: 'undecided' } as const;
  if (failed?.outcome === 'violation')
    return { ...undecided, outcome: 'violation', why: `another failure may hide it: ${describeFailure(failed)}` };
  if (untestedCode !== null && failed === undefined && !tally.interrupted)
    return { ...undecided, decisiveRun: undefined, outcome: 'vacuous', why: untestedCode };
  if (tally.interrupted || run === undefined) return { ...undecided, outcome: 'unknown', why: NO_TIME };
  return { ...undecided, outcome: failed?.outcome ?? 'vacuous', why: whyInconclusive(run, failure) ?? run.summary };
}

async function runStages(failure: RecordedFailure, options: RecurrenceOptions & { readonly parent: Tally }) {
  const { spec } = failure;
  const { parent: tally, runner, signal } = options;
  const original = buildOriginalSpec(spec);
  const planned = countRuns(spec, options);
  const deadline = performance.now() + (options.budgetMs ?? Infinity);
  const scaleOnProcesses = (trial: CompleteSpec) =>
    isSimulated(spec) ? trial : fitSpecToFailover({ ...failure, spec: trial });

  const repeats = isSimulated(spec) ? (options.sampleSize ?? 1) : planned.repeats;
  const onTry = reportTries('the recorded trial', repeats, options.onProgress);
  const recorded = await repeatTrial(scaleOnProcesses(spec), repeats, { ...options, failure, onTry });
  const stages = new Map<RerunStage, Pick<RepeatResult, 'trials'>>([['the recorded trial', recorded]]);
  let isOutOfTime = recorded.tally.missing > 0 && performance.now() >= deadline;

  // Another failure does not end the search at once, because a later run may still show this one.
  const isOver = (): boolean =>
    signal?.aborted ||
    isOutOfTime ||
    tally.brokenOrUnknown.length > 0 ||
    withoutIgnored(tally.finds.keys(), failure).length >= limitsOf(spec).triesMin ||
    [...tally.finds.keys()].some((run) => isSameFailure(run, failure));
  /** Returns how many runs were conclusive. */
  const runStage = async (
    stage: RerunStage,
    specs: Parameters<typeof repeatTrial>[0],
    needed: number,
    more: Partial<RepeatOptions>,
  ) => {
    if (needed <= 0 || isOver()) return 0;
    const result = await repeatTrial(specs, needed, {
      ...options,
      failure,
      sampleSize: 1,
      budgetMs: null,
      onTry: reportTries(stage, needed, options.onProgress),
      ...more,
    });
    stages.set(stage, result);
    return result.tries;
  };
  // Of the original's many faults, some nearly always hit other nodes on processes.
  const asOriginal = { failure: { ...failure, mayFaultsDiffer: true } };
  let originalRuns =
    original === null
      ? 0
      : await runStage(
          'the original trial',
          scaleOnProcesses(original),
          countOriginalRuns(original, options).repeats,
          asOriginal,
        );

  // An inconclusive simulation would be so again, so a neighbour replaces it.
  const neighbours = planned.neighbours + (isSimulated(spec) && recorded.tries === 0 ? 1 : 0);
  const scale =
    neighbours === 0 || isOver() ? scaleOnProcesses : await measureTimeScale(failure, runner, { tally, signal });
  const neighboursOf = (trial: CompleteSpec) => (n: number) =>
    buildNeighbourSpec(scale(trial), planned.firstNeighbour + n);
  const nearbyRuns = await runStage('a nearby seed', neighboursOf(spec), neighbours, {
    budgetMs: deadline - performance.now(),
  });
  const conclusive = Math.min(recorded.tries, planned.repeats) + nearbyRuns;
  const shortfall = planned.repeats + planned.neighbours - conclusive;
  const result = { stages, recorded, cleanTries: Math.max(0, conclusive - planned.uncounted) };
  if (original === null) return { ...result, isEnough: shortfall <= 0 };

  isOutOfTime = shortfall > 0 && performance.now() >= deadline;
  const wanted = countOriginalRuns(original, options);
  // At least one run of the original must be conclusive, and more if the recorded trial fell short of its tries.
  const needed = Math.max(1, Math.min(shortfall, limitsOf(original).triesWithoutRate.high));
  originalRuns += await runStage(
    'a seed near the original trial',
    neighboursOf(original),
    Math.max(wanted.neighbours, needed - originalRuns),
    asOriginal,
  );
  const isEnough = originalRuns >= needed && !isOutOfTime;
  return { ...result, isEnough, cleanTries: result.cleanTries + (isEnough && shortfall > 0 ? needed : 0) };
}

/**
 * Hunts for the failure's crash sites once there are enough tries. Until then, every clean try counts, so that tries
 * add up over nights. The hunt therefore assumes that those of earlier nights all missed the sites.
 */
async function requireCrashSites(
  failure: RecordedFailure,
  { stages, cleanTries, isEnough }: Awaited<ReturnType<typeof runStages>>,
  options: RecurrenceOptions & { readonly parent: Tally },
): Promise<{
  readonly cleanTries: number;
  /** Says which of the failure's code no run has reached. */
  readonly untestedCode: string | null;
}> {
  if (worldKindOf(failure.spec) !== 'servers') return { cleanTries, untestedCode: null };
  const { parent: tally, signal } = options;
  const isConclusive = (run: TrialSummary): boolean =>
    whyInconclusive(run, { ...failure, mayFaultsDiffer: true }) === null;
  const isOver = (): boolean =>
    signal?.aborted || tally.brokenOrUnknown.length > 0 || withoutIgnored(tally.finds.keys(), failure).length > 0;
  const hunt = new SiteHunt(failure, [...stages.values()].flatMap(({ trials }) => trials).filter(isConclusive));
  const reachingTries = Math.min(cleanTries, hunt.fewestVisits);
  if (!isEnough || isOver()) return { cleanTries, untestedCode: null };
  const trials: TrialSummary[] = [];
  const untestedCode = await hunt.findUntestedCode(cleanTries + (options.cleanBefore ?? 0), async (spec) => {
    if (isOver()) return null;
    stages.set(SITE_HUNT, { trials });
    options.onProgress?.(`${SITE_HUNT}: trial ${trials.length + 1}`, SITE_HUNT);
    const result = await repeatTrial(spec, 1, { ...options, failure, sampleSize: 1, keepsRuns: false });
    trials.push(...result.trials);
    return isOver() ? null : (result.trials.find(isConclusive) ?? null);
  });
  return { cleanTries: signal?.aborted ? cleanTries : reachingTries, untestedCode };
}
