/**
 * Says which consistency models a history satisfies: isolation levels for transactions, and models such as sequential
 * consistency for registers.
 */

import type { RegisterConsistency } from '../../../checker/expectations.ts';
import { describeLevels } from '../../../checker/explain/describe-isolation.ts';
import type { Verdict } from '../../../checker/verdict.ts';
import { isPlainRead } from '../../../history/declarations/questions.ts';
import { joinWithAnd } from '../../../runtime/text.ts';
import { chooseTimeScale, formatGap, SECONDS } from '../../times.ts';
import type { TrialData } from '../trial-data.ts';

export const CONSISTENCY_NAMES: { readonly [model in RegisterConsistency]: string } = {
  linearizable: 'linearizability',
  'sequential-across-keys': 'sequential consistency across keys',
  sequential: 'sequential consistency per key',
  'read-your-writes': 'read your writes',
  'monotonic-reads': 'monotonic reads',
};

/** Null if the verdict has no levels. With `data`, uses the time units and line numbers of the history's file. */
export function describeConsistencyLevels(
  { isolation, promises: registerConsistency }: Verdict,
  data?: TrialData,
): string | null {
  if (isolation !== undefined) return describeLevels(isolation);
  if (registerConsistency === undefined) return null;
  const { expected, holds: satisfied, broken: violated, stalest: stalestRead } = registerConsistency;
  // Don't list linearizability as violated if it was not asked for and nothing refutes it.
  const mayBeLinearizable = stalestRead === null && violated.length === 0 && !expected.includes('linearizable');
  const listModels = (heading: string, models: readonly RegisterConsistency[]): string[] =>
    models.length === 0 ? [] : [`${heading}: ${joinWithAnd(models.map((model) => CONSISTENCY_NAMES[model]))}`];
  const parts = [
    ...listModels('kept', satisfied),
    ...listModels('not kept', mayBeLinearizable ? [] : ['linearizable', ...violated]),
  ];
  if (stalestRead !== null) {
    const scale = data === undefined ? SECONDS : chooseTimeScale(data.trial.durationNs, data);
    const location = data?.placeOf?.(stalestRead.read) ?? null;
    const { f = 'read' } = data?.operations.find(({ index }) => index === stalestRead.read) ?? {};
    parts.push(
      `the worst ${isPlainRead({ f }) ? 'read' : 'answer'}${location === null ? '' : ` (${location})`} was stale by ${formatGap(stalestRead.staleByNs, scale)}`,
    );
  }
  return parts.length === 0 ? null : parts.join('; ');
}
