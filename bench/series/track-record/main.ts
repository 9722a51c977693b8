/**
 * The track record has two tables. Published rows: how often `ordeal hunt`, given no workload or fault, finds the
 * anomalies that others published, and whether it passes their remedies. Findings: whether each bug of docs/findings.md
 * reproduces. Progress goes to standard error, and the tables to standard output.
 *
 *   node bench/series/track-record/main.ts --servers DIR [--only REGEX] [--rounds 5] [--fixed-rounds 1] [--results
 *   DIR]
 *
 * `--only` is matched against "ROW/flawed" and "ROW/fixed" for a published row, and "ROW/finding" for a finding. So
 * `--only 'flawed|fixed'` selects the first table, and `--only finding` the second.
 *
 * Published rows need the servers of scripts/install-servers.sh. Other versions are installed into `--servers`, which
 * needs micromamba. Each hunt starts at a random seed, and is kept in `--results` (by default "results" in
 * `--servers`). A kept hunt is not run again, so name a new folder after a change to Ordeal.
 *
 * Findings need Debian 12 on x86-64, and install their stores into `--servers`. Each replays its stored spec (not with
 * `--rounds 0`), and then runs a program that shows the bug without Ordeal. The exit code is 1 if one did not
 * reproduce.
 */

import { randomInt } from 'node:crypto';
import { join, resolve } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import { messageOf } from '../../../runtime/user-code/user-results.ts';
import { isReproduced, reproduceFinding } from './findings/reproduce.ts';
import { FINDINGS } from './findings/rows.ts';
import { formatFindingsTable } from './findings/table.ts';
import { type HuntOutput, huntServer, loadSavedHunt } from './hunts.ts';
import { ROWS, type RowSide, SIDES, type TrackRecordRow } from './rows.ts';
import { describeHunt, formatTableRow, TABLE_HEAD } from './table.ts';

const FIRST_SEED_MAX = 1_000_000_000;

const ROW_NAMES = [...ROWS, ...FINDINGS].map(({ name }) => name).join(', ');

function parseCount(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('Give a whole number.');
  return Number(text);
}

function parsePattern(text: string): RegExp {
  try {
    return new RegExp(text, 'i');
  } catch (error) {
    throw new InvalidArgumentError(messageOf(error));
  }
}

const command = new Command('node bench/series/track-record/main.ts')
  .requiredOption('--servers <dir>', 'where to install the stores')
  .option('--results <dir>', 'where to keep the hunts (default: "results" in --servers)')
  .option('--only <regex>', 'rows to run: a name, "finding" for all findings, or "flawed|fixed"', parsePattern)
  .option('--rounds <n>', 'hunts of each flawed server; 0 also skips the findings’ replays', parseCount, 5)
  .option('--fixed-rounds <n>', 'hunts of each remedy', parseCount, 1)
  .addHelpText('after', `\nRows: ${ROW_NAMES}`)
  .showHelpAfterError('(--help lists the options)')
  .parse();
const flags = command.opts<{ servers: string; results?: string; only?: RegExp; rounds: number; fixedRounds: number }>();
const servers = resolve(flags.servers);
const results = resolve(flags.results ?? join(servers, 'results'));
const rounds = { flawed: flags.rounds, fixed: flags.fixedRounds };
const isSelected = ({ name }: { name: string }, part: RowSide | 'finding'): boolean =>
  [name, `${name}/${part}`].some((text) => flags.only?.test(text) ?? true);

function loadOrRunHunts(row: TrackRecordRow, side: RowSide): HuntOutput[] {
  return Array.from({ length: isSelected(row, side) ? rounds[side] : 0 }, (_, round) => {
    const name = `${row.name}/${side}/${round + 1}`;
    const folder = join(results, name);
    const saved = loadSavedHunt(folder);
    const { budget, keepsGoing } = row;
    const hunt =
      saved ?? huntServer(row[side], { budget, keepsGoing, from: randomInt(1, FIRST_SEED_MAX), servers, folder });
    console.error(`${name}${saved ? ' (kept)' : ''}: ${describeHunt(row, hunt)}`);
    return hunt;
  });
}

const selectedRows = ROWS.filter((row) => SIDES.some((side) => isSelected(row, side)));
const selectedFindings = FINDINGS.filter((row) => isSelected(row, 'finding'));
if (selectedRows.length + selectedFindings.length === 0)
  command.error(`error: --only matches no row; available: ${ROW_NAMES}`);

const lines = selectedRows.map((row) =>
  formatTableRow(row, { flawed: loadOrRunHunts(row, 'flawed'), fixed: loadOrRunHunts(row, 'fixed') }),
);
if (lines.length > 0) console.log([...TABLE_HEAD, ...lines].join('\n'));

const reproductions = selectedFindings.map((row) =>
  reproduceFinding(row, { servers, folder: join(results, row.name), skipsReplay: rounds.flawed === 0 }),
);
if (reproductions.length > 0) console.log(`\n${formatFindingsTable(reproductions)}`);
for (const { row, replay, byHand } of reproductions.filter((reproduction) => !isReproduced(reproduction))) {
  const hasFailed = replay.outcome === 'failed' || byHand.outcome === 'failed';
  console.error(hasFailed ? `${row.name} did not reproduce` : `${row.name} was ${byHand.text}`);
  process.exitCode = 1;
}
