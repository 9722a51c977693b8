/**
 * Runs one item of a nightly run's plan: a regression, a canary (a bug that must be caught), a matrix trial or the
 * hunt. It is called by the nightly run itself and by queue workers. Each failure of an item is a result.
 */

import { encodeGaps } from '../../../history/gaps/gap.ts';
import { reasonFor } from '../../../history/reasons/reason.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { abortAfter } from '../../../runtime/abort-after.ts';
import { formatRunCommand } from '../../../trial/spec/fields.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { isFailure } from '../../failure/failure.ts';
import { createExcuseTest } from '../../failure/grouping.ts';
import { runWithVacuousRetries } from '../../retry-vacuous.ts';
import type { TrialEvent } from '../../summary.ts';
import { Tally } from '../../tally.ts';
import { buildFailedResult, type ItemContext, type ItemResult } from '../item.ts';
import type { PlanItem, TrialItem } from '../plan-item.ts';
import { exportTrialResult } from '../trial-result.ts';
import { runCanaryItem } from './canary.ts';
import { runCorpusItem } from './corpus.ts';
import { runHuntItem } from './hunt.ts';
import { investigateItem } from './investigate-item.ts';

/** Never rejects. Trials run in the runner's threads and child processes, so none can crash the nightly run. */
export async function runPlanItem(item: PlanItem, options: Omit<ItemContext, 'store'>): Promise<ItemResult[]> {
  try {
    using database = openResultsDatabase(options.paths.store, 'write');
    // A hunt enforces its own deadline.
    if (item.kind === 'hunt') return await runHuntItem(item, { ...options, store: database });
    const context = { ...options, store: database, signal: abortAfter(options.limitMs, options.signal) };
    const results =
      item.kind === 'canary'
        ? [await runCanaryItem(item, context)]
        : await (item.kind === 'corpus' ? runCorpusItem(item, context) : runTrialItem(item, context));
    // An item that an interruption cut short is no failure, unless it had already shown one.
    const isUnfinished = ({ outcome, symptoms }: ItemResult) =>
      options.signal.aborted && outcome !== 'pass' && !symptoms;
    return results.map((result) =>
      isUnfinished(result) ? { ...result, outcome: 'unknown', fingerprint: null } : result,
    );
  } catch (error) {
    return [buildFailedResult(item, reasonFor(error), options.signal.aborted)];
  }
}

async function runTrialItem(item: TrialItem, context: ItemContext): Promise<ItemResult[]> {
  const { runner, store: database, signal, source, onProgress } = context;
  const onEvent = (event: TrialEvent): void => {
    if ('progress' in event) onProgress(`${(event.progress.elapsedNs / 1e9).toFixed(0)} s, ${event.progress.ok} ok`);
  };
  const isExcused = createExcuseTest(source);
  const single = { purpose: 'single', tally: new Tally({ isExcused }) } as const;
  const run = (spec: CompleteSpec) =>
    runner.record(spec, { ...single, store: database, signal, onEvent, examines: isExcused !== undefined });
  const hasTime = (): boolean => !signal.aborted && single.tally.effort.wallMs + item.estimateMs < context.limitMs;
  const { spec, trial, note } = await runWithVacuousRetries(item.spec, run, hasTime, isExcused);
  const { wallMs } = single.tally.effort;
  // To stop shrinking and store the result takes about as long as this trial took to start and end.
  const overheadMs = Math.max(0, wallMs - spec.timeMs);
  const endAfter = (ms: number): number => performance.now() + ms - wallMs - overheadMs;
  const limits = {
    endsAt: endAfter(context.limitMs),
    studiesUntil: endAfter(Math.min(context.budgetMs, context.limitMs)),
  };
  const names = { ...item, again: formatRunCommand(spec) };
  // A matrix with a number of `seeds` is not shrunk.
  const stages = item.priority === 'required' ? (['rate'] as const) : undefined;
  const [result, ...further] = isFailure(trial)
    ? (await investigateItem(names, { spec, run: trial }, { ...context, ...limits, tally: single.tally }, stages))
        .results
    : [exportTrialResult(names, trial.stored, context)];
  const sentence = `${result?.sentence} ${note.slice(0, 1000)}`.trim();
  return [
    { ...(result as ItemResult), ...encodeGaps(single.tally.gaps.shared), sentence, tested: trial.tested },
    ...further,
  ];
}
