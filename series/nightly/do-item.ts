/** Runs one item of a plan in the current process and returns its results, whether it passed or failed. */

import { because } from '../../history/reasons/reason.ts';
import { NOTHING_MEASURED } from '../../history/store/night-records.ts';
import { runTrial } from '../../trial/run.ts';
import { checkEntry } from '../repeat/check-entry.ts';
import { doCanary } from './do-canary.ts';
import { doHunt } from './do-hunt.ts';
import { fingerprintOfReason } from './fingerprint.ts';
import type { ItemContext } from './item-context.ts';
import type { CorpusItem, PlanItem, TrialItem } from './plan.ts';
import { commandOf, resultOfTrial } from './trial-result.ts';
import type { ItemResult } from './worker-messages.ts';

/** Throws only for a defect of the harness: the night counts that as broken. */
export async function doItem(item: PlanItem, doing: ItemContext): Promise<ItemResult[]> {
  switch (item.kind) {
    case 'corpus':
      return [await doCorpus(item, doing)];
    case 'canary':
      return [await doCanary(item, doing)];
    case 'trial':
      return [await doTrial(item, doing)];
    case 'hunt':
      return doHunt(item, doing);
  }
}

async function doCorpus({ id, title, system, regression, seed }: CorpusItem, doing: ItemContext): Promise<ItemResult> {
  const { outcome, sentence, trial } = await checkEntry(regression, { store: () => doing.store, signal: doing.signal });
  const reason = because('corpus-regressed', { name: regression.name, problem: sentence });
  const fingerprint = outcome === 'pass' || doing.signal.aborted ? null : fingerprintOfReason(outcome, reason, system);
  if (trial !== null) {
    const result = resultOfTrial({ id, title, again: null }, trial, doing);
    return { ...result, sentence: `${sentence.slice(0, 1000)}. ${result.sentence}` };
  }
  return {
    id,
    title,
    outcome,
    sentence,
    fingerprint,
    trial: null,
    seed,
    report: null,
    bundle: null,
    again: 'npx ordeal corpus run',
    measures: NOTHING_MEASURED,
  };
}

async function doTrial({ id, title, spec }: TrialItem, doing: ItemContext): Promise<ItemResult> {
  const { store, signal, progress } = doing;
  const trial = await runTrial(spec, {
    store,
    signal,
    onProgress: ({ ok, elapsedNs }) => progress(`${(elapsedNs / 1e9).toFixed(0)} s, ${ok} ok`),
  });
  return resultOfTrial({ id, title, again: commandOf(spec) }, trial, doing);
}
