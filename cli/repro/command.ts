/**
 * `ordeal repro`: tries to reproduce a recorded trial. It verifies the record and judges it again, then reruns the
 * trial and compares the results. series/repro/reproduce.ts makes the runs.
 */

import { existsSync } from 'node:fs';
import { Command, Option } from 'commander';
import { EXIT_INTERRUPTED, exitCodeOf, WORST_FIRST, worstOf } from '../../history/outcome.ts';
import { describeHistoryChange } from '../../history/store/changed-history.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { originalOf, type TrialRow } from '../../history/store/stored-trial.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { summarizeVerdict } from '../../reports/trial/sentence/short-verdict.ts';
import { describeTrialVerdict } from '../../reports/trial/sentence/verdict.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import type { RecordedFailure } from '../../series/failure/failure.ts';
import { readFailureFile } from '../../series/failure/load.ts';
import { readRecordedFailure, readTrialFailure, saveFailureRate } from '../../series/failure/stored.ts';
import { closeAfterRepro } from '../../series/failure/update-list.ts';
import { describeVersionChange, suggestNewDate } from '../../series/repro/differences.ts';
import { keepAnomalyName } from '../../series/repro/keep-anomaly-name.ts';
import { findViolationBundles } from '../../series/repro/nightly-output.ts';
import { requireDebuggable } from '../../series/repro/replay-under-debugger.ts';
import { reproduceTrial } from '../../series/repro/reproduce.ts';
import { isCodeUnchanged } from '../../series/repro/unchanged-code.ts';
import { withZipUnpacked } from '../../series/repro/zip.ts';
import { isHistoryFile, resolveInput } from '../../series/resolve-input.ts';
import { checkFile } from '../../series/shrink/shrink-history.ts';
import { Tally } from '../../series/tally.ts';
import { isImportedHistory } from '../../trial/imported/history-source.ts';
import { InputError } from '../../trial/input-error.ts';
import { formatNextStep } from '../../trial/next-step.ts';
import { type LoadedTrial, loadTrial } from '../../trial/project/recorded.ts';
import { findFromAbove } from '../../trial/project/root.ts';
import { PROCESS_TRIES } from '../../trial/repro-rate.ts';
import { parseIntegerFlag, parseListFlag } from '../../trial/spec/flag-values.ts';
import { parseStoredVerdict } from '../../trial/stored.ts';
import { listedTitle, loadTrialData, titleOf, writeReport } from '../../trial/trial-report.ts';
import { oracleOf } from '../../trial/verdict/oracle.ts';
import { rejudge } from '../../trial/verdict/rejudge.ts';
import { judgeAsStored } from '../../trial/verdict/stored-judging.ts';
import { isSimulated, WORLD_NAMES, type WorldName } from '../../world/name.ts';
import { buildStore } from '../build.ts';
import { buildCheckedFileJson } from '../check/json.ts';
import { createExpectOption, resolveJudgeFlags } from '../flags/checker.ts';
import { addOutputFlags, DEFAULT_RESULTS_FOLDER, parseThreadsFlag } from '../flags/parsers.ts';
import { addRerunFlags } from '../flags/project.ts';
import { withInterruptibleRunner } from '../interruptible.ts';
import { formatExamples, type HelpExample } from '../output/help-text.ts';
import { print, printJson, printProblem, printStderr } from '../output/print.ts';
import { createTimedStatusLine } from '../output/progress.ts';
import { formatResult } from '../output/result.ts';
import { findOrImportTrial, openDatabaseFor } from '../trial-argument.ts';
import { type BisectFlags, reproForBisect } from './bisect.ts';
import { debugTrial } from './debug.ts';
import { findFirstBadCommit } from './find-commit.ts';
import { buildTrialFlags, isWorthShrinking, TRIES_MAX } from './next-step.ts';
import { reproduceInOtherWorld } from './other-world.ts';
import { buildReproJson, formatReproSummary, formatReproTotal, formatVerdict } from './output.ts';

interface ReproFlags extends BisectFlags {
  readonly bisect?: boolean;
  readonly bisectFrom?: string;
  readonly debug?: number | true;
  readonly without?: string[];
  readonly world?: WorldName;
  readonly expect?: string;
}

const EXAMPLES: readonly HelpExample[] = [
  { command: 'ordeal repro latest', explanation: 'Replay the latest trial, event by event if it was simulated' },
  {
    command: 'ordeal repro latest --tries 20',
    explanation: 'On processes, measure the failure rate and add it to the report',
  },
  { command: 'ordeal repro latest --without each', explanation: 'Find out which kinds of faults the failure needs' },
  {
    command: 'ordeal repro latest --world simulator',
    explanation: 'Search the simulator for a failure that was found on processes',
  },
  {
    command: 'ordeal repro latest --debug',
    explanation: 'Stop a simulated trial at its wrong answer, for a debugger',
  },
  { command: 'ordeal repro failure.ordeal', explanation: 'Reproduce the failure in a bundle that somebody sent' },
  {
    command: 'ordeal repro ~/Downloads/ordeal-nightly-1.zip',
    explanation: 'Reproduce each violation of a nightly run with this copy of the project',
  },
  { command: 'ordeal repro spec.json', explanation: 'Run a spec once as a baseline, then compare replays with it' },
  { command: 'ordeal repro history.edn', explanation: 'Judge a history again, without running anything' },
  {
    command: 'ordeal repro failure.ordeal --bisect-from v1.2',
    explanation: 'Find the commit since v1.2 that introduced a failure',
  },
];

const HELP_NOTES = `
If the recorded trial no longer fails, the trial that it was shrunk from is replayed too, and then nearby seeds of both.
The exit code is 1 if any replay shows a violation, and 0 if the failure is gone. It is 3 if too few replays could have
failed, because they lacked the failure's faults or operations. It is 4 if the record was modified, its verdict has
changed, or a simulated trial did not reproduce with the same code.
It is 2 if no replay fails, but the code is still the one that failed, or --world names the other world. Neither
shows that the failure is fixed.
With --bisect-from, it is 0 if the commit was found, and 2 if not.`;

export function createReproCommand(setExitCode: (exitCode: number) => void): Command {
  const command = addRerunFlags(new Command('repro'))
    .description('judge a recorded trial again, then replay it: exactly in the simulator, several times on processes')
    .argument(
      '<trial>',
      'name of a trial, "latest", id of a failure, a bundle, the folder of a nightly run, a zip of either, a spec file, or a history file',
    )
    .option(
      '--tries <n>',
      `replays of the recorded trial itself; nearby seeds may follow (default: 1 in the simulator; on processes, from the known failure rate, or ${PROCESS_TRIES})`,
      parseIntegerFlag,
    )
    .option(
      '--without <faults>',
      'replay it without these kinds of faults too, one at a time; "each": all of them',
      parseListFlag,
    )
    .addOption(
      new Option('--world <kind>', "look for the failure in this world (default: the trial's)")
        .choices(WORLD_NAMES)
        .conflicts(['without', 'bisect']),
    )
    .option('--threads <n>', 'the most replays at once (default: 1)', parseThreadsFlag)
    .addOption(
      new Option(
        '--bisect-from <commit>',
        'find the commit that introduced the failure after this good one, in a temporary worktree',
      ).conflicts(['without', 'world', 'bisect', 'debug', 'expect']),
    )
    .addOption(
      new Option('--bisect', 'for "git bisect run": exit with 0 if good, 1 if bad, 125 to skip, 128 to stop').conflicts(
        'without',
      ),
    )
    .addOption(
      new Option(
        '--debug [event]',
        "stop a simulated trial for gdb or Node's inspector (default: where the node sends the wrong answer)",
      )
        .argParser(parseIntegerFlag)
        .conflicts(['tries', 'without', 'world', 'threads', 'bisect', 'json']),
    )
    .option('--build <command>', 'a shell command that builds the store first (default: "build" in ordeal.yaml)')
    .addOption(createExpectOption());
  return addOutputFlags(command)
    .addHelpText('after', formatExamples(EXAMPLES))
    .addHelpText('after', HELP_NOTES)
    .action(async (reference: string, flags: ReproFlags) => setExitCode(await runRepro(reference, flags)));
}

async function runRepro(reference: string, given: ReproFlags): Promise<number> {
  const flags = given.store === DEFAULT_RESULTS_FOLDER ? { ...given, store: findFromAbove(given.store) } : given;
  const { tries = 1 } = flags;
  if (tries < 1 || tries > TRIES_MAX) throw new InputError(`--tries: give 1 to ${TRIES_MAX}`);
  if (typeof flags.debug === 'number' && flags.debug < 1) throw new InputError('--debug: events are numbered from 1');
  const { bisect, bisectFrom } = flags;
  return withZipUnpacked(reference.includes('/') ? findFromAbove(reference) : reference, (unpacked) =>
    bisectFrom === undefined
      ? (bisect ? reproForBisect : reproduceAll)(unpacked, flags)
      : findFirstBadCommit(reference, unpacked, bisectFrom, flags),
  );
}

async function reproduceAll(reference: string, flags: ReproFlags): Promise<number> {
  if (!isHistoryFile(reference)) await buildStore(flags);
  const bundles = findViolationBundles(reference);
  if (bundles === null) return reproduceInput(reference, flags);
  if (flags.debug) throw new InputError(`--debug: name one bundle in ${reference}`);
  const outcomes = new Map<string, TrialOutcome>();
  for (const [id, bundle] of bundles) {
    const code = await reproduceInput(bundle, flags);
    if (code === EXIT_INTERRUPTED) return code;
    outcomes.set(id, WORST_FIRST.find((outcome) => exitCodeOf(outcome) === code) ?? 'broken');
  }
  if (outcomes.size > 1 && !flags.json) print(formatReproTotal(outcomes));
  return exitCodeOf(worstOf([...outcomes.values()]));
}

async function reproduceInput(reference: string, flags: ReproFlags): Promise<number> {
  const input = await resolveInput(reference, flags);
  if (input.kind === 'history') return rejudgeFile(input.file, flags);
  const tally = new Tally();
  using database = openDatabaseFor(flags.store, input);
  if (input.kind !== 'spec') {
    const { trial, changes } = await loadTrial(database, findOrImportTrial(database, input), flags);
    for (const { text } of changes) printProblem(text);
    // One trial may show several failures.
    const failureId = input.kind === 'trial' && input.reference !== reference ? reference : undefined;
    return await reproduceRecord(database, { trial, changes, tally, failureId }, flags);
  }
  if (flags.debug) requireDebuggable(input.spec);
  // A spec has no recorded run, so run it once to get a baseline for the reruns.
  const line = createTimedStatusLine(process.stderr, flags);
  line.show(() => 'a spec has no record: running it once as the baseline');
  const baseline = await withInterruptibleRunner({ showsOutput: true }, (runner, signal) =>
    runner.record(input.spec, { purpose: 'baseline', tally, store: database, signal }),
  ).finally(line.clear);
  const { id, interrupted } = baseline.stored;
  if (interrupted) return EXIT_INTERRUPTED;
  const entry = input.oracle ? { ...input.failure, oracle: input.oracle, spec: input.spec } : undefined;
  const trial = { ...database.getTrial(id), definitions: input.spec.definitions };
  const failureId = existsSync(reference) ? readFailureFile(reference)?.fingerprint.id : reference;
  return await reproduceRecord(database, { trial, changes: [], tally, entry, failureId }, flags);
}

/** A history file can be judged again, but not rerun. */
async function rejudgeFile(file: string, flags: ReproFlags): Promise<number> {
  if (flags.debug) throw new InputError(`--debug: ${file} is a history, so there is nothing to replay`);
  if (flags.tries !== undefined || flags.without !== undefined || flags.world !== undefined)
    throw new InputError(
      `${file} is a history: it can be judged again, but not replayed (--tries, --without, --world)`,
    );
  const checked = await checkFile(file, (await resolveJudgeFlags(flags)).options);
  // Schema: check
  if (flags.json) printJson(buildCheckedFileJson(checked));
  else {
    const { outcome, error, model, ops } = checked;
    const expect = flags.expect === undefined ? [] : ['--expect', flags.expect];
    const next = outcome === 'violation' && formatNextStep('reproduced', file, ...expect, ...buildTrialFlags(flags));
    const result = {
      headline: formatVerdict(outcome, `the history ${file}${error === null ? `, by the model ${model}` : ''}`),
      notes: [
        ['why', error],
        ['record', `${ops} operations; a history has no spec, so there is nothing to replay`],
      ],
      // `check` explains an answer, and has the flags that help to read a file.
      next: [['next', next || (outcome !== 'pass' && ordealCommand('check', file))]],
    } as const;
    print(formatResult(result, flags));
  }
  return exitCodeOf(checked.outcome);
}

/** A record that cannot be trusted still has its spec, from which `run` makes a new one. */
function refuseRecord(trial: TrialRow, problem: string, flags: ReproFlags): number {
  const run = ordealCommand('run', '--spec-of', trial.id, ...buildTrialFlags(flags));
  const next = isImportedHistory(trial) ? '' : ` To record the trial anew: ${run}`;
  printStderr(`ordeal: BROKEN: ${problem}\n        Nothing was run.${next}\n`);
  return exitCodeOf('broken');
}

interface RecordToReproduce extends LoadedTrial {
  /** Set if the trial is a fresh run of this corpus entry. */
  readonly entry?: RecordedFailure | undefined;
  /** The id of the failure that was asked for. */
  readonly failureId?: string | undefined;
  /** Counts every trial that the command runs. */
  readonly tally: Tally;
}

async function reproduceRecord(
  database: ResultsDatabase,
  { trial, changes, entry, failureId, tally }: RecordToReproduce,
  flags: ReproFlags,
): Promise<number> {
  const historyChange = describeHistoryChange(database, trial);
  if (historyChange !== null) {
    return refuseRecord(trial, `THE RECORD WAS CHANGED: ${historyChange}.`, flags);
  }
  if (isImportedHistory(trial)) {
    if (flags.debug) throw new InputError(`--debug: ${trial.id} is an imported history, so there is nothing to replay`);
    const { outcome, model } = await judgeAsStored(trial, [...database.readOperations(trial.id)]);
    // Schema: repro-imported
    if (flags.json) printJson({ trial: trial.id, outcome, model });
    else {
      const headline = formatVerdict(outcome, `by the model ${model}; an imported history has nothing to replay`);
      const canShrink = outcome === 'violation' && originalOf(trial) === null;
      const next = canShrink && formatNextStep('reproduced', trial.id, ...buildTrialFlags(flags));
      print(formatResult({ headline, notes: [['trial', trial.id]], next: [['next', next]] }, flags));
    }
    return exitCodeOf(outcome);
  }
  if (flags.debug) return debugTrial(database, trial, flags.debug === true ? undefined : flags.debug);
  const hasOtherJudge = changes.some(({ of }) => of === 'workload' || of === 'model');
  const rejudged = await rejudge(database, trial);
  if (!rejudged.agrees && !hasOtherJudge) {
    const problem = `THE RECORD OF ${trial.id} IS JUDGED DIFFERENTLY: ${rejudged.recorded} then, ${rejudged.now} now.`;
    return refuseRecord(trial, `${problem}\n        Either the record or the checker has changed.`, flags);
  }
  // Report a model that fails on the record now, because reruns of a fixed store may never trigger its error. If the
  // workload has changed too, the model is not expected to fit the old record.
  const changedRoles = changes.map(({ of }) => of);
  if (rejudged.modelFailure !== undefined && changedRoles.includes('model') && !changedRoles.includes('workload')) {
    printProblem(`the changed model fails on the record of ${trial.id}: ${rejudged.modelFailure}. Nothing was run.`);
    return exitCodeOf('broken');
  }
  const oracle = entry?.oracle ?? oracleOf(parseStoredVerdict(trial));
  const title = entry ? 'the recorded failure' : (listedTitle(database, trial) ?? 'no failure');
  if (flags.world !== undefined && flags.world !== trial.world)
    return reproduceInOtherWorld(flags.world, { store: database, trial, oracle, title, flags });
  const failure = entry ?? (oracle && readRecordedFailure(database, trial));
  const warning = describeVersionChange(trial);
  if (warning !== null) printProblem(warning);
  const line = createTimedStatusLine(process.stderr, flags);
  const onProgress = (text: string): void => line.show(() => text, flags.verbose ? text : undefined);
  const onWarning = (text: string): void => {
    line.clear();
    printProblem(text);
  };
  const onNotice = (text: string): void => {
    if (!flags.quiet) onWarning(text);
  };
  // A corpus entry failed long before its fresh run.
  const isUnchanged = entry === undefined && failure !== null && isCodeUnchanged({ trial, changes });
  const reproduction = await withInterruptibleRunner({ max: flags.threads, showsOutput: true }, (runner, signal) =>
    reproduceTrial(
      database,
      { trial, changes, oracle },
      { ...flags, failure, runner, signal, tally, isCodeUnchanged: isUnchanged, onProgress, onWarning, onNotice },
    ),
  ).finally(line.clear);
  const { recorded, mismatch, outcome, isCutShort } = reproduction;
  const givesRate = flags.set === undefined && !isSimulated(trial);
  const savedRate = givesRate ? saveFailureRate(database, trial, oracle, recorded) : null;
  const reportPath = savedRate === null ? null : writeReport(database, trial.id).reportPath;
  const failedRun = reproduction.decisiveRun?.outcome === 'violation' ? reproduction.decisiveRun.stored : undefined;
  if (failedRun && oracle !== null) keepAnomalyName(database, failedRun.id, trial.id);
  const data = failedRun && loadTrialData(database, failedRun.id);
  const sentence = data && (flags.verbose ? describeTrialVerdict(data) : summarizeVerdict(data).sentence);
  // The stored run may have got the recorded name.
  const decisiveRun = data &&
    reproduction.decisiveRun && { ...reproduction.decisiveRun, title: titleOf(data) ?? undefined };
  const summary = {
    ...reproduction,
    ...(decisiveRun && { decisiveRun }),
    isWorthShrinking: isWorthShrinking(database, trial),
    sentence,
    failureId: entry || failureId ? failureId : readTrialFailure(database, trial)?.fingerprint.id,
    title,
    trial,
    oracle,
    rejudged,
    warning,
    rate: failure?.rate ?? null,
    reportPath,
    flags,
  };
  if (flags.json) printJson(buildReproJson(summary));
  else print(formatReproSummary(summary));
  const dateHint = flags.date === undefined ? suggestNewDate(trial, recorded) : null;
  if (dateHint !== null) printProblem(dateHint);
  const { recurrence } = reproduction;
  const isAsRecorded = changes.every(({ of }) => of === 'system' || of === 'node') && flags.set === undefined;
  if (failure && recurrence?.answer === 'gone' && isAsRecorded && mismatch === null) {
    const stillOpen = closeAfterRepro(database, trial, failure.spec, recurrence.cleanTries);
    if (stillOpen !== null && !flags.quiet)
      printStderr(`the failure ${stillOpen} stays open until nightly runs have made enough clean replays\n`);
  }
  if (mismatch !== null) printStderr(`ordeal: ${mismatch}\n`);
  return isCutShort ? EXIT_INTERRUPTED : exitCodeOf(outcome);
}
