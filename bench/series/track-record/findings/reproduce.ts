/** Reproduces one finding: installs its store, runs its hunt, and runs its by-hand program. */

import { spawnSync } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { quoteForPosixShell } from '../../../../runtime/shell-quoting.ts';
import { messageOf } from '../../../../runtime/user-code/user-results.ts';
import { findProgram } from '../../../../systems/installed-server.ts';
import { type HuntFind, type HuntOutput, runHunt, writeOrdealScript } from '../hunts.ts';
import { ensureStore, type Installation } from '../install.ts';
import type { ByHandProgram, FindingHunt, FindingRow } from './row.ts';

/**
 * With one thread, the first violation does not depend on the number of cores. A store may read the date, so the rows
 * need the one with which they were found.
 */
export const HUNT_ARGS = 'hunt --system ./system.mjs --world simulator --date legacy --threads 1 --no-shrink'.split(
  ' ',
);
const HUNT_BUDGET_SECONDS = 600;
const BY_HAND_TIMEOUT_MS = 5 * 60_000;

/** The result of a hunt or a by-hand program. `text` is its cell in the table. */
export interface Attempt {
  readonly outcome: 'reproduced' | 'failed' | 'skipped';
  readonly text: string;
}

export interface Reproduction {
  readonly row: FindingRow;
  readonly hunt: Attempt;
  readonly byHand: Attempt;
}

interface ReproductionOptions {
  readonly servers: string;
  /** Gets the hunt's results and the by-hand program's output. */
  readonly folder: string;
  readonly skipsHunt: boolean;
}

/** At least one attempt must run, and each that runs must show the bug. */
export function isReproduced({ hunt, byHand }: Omit<Reproduction, 'row'>): boolean {
  const outcomes = [hunt.outcome, byHand.outcome];
  return outcomes.includes('reproduced') && !outcomes.includes('failed');
}

export function reproduceFinding(row: FindingRow, { servers, folder, skipsHunt }: ReproductionOptions): Reproduction {
  console.error(`\n${row.name}: ${row.finding}`);
  try {
    const installation = ensureStore(row.store, servers);
    mkdirSync(folder, { recursive: true });
    const skipped: Attempt = { outcome: 'skipped', text: row.hunt ? 'not run' : '–' };
    const hunt = row.hunt && !skipsHunt ? huntFinding(row.hunt, installation, folder) : skipped;
    return { row, hunt, byHand: runByHand(row.byHand, installation, folder) };
  } catch (error) {
    // One store that cannot be installed must not stop the other rows.
    console.error(`error: ${messageOf(error)}`);
    const failed: Attempt = { outcome: 'failed', text: 'error, see above' };
    return { row, hunt: failed, byHand: failed };
  }
}

export const listHuntFlags = ({ scenario, seed, workload, faults, set = [] }: FindingHunt): string[] => [
  ...['--scenario', scenario],
  ...(workload === undefined ? [] : ['--workload', workload]),
  ...(faults === undefined ? [] : ['--faults', faults]),
  ...set.flatMap((setting) => ['--set', setting]),
  ...(seed === undefined ? [] : ['--seed', String(seed)]),
];

function huntFinding(hunt: FindingHunt, installation: Installation, folder: string): Attempt {
  return huntUntilFound(hunt, HUNT_BUDGET_SECONDS, (flags) => {
    const args = [...HUNT_ARGS, ...flags];
    console.error(`ordeal ${args.join(' ')}`);
    const output = runHunt(args, installation, folder);
    for (const { seed, summary } of [...output.spoiled, ...output.finds]) console.error(`  seed ${seed}: ${summary}`);
    const ordeal = quoteForPosixShell(writeOrdealScript(installation, folder));
    for (const { report, trial } of output.finds.filter((find) => showsFinding(hunt, find)))
      if (report) console.error(`  report: ${resolve(installation.cwd, report)}\n  replay: ${ordeal} repro ${trial}`);
    return output;
  });
}

/**
 * After another bug of the store, a new hunt begins at the next seed. `--keep-going` would not stop at the wanted bug,
 * and would give a sentence only to some finds.
 */
export function huntUntilFound(
  hunt: FindingHunt,
  budgetSeconds: number,
  runOneHunt: (flags: readonly string[]) => HuntOutput,
): Attempt {
  const otherShapes = new Set<string | null>();
  let remaining = hunt;
  let seeds = 0;
  let seconds = 0;
  for (;;) {
    const output = runOneHunt([...listHuntFlags(remaining), '--budget', `${budgetSeconds - seconds}s`]);
    seeds += output.seeds;
    seconds += output.seconds;
    const effort = `${seeds} ${seeds === 1 ? 'seed' : 'seeds'}, ${seconds} s`;
    if (output.finds.some((find) => showsFinding(hunt, find))) return { outcome: 'reproduced', text: effort };
    for (const { shape } of output.finds) otherShapes.add(shape);
    if (output.finds.length === 0 || seconds >= budgetSeconds) {
      const instead = otherShapes.size > 0 ? `other violations (${[...otherShapes].join(', ')})` : output.outcome;
      return { outcome: 'failed', text: `not found: ${instead} after ${effort}` };
    }
    remaining = { ...hunt, seed: Math.max(output.from, ...output.finds.map(({ seed }) => seed)) + 1 };
  }
}

export const showsFinding = ({ anomalies, message }: FindingHunt, { shape, summary, sentence }: HuntFind): boolean =>
  anomalies.some((anomaly) => anomaly === shape) && (message?.test(`${summary} ${sentence ?? ''}`) ?? true);

function runByHand(
  { command, needs = [], pattern }: ByHandProgram,
  installation: Installation,
  folder: string,
): Attempt {
  const missing = needs.filter((need) => !isAvailable(need));
  if (missing.length > 0) return { outcome: 'skipped', text: `not run: needs ${missing.join(', ')}` };
  const outputPath = join(folder, 'by-hand.txt');
  console.error(`${command.join(' ')}\n  output: ${outputPath}`);
  // One file for both streams keeps strace's lines in order with the program's.
  const file = openSync(outputPath, 'w');
  const { error } = spawnSync(command[0], command.slice(1), {
    ...installation,
    stdio: ['ignore', file, file],
    timeout: BY_HAND_TIMEOUT_MS,
  });
  closeSync(file);
  if (error && 'code' in error && error.code === 'ENOENT')
    return { outcome: 'skipped', text: `not run: needs ${command[0]}` };
  if (pattern.test(readFileSync(outputPath, 'utf8'))) return { outcome: 'reproduced', text: 'yes' };
  return { outcome: 'failed', text: error ? `no: ${error.message}` : 'no' };
}

function isAvailable(need: string): boolean {
  if (need === 'root') return process.getuid?.() === 0;
  if (need === 'loop devices') return existsSync('/dev/loop-control');
  return findProgram(need) !== null;
}
