/**
 * Builds the object that `ordeal check --json` prints for a checked file. Histories of transactions (those with
 * `isolation`) list Elle's anomalies. Others list their results by key, and by consistency model (`promises`).
 */

import { addSentences } from '../../checker/explain/describe-isolation.ts';
import type { CheckedFile } from '../../checker/files/checked-file.ts';
import { formatFileTime } from '../../history/notation.ts';

export function buildCheckedFileJson(checked: CheckedFile) {
  const { file, valid, outcome, ops, ms, model, format, notes, error, verdict } = checked;
  const common = { file, valid, outcome, ops, ms, model, format, notes };
  if (verdict === null) return { ...common, error, starterMap: checked.starterMap };
  const { reasons, anomalies, keys, promises, isolation } = verdict;
  const findings =
    isolation === undefined
      ? { anomalies, keys, promises }
      : {
          ...isolation,
          anomalies: isolation.anomalies.map(({ name }) => name),
          examples: addSentences(isolation.anomalies, checked.operations, checked.notation),
        };
  return { ...common, reasons, ...findings, culprits: listCulprits(checked) };
}

/** Lists the operation that each anomaly blames, with its position, client and times as the file writes them. */
function listCulprits(checked: CheckedFile) {
  const { verdict, notation, placeOf } = checked;
  const formatTime = (time: number | null): string | null =>
    time === null ? null : notation?.clock === undefined ? String(time) : formatFileTime(time, notation.clock);
  return (verdict?.anomalies ?? [])
    .flatMap(({ culprit }) => checked.operations.find(({ index }) => index === culprit) ?? [])
    .map(({ index, process, invokedAt, completedAt }) => ({
      operation: index,
      place: placeOf?.(index) ?? null,
      client: notation?.anonymous ? null : (notation?.clients?.[process] ?? String(process)),
      start: formatTime(invokedAt),
      end: formatTime(completedAt),
    }));
}
