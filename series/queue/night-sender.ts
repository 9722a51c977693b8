/** The sender's side of a night. Each item is a job, and so is each batch of the hunt. */

import { z } from 'zod';
import { reasonFor } from '../../history/reasons/reason.ts';
import { nightlyItemSchema } from '../../history/store/nightly-run.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { plural } from '../../reports/wording.ts';
import { abortAfter } from '../../runtime/abort-after.ts';
import type { Definitions, WithDefinitions } from '../../trial/spec/definitions.ts';
import type { Hunt } from '../hunt/hunt.ts';
import type { SeedExecutor } from '../hunt/hunters.ts';
import { importTrialBundle } from '../keep.ts';
import { doItem } from '../nightly/do-item.ts';
import { failedResult, type ItemOptions, type ItemResult, type Places } from '../nightly/item.ts';
import type { Remote } from '../nightly/night.ts';
import type { Plan } from '../nightly/plan.ts';
import { type HuntItem, type PlanItem, testedBy } from '../nightly/plan-item.ts';
import { resultOfTrial } from '../nightly/trial-result.ts';
import { withRunner } from '../runner.ts';
import { huntersOn, scenariosOf, sharesFaults } from './hunt.ts';
import { decode } from './payload.ts';
import { Sender, type SenderOptions } from './sender.ts';

const resultSchema = z.object({
  ...nightlyItemSchema.pick({
    id: true,
    title: true,
    sentence: true,
    gaps: true,
    tested: true,
    silentNodes: true,
    uncalledMethods: true,
    fingerprint: true,
    seed: true,
    again: true,
    measures: true,
  }).shape,
  outcome: nightlyItemSchema.shape.outcome.unwrap(),
  wallMs: z.number().min(0),
  packed: z.string().optional(),
});

const PROGRESS_EVERY_MS = 5000;

export interface QueuedNight extends Remote, Pick<Sender, 'close'> {}

/** Offers a night to the workers. */
export async function queueNight(
  plan: Plan,
  options: Omit<SenderOptions, 'files'>,
  onProgress: (text: string) => void,
): Promise<QueuedNight> {
  const { items, definitions, ...named } = plan;
  const isExclusive = items.some((item) => sharesFaults(testedBy(item)));
  const sender = await Sender.open({ kind: 'night', ...named }, { ...options, files: definitions.files }, isExclusive);
  const began = performance.now();
  const counts = { trials: 0, itemsLeft: items.length };
  const timer = setInterval(() => {
    const seconds = (performance.now() - began) / 1000;
    const left = `${plural(counts.itemsLeft, 'item')} and ${Math.max(0, Math.round(plan.budgetMs / 1000 - seconds))} s left`;
    onProgress(`${sender.status}; ${(counts.trials / seconds).toFixed(1)} trials/s, ${left}`);
  }, PROGRESS_EVERY_MS);
  return {
    inTurn: sender.inTurn,
    close(isFinished) {
      clearInterval(timer);
      return sender.close(isFinished);
    },
    async run(item, given) {
      try {
        if (item.kind === 'hunt') return await hunt(sender, item, { ...given, definitions }, counts);
        const signals = { closing: abortAfter(given.budgetMs), signal: abortAfter(given.limitMs, given.signal) };
        const end = await sender.run(`item-${items.indexOf(item)}`, { item: item.id }, signals);
        if (end === null) return ['no worker finished it in time', ...sender.refusals].join('; ');
        if ('problem' in end) throw new Error(end.problem);
        counts.trials++;
        return [broughtHome(item, end.result, given.places, definitions)];
      } catch (error) {
        return [failedResult(item, reasonFor(error), given.signal.aborted)];
      } finally {
        counts.itemsLeft--;
      }
    },
  };
}

/** Stores a failed trial and renders its report here, so that no page or path comes from a worker. */
function broughtHome(item: PlanItem, sent: unknown, places: Places, definitions: Definitions): ItemResult {
  const { packed, ...result } = decode('result', sent, resultSchema);
  if (result.id !== item.id) throw new Error('the result belongs to another item');
  if (packed === undefined) return { ...result, trial: null, report: null, bundle: null };
  const store = openResultsDatabase(places.store, 'write');
  try {
    const kept = importTrialBundle(store, packed, { definitions });
    const { sentence: _, ...here } = resultOfTrial(result, kept, { store, places, definitions });
    return { ...result, ...here, outcome: result.outcome, fingerprint: result.fingerprint };
  } finally {
    store.close();
  }
}

/** The workers run the batches. This machine stores and shrinks what they find. */
function hunt(sender: Sender, item: HuntItem, options: ItemOptions & WithDefinitions, counts: { trials: number }) {
  const hunters = (planned: Hunt): SeedExecutor => {
    const remote = huntersOn(sender, planned, { scenarios: scenariosOf(planned) });
    const run: SeedExecutor['run'] = async (seeds, signals) => {
      const trials = await remote.run(seeds, signals);
      counts.trials += trials.length;
      return trials;
    };
    return { ...remote, run };
  };
  return withRunner({}, (runner) => {
    runner.inTurn = sender.inTurn;
    return doItem(item, { ...options, runner, hunters });
  });
}
