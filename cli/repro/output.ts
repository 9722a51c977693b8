/**
 * Formats the result of `ordeal repro`, as text or JSON: whether the reruns showed the recorded failure, how certain
 * that is, and which command to try next.
 */

import { createGap, type Gap, textsOf } from '../../history/gaps/gap.ts';
import { worstOf } from '../../history/outcome.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { appendTestedSystem, describeTrialSystem } from '../../reports/tested-system.ts';
import { capitalize } from '../../reports/wording.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { pluralize } from '../../runtime/text.ts';
import { describeFailure } from '../../series/describe-failure.ts';
import { formatTrialName, publicNameOf, purposeOf } from '../../series/purposes.ts';
import { computeDetectionChance, type FailureRate } from '../../series/repro/certainty.ts';
import { hasDrifted } from '../../series/repro/mismatch.ts';
import type { RepeatResult } from '../../series/repro/repeat-trial.ts';
import type { Reproduction } from '../../series/repro/reproduce.ts';
import type { TrialSummary } from '../../series/summary.ts';
import { Tally } from '../../series/tally.ts';
import { formatNextStep } from '../../trial/next-step.ts';
import type { ProjectFlags } from '../../trial/project/project.ts';
import { describeRate, wilsonInterval } from '../../trial/repro-rate.ts';
import { describeOracle, type Oracle } from '../../trial/verdict/oracle.ts';
import { isSimulated } from '../../world/name.ts';
import { buildStoreArgs, type OutputFlags } from '../flags/parsers.ts';
import { formatResult, type Row } from '../output/result.ts';
import { buildTrialFlags, suggestAfterReruns } from './next-step.ts';

export interface ReproSummary extends Reproduction {
  readonly trial: TrialRow;
  /** The check that the recorded trial failed. */
  readonly oracle: Oracle | null;
  readonly failureId?: string | undefined;
  /** The name of the recorded failure. */
  readonly title: string;
  /** The verdict of the decisive run as its report has it, if that run failed and was stored. */
  readonly sentence?: string | undefined;
  /** The outcome of judging the record again. */
  readonly rejudged: { readonly now: string; readonly agrees: boolean };
  /** Set if another version of Ordeal recorded the trial. */
  readonly warning: string | null;
  /** The failure rate that was known before these reruns. */
  readonly rate: FailureRate | null;
  /** The report that now shows the rate. */
  readonly reportPath: string | null;
  readonly isWorthShrinking: boolean;
  readonly flags: ProjectFlags & OutputFlags;
}

/** The run that makes the outcome worse than that of the unchanged reruns. */
function findWorseFailure(summary: ReproSummary): TrialSummary | undefined {
  const { outcome, failures } = summary;
  return outcome === outcomeOfReruns(summary) ? undefined : failures.find((failure) => failure.outcome === outcome);
}

const outcomeOfReruns = ({ recurrence, recorded }: ReproSummary) => (recurrence ?? recorded.tally).outcome;

const gapsOf = ({ outcome, recurrence, recorded }: ReproSummary): Gap[] =>
  outcome === 'pass' ? (recurrence ?? recorded).tally.gaps.all : [];

/** The violation that the original trial or a neighbour showed, where the recorded trial did not. */
const findNearbyViolation = ({ recurrence }: ReproSummary): TrialSummary | undefined =>
  recurrence?.outcome === 'violation' && recurrence.stage !== 'the recorded trial' ? recurrence.decisiveRun : undefined;

const formatReproCommand = ({ stored }: TrialSummary, { trial, flags }: ReproSummary): string =>
  formatNextStep('found', stored?.id ?? trial.id, ...buildStoreArgs(flags.store));

/** The command that runs the trial on processes, if this machine cannot simulate its program. */
function suggestProcessesCommand(summary: ReproSummary): string | null {
  const { trial, failures, flags } = summary;
  if (!failures.some(({ reasons }) => reasons.some(({ code }) => code === 'simulator-unavailable'))) return null;
  return ordealCommand('run', '--spec-of', trial.id, '--world', 'processes', ...buildTrialFlags(flags));
}

/** How the faults of each run differed from the record. A broken run has a better explanation. */
const listFaultDifferences = ({ trials }: RepeatResult): (readonly string[])[] =>
  trials.flatMap(({ outcome, differences }) => (differences && outcome !== 'broken' ? [differences] : []));

const countInconclusive = ({ tally }: RepeatResult): number => tally.trials - tally.counted - tally.outcomes.broken;

const isCleanButUndecided = (recurrence: ReproSummary['recurrence']): boolean =>
  recurrence?.answer === 'undecided' && recurrence.isClean;

const UNCHANGED_CODE_ADVICE =
  'the failure is rare, or needs something that differs here. If your fix lies outside git, make a commit to mark it';

/** Every answer of `repro` begins like this. */
export const formatVerdict = (outcome: TrialOutcome, text: string): string =>
  `${outcome.toUpperCase()}  ${capitalize(text)}.`;

/** Summarises the reruns in which no faults were left out. */
function describeReruns(summary: ReproSummary): string {
  const { trial, recurrence, recorded, sameTrace, title: name } = summary;
  const { tries, same, other } = recorded;
  const outcome = outcomeOfReruns(summary);
  const recordedOutcome = trial.outcome ?? 'unfinished';
  if (isCleanButUndecided(recurrence))
    return `not seen in ${pluralize(recurrence?.cleanTries ?? 0, 'replay')}, but ${recurrence?.why}; before: ${name}`;
  if (outcome !== 'pass' && outcome !== 'violation') {
    const { counted, interrupted } = (recurrence ?? recorded).tally;
    const unusable = counted === 0 ? 'no replay gave a usable result' : 'not all replays gave a usable result';
    const soFar = recurrence === null ? '' : ', none of which showed the failure';
    const interruption =
      counted === 0 ? 'interrupted' : `interrupted after ${pluralize(counted, 'usable replay')}${soFar}`;
    return `${interrupted ? interruption : unusable}; before: ${recurrence || recordedOutcome === 'pass' ? name : recordedOutcome}`;
  }
  if (recurrence === null) {
    if (other > 0)
      return same > 0 ? `no violation in ${same} of ${tries} replays` : 'a violation, where there was none before';
    return recordedOutcome === 'pass'
      ? 'no violation, the same as before'
      : `no violation; the recorded trial was ${recordedOutcome}`;
  }
  const { answer, stage, cleanTries } = recurrence;
  if (answer === 'gone') {
    if (sameTrace !== null) return `no violation any more, nor on nearby seeds; before: ${name}`;
    return `not seen in ${pluralize(cleanTries, 'replay')}; before: ${name}`;
  }
  const found = answer === 'recurs' ? `the same violation, ${name}` : `a different violation; before: ${name}`;
  if (findNearbyViolation(summary)) return `still fails, in ${stage} though not as recorded: ${found}`;
  if (same === 0) return found;
  return `the same as before${same === tries ? '' : `, in ${same} of ${tries} replays`}: ${name}`;
}

/** The lines on how often the recorded trial failed, with all its faults or `without` one kind. */
function listRateRows(row: RepeatResult, without: string | null, summary: ReproSummary): Row[] {
  const isSingleExactRun = isSimulated(summary.trial) && row.trials.length === 1;
  if (isSingleExactRun && without === null) return [];
  const result = isSingleExactRun
    ? row.same === 1
      ? 'the same'
      : 'not the same'
    : `the same in ${describeRate(row.same, row.tries, 'replay')}`;
  const note = (count: number, text: string): string => (count === 0 ? '' : ` (${count} ${text})`);
  const notes =
    note(row.other, 'failed differently') +
    note(row.tally.outcomes.broken, 'more were broken and are not counted') +
    note(countInconclusive(row), 'more proved nothing and are not counted');
  const rate = `${row.tries === 0 ? 'no usable replay' : result}${notes}`;
  const differing = listFaultDifferences(row);
  const [example] = differing.flat();
  return [
    without === null ? ['replay', rate] : ['without', `${without}: ${rate}`],
    ['faults', example && `differed in ${differing.length} of ${pluralize(row.trials.length, 'replay')}: ${example}`],
  ];
}

function describeTrace({ trial, recorded, sameTrace, isSameHistory }: ReproSummary): string {
  if (sameTrace) return `${trial.traceHash}: the same trial, event by event`;
  if (recorded.trials[0]?.traceHash === trial.traceHash)
    return `${trial.traceHash}, but with other answers: differs from the recorded trial`;
  const difference = isSameHistory
    ? 'other events inside the nodes, but clients saw the same history'
    : 'differs from the recorded trial';
  return `${recorded.trials[0]?.traceHash} instead of ${trial.traceHash}: ${difference}`;
}

/** The stored run that explains the outcome, or else the last run of the recorded trial. */
const findRunToShow = ({ decisiveRun, recorded }: ReproSummary) =>
  decisiveRun?.stored ?? recorded.trials.at(-1)?.stored;

function formatLogsCommand(summary: ReproSummary): string | null {
  const run = findWorseFailure(summary)?.stored ?? findRunToShow(summary);
  return run ? formatNextStep('smallest', run.id, ...buildStoreArgs(summary.flags.store)) : null;
}

/** The anomaly's sentence, or why the reruns proved nothing, or how sure it is that the failure is gone. */
function explainOutcome({
  trial,
  recurrence,
  decisiveRun,
  sentence,
  title,
  outcome,
  flags,
}: ReproSummary): string | undefined {
  if (isCleanButUndecided(recurrence)) return UNCHANGED_CODE_ADVICE;
  if (decisiveRun === undefined) return outcome === 'pass' || outcome === 'vacuous' ? recurrence?.why : undefined;
  // The headline has the name already, unless this is another anomaly. A verbose sentence begins with it.
  const name = decisiveRun.title === title || (flags.verbose && sentence) ? undefined : decisiveRun.title;
  const failure = describeFailure({ title: name, summary: sentence ?? decisiveRun.summary });
  const seed = decisiveRun.seed === trial.seed ? '' : `with seed ${decisiveRun.seed}: `;
  return `${seed}${recurrence?.outcome === 'vacuous' ? recurrence.why : failure}`;
}

function listGaps(summary: ReproSummary): Gap[] {
  const { trial, recurrence, outcome } = summary;
  const mayLackVariables =
    recurrence !== null && outcome === 'pass' && trial.system === 'maelstrom' && !isSimulated(trial);
  return [...gapsOf(summary), ...(mayLackVariables ? [createGap('variables-unrecorded')] : [])];
}

function describeRejudging({ rejudged: { now, agrees } }: ReproSummary): string {
  const result = now === 'pass' ? 'no wrong answer reached a client before the trial ended' : now;
  return `the old record, judged again: ${result}, ${agrees ? 'the same as before' : 'by a changed model'}`;
}

export function formatReproSummary(summary: ReproSummary): string {
  const { trial, outcome, rejudged, variants, nearbyRate, reportPath, flags } = summary;
  const reruns = describeReruns(summary);
  const worse = findWorseFailure(summary);
  const found = worse === undefined ? reruns : `in a ${formatTrialName(worse)}; replays: ${reruns}`;
  const isMismatch = summary.mismatch !== null && outcome === 'broken';
  const verdict = isMismatch ? `the replay does not match the record; replays: ${reruns}` : found;
  const rateRows = listRateRows(summary.recorded, null, summary);
  const rejudgedRow: Row = ['history', describeRejudging(summary)];
  const logs = formatLogsCommand(summary);
  const step =
    suggestProcessesCommand(summary) ?? (worse ? formatReproCommand(worse, summary) : suggestAfterReruns(summary));
  const lookAtLogs = logs ?? formatNextStep('smallest', trial.id, ...buildStoreArgs(flags.store));
  const next = step ?? (outcome === 'pass' ? null : lookAtLogs);
  return formatResult(
    {
      headline: appendTestedSystem(formatVerdict(outcome, verdict), describeTrialSystem(trial)),
      notes: [
        ['failure', summary.failureId],
        ['why', worse && describeFailure(worse)],
        ['why', explainOutcome(summary)],
        ...(rejudged.agrees ? [] : [rejudgedRow]),
        // If a failure is gone, the headline has counted its clean runs already.
        ...(outcome === 'pass' && summary.recurrence !== null ? [] : rateRows.slice(0, 1)),
        ...[...variants].flatMap(([without, row]) => listRateRows(row, without, summary)),
        ['trace', summary.sameTrace !== null && !hasDrifted(trial, summary.oracle) && describeTrace(summary)],
        ['nearby', nearbyRate && `the same in ${describeRate(nearbyRate.same, nearbyRate.tries, 'seed')}`],
        ['differs', summary.environmentDifferences.map(({ text }) => text).join('; ')],
        ['trial', summary.failureId === undefined && trial.id],
      ],
      gaps: listGaps(summary),
      details: [
        ['trial', trial.id],
        ...rateRows,
        rejudgedRow,
        ['kept', reportPath && `the rate is stored with the trial and shown in its report: ${reportPath}`],
      ],
      report: outcome === 'pass' && !flags.verbose ? null : (worse ? worse.stored : findRunToShow(summary))?.reportPath,
      next: [
        ['logs', (next === null || flags.verbose) && logs !== next && logs],
        ['next', next],
      ],
    },
    flags,
  );
}

/** Sums up the reruns of a nightly run's failures, by their ids. */
export function formatReproTotal(outcomes: ReadonlyMap<string, TrialOutcome>): string {
  const labelOf = (outcome: TrialOutcome) =>
    outcome === 'violation' ? 'still failing' : outcome === 'pass' ? 'gone' : 'undecided';
  const groups = Map.groupBy(outcomes, ([, outcome]) => labelOf(outcome));
  const counts = [...groups].map(
    ([label, group]) => `${group.length} ${label} (${group.map(([id]) => id).join(', ')})`,
  );
  return `\n${formatVerdict(worstOf([...outcomes.values()]), `of ${outcomes.size} failures: ${counts.join('; ')}`)}\n`;
}

export function buildReproJson(summary: ReproSummary) {
  const { trial, rejudged, warning, rate, recurrence, recorded, sameTrace } = summary;
  const nearby = findNearbyViolation(summary);
  const recurrences = recurrence?.answer === 'recurs' ? 1 : 0;
  return {
    trial: trial.id,
    failure: summary.failureId ?? null,
    system: trial.system,
    outcome: summary.outcome,
    failures: summary.failures.map((failure) => ({
      purpose: publicNameOf(purposeOf(failure)),
      outcome: failure.outcome,
      summary: failure.summary,
      trial: failure.stored?.id ?? null,
      report: failure.stored?.reportPath ?? null,
      again: formatReproCommand(failure, summary),
    })),
    answer: recurrence?.answer ?? null,
    logs: formatLogsCommand(summary),
    oracle: summary.oracle === null ? 'no failure' : describeOracle(summary.oracle),
    record: rejudged.now,
    knownRate: rate,
    confidence: rate === null || !recurrence?.cleanTries ? null : computeDetectionChance(rate, recurrence.cleanTries),
    warning,
    differs: summary.environmentDifferences,
    gaps: textsOf(gapsOf(summary)),
    runs: [
      nearby === undefined
        ? { ...buildRunsJson(recorded), sameTrace }
        : {
            ...buildRunsJson({
              tries: 1,
              same: recurrences,
              other: 1 - recurrences,
              trials: [nearby],
              tally: new Tally(),
            }),
            sameTrace,
            nearby: { seed: nearby.seed, operationsRestored: recorded.trials[0]?.hasPickedOperations === true },
          },
      ...[...summary.variants].map(([kind, row]) => ({ ...buildRunsJson(row), without: [kind] })),
    ],
  };
}

function buildRunsJson(row: RepeatResult) {
  return {
    without: [],
    tries: row.tries,
    same: row.same,
    other: row.other,
    broken: row.tally.outcomes.broken,
    inconclusive: countInconclusive(row),
    differences: listFaultDifferences(row),
    interval: wilsonInterval(row.same, row.tries),
    sameTrace: null,
    nearby: null,
    trials: row.trials.flatMap(({ stored }) => stored?.id ?? []),
  };
}
