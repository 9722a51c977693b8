/** `ordeal repro`: judge a recorded trial again, then run it again. */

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
import { checkedFileJson } from '../check/json.ts';
import { expectOption, judgingFor } from '../flags/checker.ts';
import { threadsFlag, withOutputFlags } from '../flags/parsers.ts';
import { withRerunFlags } from '../flags/project.ts';
import { interruptible } from '../interruptible.ts';
import { runInNetwork } from '../network.ts';
import { formatExamples, type HelpExample } from '../output/help-text.ts';
import { complain, print, printJson, say } from '../output/print.ts';
import { openStoreFor, trialIn } from '../store-for.ts';
import { type BisectFlags, reproForBisect } from './bisect.ts';
import { reproInWorld } from './other-world.ts';
import { asJson, asText, NO_FAILURE } from './output.ts';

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

export function reproCommand(finished: (exitCode: number) => void): Command {
  const command = withRerunFlags(new Command('repro'))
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
    .option('--threads <n>', 'the most runs at once (default: 1)', threadsFlag)
    .addOption(
      new Option('--bisect', 'for "git bisect run": exit with 0 if good, 1 if bad, 125 to skip, 128 to stop').conflicts(
        'without',
      ),
    )
    .option('--build <command>', 'with --bisect: a shell command to run first; if it fails, the commit is skipped')
    .addOption(expectOption());
  return withOutputFlags(command)
    .addHelpText('after', formatExamples(EXAMPLES))
    .addHelpText('after', HELP_NOTES)
    .action(async (reference: string, flags: ReproFlags) => finished(await reproAll(reference, flags)));
}

async function reproAll(reference: string, flags: ReproFlags): Promise<number> {
  const { tries = 1 } = flags;
  if (tries < 1 || tries > 10_000) throw new InputError('--tries: give 1 to 10000');
  if (flags.bisect) return reproForBisect(reference, flags);
  if (flags.build !== undefined) throw new InputError('--build needs --bisect');
  const bundles = listViolationBundles(reference);
  if (bundles === null) return reproSubject(reference, flags);
  const { config } = openProject(flags.config);
  const definitions = await loadTarget(...targetsOf(config));
  const exitCode = await runInNetwork(chooseNightlyNetwork({ ...config, definitions }));
  if (exitCode !== null) return exitCode;
  const codes: number[] = [];
  for (const bundle of bundles) if (!codes.includes(EXIT_INTERRUPTED)) codes.push(await reproSubject(bundle, flags));
  const worstFirst = WORST_FIRST.map(exitCodeOf);
  return [EXIT_INTERRUPTED, ...worstFirst].find((code) => codes.includes(code)) ?? 0;
}

async function reproSubject(reference: string, flags: ReproFlags): Promise<number> {
  const subject = await resolveInput(reference, flags);
  if (subject.kind === 'history') return rejudgeFile(subject.file, flags);
  const tally = new Tally();
  const store = openStoreFor(flags.store, subject);
  try {
    if (subject.kind !== 'spec') {
      const { trial, changes } = await loadTrial(store, trialIn(store, subject), flags);
      const exitCode = await runInNetwork(trial.provenance.network);
      if (exitCode !== null) return exitCode;
      for (const { text } of changes) complain(text);
      // A night's other simulated trials are not near this one.
      const rate =
        readFailureRate(store, trial) ??
        (subject.kind === 'bundle' && !traitsOf(trial).isDeterministic ? findNightlyFailureRate(subject.file) : null);
      return await repro(store, { trial, changes, rate, tally, oracle: oracleOf(parseStoredVerdict(trial)) }, flags);
    }
    const exitCode = await runInNetwork(chooseNetworkMode([subject.spec], subject.network));
    if (exitCode !== null) return exitCode;
    // A spec has no recorded run, so run it once to get a baseline for the reruns.
    if (!flags.quiet) say('a spec has no record: running it once as the baseline\n');
    const baseline = await interruptible({ showsOutput: true }, (runner, signal) =>
      runner.record(subject.spec, { purpose: 'baseline', tally, store, signal }),
    );
    const { id, interrupted } = baseline.stored;
    if (interrupted) return EXIT_INTERRUPTED;
    const oracle = subject.oracle ?? baseline.oracle;
    const trial = { ...store.getTrial(id), definitions: subject.spec.definitions };
    return await repro(store, { trial, changes: [], rate: null, tally, oracle }, flags);
  } finally {
    store.close();
  }
}

/** A history file can be judged again, but not rerun. */
async function rejudgeFile(file: string, flags: ReproFlags): Promise<number> {
  if (flags.tries !== undefined || flags.without !== undefined || flags.world !== undefined)
    throw new InputError(`${file} is a history: it can be judged again, not run again (--tries, --without, --world)`);
  const checked = await checkFile(file, (await judgingFor(flags)).options);
  if (flags.json) printJson(checkedFileJson(checked));
  else
    print(
      `${escapeToOneLine(file)}: ${checked.outcome}${checked.error === null ? ` by the model ${checked.model}` : ''}\n` +
        `${checked.error === null ? '' : `  why       ${escapeToOneLine(checked.error)}\n`}` +
        `  record    ${checked.ops} operations; a history has no spec, so there is nothing to run again\n`,
    );
  return exitCodeOf(checked.outcome);
}

interface Recorded extends LoadedTrial {
  /** The check that the trial failed, or null. */
  readonly oracle: Oracle | null;
  readonly rate: FailureRate | null;
  /** Gets every run of the command. */
  readonly tally: Tally;
}

async function repro(
  store: ResultsDatabase,
  { trial, changes, oracle, rate, tally }: Recorded,
  flags: ReproFlags,
): Promise<number> {
  const change = describeHistoryChange(store, trial);
  if (change !== null) {
    say(`ordeal: THE RECORD WAS CHANGED: ${change}.\n        Nothing was run.\n`);
    return exitCodeOf('broken');
  }
  if (isImportedHistory(trial)) {
    const { outcome, model } = await judgeAsStored(trial, [...store.readOperations(trial.id)]);
    if (flags.json) printJson({ trial: trial.id, outcome, model });
    else print(`${trial.id}: ${outcome} by the model ${model}; an imported history has nothing to run again\n`);
    return exitCodeOf(outcome);
  }
  const hasOtherJudge = changes.some(({ of }) => of === 'workload' || of === 'model');
  const judged = await rejudge(store, trial);
  if (!judged.agrees && !hasOtherJudge) {
    say(
      `ordeal: THE RECORD OF ${trial.id} IS JUDGED DIFFERENTLY: ${judged.recorded} then, ${judged.now} now.\n` +
        '        Either the record or the checker has changed. Nothing was run.\n',
    );
    return exitCodeOf('broken');
  }
  // The reruns of a mended store may never reach the mistake. Another workload explains why the record does not fit.
  const changed = changes.map(({ of }) => of);
  if (judged.modelFailure !== undefined && changed.includes('model') && !changed.includes('workload')) {
    complain(`the changed model fails on the record of ${trial.id}: ${judged.modelFailure}. Nothing was run.`);
    return exitCodeOf('broken');
  }
  if (flags.world !== undefined && flags.world !== trial.world)
    return reproInWorld(flags.world, { store, trial, oracle, flags });
  // If the baseline of a corpus entry did not fail, its faults are not those of the failure.
  const spec = oracle !== null && trial.outcome !== 'violation' ? parseStoredSpec(trial) : buildRerunSpec(store, trial);
  const warning = describeVersionChange(trial);
  if (warning !== null) complain(warning);
  const exact = traitsOf(spec).isDeterministic;
  const tries = flags.tries ?? (exact ? 1 : computeTriesNeeded(oracle && rate));
  const kinds = [...new Set(spec.schedule.map(({ kind }) => kind))];
  if (flags.without !== undefined && kinds.length === 0)
    complain('this trial has no faults: there is nothing to leave out');
  const named = [...new Set(flags.without ?? [])];
  const without = kinds.length === 0 ? [] : named.includes('each') ? kinds : named;
  for (const kind of without)
    if (!kinds.includes(kind)) throw new InputError(describeUnknownName('fault of this trial', kind, kinds));

  const mayDiffer = mayHaveChanged({ trial, changes, oracle });
  const rows: ReproductionResult[] = [];
  const { interrupted, probe } = await interruptible(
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
          if (!flags.quiet) say('this seed takes another course now: trying nearby seeds\n');
        },
      };
      for (const left of [[], ...without.map((kind) => [kind])]) {
        const what = left.length === 0 ? '' : ` without ${left}`;
        let done = 0;
        const onTry = ({ tries: sound, same }: { readonly tries: number; readonly same: number }): void => {
          done++;
          const result = sound === 0 ? 'no run counts yet' : `${same} of ${sound} the same as before`;
          if (!flags.quiet) say(`run ${done} of ${Math.max(done, tries)}${what}: ${result}\n`);
        };
        if (!signal.aborted) rows.push(await reproduceTrial(store, spec, oracle, { ...options, without: left, onTry }));
      }
      const isUnexplained = rows[0]?.sameTrace === false && rows[0].nearby === null;
      const probe = isUnexplained && mayDiffer ? await runner.run(spec, { purpose: 'probe', tally, signal }) : null;
      return { interrupted: signal.aborted, probe };
    },
  );

  const [first] = rows;
  if (first?.nearby && without.length > 0)
    complain('--without used the recorded trial, which no longer fails, so it does not show which faults are needed');
  const kept = first === undefined || flags.set !== undefined ? null : saveFailureRate(store, trial, oracle, first);
  const page = kept === null ? null : writeReport(store, trial.id).reportPath;
  const wanted = oracle === null ? NO_FAILURE : describeOracle(oracle);
  // Only the unchanged reruns can show that a failure is gone, but any run can show one.
  const failures = [...tally.finds.keys(), ...tally.spoiled];
  const ofRuns = worstOf([first?.tally.outcome ?? 'unknown', ...failures.map((one) => one.outcome)]);
  const isCutShort = interrupted && ofRuns !== 'violation';
  const mismatch =
    first === undefined || isCutShort
      ? null
      : findMismatch(store, first, { trial, changes, oracle, probe, interrupted });
  const outcome = adjustOutcomeForMismatch(mismatch, ofRuns, spec);
  const rerun = first?.trials[0]?.stored;
  const differs = rerun
    ? findEnvironmentDifferences(spec, readRecordedSoftware(trial), readRerunEnvironment(store.getTrial(rerun.id)))
    : [];
  const repeated = {
    trial,
    oracle,
    wanted,
    judged,
    warning,
    rate,
    rows,
    page,
    outcome,
    failures,
    mismatch,
    differs,
    flags,
  };
  if (flags.json) printJson(asJson(repeated));
  else print(asText(repeated));
  if (mismatch !== null) say(`ordeal: ${mismatch}\n`);
  return isCutShort ? EXIT_INTERRUPTED : exitCodeOf(outcome);
}
