/** What `ordeal repro` prints. */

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
import { storeWords } from '../flags/parsers.ts';
import { gapLines } from '../output/gap-lines.ts';
import { briefly } from '../output/violation-lines.ts';

/** The expected result for a trial that had no violation. */
export const NO_FAILURE = 'no failure';

export interface Repeated {
  readonly trial: TrialRow;
  /** The check that the recorded trial failed. */
  readonly wanted: string;
  readonly oracle: Oracle | null;
  /** The outcome of judging the record again. */
  readonly judged: { readonly now: string; readonly agrees: boolean };
  readonly warning: string | null;
  readonly rate: FailureRate | null;
  readonly rows: readonly ReproductionResult[];
  /** The report that now shows the rate. */
  readonly page: string | null;
  /** The outcome of all runs, and those among them that failed, whatever they ran for. */
  readonly outcome: TrialOutcome;
  readonly failures: readonly TrialSummary[];
  /** Why a simulated rerun does not match its record, although it should. */
  readonly mismatch: string | null;
  readonly differs: readonly EnvironmentDifference[];
  readonly flags: ProjectFlags & { readonly store: string };
}

/** The run that makes the outcome worse than that of the unchanged reruns. */
function otherFailure({ outcome, failures, rows: [first] }: Repeated): TrialSummary | undefined {
  return outcome === first?.tally.outcome ? undefined : failures.find((one) => one.outcome === outcome);
}

const gapsOf = ({ outcome, rows: [first] }: Repeated): string[] =>
  outcome === 'pass' ? (first?.tally.gaps.sentences ?? []) : [];

const againOf = ({ stored }: TrialSummary, { trial, flags }: Repeated): string =>
  ordealCommand('repro', stored?.id ?? trial.id, ...storeWords(flags.store));

/** The flags that a further command needs to load the trial's files. */
const sameFiles = ({ flags }: Repeated): string[] =>
  (['config', 'system', 'node', 'workload', 'model'] as const).flatMap((name) =>
    flags[name] === undefined ? [] : [`--${name}`, flags[name]],
  );

/** The command that runs the trial on processes, if this machine cannot simulate its program. */
function onProcesses(repeated: Repeated): string | null {
  const { trial, failures, flags } = repeated;
  if (!failures.some(({ reasons }) => reasons.some(({ code }) => code === 'simulator-unavailable'))) return null;
  return ordealCommand(
    'run',
    '--spec-of',
    trial.id,
    ...sameFiles(repeated),
    '--world',
    'processes',
    ...storeWords(flags.store),
  );
}

/** The command that looks for the failure in the simulator, if processes show it in fewer than half of their runs. */
function inSimulator(repeated: Repeated): string | null {
  const {
    trial,
    wanted,
    rate,
    rows: [first],
    flags,
  } = repeated;
  if (traitsOf(trial).isDeterministic || wanted === NO_FAILURE || first === undefined) return null;
  // Clean runs of a failure that was frequent point to a fix.
  const { same, tries } = first.same > 0 ? first : (rate ?? first);
  if (same >= tries / 2 || whyNotSimulatable(trial) !== null) return null;
  return ordealCommand('repro', trial.id, ...sameFiles(repeated), '--world', 'simulator', ...storeWords(flags.store));
}

/** How the faults of each run differed from the record. A broken run has a better explanation. */
const differencesIn = ({ trials }: ReproductionResult): (readonly string[])[] =>
  trials.flatMap(({ outcome, differences }) => (differences && outcome !== 'broken' ? [differences] : []));

/** How many runs on processes were free of the failure, if all were. */
function cleanRuns({ trial, wanted, rows: [first] }: Repeated): number {
  return !traitsOf(trial).isDeterministic && wanted !== NO_FAILURE && first?.same === 0 && first.other === 0
    ? first.tries
    : 0;
}

/** Summarises the reruns in which no faults were left out. */
function headline(
  { tries, same, other, nearby, sameTrace, tally }: ReproductionResult,
  { trial, wanted }: Repeated,
): string {
  const failed = wanted !== NO_FAILURE;
  if (tally.outcome !== 'pass' && tally.outcome !== 'violation') {
    const unusable = tries === 0 ? 'no rerun gave a usable result' : 'not all reruns gave a usable result';
    const before = failed || trial.outcome === 'pass' ? wanted : (trial.outcome ?? 'unfinished');
    return `${tally.outcome.toUpperCase()}: ${tally.interrupted ? 'interrupted' : unusable}; before: ${before}`;
  }
  if (nearby !== null) {
    const variant = `seed ${nearby.seed}${nearby.operationsRestored ? ' with all its operations' : ''}`;
    const found = same > 0 ? `the same violation, ${wanted}` : `a different violation; the original was ${wanted}`;
    return `no longer fails as recorded, but ${variant} does: ${found}`;
  }
  if (same === tries && tries > 0) {
    if (failed) return `violation, the same as before: ${wanted}`;
    return trial.outcome === 'pass'
      ? 'no violation, the same as before'
      : `no violation; the recorded trial was ${trial.outcome ?? 'unfinished'}`;
  }
  if (same > 0) return `${failed ? `violation (${wanted})` : 'no violation'} in ${same} of ${tries} runs`;
  if (other > 0)
    return failed ? `a different violation; the original was ${wanted}` : 'violation, where there was none before';
  if (sameTrace !== null) return `no violation any more, nor on nearby seeds; before: ${wanted}`;
  return `not seen in ${tries} ${tries === 1 ? 'try' : 'tries'}; before: ${wanted}`;
}

export function asText(repeated: Repeated): string {
  const { trial, wanted, judged, rate, rows, page } = repeated;
  const [asRecorded] = rows;
  const now = judged.now === 'pass' ? 'no wrong answer reached a client before the trial ended' : judged.now;
  const reruns = asRecorded === undefined ? wanted : headline(asRecorded, repeated);
  const worse = otherFailure(repeated);
  const found = worse === undefined ? reruns : `${worse.outcome} in a ${formatTrialName(worse)}; reruns: ${reruns}`;
  const isMismatch = repeated.mismatch !== null && repeated.outcome === 'broken';
  const verdict = isMismatch ? `BROKEN: the rerun does not match the record; reruns: ${reruns}` : found;
  const lines = [
    appendTestedSystem(`${trial.id}: ${verdict}.`, describeTrialSystem(trial)),
    `  history   the old record, judged again: ${now}, ${judged.agrees ? 'the same as before' : 'by a changed model'}`,
  ];
  for (const row of rows) {
    const withAll = row.nearby === null ? 'rerun' : `seed ${row.nearby.seed}`;
    const what = row.without.length === 0 ? withAll : `without ${row.without.join(', ')}`;
    const other = row.other === 0 ? '' : ` (${row.other} failed differently)`;
    const exact = traitsOf(trial).isDeterministic && row.trials.length === 1;
    if (exact && row === asRecorded) continue;
    const result = exact ? (row.same === 1 ? 'again' : 'not again') : describeRate(row.same, row.tries);
    const broken = row.broken === 0 ? '' : ` (${row.broken} more were broken and are not counted)`;
    const vacuous = row.inconclusive === 0 ? '' : ` (${row.inconclusive} more were inconclusive and are not counted)`;
    lines.push(
      `  ${what.padEnd(rows.length === 1 ? 9 : 22)} ${row.tries === 0 ? 'no usable run' : `${wanted}: ${result}`}${other}${broken}${vacuous}`,
    );
    const differing = differencesIn(row);
    const [example] = differing.flat();
    if (example !== undefined)
      lines.push(
        `  faults    differed in ${differing.length} of ${pluralize(row.trials.length, 'run')}: ${escapeToOneLine(example)}`,
      );
  }
  const clean = cleanRuns(repeated);
  if (clean > 0) lines.push(`  how sure  ${describeCertainty(rate, clean)}`);
  if (clean > 0 && trial.system === 'maelstrom')
    lines.push('  note      on processes, inherited variables are not recorded: set those that the failure needs');
  if (repeated.outcome === 'pass' && asRecorded?.cleanSeeds)
    lines.push(`  how sure  ${describeCleanSeeds(asRecorded.cleanSeeds, rate)}`);
  lines.push(...gapLines('gaps      ', gapsOf(repeated)));
  if (asRecorded !== undefined && asRecorded.sameTrace !== null && !hasDrifted(trial, repeated.oracle))
    lines.push(
      asRecorded.sameTrace
        ? `  trace     ${trial.traceHash}: the same trial, event by event`
        : `  trace     ${asRecorded.trials[0]?.traceHash} instead of ${trial.traceHash}: differs from the recorded trial`,
    );
  for (const { text } of repeated.differs) lines.push(`  differs   ${text}`);
  if (worse !== undefined) {
    lines.push(`  ${purposeOf(worse).padEnd(9)} ${briefly(worse)}`);
    if (worse.stored?.reportPath) lines.push(`  report    ${worse.stored.reportPath}`);
    lines.push(`  again     ${againOf(worse, repeated)}`);
  }
  // The run that explains the outcome.
  const { outcome } = asRecorded?.tally ?? {};
  const last =
    asRecorded?.trials.findLast((run) => run.outcome === outcome) ??
    asRecorded?.tally.spoiled[0] ??
    asRecorded?.trials.findLast((run) => run.differences !== undefined) ??
    asRecorded?.trials.at(-1);
  if (last !== undefined && outcome !== 'pass' && (outcome !== 'violation' || last.shape === 'crash'))
    lines.push(`  why       seed ${last.seed}: ${escapeToOneLine(last.summary)}`);
  if (worse === undefined && last?.stored?.reportPath)
    lines.push(`  report    ${last.stored.reportPath}, of the last such run`);
  const instead = onProcesses(repeated);
  if (instead !== null) lines.push(`  instead   ${instead}`);
  const exactly = inSimulator(repeated);
  if (exactly !== null) lines.push(`  hint      a rare failure may repeat exactly in the simulator: ${exactly}`);
  if (page !== null) lines.push(`  kept      the rate is stored with the trial and shown in its report: ${page}`);
  return `${lines.join('\n')}\n`;
}

export function asJson(repeated: Repeated): object {
  const { trial, wanted, judged, warning, rate, rows } = repeated;
  const clean = cleanRuns(repeated);
  return {
    trial: trial.id,
    system: trial.system,
    outcome: repeated.outcome,
    failures: repeated.failures.map((one) => ({
      purpose: purposeOf(one),
      outcome: one.outcome,
      summary: one.summary,
      trial: one.stored?.id ?? null,
      report: one.stored?.reportPath ?? null,
      again: againOf(one, repeated),
    })),
    oracle: wanted,
    record: judged.now,
    knownRate: rate,
    confidence: rate === null || clean === 0 ? null : computeDetectionChance(rate, clean),
    warning,
    differs: repeated.differs,
    gaps: gapsOf(repeated),
    runs: rows.map((row) => ({
      without: row.without,
      tries: row.tries,
      same: row.same,
      other: row.other,
      broken: row.broken,
      inconclusive: row.inconclusive,
      differences: differencesIn(row),
      interval: wilsonInterval(row.same, row.tries),
      sameTrace: row.sameTrace,
      nearby: row.nearby,
      trials: row.trials.flatMap(({ stored }) => stored?.id ?? []),
    })),
  };
}
