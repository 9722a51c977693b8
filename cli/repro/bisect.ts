/** `ordeal repro --bisect`: one step of `git bisect run`, with the exit codes that git expects. */

import { EXIT_INTERRUPTED } from '../../history/outcome.ts';
import { describeHistoryChange } from '../../history/store/changed-history.ts';
import { openResultsDatabase, type ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { toRecordedFailure } from '../../series/failure/failure.ts';
import { readFailureFile } from '../../series/failure/load.ts';
import {
  type BisectOptions,
  type BisectVerdict,
  runBisectStep,
  runBisectStepOfSpec,
} from '../../series/repro/bisect/step.ts';
import { listViolationBundles } from '../../series/repro/nightly-output.ts';
import { resolveInput } from '../../series/resolve-input.ts';
import { isImportedHistory } from '../../trial/imported/history-source.ts';
import { InputError } from '../../trial/input-error.ts';
import { findLaterBuildCommand, findStaleProgram, isMarkedGood } from '../../trial/project/bisection.ts';
import type { ProjectFlags } from '../../trial/project/project.ts';
import { loadSpec, loadTrial } from '../../trial/project/recorded.ts';
import { toProjectPath } from '../../trial/project/root.ts';
import { isReplTrial } from '../../trial/repl/record.ts';
import type { WithDefinitions } from '../../trial/spec/definitions.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { parseStoredVerdict } from '../../trial/stored.ts';
import { oracleOf } from '../../trial/verdict/oracle.ts';
import { BuildError, buildStore } from '../build.ts';
import type { OutputFlags } from '../flags/parsers.ts';
import { withInterruptibleRunner } from '../interruptible.ts';
import { print, printJson } from '../output/print.ts';
import { createTimedStatusLine } from '../output/progress.ts';
import { findOrImportTrial, openDatabaseFor } from '../trial-argument.ts';

export interface BisectFlags extends ProjectFlags, OutputFlags {
  readonly tries?: number;
  readonly threads?: number;
  readonly build?: string;
}

const EXIT_CODES = { good: 0, bad: 1, skip: 125 } as const;

/** After a skip, git would go on trusting that commit. */
const UNCONFIRMED_GOOD_COMMIT =
  'the commit that was given as good cannot be judged, so it may have the bug too: start from another one, ' +
  'or trust it with "git bisect good" and repeat "git bisect run"';

/**
 * Tries to reproduce the failure at the current commit. Throws for a problem that every commit would have, which stops
 * the bisection. Any other problem only skips this commit.
 */
export async function reproForBisect(reference: string, flags: BisectFlags): Promise<number> {
  const [first = reference, ...others] = listViolationBundles(reference) ?? [];
  if (others.length > 0)
    throw new InputError(`--bisect follows one failure; name one of ${[first, ...others].join(', ')}`);
  const record = readFailureFile(first);
  if (record !== null) {
    using database = openResultsDatabase(flags.store, 'write');
    return await judgeCommit(record.fingerprint.id, flags, async (options) => {
      const spec = parseSpec(await loadSpec(record.spec, flags));
      if (!options.isBuilt) requireFreshPrograms(spec);
      return runBisectStepOfSpec(database, toRecordedFailure(record, spec), options);
    });
  }
  const input = await resolveInput(first, flags);
  if (input.kind !== 'trial' && input.kind !== 'bundle')
    throw new InputError(`--bisect needs a trial or a bundle that failed, and ${reference} is a ${input.kind}`);
  using database = openDatabaseFor(flags.store, input);
  const trial = findOrImportTrial(database, input);
  requireFailedCheck(database, trial);
  return await judgeCommit(trial.id, flags, async (options) => {
    const loaded = await loadTrial(database, trial, flags);
    if (!options.isBuilt) requireFreshPrograms(loaded.trial);
    return runBisectStep(database, loaded, options);
  });
}

/** Builds the commit, calls `runStep`, and prints its verdict. */
async function judgeCommit(
  name: string,
  flags: BisectFlags,
  runStep: (options: BisectOptions & { readonly isBuilt: boolean }) => Promise<BisectVerdict>,
): Promise<number> {
  const printVerdict = (verdict: BisectVerdict): number => {
    // Schema: repro-bisect
    if (flags.json) printJson({ trial: name, ...verdict });
    else print(`${name}: ${verdict.commit}: ${escapeToOneLine(verdict.why)}\n`);
    if (verdict.commit === 'skip' && isMarkedGood()) throw new Error(UNCONFIRMED_GOOD_COMMIT);
    return EXIT_CODES[verdict.commit];
  };
  let isBuilt: boolean;
  try {
    isBuilt = await buildStore(flags, () => findLaterBuildCommand(flags.config));
  } catch (error) {
    return printVerdict(skipUnusableCommit(error));
  }
  const { tries, threads } = flags;
  const line = createTimedStatusLine(process.stderr, flags);
  const onProgress = (text: string, stage: string): void => line.show(() => text, flags.verbose ? text : stage);
  return await withInterruptibleRunner({ max: threads, showsOutput: true }, async (runner, signal) => {
    const verdict = await runStep({ runner, signal, tries, onProgress, atOnce: threads, isBuilt })
      .catch(skipUnusableCommit)
      .finally(line.clear);
    return signal.aborted ? EXIT_INTERRUPTED : printVerdict(verdict);
  });
}

/** Throws InputError if the trial failed no check, or cannot be run again. */
export function requireFailedCheck(database: ResultsDatabase, trial: TrialRow): void {
  const change = describeHistoryChange(database, trial);
  if (change !== null) throw new InputError(`the record was changed: ${change}`);
  if (isImportedHistory(trial) || isReplTrial(trial))
    throw new InputError(`trial ${trial.id} has no plan to run again`);
  const oracle = oracleOf(parseStoredVerdict(trial));
  if (oracle === null) throw new InputError(`trial ${trial.id} shows no violation, so there is nothing to bisect`);
}

/** Stops the bisection if every step would test the same program, whatever the commit. */
function requireFreshPrograms({ definitions }: WithDefinitions): void {
  const stale = findStaleProgram(definitions?.files ?? []);
  if (stale === undefined) return;
  throw new Error(
    `${toProjectPath(stale)} is not in git and was not built for this commit: add --build COMMAND, ` +
      `or "build" to ordeal.yaml; if it is up to date, add --build ""`,
  );
}

/** At this commit, the build may fail, or the project's files may be missing or invalid. */
function skipUnusableCommit(error: unknown): BisectVerdict {
  if (error instanceof InputError || error instanceof BuildError) return { commit: 'skip', why: error.message };
  throw error;
}
