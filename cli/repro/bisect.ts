/** `ordeal repro --bisect`: one step of `git bisect run`, with the exit codes that git expects. */

import { spawnSync } from 'node:child_process';
import { EXIT_INTERRUPTED } from '../../history/outcome.ts';
import { describeHistoryChange } from '../../history/store/changed-history.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { hasPrivateNetwork } from '../../runtime/process/private-network.ts';
import { type BisectVerdict, findFailureShapes, runBisectStep } from '../../series/repro/bisect.ts';
import { readFailureRate } from '../../series/repro/certainty.ts';
import { findNightlyFailureRate, listViolationBundles } from '../../series/repro/nightly-output.ts';
import { resolveInput } from '../../series/repro/resolve-input.ts';
import { isImportedHistory } from '../../trial/imported/history-source.ts';
import { InputError } from '../../trial/input-error.ts';
import type { ProjectFlags } from '../../trial/project/project.ts';
import { loadTrial } from '../../trial/project/recorded.ts';
import { isReplTrial } from '../../trial/repl/record.ts';
import { parseStoredVerdict } from '../../trial/stored.ts';
import { type Oracle, oracleOf } from '../../trial/verdict/oracle.ts';
import type { OutputFlags } from '../flags/parsers.ts';
import { withInterruptibleRunner } from '../interruptible.ts';
import { print, printJson } from '../output/print.ts';
import { reexecInPrivateNetwork } from '../private-network.ts';
import { findOrImportTrial, openDatabaseFor } from '../trial-argument.ts';

export interface BisectFlags extends ProjectFlags, OutputFlags {
  readonly tries?: number;
  readonly threads?: number;
  readonly build?: string;
}

const EXIT_CODES = { good: 0, bad: 1, skip: 125 } as const;

/**
 * Tries to reproduce the failure at the current commit. Throws for a problem that every commit would have, which stops
 * the bisection. Any other problem only skips this commit.
 */
export async function reproForBisect(reference: string, flags: BisectFlags): Promise<number> {
  const [first = reference, ...others] = listViolationBundles(reference) ?? [];
  if (others.length > 0)
    throw new InputError(`--bisect follows one failure; name one of ${[first, ...others].join(', ')}`);
  const input = await resolveInput(first, flags);
  if (input.kind !== 'trial' && input.kind !== 'bundle')
    throw new InputError(`--bisect needs a trial or a bundle that failed, and ${reference} is a ${input.kind}`);
  const database = openDatabaseFor(flags.store, input);
  try {
    const trial = findOrImportTrial(database, input);
    const oracle = requireFailedCheck(database, trial);
    const shapes = findFailureShapes(database, trial, input.kind === 'bundle' ? input.file : null);
    const printVerdict = (verdict: BisectVerdict): number => {
      if (flags.json) printJson({ trial: trial.id, ...verdict });
      else print(`${trial.id}: ${verdict.commit}: ${escapeToOneLine(verdict.why)}\n`);
      return EXIT_CODES[verdict.commit];
    };
    // The process outside a private network has already built the program.
    if (flags.build !== undefined && !hasPrivateNetwork()) {
      const { status, signal } = spawnSync(flags.build, { shell: true, stdio: ['ignore', 2, 2] });
      if (status !== 0)
        return printVerdict({ commit: 'skip', why: `the build failed (${signal ?? `exit code ${status}`})` });
    }
    const exitCode = await reexecInPrivateNetwork(trial.provenance.network);
    if (exitCode !== null) return exitCode;
    const rate =
      readFailureRate(database, trial) ?? (input.kind === 'bundle' ? findNightlyFailureRate(input.file) : null);
    const { tries, threads } = flags;
    return await withInterruptibleRunner({ max: threads, showsOutput: true }, async (runner, signal) => {
      const verdict = await loadTrial(database, trial, flags)
        .then((loaded) =>
          runBisectStep(database, loaded, { runner, signal, oracle, shapes, rate, tries, atOnce: threads }),
        )
        .catch(skipOnInputError);
      return signal.aborted ? EXIT_INTERRUPTED : printVerdict(verdict);
    });
  } finally {
    database.close();
  }
}

/** Returns the check (oracle) that the trial failed. Throws InputError if it failed none or cannot be run again. */
function requireFailedCheck(database: ResultsDatabase, trial: TrialRow): Oracle {
  const change = describeHistoryChange(database, trial);
  if (change !== null) throw new InputError(`the record was changed: ${change}`);
  if (isImportedHistory(trial) || isReplTrial(trial))
    throw new InputError(`trial ${trial.id} has no plan to run again`);
  const oracle = oracleOf(parseStoredVerdict(trial));
  if (oracle === null) throw new InputError(`trial ${trial.id} shows no violation, so there is nothing to bisect`);
  return oracle;
}

/** At this commit, the project's files may be missing or invalid. */
function skipOnInputError(error: unknown): BisectVerdict {
  if (error instanceof InputError) return { commit: 'skip', why: error.message };
  throw error;
}
