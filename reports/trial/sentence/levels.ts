/**
 * Says which consistency models a history satisfies: isolation levels for transactions, and for registers the models
 * that the verdict lists under `promises`.
 */

import type { RegisterConsistency } from '../../../checker/expectations.ts';
import { describeLevels } from '../../../checker/explain/describe-isolation.ts';
import type { Verdict } from '../../../checker/verdict.ts';
import { chooseTimeScale, formatGap, SECONDS } from '../../times.ts';
import { joinWithAnd } from '../../wording.ts';
import type { TrialData } from '../trial-data.ts';

export const CONSISTENCY_NAMES: { readonly [model in RegisterConsistency]: string } = {
  linearizable: 'linearizability',
  'sequential-across-keys': 'sequential consistency across keys',
  sequential: 'sequential consistency per key',
  'read-your-writes': 'read your writes',
  'monotonic-reads': 'monotonic reads',
};

/** Null if the verdict has no levels. With `data`, uses the time units and line numbers of the history's file. */
export function describeConsistencyLevels({ isolation, promises }: Verdict, data?: TrialData): string | null {
  if (isolation !== undefined) return describeLevels(isolation);
  if (promises === undefined) return null;
  const { expected, holds, broken, stalest } = promises;
  const mayBeLinearizable = stalest === null && broken.length === 0 && !expected.includes('linearizable');
  const listModels = (heading: string, models: readonly RegisterConsistency[]): string[] =>
    models.length === 0 ? [] : [`${heading}: ${joinWithAnd(models.map((model) => CONSISTENCY_NAMES[model]))}`];
  const parts = [
    ...listModels('kept', holds),
    ...listModels('not kept', mayBeLinearizable ? [] : ['linearizable', ...broken]),
  ];
  if (stalest !== null) {
    const scale = data === undefined ? SECONDS : chooseTimeScale(data.trial.durationNs, data);
    const location = data?.placeOf?.(stalest.read) ?? null;
    parts.push(
      `the worst read${location === null ? '' : ` (${location})`} was stale by ${formatGap(stalest.staleByNs, scale)}`,
    );
  }
  return parts.length === 0 ? null : parts.join('; ');
}
