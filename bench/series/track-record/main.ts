/**
 * The track record: how often `ordeal hunt`, given no workload or fault, finds the published anomalies of released
 * servers, and whether it passes their remedies.
 *
 *   npx tsx bench/series/track-record/main.ts --servers DIR [--only REGEX] [--rounds 5] [--fixed-rounds 1] [--results
 *   DIR]
 *
 * scripts/install-servers.sh installs Debian's servers. The others are installed into `--servers`, which needs
 * micromamba. `--only` is matched against "ROW/flawed" and "ROW/fixed". Each hunt starts at a random seed, and is kept
 * in `--results` (by default "results" in `--servers`). A kept hunt is not run again, so name a new folder after a
 * change to Ordeal. Progress goes to standard error, and the table to standard output.
 */

import { randomInt } from 'node:crypto';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { z } from 'zod';
import { type HuntOutput, loadSavedHunt, runHunt } from './hunts.ts';
import { ROWS, type RowSide, SIDES, type TrackRecordRow } from './rows.ts';
import { describeHunt, formatTableRow, TABLE_HEAD } from './table.ts';

const FIRST_SEED_MAX = 1_000_000_000;

const { values } = parseArgs({
  options: {
    servers: { type: 'string' },
    results: { type: 'string' },
    only: { type: 'string', default: '' },
    rounds: { type: 'string', default: '5' },
    'fixed-rounds': { type: 'string', default: '1' },
  },
});
if (values.servers === undefined) throw new Error("name a folder for conda-forge's servers with --servers");
const servers = resolve(values.servers);
const results = resolve(values.results ?? join(servers, 'results'));
const countSchema = z.coerce.number().int().min(0);
const rounds = { flawed: countSchema.parse(values.rounds), fixed: countSchema.parse(values['fixed-rounds']) };
const isSelected = (row: TrackRecordRow, side: RowSide): boolean => new RegExp(values.only).test(`${row.name}/${side}`);

function loadOrRunHunts(row: TrackRecordRow, side: RowSide): HuntOutput[] {
  return Array.from({ length: isSelected(row, side) ? rounds[side] : 0 }, (_, round) => {
    const name = `${row.name}/${side}/${round + 1}`;
    const folder = join(results, name);
    const saved = loadSavedHunt(folder);
    const hunt =
      saved ?? runHunt(row[side], { budget: row.budget, from: randomInt(1, FIRST_SEED_MAX), servers, folder });
    console.error(`${name}${saved ? ' (kept)' : ''}: ${describeHunt(row, hunt)}`);
    return hunt;
  });
}

const selectedRows = ROWS.filter((row) => SIDES.some((side) => isSelected(row, side)));
if (selectedRows.length === 0)
  throw new Error(`--only matches no row; available: ${ROWS.map(({ name }) => name).join(', ')}`);
const lines = selectedRows.map((row) =>
  formatTableRow(row, { flawed: loadOrRunHunts(row, 'flawed'), fixed: loadOrRunHunts(row, 'fixed') }),
);
console.log([...TABLE_HEAD, ...lines].join('\n'));
