/**
 * What `ordeal run` prints: the settings before a trial, a warning at its first violation, and its verdict as text or
 * JSON.
 */

import { kindOf } from '../../checker/explain/kinds.ts';
import { nameOfModel } from '../../checker/models/user/user-model.ts';
import type { Anomaly, Verdict } from '../../checker/verdict.ts';
import { findMostCommonError } from '../../history/common-error.ts';
import { hasReason, reasonsOf } from '../../history/reasons/reason.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { appendTestedSystem, describeTestedSystem } from '../../reports/tested-system.ts';
import { formatTime } from '../../reports/times.ts';
import { describeCoverage, describeUnusedLinks, listCoverageGaps } from '../../reports/trial/coverage.ts';
import { formatPerformanceRows } from '../../reports/trial/performance-figures.ts';
import { formatScriptSteps } from '../../reports/trial/script-steps.ts';
import { describeConsistencyLevels } from '../../reports/trial/sentence/levels.ts';
import { describePowerLoss } from '../../reports/trial/sentence/power-loss.ts';
import { buildHeadedVerdict, describeUndecidedKeys } from '../../reports/trial/sentence/verdict.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';
import { pluralize } from '../../reports/wording.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import type { RecordedTrial } from '../../series/summary.ts';
import { faultsLackedTime } from '../../trial/remedy.ts';
import { modelOf, systemOf } from '../../trial/spec/definitions.ts';
import { chooseDefaultFaults, explainExcludedFaults } from '../../trial/spec/possible-faults.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { nodesOf } from '../../trial/spec/spec.ts';
import { describeOracle } from '../../trial/verdict/oracle.ts';
import { buildStoreArgs } from '../flags/parsers.ts';
import { formatGapLines } from '../output/gap-lines.ts';
import { print, printJson, printProblem } from '../output/print.ts';
import { formatScriptLines } from '../output/script-lines.ts';

/** Describes the trial that is about to run. `requestedFaults` is the value of `--faults`. */
export function describeTrialStart(spec: CompleteSpec, requestedFaults: readonly string[] | undefined): string {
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
    ? [...explainExcludedFaults(spec)].filter(([name]) => !requestedFaults.includes(name))
    : [];
  const unavailableHere = requestedFaults === undefined ? chooseDefaultFaults(spec).unavailableHere : [];
  const without = leftOut.length === 0 ? '' : ` (left out for ${spec.system}: ${leftOut.join(', ')})`;
  const consistencyModel = spec.expect === undefined ? '' : `, promise ${spec.expect}`;
  const judged = escapeToOneLine(`workload ${spec.workload}, model ${nameOfModel(modelOf(spec))}${consistencyModel}`);
  const nodes = systemOf(spec).roles === undefined ? pluralize(spec.nodes, 'node') : nodesOf(spec).join(', ');
  return (
    `seed ${spec.seed}: ${describeTestedSystem(spec)}, ${nodes} (${spec.world}), ` +
    `${load} for ${spec.timeMs / 1000} s; ` +
    `${faults}${without}${bugs}; ${judged}` +
    [...unavailableHere, ...excludedFromAll]
      .map(([name, why]) => `\n  left out: ${name} ${escapeToOneLine(why)}`)
      .join('')
  );
}

export function formatEarlyWarning(anomaly: Anomaly, failFast: boolean): string {
  const key = anomaly.key === null ? '' : ` on key ${anomaly.key}`;
  const next = failFast ? 'ending the trial' : 'the trial goes on (Ctrl-C or --fail-fast ends it)';
  return escapeToOneLine(`violation at ${formatTime(anomaly.at)}: ${kindOf(anomaly).title}${key}; ${next}`);
}

/** The runner's summary of a trial, with its whole verdict. */
type JudgedTrial = RecordedTrial & { readonly verdict: Verdict };

export function printTrial(
  trial: RecordedTrial,
  spec: CompleteSpec,
  data: TrialData,
  flags: { json?: boolean; store: string; ms: number },
  printText = print,
): void {
  const result = { ...trial, verdict: data.verdict };
  const { whole: sentence, body } = buildHeadedVerdict(data);
  const powerLoss = describePowerLoss(data);
  if (flags.json)
    printJson({ ...buildTrialJson(result, spec, flags.ms, sentence), ...(powerLoss.length > 0 && { powerLoss }) });
  else
    printText(
      formatTrialResult(
        result,
        spec,
        trial.outcome === 'violation' ? sentence : body,
        describeCommonError(data),
        powerLoss,
        formatScriptSteps(data),
      ),
    );
  if (trial.stored.reportError !== null) warnOfMissingReport(trial.stored.id, trial.stored.reportError, flags.store);
}

function formatCoverageLines({ outcome, coverage, model }: Verdict, nodes: number): string[] {
  const note = describeUnusedLinks(coverage);
  if (outcome === 'violation' && note !== null) return [`  note    ${note}`];
  if (outcome !== 'pass' || coverage === undefined) return [];
  const gaps = listCoverageGaps(coverage, nodes, model);
  return [`  covered ${describeCoverage(coverage, model)}`, ...formatGapLines('gaps    ', gaps)];
}

/** If most operations failed, names the most common error. That error may point to a mistake in the system file. */
function describeCommonError({ operations, trial, verdict }: TrialData): string | null {
  const hasFailedPreflight = verdict.misunderstanding !== undefined;
  if (trial.outcome === 'violation' || hasFailedPreflight) return null;
  const failed = operations.filter(({ outcome }) => outcome !== 'ok').length;
  const common = findMostCommonError(operations);
  if (common === undefined || failed <= operations.length / 2) return null;
  const [error, times] = common;
  return `${failed} of ${operations.length} operations did not succeed; ${times} of them: ${escapeToOneLine(error)}`;
}

function formatTrialResult(
  result: JudgedTrial,
  spec: CompleteSpec,
  sentence: string,
  note: string | null,
  powerLoss: readonly string[],
  steps: readonly string[],
): string {
  const levels = describeConsistencyLevels(result.verdict);
  const { isolation, statistics } = result.verdict;
  const { ok, fail, info, keys, ms } = statistics;
  const keysText = isolation === undefined ? ` on ${pluralize(keys, 'key')}` : '';
  const lines = [
    appendTestedSystem(`${result.verdict.outcome.toUpperCase()}  ${sentence}`, describeTestedSystem(spec)),
    ...formatScriptLines(steps),
    ...(levels === null ? [] : [`  levels  ${levels}`]),
    ...powerLoss.map((line) => `  disk    ${escapeToOneLine(line)}`),
    ...formatPerformanceRows(result.verdict.figures).map(
      ([name, text], index) => `  ${index === 0 ? 'figures' : '       '} ${name.toLowerCase()}: ${text}`,
    ),
    ...formatCoverageLines(result.verdict, spec.nodes),
    `  trial   ${result.stored.id}`,
    `  judged  ${ok} ok, ${fail} fail, ${info} info${keysText} in ${(ms / 1000).toFixed(2)} s`,
    ...(result.traceHash ? [`  trace   ${result.traceHash}`] : []),
    `  report  ${result.stored.reportPath ?? 'NONE: it could not be rendered'}`,
    ...(result.verdict.outcome === 'violation' && hasReason(result.verdict, 'program-unrepeatable')
      ? [`  note    ${escapeToOneLine(result.verdict.reasons[0] ?? '')}`]
      : []),
    ...reasonsOf(result.verdict)
      .filter(({ code }) => code === 'totals-unjudged' || code === 'totals-assumed')
      .map(({ text }) => `  note    ${text}`),
    ...describeUndecidedKeys(result.verdict).map((line) => `  note    ${line}`),
    ...(note === null ? [] : [`  note    ${note}`]),
    ...(isTooShortForFaults(result)
      ? ['  hint    a longer trial gives each kind of fault more chances: --time 30s']
      : []),
  ];
  return `${lines.join('\n')}\n`;
}

/** A rendering failure changes neither verdict nor exit code, but the user must know that the report is missing. */
function warnOfMissingReport(trial: string, why: string, resultsFolder: string): void {
  printProblem(`THE REPORT COULD NOT BE DRAWN: ${why}`);
  const command = ordealCommand('report', trial, ...buildStoreArgs(resultsFolder));
  printProblem(`the verdict and the record are stored; after fixing the problem, run: ${command}`);
}

const isTooShortForFaults = ({ verdict, virtualNs }: JudgedTrial): boolean =>
  virtualNs < 30e9 && faultsLackedTime(verdict);

function buildTrialJson(result: JudgedTrial, spec: CompleteSpec, ms: number, sentence: string): object {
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
