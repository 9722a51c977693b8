/**
 * Distributes a nightly run over the workers of a Redis queue. Each item of the plan is a job, and so is each batch of
 * the hunt's seeds. Workers compute the same plan (worker.ts), so a job only names its item.
 */

import { z } from 'zod';
import { reasonFor } from '../../../history/reasons/reason.ts';
import { fingerprintSchema, nightlyItemSchema } from '../../../history/store/nightly-run.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { abortAfter } from '../../../runtime/abort-after.ts';
import { pluralize } from '../../../runtime/text.ts';
import type { WithDefinitions } from '../../../trial/spec/definitions.ts';
import { parseStoredSpec } from '../../../trial/stored.ts';
import { describeNamedFailure } from '../../failure/failure.ts';
import { FailureList } from '../../failure/list.ts';
import { readTestedCode } from '../../failure/tested-code.ts';
import type { Hunt } from '../../hunt/hunt.ts';
import type { SeedExecutor } from '../../hunt/seed-executor.ts';
import { importTrialBundle } from '../../import-bundle.ts';
import { describeStore, reportFind } from '../../investigation/investigate.ts';
import { createQueueExecutor, scenariosOf, usesExistingCluster } from '../../queue/hunt.ts';
import { decodePayload } from '../../queue/payload.ts';
import { Sender, type SenderOptions } from '../../queue/sender.ts';
import { withRunner } from '../../runner.ts';
import { runPlanItem } from '../execute/run-item.ts';
import { exportFind } from '../find-results.ts';
import { buildFailedResult, type ItemOptions, type ItemResult } from '../item.ts';
import type { NightlyPlan } from '../plan.ts';
import { type HuntItem, itemTargetOf, type PlanItem } from '../plan-item.ts';
import type { RemoteItemRunner } from '../run.ts';
import { exportTrialResult } from '../trial-result.ts';

const resultSchema = z.object({
  ...nightlyItemSchema.pick({
    id: true,
    title: true,
    sentence: true,
    gaps: true,
    codedGaps: true,
    tested: true,
    fingerprint: true,
    seed: true,
    again: true,
    measures: true,
  }).shape,
  outcome: nightlyItemSchema.shape.outcome.unwrap(),
  wallMs: z.number().min(0),
  reservation: fingerprintSchema.optional(),
  /** The bundle (the whole record) of a trial that did not pass, in base64. */
  packed: z.string().optional(),
});

const PROGRESS_EVERY_MS = 5000;

export interface QueuedNightlyRun extends RemoteItemRunner, Pick<Sender, 'close'> {}

/** Offers a nightly run to the workers. */
export async function queueNightlyRun(
  plan: NightlyPlan,
  options: Omit<SenderOptions, 'files'>,
  onProgress: (text: string) => void,
): Promise<QueuedNightlyRun> {
  const { items, definitions, ...planHeader } = plan;
  const isExclusive = items.some((item) => usesExistingCluster(itemTargetOf(item)));
  const sender = await Sender.open(
    { kind: 'night', ...planHeader },
    { ...options, files: definitions.files },
    isExclusive,
  );
  const startedAt = performance.now();
  const counts = { trials: 0, itemsLeft: items.length };
  const timer = setInterval(() => {
    const seconds = (performance.now() - startedAt) / 1000;
    const left = `${pluralize(counts.itemsLeft, 'item')} and ${Math.max(0, Math.round(plan.budgetMs / 1000 - seconds))} s left`;
    onProgress(`${sender.status}; ${(counts.trials / seconds).toFixed(1)} trials/s, ${left}`);
  }, PROGRESS_EVERY_MS);
  return {
    runExclusively: sender.runExclusively,
    close(isFinished) {
      clearInterval(timer);
      return sender.close(isFinished);
    },
    async run(item, itemOptions) {
      try {
        if (item.kind === 'hunt')
          return await runDistributedHunt(sender, item, { ...itemOptions, definitions }, counts);
        const signals = {
          closing: abortAfter(itemOptions.budgetMs),
          signal: abortAfter(itemOptions.limitMs, itemOptions.signal),
        };
        const end = await sender.run(`item-${items.indexOf(item)}`, { item: item.id }, signals);
        if (end === null) return ['no worker finished it in time', ...sender.refusals].join('; ');
        if ('problem' in end) throw new Error(end.problem);
        counts.trials++;
        return importWorkerResult(item, end.result, { ...itemOptions, definitions });
      } catch (error) {
        return [buildFailedResult(item, reasonFor(error), itemOptions.signal.aborted)];
      } finally {
        counts.itemsLeft--;
      }
    },
  };
}

/** Stores a failed trial and renders its report here, so that no page or path comes from a worker. */
export function importWorkerResult(
  item: PlanItem,
  payload: unknown,
  options: Pick<ItemOptions, 'paths' | 'source'> & WithDefinitions,
): ItemResult[] {
  const { packed, ...result } = decodePayload('result', payload, resultSchema);
  if (result.id !== item.id) throw new Error('the result belongs to another item');
  using store = openResultsDatabase(options.paths.store, 'write');
  if (packed === undefined) {
    const { outcome, fingerprint, sentence: headline, seed } = result;
    // Its record was too large to send.
    if (item.kind === 'trial' && fingerprint !== null && (outcome === 'violation' || fingerprint.standsAlone)) {
      const spec = { ...item.spec, seed: seed ?? item.spec.seed };
      const failure = describeNamedFailure(fingerprint, { headline }, readTestedCode());
      const sighting = { failure, spec, trial: null, provenance: describeStore(spec), at: Date.now() };
      new FailureList(store).add(sighting, options.source);
    }
    return [{ ...result, trial: null, report: null, bundle: null }];
  }
  const context = { ...options, store };
  const trial = importTrialBundle(store, packed, options);
  const spec = parseStoredSpec({ ...store.getTrial(trial.id), definitions: options.definitions });
  const find = item.kind === 'canary' ? null : reportFind({ spec, trial }, { ...context, examines: true });
  if (!find?.failure)
    return [
      {
        ...result,
        ...exportTrialResult(result, trial, context),
        sentence: result.sentence,
        outcome: result.outcome,
        fingerprint: result.fingerprint,
      },
    ];
  const [main, ...further] = exportFind(result, find, context);
  return [{ ...result, ...(main as ItemResult), sentence: result.sentence }, ...further];
}

/** The workers run the batches. This machine stores and shrinks what they find. */
function runDistributedHunt(
  sender: Sender,
  item: HuntItem,
  options: ItemOptions & WithDefinitions,
  counts: { trials: number },
) {
  const createExecutor = (planned: Hunt): SeedExecutor => {
    const remote = createQueueExecutor(sender, planned, {
      item: item.id,
      examines: planned.examines,
      scenarios: scenariosOf(planned),
    });
    const run: SeedExecutor['run'] = async (seeds, signals) => {
      const trials = await remote.run(seeds, signals);
      counts.trials += trials.length;
      return trials;
    };
    return { ...remote, run };
  };
  return withRunner({ max: options.threads }, (runner) => {
    runner.runExclusively = sender.runExclusively;
    return runPlanItem(item, { ...options, runner, createExecutor });
  });
}
