/**
 * `ordeal repro`: tries to reproduce a recorded trial. It verifies the record and judges it again, then reruns the
 * trial and compares the results. A simulated rerun should have the same trace hash; if changed code makes the seed
 * pass, nearby seeds are tried. On real processes the trial runs several times, to measure a failure rate.
 */

import { Command, Option } from 'commander';
import { EXIT_INTERRUPTED, exitCodeOf, WORST_FIRST, worstOf } from '../../history/outcome.ts';
import { describeHistoryChange } from '../../history/store/changed-history.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { computeTriesNeeded, type FailureRate, readFailureRate } from '../../series/repro/certainty.ts';
import {
  findEnvironmentDifferences,
  readRecordedSoftware,
  readRerunEnvironment,
} from '../../series/repro/differences.ts';
import { adjustOutcomeForMismatch, findMismatch, hasDrifted, mayHaveChanged } from '../../series/repro/mismatch.ts';
import { computeSeedsNeeded } from '../../series/repro/nearby-failure.ts';
import { findNightlyFailureRate, listViolationBundles } from '../../series/repro/nightly-output.ts';
import {
  describeVersionChange,
  type ReproductionResult,
  reproduceTrial,
  saveFailureRate,
} from '../../series/repro/reproduce.ts';
import { buildRerunSpec } from '../../series/repro/rerun-spec.ts';
import { resolveInput } from '../../series/repro/resolve-input.ts';
import { checkFile } from '../../series/shrink/shrink-history.ts';
import { Tally } from '../../series/tally.ts';
import { isImportedHistory } from '../../trial/imported/history-source.ts';
import { describeUnknownName, InputError } from '../../trial/input-error.ts';
import { chooseNetworkMode } from '../../trial/project/network.ts';
import { chooseNightlyNetwork, loadTarget, openProject, targetsOf } from '../../trial/project/project.ts';
import { type LoadedTrial, loadTrial } from '../../trial/project/recorded.ts';
import { PROCESS_TRIES } from '../../trial/repro-rate.ts';
import { parseIntegerFlag, parseListFlag } from '../../trial/spec/flag-values.ts';
import { parseStoredSpec, parseStoredVerdict } from '../../trial/stored.ts';
import { writeReport } from '../../trial/trial-report.ts';
import { describeOracle, type Oracle, oracleOf } from '../../trial/verdict/oracle.ts';
import { rejudge } from '../../trial/verdict/rejudge.ts';
import { judgeAsStored } from '../../trial/verdict/stored-judging.ts';
import { traitsOf, WORLD_KINDS, type WorldKind } from '../../world/traits.ts';
import { buildCheckedFileJson } from '../check/json.ts';
import { createExpectOption, resolveJudgeFlags } from '../flags/checker.ts';
import { addOutputFlags, parseThreadsFlag } from '../flags/parsers.ts';
import { addRerunFlags } from '../flags/project.ts';
import { withInterruptibleRunner } from '../interruptible.ts';
import { formatExamples, type HelpExample } from '../output/help-text.ts';
import { print, printJson, printProblem, printStderr } from '../output/print.ts';
import { reexecInPrivateNetwork } from '../private-network.ts';
import { findOrImportTrial, openDatabaseFor } from '../trial-argument.ts';
import { type BisectFlags, reproForBisect } from './bisect.ts';
import { reproduceInOtherWorld } from './other-world.ts';
import { buildReproJson, formatReproSummary, NO_FAILURE } from './output.ts';

interface ReproFlags extends BisectFlags {
  readonly bisect?: boolean;
  readonly without?: string[];
  readonly world?: WorldKind;
}

const EXAMPLES: readonly HelpExample[] = [
  { command: 'ordeal repro latest', explanation: 'Run the latest trial again, event by event if it was simulated' },
  {
    command: 'ordeal repro latest --tries 20',
    explanation: 'On processes, measure the failure rate and add it to the report',
  },
  { command: 'ordeal repro latest --without each', explanation: 'Find out which kinds of faults the failure needs' },
  {
    command: 'ordeal repro latest --world simulator',
    explanation: 'Search the simulator for a failure that was found on processes',
  },
  { command: 'ordeal repro failure.ordeal', explanation: 'Reproduce the failure in a bundle that somebody sent' },
  {
    command: 'ordeal repro ~/Downloads/ordeal-nightly',
    explanation: 'Reproduce each violation of a nightly run with this copy of the project',
  },
  { command: 'ordeal repro spec.json', explanation: 'Run a spec once as a baseline, then compare reruns with it' },
  { command: 'ordeal repro history.edn', explanation: 'Judge a history again, without running anything' },
  {
    command: 'git bisect run npx ordeal repro failure.ordeal --bisect',
    explanation: 'Find the commit that introduced a failure',
  },
];

const HELP_NOTES = `
The exit code is 1 if any run shows a violation, and otherwise 0. It is 4 if the record was modified, its verdict has
changed, or a simulated trial did not reproduce with the same code. A run that is inconclusive, or whose faults differed
from the record, is replaced by another, which at most doubles the number of runs. If too few usable runs remain, the
exit code is 3. If --world names the other world and the failure does not reproduce there, the exit code is 2, because
that does not show that it is fixed.`;

export function createReproCommand(setExitCode: (exitCode: number) => void): Command {
  const command = addRerunFlags(new Command('repro'))
    .description(
      'judge a recorded trial again, then run it again: exactly in the simulator, several times on processes',
    )
    .argument(
      '<trial>',
      'name of a trial, "latest", a bundle, the folder of a nightly run, a spec file, or a history file',
    )
    .option(
      '--tries <n>',
      `number of runs (default: 1 in the simulator; on processes, from the known failure rate, or ${PROCESS_TRIES})`,
      parseIntegerFlag,
    )
    .option(
      '--without <faults>',
      'run it without these kinds of faults too, one at a time; "each": all of them',
      parseListFlag,
    )
    .addOption(
      new Option('--world <kind>', "look for the failure in this world (default: the trial's)")
        .choices(WORLD_KINDS)
        .conflicts(['without', 'bisect']),
    )
    .option('--threads <n>', 'the most runs at once (default: 1)', parseThreadsFlag)
    .addOption(
      new Option('--bisect', 'for "git bisect run": exit with 0 if good, 1 if bad, 125 to skip, 128 to stop').conflicts(
        'without',
      ),
    )
    .option('--build <command>', 'with --bisect: a shell command to run first; if it fails, the commit is skipped')
    .addOption(createExpectOption());
  return addOutputFlags(command)
    .addHelpText('after', formatExamples(EXAMPLES))
    .addHelpText('after', HELP_NOTES)
    .action(async (reference: string, flags: ReproFlags) => setExitCode(await runRepro(reference, flags)));
}

async function runRepro(reference: string, flags: ReproFlags): Promise<number> {
  const { tries = 1 } = flags;
  if (tries < 1 || tries > 10_000) throw new InputError('--tries: give 1 to 10000');
  if (flags.bisect) return reproForBisect(reference, flags);
  if (flags.build !== undefined) throw new InputError('--build needs --bisect');
  const bundles = listViolationBundles(reference);
  if (bundles === null) return reproduceInput(reference, flags);
  const { config } = openProject(flags.config);
  const definitions = await loadTarget(...targetsOf(config));
  const exitCode = await reexecInPrivateNetwork(chooseNightlyNetwork({ ...config, definitions }));
  if (exitCode !== null) return exitCode;
  const codes: number[] = [];
  for (const bundle of bundles) if (!codes.includes(EXIT_INTERRUPTED)) codes.push(await reproduceInput(bundle, flags));
  const worstFirst = WORST_FIRST.map(exitCodeOf);
  return [EXIT_INTERRUPTED, ...worstFirst].find((code) => codes.includes(code)) ?? 0;
}

async function reproduceInput(reference: string, flags: ReproFlags): Promise<number> {
  const input = await resolveInput(reference, flags);
  if (input.kind === 'history') return rejudgeFile(input.file, flags);
  const tally = new Tally();
  const database = openDatabaseFor(flags.store, input);
  try {
    if (input.kind !== 'spec') {
      const { trial, changes } = await loadTrial(database, findOrImportTrial(database, input), flags);
      const exitCode = await reexecInPrivateNetwork(trial.provenance.network);
      if (exitCode !== null) return exitCode;
      for (const { text } of changes) printProblem(text);
      // A nightly run's failure rate is not used for a simulated trial, because its other trials are not nearby seeds
      // of this one.
      const rate =
        readFailureRate(database, trial) ??
        (input.kind === 'bundle' && !traitsOf(trial).isDeterministic ? findNightlyFailureRate(input.file) : null);
      return await reproduceRecord(
        database,
        { trial, changes, rate, tally, oracle: oracleOf(parseStoredVerdict(trial)) },
        flags,
      );
    }
    const exitCode = await reexecInPrivateNetwork(chooseNetworkMode([input.spec], input.network));
    if (exitCode !== null) return exitCode;
    // A spec has no recorded run, so run it once to get a baseline for the reruns.
    if (!flags.quiet) printStderr('a spec has no record: running it once as the baseline\n');
    const baseline = await withInterruptibleRunner({ showsOutput: true }, (runner, signal) =>
      runner.record(input.spec, { purpose: 'baseline', tally, store: database, signal }),
    );
    const { id, interrupted } = baseline.stored;
    if (interrupted) return EXIT_INTERRUPTED;
    const oracle = input.oracle ?? baseline.oracle;
    const trial = { ...database.getTrial(id), definitions: input.spec.definitions };
    return await reproduceRecord(database, { trial, changes: [], rate: null, tally, oracle }, flags);
  } finally {
    database.close();
  }
}

/** A history file can be judged again, but not rerun. */
async function rejudgeFile(file: string, flags: ReproFlags): Promise<number> {
  if (flags.tries !== undefined || flags.without !== undefined || flags.world !== undefined)
    throw new InputError(`${file} is a history: it can be judged again, not run again (--tries, --without, --world)`);
  const checked = await checkFile(file, (await resolveJudgeFlags(flags)).options);
  if (flags.json) printJson(buildCheckedFileJson(checked));
  else
    print(
      `${escapeToOneLine(file)}: ${checked.outcome}${checked.error === null ? ` by the model ${checked.model}` : ''}\n` +
        `${checked.error === null ? '' : `  why       ${escapeToOneLine(checked.error)}\n`}` +
        `  record    ${checked.ops} operations; a history has no spec, so there is nothing to run again\n`,
    );
  return exitCodeOf(checked.outcome);
}

interface RecordToReproduce extends LoadedTrial {
  /** The check that the trial failed, or null. */
  readonly oracle: Oracle | null;
  readonly rate: FailureRate | null;
  /** Counts every trial that the command runs. */
  readonly tally: Tally;
}

async function reproduceRecord(
  database: ResultsDatabase,
  { trial, changes, oracle, rate, tally }: RecordToReproduce,
  flags: ReproFlags,
): Promise<number> {
  const historyChange = describeHistoryChange(database, trial);
  if (historyChange !== null) {
    printStderr(`ordeal: THE RECORD WAS CHANGED: ${historyChange}.\n        Nothing was run.\n`);
    return exitCodeOf('broken');
  }
  if (isImportedHistory(trial)) {
    const { outcome, model } = await judgeAsStored(trial, [...database.readOperations(trial.id)]);
    if (flags.json) printJson({ trial: trial.id, outcome, model });
    else print(`${trial.id}: ${outcome} by the model ${model}; an imported history has nothing to run again\n`);
    return exitCodeOf(outcome);
  }
  const hasOtherJudge = changes.some(({ of }) => of === 'workload' || of === 'model');
  const rejudged = await rejudge(database, trial);
  if (!rejudged.agrees && !hasOtherJudge) {
    printStderr(
      `ordeal: THE RECORD OF ${trial.id} IS JUDGED DIFFERENTLY: ${rejudged.recorded} then, ${rejudged.now} now.\n` +
        '        Either the record or the checker has changed. Nothing was run.\n',
    );
    return exitCodeOf('broken');
  }
  // Report a model that fails on the record now, because reruns of a fixed store may never trigger its error. If the
  // workload has changed too, the model is not expected to fit the old record.
  const changedRoles = changes.map(({ of }) => of);
  if (rejudged.modelFailure !== undefined && changedRoles.includes('model') && !changedRoles.includes('workload')) {
    printProblem(`the changed model fails on the record of ${trial.id}: ${rejudged.modelFailure}. Nothing was run.`);
    return exitCodeOf('broken');
  }
  if (flags.world !== undefined && flags.world !== trial.world)
    return reproduceInOtherWorld(flags.world, { store: database, trial, oracle, flags });
  // If the baseline of a corpus entry did not fail, its faults are not those of the failure.
  const spec =
    oracle !== null && trial.outcome !== 'violation' ? parseStoredSpec(trial) : buildRerunSpec(database, trial);
  const warning = describeVersionChange(trial);
  if (warning !== null) printProblem(warning);
  const isDeterministic = traitsOf(spec).isDeterministic;
  const tries = flags.tries ?? (isDeterministic ? 1 : computeTriesNeeded(oracle && rate));
  const faultKinds = [...new Set(spec.schedule.map(({ kind }) => kind))];
  if (flags.without !== undefined && faultKinds.length === 0)
    printProblem('this trial has no faults: there is nothing to leave out');
  const requestedKinds = [...new Set(flags.without ?? [])];
  const kindsToOmit = faultKinds.length === 0 ? [] : requestedKinds.includes('each') ? faultKinds : requestedKinds;
  for (const kind of kindsToOmit)
    if (!faultKinds.includes(kind)) throw new InputError(describeUnknownName('fault of this trial', kind, faultKinds));

  const mayDiffer = mayHaveChanged({ trial, changes, oracle });
  const results: ReproductionResult[] = [];
  const { interrupted, probe } = await withInterruptibleRunner(
    { max: flags.threads, showsOutput: true },
    async (runner, signal) => {
      const options = {
        runner,
        parent: tally,
        signal,
        tries,
        traceHash: hasDrifted(trial, oracle) ? null : trial.traceHash,
        of: trial.id,
        seeds: { from: 0, count: computeSeedsNeeded(spec, rate, 'attended') },
        enough: flags.tries ?? PROCESS_TRIES,
        atOnce: flags.threads,
        onNearby() {
          if (!flags.quiet) printStderr('this seed takes another course now: trying nearby seeds\n');
        },
      };
      for (const omittedKinds of [[], ...kindsToOmit.map((kind) => [kind])]) {
        const label = omittedKinds.length === 0 ? '' : ` without ${omittedKinds}`;
        let runCount = 0;
        const onTry = ({ tries: usableRuns, same }: { readonly tries: number; readonly same: number }): void => {
          runCount++;
          const result = usableRuns === 0 ? 'no run counts yet' : `${same} of ${usableRuns} the same as before`;
          if (!flags.quiet) printStderr(`run ${runCount} of ${Math.max(runCount, tries)}${label}: ${result}\n`);
        };
        if (!signal.aborted)
          results.push(await reproduceTrial(database, spec, oracle, { ...options, without: omittedKinds, onTry }));
      }
      // If the trace differs, one more run distinguishes changed code from nondeterminism.
      const isUnexplained = results[0]?.sameTrace === false && results[0].nearby === null;
      const probe = isUnexplained && mayDiffer ? await runner.run(spec, { purpose: 'probe', tally, signal }) : null;
      return { interrupted: signal.aborted, probe };
    },
  );

  const [unchangedReruns] = results;
  if (unchangedReruns?.nearby && kindsToOmit.length > 0)
    printProblem(
      '--without used the recorded trial, which no longer fails, so it does not show which faults are needed',
    );
  const savedRate =
    unchangedReruns === undefined || flags.set !== undefined
      ? null
      : saveFailureRate(database, trial, oracle, unchangedReruns);
  const reportPath = savedRate === null ? null : writeReport(database, trial.id).reportPath;
  const expectedFailure = oracle === null ? NO_FAILURE : describeOracle(oracle);
  // Only the unchanged reruns can show that a failure is gone, but any run can show one.
  const failures = [...tally.finds.keys(), ...tally.brokenOrUnknown];
  const worstOutcome = worstOf([
    unchangedReruns?.tally.outcome ?? 'unknown',
    ...failures.map((failure) => failure.outcome),
  ]);
  const isCutShort = interrupted && worstOutcome !== 'violation';
  const mismatch =
    unchangedReruns === undefined || isCutShort
      ? null
      : findMismatch(database, unchangedReruns, { trial, changes, oracle, probe, interrupted });
  const outcome = adjustOutcomeForMismatch(mismatch, worstOutcome, spec);
  const rerun = unchangedReruns?.trials[0]?.stored;
  const environmentDifferences = rerun
    ? findEnvironmentDifferences(spec, readRecordedSoftware(trial), readRerunEnvironment(database.getTrial(rerun.id)))
    : [];
  const summary = {
    trial,
    oracle,
    expectedFailure,
    rejudged,
    warning,
    rate,
    results,
    reportPath,
    outcome,
    failures,
    mismatch,
    environmentDifferences,
    flags,
  };
  if (flags.json) printJson(buildReproJson(summary));
  else print(formatReproSummary(summary));
  if (mismatch !== null) printStderr(`ordeal: ${mismatch}\n`);
  return isCutShort ? EXIT_INTERRUPTED : exitCodeOf(outcome);
}
