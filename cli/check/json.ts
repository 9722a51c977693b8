/** What `--json` prints for a checked file. */

import { addSentences } from '../../checker/explain/describe-isolation.ts';
import type { CheckedFile } from '../../checker/files/checked-file.ts';
import { formatFileTime } from '../../history/notation.ts';

export function checkedFileJson(checked: CheckedFile): object {
  const { file, valid, outcome, ops, ms, model, format, notes, error, verdict } = checked;
  const head = { file, valid, outcome, ops, ms, model, format, notes };
  if (verdict === null) return { ...head, error };
  const { reasons, anomalies, keys, promises, isolation } = verdict;
  const found =
    isolation === undefined
      ? { anomalies, keys, promises }
      : {
          ...isolation,
          anomalies: isolation.anomalies.map(({ name }) => name),
          examples: addSentences(isolation.anomalies, checked.operations, checked.notation),
        };
  return { ...head, reasons, ...found, culprits: culpritsOf(checked) };
}

/** The operation that each anomaly blames, in the file's own words. */
function culpritsOf({ verdict, operations, notation, placeOf }: CheckedFile): object[] {
  const timeOf = (time: number | null): string | null =>
    time === null ? null : notation?.clock === undefined ? String(time) : formatFileTime(time, notation.clock);
  return (verdict?.anomalies ?? [])
    .flatMap(({ culprit }) => operations.find(({ index }) => index === culprit) ?? [])
    .map(({ index, process, invokedAt, completedAt }) => ({
      operation: index,
      place: placeOf?.(index) ?? null,
      client: notation?.clients?.[process] ?? String(process),
      start: timeOf(invokedAt),
      end: timeOf(completedAt),
    }));
}
