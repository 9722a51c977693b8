/** Runs one item of a plan and returns its results, whether it passed or failed. */

import { reasonFor } from '../../history/reasons/reason.ts';
import { openResultsDatabase, type ResultsDatabase } from '../../history/store/results-database.ts';
import { abortAfter } from '../../runtime/abort-after.ts';
import { formatRunCommand } from '../../trial/spec/fields.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { runWithVacuousRetries } from '../another-seed.ts';
import { createSingleTrialOptions } from '../runner.ts';
import type { TrialEvent } from '../summary.ts';
import { doCanary } from './do-canary.ts';
import { doCorpus } from './do-corpus.ts';
import { doHunt } from './do-hunt.ts';
import { failedResult, type ItemContext, type ItemResult } from './item.ts';
import type { PlanItem, TrialItem } from './plan-item.ts';
import { resultOfTrial } from './trial-result.ts';

/** Never rejects. Trials run in the runner's threads and processes, so none can take the night down. */
export async function doItem(item: PlanItem, options: Omit<ItemContext, 'store'>): Promise<ItemResult[]> {
  let store: ResultsDatabase | undefined;
  try {
    store = openResultsDatabase(options.places.store, 'write');
    // A hunt keeps its own time.
    if (item.kind === 'hunt') return await doHunt(item, { ...options, store });
    const doing = { ...options, store, signal: abortAfter(options.limitMs, options.signal) };
    const result = await (item.kind === 'canary'
      ? doCanary(item, doing)
      : item.kind === 'corpus'
        ? doCorpus(item, doing)
        : doTrial(item, doing));
    // What the night's interruption cut short is no fault of the harness.
    return [
      options.signal.aborted && result.outcome === 'broken'
        ? { ...result, outcome: 'unknown', fingerprint: null }
        : result,
    ];
  } catch (error) {
    return [failedResult(item, reasonFor(error), options.signal.aborted)];
  } finally {
    store?.close();
  }
}

async function doTrial(item: TrialItem, doing: ItemContext): Promise<ItemResult> {
  const { runner, store, signal, onProgress } = doing;
  const onEvent = (event: TrialEvent): void => {
    if ('progress' in event) onProgress(`${(event.progress.elapsedNs / 1e9).toFixed(0)} s, ${event.progress.ok} ok`);
  };
  const single = createSingleTrialOptions();
  const run = (spec: CompleteSpec) => runner.record(spec, { ...single, store, signal, onEvent });
  const hasTime = (): boolean => !signal.aborted && single.tally.effort.wallMs + item.estimateMs < doing.limitMs;
  const { spec, trial, note } = await runWithVacuousRetries(item.spec, run, hasTime);
  const result = resultOfTrial({ ...item, again: formatRunCommand(spec) }, trial.stored, doing);
  const sentence = `${result.sentence} ${note.slice(0, 1000)}`.trim();
  return { ...result, ...single.tally.gaps.shared, sentence, tested: trial.tested };
}
