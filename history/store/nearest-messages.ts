/**
 * Finds the messages sent closest to some given times. A long simulated trial has hundreds of thousands of messages and
 * a page shows only a few, so one pass over the timestamps selects them, and only the selected rows are read in full.
 */

import type { Database } from 'better-sqlite3';
import { countLeading } from '../lists.ts';
import { RECORD_COLUMNS, type Row } from './stored-rows.ts';

/** The selected rows of the `messages` table, and the trial's total number of messages. */
export interface NearestRows {
  readonly rows: readonly Row[];
  readonly total: number;
}

/**
 * Returns at most `max` rows, in order of position. Ties go to the earlier position. `moments` are in nanoseconds and
 * must not be empty.
 */
export function nearestMessageRows(db: Database, trial: number, moments: readonly number[], max: number): NearestRows {
  const total = db.prepare('SELECT count(*) FROM messages WHERE trial = ?').pluck().get(trial) as number;
  const positions = new Float64Array(total);
  const distances = new Float64Array(total);
  const sorted = Float64Array.from(moments).sort();
  let place = 0;
  const times = db.prepare('SELECT position, sent_at FROM messages WHERE trial = ? ORDER BY position').raw();
  for (const [position, at] of times.iterate(trial) as IterableIterator<[number, number]>) {
    positions[place] = position;
    distances[place++] = nearest(sorted, at);
  }
  const read = db.prepare<number[], Row>(
    `SELECT ${RECORD_COLUMNS.messages} FROM messages WHERE trial = ? AND position BETWEEN ? AND ? ORDER BY position`,
  );
  const rows: Row[] = [];
  for (const [from, to] of runsOfNearest(positions, distances, max))
    for (const row of read.iterate(trial, from, to)) rows.push(row);
  return { rows, total };
}

/** Distance to the nearest of some sorted moments. */
function nearest(sorted: Float64Array, at: number): number {
  const low = countLeading(sorted, (moment) => moment < at);
  const after = low < sorted.length ? (sorted[low] as number) - at : Number.POSITIVE_INFINITY;
  return low === 0 ? after : Math.min(after, at - (sorted[low - 1] as number));
}

/** The first and last position of each run of consecutive selected messages. */
function runsOfNearest(positions: Float64Array, distances: Float64Array, max: number): (readonly [number, number])[] {
  if (max <= 0) return [];
  const limit = distances.length <= max ? Number.POSITIVE_INFINITY : (distances.slice().sort()[max - 1] as number);
  let atLimit = max;
  for (const distance of distances) if (distance < limit) atLimit--;
  const runs: [number, number][] = [];
  let last = -2;
  distances.forEach((distance, place) => {
    if (distance > limit || (distance === limit && --atLimit < 0)) return;
    const position = positions[place] as number;
    const run = runs.at(-1);
    if (run !== undefined && last === place - 1) run[1] = position;
    else runs.push([position, position]);
    last = place;
  });
  return runs;
}
