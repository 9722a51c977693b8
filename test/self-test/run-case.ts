/** Runs the real `ordeal` command on a case, and collects what Ordeal said and what the store knows. */

import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Operation } from '../../history/operation.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import type { FaultRecord, NodeEvent } from '../../history/trial-records.ts';
import { PLAIN, repeatsFailure, simulatesServers } from './case.ts';
import { type Attempt, ENTRY, prefixOf, wordsOf } from './command-line.ts';
import { findRoundTripLoss } from './oracle/round-trip.ts';
import { readTruth, type Truth } from './oracle/truth.ts';
import { writeProject } from './project.ts';

export const EXIT = { pass: 0, violation: 1, unknown: 2, vacuous: 3, broken: 4, usage: 64 } as const;

export interface Ended {
  readonly words: readonly string[];
  /** Null if the command had to be killed. */
  readonly exitCode: number | null;
  readonly out: string;
  readonly err: string;
}

export interface StoredTrial extends TrialRow {
  readonly faults: readonly FaultRecord[];
  readonly operations: readonly Operation[];
  readonly nodeEvents: readonly NodeEvent[];
  /** The HTML of its report; empty if it has none. */
  readonly report: string;
}

export interface Run extends Ended {
  readonly attempt: Attempt;
  readonly folder: string;
  /** The trials that the command added to Ordeal's results, oldest first. */
  readonly stored: readonly StoredTrial[];
  readonly truth: Truth;
  /** What is lost when the stored records are exported and read again; null if nothing is. */
  readonly roundTripLoss: string | null;
}

const HANG_MS = 300_000;

/** A mended failure of simulated servers is tried on up to 90 nearby seeds, which take seconds each. */
const hangMsOf = (attempt: Attempt): number => (repeatsFailure(attempt) && simulatesServers(attempt) ? 4 : 1) * HANG_MS;

/** `ordeal` is the path of the command. */
export async function runCase(ordeal: string, folder: string, attempt: Attempt): Promise<Run> {
  if (repeatsFailure(attempt)) {
    // If the earlier version shows no failure, that run is what gets judged.
    const earlier = await runOnce(ordeal, folder, earlierVersionOf(attempt));
    if (earlier.exitCode !== EXIT.violation) return earlier;
    if (attempt.command !== 'repro')
      await execute(ordeal, folder, ['corpus', 'add', 'latest', '--name', ENTRY, '--tries', String(attempt.trials)], {
        prefix: prefixOf(attempt),
      });
  }
  return runOnce(ordeal, folder, attempt);
}

const earlierVersionOf = (attempt: Attempt): Attempt => ({
  ...attempt,
  command: 'run',
  flaws: [attempt.workload === 'unique-ids' ? 'loses' : 'invents'],
  flawedTrial: null,
  flawedAfter: PLAIN.flawedAfter,
  invariant: null,
  breaksInvariant: false,
  mistake: null,
});

async function runOnce(ordeal: string, folder: string, attempt: Attempt): Promise<Run> {
  writeProject(folder, attempt);
  const before = listStoredTrials(folder).map(({ id }) => id);
  const ended = await execute(ordeal, folder, wordsOf(attempt), {
    timeout: hangMsOf(attempt),
    prefix: prefixOf(attempt),
  });
  const stored = listStoredTrials(folder).filter(({ id }) => !before.includes(id));
  return { ...ended, attempt, folder, stored, truth: readTruth(folder), roundTripLoss: findRoundTripLoss(folder) };
}

export function execute(
  ordeal: string,
  cwd: string,
  words: readonly string[],
  { timeout = HANG_MS, env = process.env, prefix = [] as readonly string[] } = {},
): Promise<Ended> {
  const [program = '', ...args] = [...prefix, process.execPath, ordeal, ...words];
  return new Promise((resolve) => {
    const child = execFile(program, args, { cwd, timeout, env }, (_error, out, err) =>
      resolve({ words, exitCode: child.killed ? null : child.exitCode, out, err }),
    );
  });
}

export function listStoredTrials(folder: string): StoredTrial[] {
  const directory = join(folder, 'ordeal-data');
  if (!existsSync(join(directory, 'ordeal.sqlite'))) return [];
  const readReport = ({ reportPath }: TrialRow): string =>
    reportPath !== null && existsSync(join(directory, reportPath))
      ? readFileSync(join(directory, reportPath), 'utf8')
      : '';
  const store = openResultsDatabase(directory, 'read');
  try {
    return store
      .listTrials()
      .map((trial) => ({
        ...trial,
        faults: store.readFaults(trial.id),
        operations: [...store.readOperations(trial.id)],
        nodeEvents: store.readNodeEvents(trial.id),
        report: readReport(trial),
      }))
      .reverse();
  } finally {
    store.close();
  }
}
