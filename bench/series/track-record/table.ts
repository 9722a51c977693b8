/**
 * Formats the results of the track record (main.ts): how many hunts found a published anomaly in the flawed server, and
 * how many passed the fixed one.
 */

import type { HuntOutput } from './hunts.ts';
import type { RowSide, TrackRecordRow } from './rows.ts';

export const TABLE_HEAD = [
  '| store | finding | kind | hunts that found it | median time of a find | remedy | hunts that pass with it | published by |',
  '|---|---|---|---|---|---|---|---|',
];
const CAUSES = { bug: 'bug', setting: 'documented price of a setting' } as const;

const isPublished = ({ anomalies }: TrackRecordRow, shape: string | null): boolean =>
  anomalies.some((anomaly) => anomaly === shape);

export function describeHunt(
  row: TrackRecordRow,
  { outcome, seconds, seeds, from, finds, spoiled }: HuntOutput,
): string {
  return [
    `${outcome} after ${seconds} s, ${seeds} seeds from ${from}`,
    ...finds.map(
      ({ seed, shape }) => `seed ${seed}: ${shape}${isPublished(row, shape) ? '' : ', not the published kind'}`,
    ),
    ...spoiled.map(({ seed, summary }) => `seed ${seed}: ${summary}`),
  ].join('; ');
}

export function formatTableRow(
  row: TrackRecordRow,
  { flawed, fixed }: Readonly<Record<RowSide, readonly HuntOutput[]>>,
): string {
  const found = flawed.filter(({ finds }) => finds.some(({ shape }) => isPublished(row, shape)));
  const passed = fixed.filter(({ outcome }) => outcome === 'pass');
  const cells = [
    row.store,
    row.finding,
    CAUSES[row.cause],
    formatShare(found, flawed),
    formatMedianTime(row.keepsGoing ? [] : found),
    row.remedy,
    formatShare(passed, fixed),
    row.credit,
  ];
  return `| ${cells.join(' | ')} |`;
}

/** "3 of 5; the others: pass, violation (crash)". */
function formatShare(counted: readonly HuntOutput[], all: readonly HuntOutput[]): string {
  if (all.length === 0) return 'not run';
  const others = all
    .filter((hunt) => !counted.includes(hunt))
    .map(({ outcome, finds: [find] }) => (find === undefined ? outcome : `${outcome} (${find.shape})`));
  return `${counted.length} of ${all.length}${others.length > 0 ? `; the others: ${others.join(', ')}` : ''}`;
}

function formatMedianTime(hunts: readonly HuntOutput[]): string {
  const median = hunts.toSorted((a, b) => a.seconds - b.seconds)[Math.floor(hunts.length / 2)];
  return median === undefined ? '–' : `${median.seconds} s`;
}
