/**
 * What `ordeal run` prints: the settings before a trial, a warning at its first violation, and its verdict as text or
 * JSON.
 */

import { nameOfModel } from '../../checker/models/user/user-model.ts';
import type { Anomaly, PerformanceFigures, Verdict } from '../../checker/verdict.ts';
import { diagnose } from '../../diagnosis/diagnose.ts';
import { findMostCommonError } from '../../history/common-error.ts';
import { INDEPENDENT_NODES } from '../../history/reasons/peers.ts';
import { hasReason, reasonsOf } from '../../history/reasons/reason.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { appendTestedSystem, describeTestedSystem } from '../../reports/tested-system.ts';
import { formatTime } from '../../reports/times.ts';
import { describeCoverage, describeUnusedLinks, listCoverageGaps } from '../../reports/trial/coverage.ts';
import { isAnswered } from '../../reports/trial/page-data/availability.ts';
import { formatPerformanceRows } from '../../reports/trial/performance-figures.ts';
import { BRIEF_STEPS_MAX, formatScriptSteps } from '../../reports/trial/script-steps.ts';
import { describeNearestFaults } from '../../reports/trial/sentence/circumstances.ts';
import { createSentenceContext } from '../../reports/trial/sentence/context.ts';
import { quoteExit } from '../../reports/trial/sentence/crash.ts';
import { describeConsistencyLevels } from '../../reports/trial/sentence/levels.ts';
import { describePowerLoss } from '../../reports/trial/sentence/power-loss.ts';
import { describeRefusedCalls } from '../../reports/trial/sentence/refused-calls.ts';
import { describeShapes } from '../../reports/trial/sentence/shapes.ts';
import {
  describeMalformedAnswer,
  describeTrialVerdict,
  describeUndecidedKeys,
} from '../../reports/trial/sentence/verdict.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { formatPercent, pluralize } from '../../runtime/text.ts';
import { describeStoredResult } from '../../series/describe-failure.ts';
import type { RecordedTrial } from '../../series/summary.ts';
import { faultsLackedTime } from '../../trial/remedy.ts';
import { modelOf, systemOf } from '../../trial/spec/definitions.ts';
import { chooseDefaultFaults, explainExcludedFaults, explainLeftOutOfAll } from '../../trial/spec/possible-faults.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { nodesOf } from '../../trial/spec/spec.ts';
import { buildJudgeOptions } from '../../trial/verdict/judging.ts';
import { describeOracle } from '../../trial/verdict/oracle.ts';
import { buildStoreArgs, type OutputFlags } from '../flags/parsers.ts';
import { linkToTrial } from '../output/failures.ts';
import { print, printJson, printProblem } from '../output/print.ts';
import { formatResult, labelRows, type Result, type Row } from '../output/result.ts';

/** Describes the trial that is about to run. */
export function describeTrialStart(
  spec: CompleteSpec,
  { faults: requestedFaults, verbose }: { readonly faults?: readonly string[]; readonly verbose?: boolean },
): string {
  const bugs = spec.bugs.length === 0 ? '' : `, with the bug ${spec.bugs.join(' and ')}`;
  const faults = spec.faults.length === 0 ? 'no faults' : spec.faults.join(', ');
  const rate = spec.ratePerSecond === 0 && !spec.idle ? 'full speed' : `${spec.ratePerSecond} ops/s`;
  const load = spec.script
    ? `a script of ${pluralize(spec.script.length, 'call')}`
    : `${pluralize(spec.clients, 'client')} at ${rate}`;
  const leftOut =
    requestedFaults === undefined
      ? chooseDefaultFaults(spec).leftOut.filter((name) => !spec.faults.includes(name))
      : [];
  const excludedFromAll = requestedFaults?.includes('all')
    ? [...new Map([...explainLeftOutOfAll(spec), ...explainExcludedFaults(spec)])].filter(
        ([name]) => !requestedFaults.includes(name),
      )
    : [];
  const unavailableHere = requestedFaults === undefined ? chooseDefaultFaults(spec).unavailableHere : [];
  const explained = [...unavailableHere, ...excludedFromAll];
  const omitted = new Set([...leftOut, ...explained.map(([name]) => name)]);
  const without = omitted.size === 0 ? '' : ` (left out: ${[...omitted].join(', ')})`;
  const consistencyModel = spec.expect === undefined ? '' : `, consistency model ${spec.expect}`;
  const judged = escapeToOneLine(
    `workload ${spec.workload}, model ${nameOfModel(buildJudgeOptions(spec).model)}${consistencyModel}`,
  );
  const nodes = systemOf(spec).roles === undefined ? pluralize(spec.nodes, 'node') : nodesOf(spec).join(', ');
  const date = spec.date === undefined ? '' : `, date ${spec.date}`;
  return (
    `seed ${spec.seed}: ${describeTestedSystem(spec)}, ${nodes} (${spec.world}${date}), ` +
    `${load} for ${spec.timeMs / 1000} s; ` +
    `${faults}${without}${bugs}; ${judged}` +
    (verbose ? explained : []).map(([name, why]) => `\n  left out: ${name} ${escapeToOneLine(why)}`).join('')
  );
}

export function formatEarlyWarning(anomaly: Anomaly, failFast: boolean): string {
  const key = anomaly.key === null ? '' : ` on key ${anomaly.key}`;
  const next = failFast ? 'ending the trial' : 'the trial goes on (Ctrl-C or --fail-fast ends it)';
  return escapeToOneLine(`violation at ${formatTime(anomaly.at)}${key}; ${next}`);
}

/** The runner's summary of a trial, with its whole verdict. */
type JudgedTrial = RecordedTrial & { readonly verdict: Verdict };

interface PrintFlags extends OutputFlags {
  /** How long the trial took, with its start and judging. */
  readonly ms: number;
  readonly huntArgs?: readonly string[] | undefined;
}

export function printTrial(
  trial: RecordedTrial,
  spec: CompleteSpec,
  data: TrialData,
  flags: PrintFlags,
  printText = print,
): void {
  const judged = { ...trial, verdict: data.verdict };
  if (flags.json) {
    const powerLoss = describePowerLoss(data);
    printJson({
      ...buildTrialJson(judged, spec, flags.ms, describeTrialVerdict(data)),
      ...(powerLoss.length > 0 && { powerLoss }),
    });
  } else printText(formatResult(buildTrialResult(judged, spec, data, flags), flags));
  if (trial.stored.reportError !== null) warnOfMissingReport(trial.stored.id, trial.stored.reportError, flags.store);
}

function buildTrialResult(trial: JudgedTrial, spec: CompleteSpec, data: TrialData, flags: PrintFlags): Result {
  const { outcome, coverage, model, figures } = trial.verdict;
  const isPass = outcome === 'pass';
  const sentence = flags.verbose && outcome === 'violation' ? describeTrialVerdict(data) : describeStoredResult(data);
  const { primary } = diagnose(data);
  const caveats = listCaveats(data).filter((caveat) => !sentence.includes(caveat));
  return {
    headline: appendTestedSystem(`${outcome.toUpperCase()}  ${sentence}`, describeTestedSystem(spec)),
    script: formatScriptSteps(data, BRIEF_STEPS_MAX),
    notes: [
      ['when', primary !== undefined && !flags.verbose && describeNearestFaults(createSentenceContext(data, primary))],
      ['output', primary !== undefined && !flags.verbose && quoteExit(data, primary)],
      ...labelRows('note', caveats),
      ['note', describeCommonError(data)],
      ['figures', isPass && !flags.verbose && figures && summarizeFigures(figures)],
      ['hint', isTooShortForFaults(trial) && 'a longer trial gives each kind of fault more chances: --time 30s'],
      // The commands that examine a failure take this name, and users' scripts read it here.
      ['trial', outcome === 'violation' && trial.stored.id],
    ],
    gaps: isPass && coverage ? listCoverageGaps(coverage, spec.nodes, model) : [],
    details: listDetails(trial, data),
    report: trial.stored.reportPath ?? 'NONE: it could not be rendered',
    next: listNextSteps(trial, flags),
  };
}

/** Lists what limits the verdict, or casts doubt on it. */
function listCaveats(data: TrialData): string[] {
  const { verdict } = data;
  const { outcome, coverage } = verdict;
  const caveats: Row[1][] = [
    ...reasonsOf(verdict).flatMap(({ code, text }) =>
      ['totals-unjudged', 'totals-assumed', 'holds-unjudged', 'release-assumed'].includes(code) ? text : [],
    ),
    ...describeUndecidedKeys(verdict),
    outcome === 'pass' && coverage?.independentNodes && INDEPENDENT_NODES,
  ];
  if (outcome === 'violation')
    caveats.push(
      describeUnusedLinks(coverage),
      hasReason(verdict, 'program-unrepeatable') && verdict.reasons[0],
      ...describeRefusedCalls(reasonsOf(verdict)),
      verdict.worlds?.text,
      ...describeMalformedAnswer(verdict),
      ...describeShapes(verdict, diagnose(data).primary),
    );
  return caveats.filter((caveat) => typeof caveat === 'string');
}

/** The figures by which Maelstrom's challenges are graded. */
function summarizeFigures({ availability, messagesPerOperation, stableLatency }: PerformanceFigures): string {
  const ms = stableLatency?.quantilesMs;
  const latency = ms ? `; stable latency: median ${ms[0.5]}, max ${ms[1]} ms` : '';
  return `availability: ${formatPercent(availability, 1)}; messages per operation: ${messagesPerOperation.toFixed(2)}${latency}`;
}

function listDetails({ verdict, stored, traceHash }: JudgedTrial, data: TrialData): Row[] {
  const { outcome, coverage, model, isolation, figures } = verdict;
  const { ok, fail, info, keys, ms } = verdict.statistics;
  const keysText = isolation === undefined ? ` on ${pluralize(keys, 'key')}` : '';
  return [
    ['levels', describeConsistencyLevels(verdict)],
    ...labelRows('disk', describePowerLoss(data)),
    ...formatPerformanceRows(figures).map(([name, text]): Row => ['figures', `${name.toLowerCase()}: ${text}`]),
    ['covered', outcome === 'pass' && coverage && describeCoverage({ ...coverage, independentNodes: false }, model)],
    ['trial', stored.id],
    ['judged', `${ok} ok, ${fail} fail, ${info} info${keysText} in ${(ms / 1000).toFixed(2)} s`],
    ['trace', traceHash],
  ];
}

function listNextSteps({ verdict: { outcome }, stored }: JudgedTrial, { huntArgs, store }: PrintFlags): readonly Row[] {
  if (outcome === 'violation') return linkToTrial(stored, store).next;
  if (outcome === 'pass') return [['next', huntArgs && ordealCommand('hunt', ...huntArgs)]];
  return [['next', ordealCommand('logs', stored.id, ...buildStoreArgs(store))]];
}

/** If most operations failed, names the most common error. That error may point to a mistake in the system file. */
function describeCommonError({ operations, trial, verdict }: TrialData): string | null {
  const hasFailedPreflight = verdict.misunderstanding !== undefined;
  if (trial.outcome === 'violation' || hasFailedPreflight) return null;
  const failed = operations.filter((operation) => !isAnswered(operation)).length;
  const common = findMostCommonError(operations);
  if (common === undefined || failed <= operations.length / 2) return null;
  const [error, times] = common;
  return `the most common error (${pluralize(times, 'time')}): ${escapeToOneLine(error)}`;
}

/** A rendering failure changes neither verdict nor exit code, but the user must know that the report is missing. */
function warnOfMissingReport(trial: string, why: string, resultsFolder: string): void {
  printProblem(`THE REPORT COULD NOT BE DRAWN: ${why}`);
  const command = ordealCommand('report', trial, ...buildStoreArgs(resultsFolder));
  printProblem(`the verdict and the record are stored; after fixing the problem, run: ${command}`);
}

const isTooShortForFaults = ({ verdict, virtualNs }: JudgedTrial): boolean =>
  virtualNs < 30e9 && faultsLackedTime(verdict);

function buildTrialJson(result: JudgedTrial, spec: CompleteSpec, ms: number, sentence: string) {
  const { verdict, oracle } = result;
  const { ok, fail, info } = verdict.statistics;
  return {
    trial: result.stored.id,
    valid: validityOf(verdict.outcome),
    outcome: verdict.outcome,
    oracle: oracle === null ? null : describeOracle(oracle),
    sentence,
    reasons: verdict.reasons,
    coverage: verdict.coverage ?? null,
    ...(verdict.figures && { figures: verdict.figures }),
    ...(verdict.worlds && { worlds: verdict.worlds }),
    misunderstanding: verdict.misunderstanding ?? null,
    seed: spec.seed,
    world: spec.world,
    system: spec.system,
    workload: spec.workload,
    model: nameOfModel(modelOf(spec)),
    bugs: spec.bugs,
    ops: verdict.statistics.operations,
    ok,
    fail,
    info,
    ms,
    trialMs: Math.round(result.virtualNs / 1e6),
    checkMs: Math.round(verdict.statistics.ms),
    recordingMs: Math.round(result.stored.recordingNs / 1e6),
    traceHash: result.traceHash,
    report: result.stored.reportPath,
    reportError: result.stored.reportError,
  };
}

/** Returns true only for a pass. An empty or interrupted history may be linearizable, but that proves nothing. */
export function validityOf(outcome: TrialOutcome): boolean | 'unknown' {
  if (outcome === 'pass') return true;
  return outcome === 'violation' ? false : 'unknown';
}
