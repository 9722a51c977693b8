/**
 * Formats the result of `ordeal repro`, as text or JSON: whether the reruns showed the recorded failure, how certain
 * that is, and which command to try next.
 */

import type { TrialRow } from '../../history/store/stored-trial.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { appendTestedSystem, describeTrialSystem } from '../../reports/tested-system.ts';
import { pluralize } from '../../reports/wording.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { formatTrialName, purposeOf } from '../../series/purposes.ts';
import {
  computeDetectionChance,
  describeCertainty,
  describeCleanSeeds,
  type FailureRate,
} from '../../series/repro/certainty.ts';
import type { EnvironmentDifference } from '../../series/repro/differences.ts';
import { hasDrifted } from '../../series/repro/mismatch.ts';
import { whyNotSimulatable } from '../../series/repro/other-world.ts';
import type { ReproductionResult } from '../../series/repro/reproduce.ts';
import type { TrialSummary } from '../../series/summary.ts';
import type { ProjectFlags } from '../../trial/project/project.ts';
import { describeRate, wilsonInterval } from '../../trial/repro-rate.ts';
import type { Oracle } from '../../trial/verdict/oracle.ts';
import { traitsOf } from '../../world/traits.ts';
import { buildStoreArgs } from '../flags/parsers.ts';
import { formatGapLines } from '../output/gap-lines.ts';
import { describeFailureBriefly } from '../output/violation-lines.ts';

/** The expected result for a trial that had no violation. */
export const NO_FAILURE = 'no failure';

export interface ReproSummary {
  readonly trial: TrialRow;
  /** Describes `oracle`, the check that the recorded trial failed, or is NO_FAILURE. */
  readonly expectedFailure: string;
  readonly oracle: Oracle | null;
  /** The outcome of judging the record again. */
  readonly rejudged: { readonly now: string; readonly agrees: boolean };
  /** Set if another version of Ordeal recorded the trial. */
  readonly warning: string | null;
  /** The failure rate that was known before these reruns. */
  readonly rate: FailureRate | null;
  /** First the unchanged reruns, then one result for each kind of fault that `--without` left out. */
  readonly results: readonly ReproductionResult[];
  /** The report that now shows the rate. */
  readonly reportPath: string | null;
  /** The outcome of all runs, and those among them that failed, whatever they ran for. */
  readonly outcome: TrialOutcome;
  readonly failures: readonly TrialSummary[];
  /** Why a simulated rerun does not match its record, although it should. */
  readonly mismatch: string | null;
  readonly environmentDifferences: readonly EnvironmentDifference[];
  readonly flags: ProjectFlags & { readonly store: string };
}

/** The run that makes the outcome worse than that of the unchanged reruns. */
function findWorseFailure({ outcome, failures, results: [unchanged] }: ReproSummary): TrialSummary | undefined {
  return outcome === unchanged?.tally.outcome ? undefined : failures.find((failure) => failure.outcome === outcome);
}

const gapsOf = ({ outcome, results: [unchanged] }: ReproSummary): string[] =>
  outcome === 'pass' ? (unchanged?.tally.gaps.sentences ?? []) : [];

const formatReproCommand = ({ stored }: TrialSummary, { trial, flags }: ReproSummary): string =>
  ordealCommand('repro', stored?.id ?? trial.id, ...buildStoreArgs(flags.store));

/** The flags that a further command needs to load the trial's files. */
const buildFileArgs = ({ flags }: ReproSummary): string[] =>
  (['config', 'system', 'node', 'workload', 'model'] as const).flatMap((name) =>
    flags[name] === undefined ? [] : [`--${name}`, flags[name]],
  );

/** The command that runs the trial on processes, if this machine cannot simulate its program. */
function suggestProcessesCommand(summary: ReproSummary): string | null {
  const { trial, failures, flags } = summary;
  if (!failures.some(({ reasons }) => reasons.some(({ code }) => code === 'simulator-unavailable'))) return null;
  return ordealCommand(
    'run',
    '--spec-of',
    trial.id,
    ...buildFileArgs(summary),
    '--world',
    'processes',
    ...buildStoreArgs(flags.store),
  );
}

/** The command that looks for the failure in the simulator, if processes show it in fewer than half of their runs. */
function suggestSimulatorCommand(summary: ReproSummary): string | null {
  const {
    trial,
    expectedFailure,
    rate,
    results: [unchanged],
    flags,
  } = summary;
  if (traitsOf(trial).isDeterministic || expectedFailure === NO_FAILURE || unchanged === undefined) return null;
  // Clean runs of a failure that was frequent point to a fix.
  const { same, tries } = unchanged.same > 0 ? unchanged : (rate ?? unchanged);
  if (same >= tries / 2 || whyNotSimulatable(trial) !== null) return null;
  return ordealCommand(
    'repro',
    trial.id,
    ...buildFileArgs(summary),
    '--world',
    'simulator',
    ...buildStoreArgs(flags.store),
  );
}

/** How the faults of each run differed from the record. A broken run has a better explanation. */
const listFaultDifferences = ({ trials }: ReproductionResult): (readonly string[])[] =>
  trials.flatMap(({ outcome, differences }) => (differences && outcome !== 'broken' ? [differences] : []));

/** How many runs on processes were free of the failure, if all were. */
function countCleanRuns({ trial, expectedFailure, results: [unchanged] }: ReproSummary): number {
  return !traitsOf(trial).isDeterministic &&
    expectedFailure !== NO_FAILURE &&
    unchanged?.same === 0 &&
    unchanged.other === 0
    ? unchanged.tries
    : 0;
}

/** Summarises the reruns in which no faults were left out. */
function formatHeadline(
  { tries, same, other, nearby, sameTrace, tally }: ReproductionResult,
  { trial, expectedFailure }: ReproSummary,
): string {
  const hadFailed = expectedFailure !== NO_FAILURE;
  if (tally.outcome !== 'pass' && tally.outcome !== 'violation') {
    const unusable = tries === 0 ? 'no rerun gave a usable result' : 'not all reruns gave a usable result';
    const before = hadFailed || trial.outcome === 'pass' ? expectedFailure : (trial.outcome ?? 'unfinished');
    return `${tally.outcome.toUpperCase()}: ${tally.interrupted ? 'interrupted' : unusable}; before: ${before}`;
  }
  if (nearby !== null) {
    const variant = `seed ${nearby.seed}${nearby.operationsRestored ? ' with all its operations' : ''}`;
    const found =
      same > 0
        ? `the same violation, ${expectedFailure}`
        : `a different violation; the original was ${expectedFailure}`;
    return `no longer fails as recorded, but ${variant} does: ${found}`;
  }
  if (same === tries && tries > 0) {
    if (hadFailed) return `violation, the same as before: ${expectedFailure}`;
    return trial.outcome === 'pass'
      ? 'no violation, the same as before'
      : `no violation; the recorded trial was ${trial.outcome ?? 'unfinished'}`;
  }
  if (same > 0) return `${hadFailed ? `violation (${expectedFailure})` : 'no violation'} in ${same} of ${tries} runs`;
  if (other > 0)
    return hadFailed
      ? `a different violation; the original was ${expectedFailure}`
      : 'violation, where there was none before';
  if (sameTrace !== null) return `no violation any more, nor on nearby seeds; before: ${expectedFailure}`;
  return `not seen in ${tries} ${tries === 1 ? 'try' : 'tries'}; before: ${expectedFailure}`;
}

export function formatReproSummary(summary: ReproSummary): string {
  const { trial, expectedFailure, rejudged, rate, results, reportPath } = summary;
  const [unchanged] = results;
  const rejudgedText =
    rejudged.now === 'pass' ? 'no wrong answer reached a client before the trial ended' : rejudged.now;
  const reruns = unchanged === undefined ? expectedFailure : formatHeadline(unchanged, summary);
  const worse = findWorseFailure(summary);
  const found = worse === undefined ? reruns : `${worse.outcome} in a ${formatTrialName(worse)}; reruns: ${reruns}`;
  const isMismatch = summary.mismatch !== null && summary.outcome === 'broken';
  const verdict = isMismatch ? `BROKEN: the rerun does not match the record; reruns: ${reruns}` : found;
  const lines = [
    appendTestedSystem(`${trial.id}: ${verdict}.`, describeTrialSystem(trial)),
    `  history   the old record, judged again: ${rejudgedText}, ${rejudged.agrees ? 'the same as before' : 'by a changed model'}`,
  ];
  for (const row of results) {
    const unchangedLabel = row.nearby === null ? 'rerun' : `seed ${row.nearby.seed}`;
    const label = row.without.length === 0 ? unchangedLabel : `without ${row.without.join(', ')}`;
    const other = row.other === 0 ? '' : ` (${row.other} failed differently)`;
    const isSingleExactRun = traitsOf(trial).isDeterministic && row.trials.length === 1;
    if (isSingleExactRun && row === unchanged) continue;
    const result = isSingleExactRun ? (row.same === 1 ? 'again' : 'not again') : describeRate(row.same, row.tries);
    const broken = row.broken === 0 ? '' : ` (${row.broken} more were broken and are not counted)`;
    const vacuous = row.inconclusive === 0 ? '' : ` (${row.inconclusive} more were inconclusive and are not counted)`;
    lines.push(
      `  ${label.padEnd(results.length === 1 ? 9 : 22)} ${row.tries === 0 ? 'no usable run' : `${expectedFailure}: ${result}`}${other}${broken}${vacuous}`,
    );
    const differing = listFaultDifferences(row);
    const [example] = differing.flat();
    if (example !== undefined)
      lines.push(
        `  faults    differed in ${differing.length} of ${pluralize(row.trials.length, 'run')}: ${escapeToOneLine(example)}`,
      );
  }
  const cleanRuns = countCleanRuns(summary);
  if (cleanRuns > 0) lines.push(`  how sure  ${describeCertainty(rate, cleanRuns)}`);
  if (cleanRuns > 0 && trial.system === 'maelstrom')
    lines.push('  note      on processes, inherited variables are not recorded: set those that the failure needs');
  if (summary.outcome === 'pass' && unchanged?.cleanSeeds)
    lines.push(`  how sure  ${describeCleanSeeds(unchanged.cleanSeeds, rate)}`);
  lines.push(...formatGapLines('gaps      ', gapsOf(summary)));
  if (unchanged !== undefined && unchanged.sameTrace !== null && !hasDrifted(trial, summary.oracle))
    lines.push(
      unchanged.sameTrace
        ? `  trace     ${trial.traceHash}: the same trial, event by event`
        : `  trace     ${unchanged.trials[0]?.traceHash} instead of ${trial.traceHash}: differs from the recorded trial`,
    );
  for (const { text } of summary.environmentDifferences) lines.push(`  differs   ${text}`);
  if (worse !== undefined) {
    lines.push(`  ${purposeOf(worse).padEnd(9)} ${describeFailureBriefly(worse)}`);
    if (worse.stored?.reportPath) lines.push(`  report    ${worse.stored.reportPath}`);
    lines.push(`  again     ${formatReproCommand(worse, summary)}`);
  }
  // The run that explains the outcome.
  const { outcome } = unchanged?.tally ?? {};
  const decisiveRun =
    unchanged?.trials.findLast((run) => run.outcome === outcome) ??
    unchanged?.tally.brokenOrUnknown[0] ??
    unchanged?.trials.findLast((run) => run.differences !== undefined) ??
    unchanged?.trials.at(-1);
  if (decisiveRun !== undefined && outcome !== 'pass' && (outcome !== 'violation' || decisiveRun.shape === 'crash'))
    lines.push(`  why       seed ${decisiveRun.seed}: ${escapeToOneLine(decisiveRun.summary)}`);
  if (worse === undefined && decisiveRun?.stored?.reportPath)
    lines.push(`  report    ${decisiveRun.stored.reportPath}, of the last such run`);
  const processesCommand = suggestProcessesCommand(summary);
  if (processesCommand !== null) lines.push(`  instead   ${processesCommand}`);
  const simulatorCommand = suggestSimulatorCommand(summary);
  if (simulatorCommand !== null)
    lines.push(`  hint      a rare failure may repeat exactly in the simulator: ${simulatorCommand}`);
  if (reportPath !== null)
    lines.push(`  kept      the rate is stored with the trial and shown in its report: ${reportPath}`);
  return `${lines.join('\n')}\n`;
}

export function buildReproJson(summary: ReproSummary): object {
  const { trial, expectedFailure, rejudged, warning, rate, results } = summary;
  const cleanRuns = countCleanRuns(summary);
  return {
    trial: trial.id,
    system: trial.system,
    outcome: summary.outcome,
    failures: summary.failures.map((failure) => ({
      purpose: purposeOf(failure),
      outcome: failure.outcome,
      summary: failure.summary,
      trial: failure.stored?.id ?? null,
      report: failure.stored?.reportPath ?? null,
      again: formatReproCommand(failure, summary),
    })),
    oracle: expectedFailure,
    record: rejudged.now,
    knownRate: rate,
    confidence: rate === null || cleanRuns === 0 ? null : computeDetectionChance(rate, cleanRuns),
    warning,
    differs: summary.environmentDifferences,
    gaps: gapsOf(summary),
    runs: results.map((row) => ({
      without: row.without,
      tries: row.tries,
      same: row.same,
      other: row.other,
      broken: row.broken,
      inconclusive: row.inconclusive,
      differences: listFaultDifferences(row),
      interval: wilsonInterval(row.same, row.tries),
      sameTrace: row.sameTrace,
      nearby: row.nearby,
      trials: row.trials.flatMap(({ stored }) => stored?.id ?? []),
    })),
  };
}
