/**
 * Finds the messages sent closest to some given times. A long simulated trial has hundreds of thousands of messages and
 * a page shows only a few, so one pass over the timestamps selects them, and only the selected rows are read in full.
 */

import type { Database } from 'better-sqlite3';
import { countLeading } from '../lists.ts';
import { RECORD_COLUMNS, type SqliteRow } from './stored-rows.ts';

/** The selected rows of the `messages` table, and the trial's total number of messages. */
export interface NearestRows {
  readonly rows: readonly SqliteRow[];
  readonly total: number;
}

/** Consecutive messages. Both ends are included. */
interface PositionRange {
  readonly from: number;
  to: number;
}

/** Returns at most `max` rows, in order of position. Ties go to the earlier position. `timesNs` must not be empty. */
export function readNearestMessageRows(
  db: Database,
  trial: number,
  timesNs: readonly number[],
  max: number,
): NearestRows {
  const readColumn = (name: string): Float64Array =>
    new Float64Array(
      db.prepare<[number], number>(`SELECT ${name} FROM messages WHERE trial = ? ORDER BY position`).pluck().all(trial),
    );
  const positions = readColumn('position');
  const sortedTimes = Float64Array.from(timesNs).sort();
  const distances = readColumn('sent_at')
    .subarray(0, positions.length)
    .map((at) => distanceToNearest(sortedTimes, at));
  const selectRange = db.prepare<number[], SqliteRow>(
    `SELECT ${RECORD_COLUMNS.messages} FROM messages WHERE trial = ? AND position BETWEEN ? AND ? ORDER BY position`,
  );
  const rows: SqliteRow[] = [];
  for (const { from, to } of selectNearestRanges(positions, distances, max))
    for (const row of selectRange.iterate(trial, from, to)) rows.push(row);
  return { rows, total: positions.length };
}

function distanceToNearest(sortedTimes: Float64Array, at: number): number {
  const earlierCount = countLeading(sortedTimes, (moment) => moment < at);
  const distanceToNext =
    earlierCount < sortedTimes.length ? (sortedTimes[earlierCount] as number) - at : Number.POSITIVE_INFINITY;
  return earlierCount === 0 ? distanceToNext : Math.min(distanceToNext, at - (sortedTimes[earlierCount - 1] as number));
}

/** Selects the `max` messages with the smallest distances, and returns them as ranges of positions. */
function selectNearestRanges(positions: Float64Array, distances: Float64Array, max: number): PositionRange[] {
  if (max <= 0) return [];
  const cutoffDistance =
    distances.length <= max ? Number.POSITIVE_INFINITY : (distances.slice().sort()[max - 1] as number);
  let tiesLeft = max;
  for (const distance of distances) if (distance < cutoffDistance) tiesLeft--;
  const ranges: PositionRange[] = [];
  let lastSelected = -2;
  distances.forEach((distance, index) => {
    if (distance > cutoffDistance || (distance === cutoffDistance && --tiesLeft < 0)) return;
    const position = positions[index] as number;
    const range = ranges.at(-1);
    if (range !== undefined && lastSelected === index - 1) range.to = position;
    else ranges.push({ from: position, to: position });
    lastSelected = index;
  });
  return ranges;
}
