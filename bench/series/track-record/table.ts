/** Counts what the hunts found, and puts it in words. */

import type { Hunt } from './hunts.ts';
import type { Row, Side } from './rows.ts';

export const TABLE_HEAD = [
  '| store | finding | kind | hunts that found it | median time of a find | remedy | hunts that pass with it | published by |',
  '|---|---|---|---|---|---|---|---|',
];
const CAUSES = { bug: 'bug', setting: 'documented price of a setting' } as const;

const isPublished = ({ anomalies }: Row, shape: string | null): boolean => anomalies.some((one) => one === shape);

export function huntLine(row: Row, { outcome, seconds, seeds, from, finds, spoiled }: Hunt): string {
  return [
    `${outcome} after ${seconds} s, ${seeds} seeds from ${from}`,
    ...finds.map(
      ({ seed, shape }) => `seed ${seed}: ${shape}${isPublished(row, shape) ? '' : ', not the published kind'}`,
    ),
    ...spoiled.map(({ seed, summary }) => `seed ${seed}: ${summary}`),
  ].join('; ');
}

export function tableLine(row: Row, { flawed, fixed }: Readonly<Record<Side, readonly Hunt[]>>): string {
  const found = flawed.filter(({ finds }) => finds.some(({ shape }) => isPublished(row, shape)));
  const passed = fixed.filter(({ outcome }) => outcome === 'pass');
  const cells = [
    row.store,
    row.finding,
    CAUSES[row.cause],
    share(found, flawed),
    medianTime(found),
    row.remedy,
    share(passed, fixed),
    row.credit,
  ];
  return `| ${cells.join(' | ')} |`;
}

/** "3 of 5; the others: pass, violation (crash)". */
function share(counted: readonly Hunt[], all: readonly Hunt[]): string {
  if (all.length === 0) return 'not run';
  const others = all
    .filter((hunt) => !counted.includes(hunt))
    .map(({ outcome, finds: [find] }) => (find === undefined ? outcome : `${outcome} (${find.shape})`));
  return `${counted.length} of ${all.length}${others.length > 0 ? `; the others: ${others.join(', ')}` : ''}`;
}

function medianTime(hunts: readonly Hunt[]): string {
  const median = hunts.toSorted((a, b) => a.seconds - b.seconds)[Math.floor(hunts.length / 2)];
  return median === undefined ? '–' : `${median.seconds} s`;
}
