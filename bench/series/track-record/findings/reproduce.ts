/** Reproduces one finding: installs its store, replays its spec, and runs its by-hand program. */

import { execFileSync, spawnSync } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { quoteForPosixShell } from '../../../../runtime/shell-quoting.ts';
import { messageOf } from '../../../../runtime/user-code/user-results.ts';
import { findProgram } from '../../../../systems/installed-server.ts';
import { writeOrdealScript } from '../hunts.ts';
import { ensureStore, type Installation } from '../install.ts';
import { type ByHandProgram, type FindingRow, type FindingSymptom, specFileOf } from './row.ts';

const REPLAYS_MAX = 5;
const BY_HAND_TIMEOUT_MS = 5 * 60_000;

/** The result of a replay or a by-hand program. `text` is its cell in the table. */
export interface Attempt {
  readonly outcome: 'reproduced' | 'failed' | 'skipped';
  readonly text: string;
}

export interface Reproduction {
  readonly row: FindingRow;
  readonly replay: Attempt;
  readonly byHand: Attempt;
}

interface ReproductionOptions {
  readonly servers: string;
  /** Gets the trials and the by-hand program's output. */
  readonly folder: string;
  readonly skipsReplay: boolean;
}

/** At least one attempt must run, and each that runs must show the bug. */
export function isReproduced({ replay, byHand }: Omit<Reproduction, 'row'>): boolean {
  const outcomes = [replay.outcome, byHand.outcome];
  return outcomes.includes('reproduced') && !outcomes.includes('failed');
}

export function reproduceFinding(row: FindingRow, { servers, folder, skipsReplay }: ReproductionOptions): Reproduction {
  console.error(`\n${row.name}: ${row.finding}`);
  try {
    const installation = ensureStore(row.store, servers);
    mkdirSync(folder, { recursive: true });
    const symptom = existsSync(join(installation.cwd, specFileOf(row))) ? row.symptom : undefined;
    const skipped: Attempt = { outcome: 'skipped', text: symptom ? 'not run' : 'it has no spec' };
    const replay = symptom && !skipsReplay ? replaySpec(specFileOf(row), symptom, installation, folder) : skipped;
    return { row, replay, byHand: runByHand(row.byHand, installation, folder) };
  } catch (error) {
    // One store that cannot be installed must not stop the other rows.
    console.error(`error: ${messageOf(error)}`);
    const failed: Attempt = { outcome: 'failed', text: 'error, see above' };
    return { row, replay: failed, byHand: failed };
  }
}

/** Another kind of machine may run a seed differently, so the spec gets the following seeds too. */
function replaySpec(file: string, symptom: FindingSymptom, installation: Installation, folder: string): Attempt {
  const { seed } = JSON.parse(readFileSync(join(installation.cwd, file), 'utf8'));
  const ordeal = writeOrdealScript(installation, folder);
  const others = new Set<string>();
  for (let replay = 1; replay <= REPLAYS_MAX; replay++) {
    const args = ['run', '--system', './system.mjs', '--spec', file, '--seed', String(seed + replay - 1)];
    console.error(`${quoteForPosixShell(ordeal)} ${args.join(' ')}`);
    const { stdout, stderr } = spawnSync(ordeal, [...args, '--json', '--quiet'], { encoding: 'utf8' });
    if (stdout === '') throw new Error(stderr);
    const { trial, outcome, sentence, report } = JSON.parse(stdout);
    console.error(`  ${sentence}\n  report: ${report}`);
    const shown = JSON.parse(
      execFileSync(ordeal, ['show', trial, '--json'], { encoding: 'utf8', maxBuffer: Infinity }),
    );
    const shape = shown.verdict.anomalies[0]?.shape ?? outcome;
    if (showsSymptom(symptom, shape, sentence)) return { outcome: 'reproduced', text: `in replay ${replay}` };
    others.add(shape);
  }
  return { outcome: 'failed', text: `no: ${[...others].join(', ')}` };
}

export const showsSymptom = ({ anomalies, message }: FindingSymptom, shape: string | null, text: string): boolean =>
  anomalies.some((anomaly) => anomaly === shape) && (message?.test(text) ?? true);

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
