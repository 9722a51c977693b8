/** Formats the track record's table of findings. */

import type { Reproduction } from './reproduce.ts';

const TABLE_HEAD = [
  '| row | store | finding | shown by its spec | confirmed without Ordeal |',
  '|---|---|---|---|---|',
];

export function formatFindingsTable(reproductions: readonly Reproduction[]): string {
  const lines = reproductions.map(
    ({ row, replay, byHand }) =>
      `| \`${row.name}\` | ${[row.store.title, row.finding, replay.text, byHand.text].join(' | ')} |`,
  );
  return [...TABLE_HEAD, ...lines].join('\n');
}
