/**
 * The track record: how often a plain hunt finds what others published about released servers, and whether it passes
 * their remedies.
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
import { type Hunt, keptHunt, runHunt } from './hunts.ts';
import { ROWS, type Row, SIDES, type Side } from './rows.ts';
import { huntLine, TABLE_HEAD, tableLine } from './table.ts';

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
const count = z.coerce.number().int().min(0);
const rounds = { flawed: count.parse(values.rounds), fixed: count.parse(values['fixed-rounds']) };
const isChosen = (row: Row, side: Side): boolean => new RegExp(values.only).test(`${row.name}/${side}`);

function huntsOf(row: Row, side: Side): Hunt[] {
  return Array.from({ length: isChosen(row, side) ? rounds[side] : 0 }, (_, round) => {
    const name = `${row.name}/${side}/${round + 1}`;
    const folder = join(results, name);
    const kept = keptHunt(folder);
    const hunt =
      kept ?? runHunt(row[side], { budget: row.budget, from: randomInt(1, FIRST_SEED_MAX), servers, folder });
    console.error(`${name}${kept ? ' (kept)' : ''}: ${huntLine(row, hunt)}`);
    return hunt;
  });
}

const chosen = ROWS.filter((row) => SIDES.some((side) => isChosen(row, side)));
if (chosen.length === 0)
  throw new Error(`--only matches no row; available: ${ROWS.map(({ name }) => name).join(', ')}`);
const lines = chosen.map((row) => tableLine(row, { flawed: huntsOf(row, 'flawed'), fixed: huntsOf(row, 'fixed') }));
console.log([...TABLE_HEAD, ...lines].join('\n'));
