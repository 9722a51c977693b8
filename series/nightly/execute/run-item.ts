/**
 * Runs one item of a nightly run's plan: a regression, a canary (a bug that must be caught), a matrix trial or the
 * hunt. It is called by the nightly run itself and by queue workers. Only the hunt returns more than one result.
 */

import { encodeGaps } from '../../../history/gaps/gap.ts';
import { because, reasonFor } from '../../../history/reasons/reason.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { abortAfter } from '../../../runtime/abort-after.ts';
import { formatRunCommand } from '../../../trial/spec/fields.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { loadTrialData } from '../../../trial/trial-report.ts';
import { isAlsoVacuous } from '../../../trial/verdict/sanitizer-reports.ts';
import { traitsOf } from '../../../world/traits.ts';
import { addExperiment, readKeptFind, shrinkFind } from '../../finds/kept-find.ts';
import { fingerprintOfReason, symptomsOf } from '../../identity/fingerprint.ts';
import { runWithVacuousRetries } from '../../retry-vacuous.ts';
import { runExperiment } from '../../shrink/blame/run-experiment.ts';
import { runsSlowly } from '../../slow-trials.ts';
import type { RecordedTrial, TrialEvent } from '../../summary.ts';
import { Tally } from '../../tally.ts';
import { measureFind } from '../failures/measure-find.ts';
import { buildFailedResult, type ItemContext, type ItemResult } from '../item.ts';
import type { PlanItem, TrialItem } from '../plan-item.ts';
import { withoutAssumedCauses } from './assumed-causes.ts';
import { runCanaryItem } from './canary.ts';
import { runCorpusItem } from './corpus.ts';
import { runHuntItem } from './hunt.ts';
import { buildFindResult, SHRINK_MS } from './hunt-finds.ts';

/** Never rejects. Trials run in the runner's threads and child processes, so none can crash the nightly run. */
export async function runPlanItem(item: PlanItem, options: Omit<ItemContext, 'store'>): Promise<ItemResult[]> {
  try {
    using database = openResultsDatabase(options.paths.store, 'write');
    // A hunt enforces its own deadline.
    if (item.kind === 'hunt') return await runHuntItem(item, { ...options, store: database });
    const context = { ...options, store: database, signal: abortAfter(options.limitMs, options.signal) };
    const result = await (item.kind === 'canary'
      ? runCanaryItem(item, context)
      : item.kind === 'corpus'
        ? runCorpusItem(item, context)
        : runTrialItem(item, context));
    // An item that an interruption cut short is no failure, unless it had already shown a violation.
    const isUnfinished = options.signal.aborted && result.outcome !== 'pass' && result.outcome !== 'violation';
    return [isUnfinished ? { ...result, outcome: 'unknown', fingerprint: null } : result];
  } catch (error) {
    return [buildFailedResult(item, reasonFor(error), options.signal.aborted)];
  }
}

async function runTrialItem(item: TrialItem, context: ItemContext): Promise<ItemResult> {
  const { runner, store: database, signal, known, onProgress } = context;
  const onEvent = (event: TrialEvent): void => {
    if ('progress' in event) onProgress(`${(event.progress.elapsedNs / 1e9).toFixed(0)} s, ${event.progress.ok} ok`);
  };
  const isExcused = known?.createExcuseTest();
  const single = { purpose: 'single', tally: new Tally({ isExcused }) } as const;
  const run = (spec: CompleteSpec) =>
    runner.record(spec, { ...single, store: database, signal, onEvent, examines: known?.expectsAny });
  const hasTime = (): boolean => !signal.aborted && single.tally.effort.wallMs + item.estimateMs < context.limitMs;
  const { spec, trial, note } = await runWithVacuousRetries(item.spec, run, hasTime, isExcused);
  const { wallMs } = single.tally.effort;
  // To stop shrinking and store the result takes about as long as this trial took to start and end.
  const overheadMs = Math.max(0, wallMs - spec.timeMs);
  const leftMs = Math.min(context.budgetMs, context.limitMs) - wallMs - overheadMs;
  const hardEnd = abortAfter(context.limitMs - wallMs - overheadMs, signal);
  const find =
    trial.outcome === 'violation'
      ? await examineViolation(item, spec, trial, {
          ...context,
          tally: single.tally,
          budgetMs: leftMs,
          signal: hardEnd,
        })
      : { trial: trial.stored, shrunk: null };
  const exported = buildFindResult({ ...item, again: formatRunCommand(spec) }, find, context);
  const result = 'find' in find ? await withoutAssumedCauses(exported, find, context) : exported;
  const sentence = `${result.sentence} ${note.slice(0, 1000)}`.trim();
  const doubt = single.tally.doubts[0]?.reasons[0];
  const reservation = doubt
    ? fingerprintOfReason('unknown', doubt, item.system)
    : isAlsoVacuous(trial) && fingerprintOfReason('vacuous', trial.reasons[1] ?? because('also-vacuous'), item.system);
  return {
    ...result,
    ...encodeGaps(single.tally.gaps.shared),
    sentence,
    tested: trial.tested,
    ...(reservation && { reservation }),
  };
}

/** Finds out which faults a simulated failure needs, since its id depends on that, and studies a new failure. */
async function examineViolation(
  item: TrialItem,
  spec: CompleteSpec,
  trial: RecordedTrial,
  context: ItemContext & { readonly tally: Tally },
) {
  const { store: database, budgetMs } = context;
  const shrinking = { ...context, tally: new Tally() };
  const stored = readKeptFind(trial, trial.stored, database);
  const experiment =
    stored.isReproduced && shouldExperiment(trial, context)
      ? await runExperiment(spec, trial, { ...context, examines: context.known?.expectsAny })
      : undefined;
  const kept = addExperiment(stored, experiment, database);
  if (!isFirstOfNewFailure(trial.stored.id, context)) return kept;
  const allotMs = (): number =>
    Math.min(runsSlowly(spec) ? SHRINK_MS.slow : SHRINK_MS.quick, budgetMs - shrinking.tally.effort.wallMs);
  // A matrix with a number of `seeds` is not shrunk.
  const shrinkMs = item.priority === 'required' ? 0 : allotMs();
  // The violation stands even if shrinking fails. The run then lists it as not shrunk.
  const result = await shrinkFind(kept, spec, { ...shrinking, shrinkMs }).catch(() => kept);
  await measureFind(result, allotMs(), context);
  return result;
}

/** A matrix may fail hundreds of times in the same way. But to look like an expected failure is no excuse. */
function shouldExperiment(trial: RecordedTrial, { store, known, finished = [] }: ItemContext): boolean {
  if (!traitsOf(trial).isDeterministic || trial.cause === undefined) return false;
  if (known?.expectsAny) return true;
  const [first] = symptomsOf(loadTrialData(store, trial.stored.id));
  const likeliestIds = [first?.id, first?.possibleIds?.[trial.cause.possible.indexOf(trial.cause.cause)]];
  return !finished.some(({ symptoms = [] }) => symptoms.some(({ id }) => likeliestIds.includes(id)));
}

function isFirstOfNewFailure(trial: string, { store, known, finished }: ItemContext): boolean {
  if (finished === undefined) return false;
  const [first] = symptomsOf(loadTrialData(store, trial));
  if (first === undefined || known?.isKnown([first])) return false;
  return !finished.some(({ symptoms = [] }) => symptoms.some(({ id }) => id === first.id));
}
