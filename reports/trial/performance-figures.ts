/**
 * Formats a trial's performance figures (availability, messages per operation and stable latency, as Maelstrom reports
 * them) as labelled rows, for both the terminal and the report.
 */

import type { PerformanceFigures } from '../../checker/verdict.ts';
import { formatCount, formatPercent, pluralize } from '../../runtime/text.ts';

export function formatPerformanceRows(
  figures: PerformanceFigures | undefined,
): (readonly [name: string, text: string])[] {
  if (figures === undefined) return [];
  const { availability, messages, operations, messagesPerOperation, stableLatency } = figures;
  const rows: [string, string][] = [
    ['Availability', formatPercent(availability, 1)],
    [
      'Messages per operation',
      `${messagesPerOperation.toFixed(2)} (${formatCount(messages)} between servers, ${pluralize(operations, 'operation')})`,
    ],
  ];
  if (stableLatency === undefined) return rows;
  const { quantilesMs: ms, stable, stale, lost, neverRead } = stableLatency;
  if (ms !== null)
    rows.push(['Stable latency', `min ${ms[0]}, median ${ms[0.5]}, p95 ${ms[0.95]}, p99 ${ms[0.99]}, max ${ms[1]} ms`]);
  return [
    ...rows,
    [
      'Elements',
      `${formatCount(stable)} stable (${formatCount(stale)} stale at first), ${formatCount(lost)} missing from the last read, ${formatCount(neverRead)} never read`,
    ],
  ];
}
