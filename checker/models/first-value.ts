/** What a register held before a history that does not say: an excerpt, or one of Knossos' tests. */

import { endTimeOf, type Json, type Operation } from '../../history/operation.ts';
import { isRead } from '../../history/operation-names.ts';
import { sameJson } from '../../history/same-json.ts';
import { valueWrittenBy } from './kv/answers.ts';

/** The value of one register that an operation found before any write of it began. */
export function findUnwrittenValue(operations: readonly Operation[]): Json | undefined {
  const foundBy = ({ f, outcome, value, result }: Operation): Json | undefined =>
    outcome !== 'ok' ? undefined : isRead(f) ? result : f === 'cas' && result !== false ? [value].flat()[0] : undefined;
  const firstChange = operations.reduce(
    (first, call) => (call.outcome === 'ok' && !isRead(call.f) ? Math.min(first, endTimeOf(call)) : first),
    Infinity,
  );
  const early = operations.filter((call) => call.invokedAt <= firstChange && (foundBy(call) ?? null) !== null);
  const isExplained = (read: Operation): boolean =>
    operations.some(
      (write) => write.invokedAt <= endTimeOf(read) && sameJson(valueWrittenBy(write) ?? null, foundBy(read) ?? null),
    );
  const first = early.find((read) => !isExplained(read));
  return first && foundBy(first);
}
