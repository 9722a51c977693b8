/** The sender's side of a night. Each item is a job, and so is each batch of the hunt. */

import { z } from 'zod';
import { reasonFor } from '../../history/reasons/reason.ts';
import { nightItemSchema } from '../../history/store/night-records.ts';
import { openStore } from '../../history/store/store.ts';
import { plural } from '../../reports/wording.ts';
import type { Definitions } from '../../trial/spec/definitions.ts';
import { storedVerdict } from '../../trial/stored.ts';
import { type LocalHunters, startHunters } from '../hunt/hunters.ts';
import { doHunt } from '../nightly/do-hunt.ts';
import type { Remote } from '../nightly/night.ts';
import type { HuntItem, Plan, PlanItem } from '../nightly/plan.ts';
import { resultOfTrial } from '../nightly/trial-result.ts';
import type { RunOptions } from '../nightly/worker.ts';
import type { ItemResult, Places } from '../nightly/worker-messages.ts';
import { keepBundle } from '../pool/keep.ts';
import { huntersOn, sharesFaults } from './hunt.ts';
import { decode } from './payload.ts';
import { Sender, type SenderOptions } from './sender.ts';

/** Batches that are still out this long after the budget are not counted. */
const FINISHING_MS = 5000;

const resultSchema = z.object({
  ...nightItemSchema.pick({
    id: true,
    title: true,
    sentence: true,
    fingerprint: true,
    seed: true,
    again: true,
    measures: true,
  }).shape,
  outcome: nightItemSchema.shape.outcome.unwrap(),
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
  const isExclusive = items.some((item) =>
    item.kind === 'trial' ? sharesFaults(item.spec) : item.kind === 'hunt' && sharesFaults(item.hunted),
  );
  const sender = await Sender.open({ kind: 'night', ...named }, { ...options, files: definitions.files }, isExclusive);
  const began = performance.now();
  const counts = { trials: 0, itemsLeft: items.length };
  const timer = setInterval(() => {
    const seconds = (performance.now() - began) / 1000;
    const left = `${plural(counts.itemsLeft, 'item')} and ${Math.max(0, Math.round(plan.budgetMs / 1000 - seconds))} s left`;
    onProgress(`${sender.status}; ${(counts.trials / seconds).toFixed(1)} trials/s, ${left}`);
  }, PROGRESS_EVERY_MS);
  return {
    close(isFinished) {
      clearInterval(timer);
      return sender.close(isFinished);
    },
    async run(item, given) {
      try {
        if (item.kind === 'hunt') return { results: await hunt(sender, item, given, counts), problem: null };
        const signals = { closing: after(given.budgetMs), signal: after(given.limitMs, given.signal) };
        const end = await sender.run(`item-${items.indexOf(item)}`, { item: item.id }, signals);
        if (end === null) return ['no worker finished it in time', ...sender.refusals].join('; ');
        if ('problem' in end) throw new Error(end.problem);
        counts.trials++;
        return { results: [broughtHome(item, end.result, given.places, definitions)], problem: null };
      } catch (error) {
        return { results: null, problem: reasonFor(error) };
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
  const store = openStore(places.store, 'write');
  try {
    const kept = keepBundle(store, packed, { definitions });
    const verdict = storedVerdict(store.getTrial(kept.id));
    const { trial, report, bundle, again } = resultOfTrial(
      result,
      { ...kept, verdict },
      { store, places, definitions },
    );
    return { ...result, trial, report, bundle, again };
  } finally {
    store.close();
  }
}

/** The workers run the batches. This machine stores and shrinks what they find. */
async function hunt(
  sender: Sender,
  item: HuntItem,
  { places, budgetMs, signal, onProgress }: RunOptions,
  counts: { trials: number },
) {
  const remote = huntersOn(sender, ({ plan, timeMs }) => ({ plan, timeMs }));
  const overdue = after(budgetMs + FINISHING_MS);
  const hunters: LocalHunters = {
    ...startHunters(),
    ...remote,
    async run(task, signals) {
      const batch = await remote.run(task, { ...signals, signal: AbortSignal.any([signals.signal, overdue]) });
      counts.trials += batch.seeds;
      return batch;
    },
  };
  const store = openStore(places.store, 'write');
  try {
    return await doHunt(item, {
      places,
      store,
      definitions: item.hunted.definitions,
      budgetMs,
      signal,
      hunters: () => hunters,
      progress: onProgress,
    });
  } finally {
    store.close();
    await hunters.close();
  }
}

/** On Node 20, `AbortSignal.timeout` never fires inside `any` once it has been garbage-collected. */
function after(ms: number, ...others: readonly AbortSignal[]): AbortSignal {
  const late = new AbortController();
  setTimeout(() => late.abort(), Math.max(0, Math.min(ms, 2 ** 31 - 1))).unref();
  return AbortSignal.any([late.signal, ...others]);
}
