/** Runs a regression as an item of a night. */

import { because } from '../../history/reasons/reason.ts';
import { type CheckedEntry, checkEntry } from '../corpus/check-entry.ts';
import { fingerprintOfReason } from './fingerprint.ts';
import { bareResult, type ItemContext, type ItemResult } from './item.ts';
import type { CorpusItem } from './plan-item.ts';
import { resultOfTrial } from './trial-result.ts';

export async function doCorpus(item: CorpusItem, doing: ItemContext): Promise<ItemResult> {
  const { regression, part } = item;
  const { outcome, sentence, trial, gaps }: CheckedEntry =
    'problem' in regression
      ? { outcome: 'broken', sentence: regression.problem, trial: null }
      : await checkEntry(regression, { ...doing, part, store: () => doing.store });
  if (trial !== null) {
    const result = resultOfTrial({ ...item, again: null }, trial, doing);
    return { ...result, sentence: `${sentence.slice(0, 1000)}. ${result.sentence}` };
  }
  const reason = because('corpus-regressed', { name: regression.name, problem: sentence });
  const fingerprint =
    outcome === 'pass' || doing.signal.aborted ? null : fingerprintOfReason(outcome, reason, item.system);
  return { ...bareResult(item, outcome, sentence), ...gaps, fingerprint, again: 'npx ordeal corpus run' };
}
