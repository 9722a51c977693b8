/** Formats the track record's table of findings. */

import { listHuntFlags, type Reproduction } from './reproduce.ts';

const TABLE_HEAD = [
  "| row | store | finding | the hunt's flags | found after | confirmed without Ordeal |",
  '|---|---|---|---|---|---|',
];

export function formatFindingsTable(reproductions: readonly Reproduction[]): string {
  const lines = reproductions.map(({ row, hunt, byHand }) => {
    const flags = row.hunt ? `\`${listHuntFlags(row.hunt).join(' ')}\`` : 'no hunt is known';
    return `| ${[`\`${row.name}\``, row.store.title, row.finding, flags, hunt.text, byHand.text].join(' | ')} |`;
  });
  return [...TABLE_HEAD, ...lines].join('\n');
}
