/** Says which promises a history keeps: isolation levels for transactions, consistency models for registers. */

import type { RegisterConsistency } from '../../../checker/expectations.ts';
import { describeLevels } from '../../../checker/explain/describe-isolation.ts';
import type { Verdict } from '../../../checker/verdict.ts';
import { gap, SECONDS, scaleOf } from '../../times.ts';
import { listed } from '../../wording.ts';
import type { TrialData } from '../trial-data.ts';

export const PROMISE_WORDS: { readonly [promise in RegisterConsistency]: string } = {
  linearizable: 'linearizability',
  'sequential-across-keys': 'sequential consistency across keys',
  sequential: 'sequential consistency per key',
  'read-your-writes': 'read your writes',
  'monotonic-reads': 'monotonic reads',
};

/** Null if the verdict has no levels. With `data`, speaks in the times and lines of the history's file. */
export function levelsOf({ isolation, promises }: Verdict, data?: TrialData): string | null {
  if (isolation !== undefined) return describeLevels(isolation);
  if (promises === undefined) return null;
  const { expected, holds, broken, stalest } = promises;
  const mayBeLinearizable = stalest === null && broken.length === 0 && !expected.includes('linearizable');
  const named = (how: string, some: readonly RegisterConsistency[]): string[] =>
    some.length === 0 ? [] : [`${how}: ${listed(some.map((one) => PROMISE_WORDS[one]))}`];
  const parts = [...named('kept', holds), ...named('not kept', mayBeLinearizable ? [] : ['linearizable', ...broken])];
  if (stalest !== null) {
    const scale = data === undefined ? SECONDS : scaleOf(data.trial.durationNs, data);
    const place = data?.placeOf?.(stalest.read) ?? null;
    parts.push(`the worst read${place === null ? '' : ` (${place})`} was stale by ${gap(stalest.staleByNs, scale)}`);
  }
  return parts.length === 0 ? null : parts.join('; ');
}
