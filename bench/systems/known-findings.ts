/**
 * Measures how often and how soon each known finding shows, with fresh seeds. Runs the commands of
 * docs/findings/published.md, and prints a table of the counts, the times and the passes with each remedy.
 * Progress goes to standard error.
 *
 *   node bench/systems/known-findings.ts [TRIES [PATTERN [TRIES_OF_THE_REMEDY]]]
 *
 * PATTERN selects findings by their commands.
 */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { ordealDirectory } from '../../runtime/compiled.ts';
import { loadTrialData } from '../../trial/trial-report.ts';

const PAGE = join(ordealDirectory(), 'docs/findings/published.md');
const FOUND_WITHIN_S = 120;
/**
 * The columns of the page's table. A row is an anomaly of a real store, the command that shows it, and flags that cure
 * it.
 */
const COLUMN = { store: 1, finding: 2, command: 3, remedy: 5 } as const;

const [tries = '5', pattern = '', remedyTries = tries] = process.argv.slice(2);

function runCommand(command: string) {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-findings-'));
  try {
    const args = ['bin/ordeal.mjs', ...command.split(' ').slice(2), '--json', '--quiet', '--store', folder];
    const began = performance.now();
    const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: ordealDirectory(), encoding: 'utf8' });
    const seconds = Math.round((performance.now() - began) / 1000);
    const { trial, outcome, seed, sentence } = JSON.parse(stdout || '{}') as Record<string, string>;
    if (trial === undefined) throw new Error(`${command}: ${stderr}`);
    console.error(`  ${outcome} after ${seconds} s, seed ${seed}: ${sentence}`);
    const database = openResultsDatabase(folder, 'read');
    const version = loadTrialData(database, trial).trial.provenance.systemVersion;
    database.close();
    return { outcome, seconds, version };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function runRepeatedly(command: string, times: string) {
  console.error(command);
  return Array.from({ length: Number(times) }, () => runCommand(command));
}

const parseCodeSpan = (cell = ''): string | undefined => /^ `([^`]+)`/.exec(cell)?.[1];

/** How many tries passed, and how the others ended. */
function measureRemedy(command: string): string {
  const outcomes = runRepeatedly(command, remedyTries).map(({ outcome }) => outcome);
  const others = outcomes.filter((outcome) => outcome !== 'pass');
  return `${outcomes.length - others.length} of ${remedyTries}${others.length > 0 ? `; the others: ${[...new Set(others)].join(', ')}` : ''}`;
}

console.log('| store | finding | shows | median time of the command | passes with the remedy |\n|---|---|---|---|---|');
for (const row of readFileSync(PAGE, 'utf8').split('\n')) {
  const cells = row.split('|');
  const command = parseCodeSpan(cells[COLUMN.command]);
  const remedy = parseCodeSpan(cells[COLUMN.remedy]);
  if (!command?.startsWith('npx ordeal ') || !new RegExp(pattern).test(command)) continue;
  const runs = runRepeatedly(command, tries);
  const times = runs.flatMap(({ outcome, seconds }) =>
    outcome === 'violation' && seconds <= FOUND_WITHIN_S ? seconds : [],
  );
  const median = times.sort((a, b) => a - b)[Math.floor(times.length / 2)];
  const version = /^\D+[\d.]+/.exec(String(runs.find((run) => run.version)?.version))?.[0];
  if (version !== undefined) cells[COLUMN.store] = ` ${version} `;
  const passed = remedy === undefined ? '–' : measureRemedy(`${command} ${remedy}`);
  console.log(
    `|${cells[COLUMN.store]}|${cells[COLUMN.finding]}| ${times.length} of ${tries} | ${median === undefined ? '–' : `${median} s`} | ${passed} |`,
  );
}
