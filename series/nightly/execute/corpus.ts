/**
 * Runs one corpus entry (a regression test made from a past failure) as an item of a nightly run, and converts the
 * outcome to the item's result. An entry that could not be loaded is broken. In a result, `again` is the command that
 * reruns it, and `fingerprint` identifies its failure across runs.
 */

import { encodeGaps } from '../../../history/gaps/gap.ts';
import { because } from '../../../history/reasons/reason.ts';
import { type CheckedEntry, checkEntry } from '../../corpus/check-entry.ts';
import { createExcuseTest } from '../../failure/grouping.ts';
import { fingerprintOfReason } from '../../identity/fingerprint.ts';
import { buildBareResult, type ItemContext, type ItemResult } from '../item.ts';
import type { CorpusItem } from '../plan-item.ts';
import { exportTrialResult } from '../trial-result.ts';
import { investigateItem } from './investigate-item.ts';

export async function runCorpusItem(item: CorpusItem, context: ItemContext): Promise<ItemResult[]> {
  const { regression, part: tryRange } = item;
  const isExcused = createExcuseTest(context.source);
  const endsAt = performance.now() + context.limitMs;
  const { outcome, sentence, headline, trial, run, gaps }: CheckedEntry =
    'problem' in regression
      ? { outcome: 'broken', sentence: regression.problem, trial: null }
      : await checkEntry(regression, { ...context, part: tryRange, isExcused, store: () => context.store });
  const names = { ...item, again: null };
  const prefix = (result: ItemResult) => ({
    ...result,
    sentence: `${headline ?? sentence.slice(0, 1000)}. ${result.sentence}`,
  });
  if (run !== undefined && !('problem' in regression)) {
    const fields = { spec: run.spec ?? regression.spec, run, stages: ['shrink', 'rate'] };
    return (await investigateItem(names, fields, { ...context, endsAt, studiesUntil: 0 })).results.map(prefix);
  }
  if (trial !== null) return [prefix(exportTrialResult(names, trial, context))];
  const reason = because('corpus-regressed', { name: regression.name, problem: sentence });
  const fingerprint =
    outcome === 'pass' || context.signal.aborted ? null : fingerprintOfReason(outcome, reason, item.system);
  return [
    {
      ...buildBareResult(item, outcome, sentence),
      ...(gaps && encodeGaps(gaps)),
      fingerprint,
      again: 'npx ordeal corpus run',
    },
  ];
}
