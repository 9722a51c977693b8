/** `ordeal show`: list the trials in the results folder, or print one. */

import { Command } from 'commander';
import type { Verdict } from '../checker/verdict.ts';
import { findFaultPeriods } from '../diagnosis/faults/find-periods.ts';
import { formatExactJson } from '../history/formats/writers/json-number.ts';
import { describeHistoryChange } from '../history/store/changed-history.ts';
import { openResultsDatabase, type ResultsDatabase } from '../history/store/results-database.ts';
import { originalOf, type TrialRow } from '../history/store/stored-trial.ts';
import { failureTitle } from '../reports/nightly/failure-text.ts';
import { appendTestedSystem, describeTrialSystem, formatSystemLabel } from '../reports/tested-system.ts';
import { formatDuration } from '../reports/times.ts';
import { faultNameOf } from '../reports/trial/faults/describe.ts';
import { BRIEF_STEPS_MAX, formatScriptSteps } from '../reports/trial/script-steps.ts';
import { describeTrialVerdict } from '../reports/trial/sentence/verdict.ts';
import type { TrialData } from '../reports/trial/trial-data.ts';
import { escapeToOneLine } from '../runtime/escape-invisible.ts';
import { ordealCommand } from '../runtime/shell-quoting.ts';
import { FailureList, formatUtcDate, stateOf } from '../series/failure/list.ts';
import { formatNextStep } from '../trial/next-step.ts';
import { buildShrinkLinks, countStoredScript } from '../trial/shrunk.ts';
import { parseIntegerFlag } from '../trial/spec/flag-values.ts';
import type { CompleteSpec } from '../trial/spec/schema.ts';
import { listedTitle, loadTrialData } from '../trial/trial-report.ts';
import { buildStoreArgs, DEFAULT_RESULTS_FOLDER } from './flags/parsers.ts';
import { listNotes } from './output/notes.ts';
import { print, printJson, printStderr } from './output/print.ts';
import { formatScriptLines } from './output/result.ts';

interface ShowFlags {
  readonly store: string;
  readonly json?: boolean;
  readonly limit: number;
  readonly operations?: boolean;
}

export function createShowCommand(setExitCode: (exitCode: number) => void): Command {
  return new Command('show')
    .description('list the trials in the results folder, newest first, and its open failures; or print one trial')
    .argument('[trial]', 'name of a trial, a unique part of it, "latest", or the id of a failure')
    .option('--store <dir>', 'the results folder', DEFAULT_RESULTS_FOLDER)
    .option('--limit <n>', 'how many trials to list', parseIntegerFlag, 30)
    .option('--operations', "print the trial's operations, one JSON object per line")
    .option('--json', 'one JSON object per trial')
    .action((reference: string | undefined, flags: ShowFlags) => {
      using database = openResultsDatabase(flags.store, 'read');
      const listed = new FailureList(database).list().findLast(({ id }) => id === reference);
      if (reference === undefined) printTrialList(database, flags);
      else printTrialDetails(database, database.getTrial(listed?.trial ?? reference), flags);
      setExitCode(0);
    });
}

const buildTrialJson = (trial: TrialRow) => ({ ...trial, verdict: trial.verdict as Verdict | null });

function printTrialList(database: ResultsDatabase, flags: ShowFlags): void {
  const trials = database.listTrials(flags.limit);
  if (flags.json)
    for (const trial of trials) printJson({ ...buildTrialJson(trial), anomaly: listedTitle(database, trial) });
  else print(formatTrialRows(database, trials) + formatOpenFailures(database, flags));
  if (trials.length === 0) printStderr('no trials yet: `ordeal run` makes one\n');
}

function formatOpenFailures(database: ResultsDatabase, { store }: ShowFlags): string {
  const lines = new FailureList(database).list().flatMap((listed) => {
    const state = stateOf(listed);
    if (state === 'closed') return [];
    const { id, fingerprint, firstSeenAt } = listed;
    const again = formatNextStep('found', id, ...buildStoreArgs(store));
    const note = state === 'by hand' ? ', with settings that nightly runs do not test' : '';
    return `${state.padEnd(10)} ${escapeToOneLine(failureTitle(fingerprint))}, since ${formatUtcDate(firstSeenAt)}${note}: ${again}\n`;
  });
  return lines.length === 0 ? '' : `\n${lines.join('')}`;
}

/** A shrunk trial has no row of its own if its original is listed. */
function formatTrialRows(database: ResultsDatabase, trials: readonly TrialRow[]): string {
  const findShrunkTrials = (original: TrialRow): TrialRow[] =>
    trials
      .slice(0, trials.indexOf(original))
      .filter((trial) => originalOf(trial) === original.id)
      .flatMap((trial) => [trial, ...findShrunkTrials(trial)]);
  const shrunkByOriginal = new Map(
    trials.filter(({ outcome }) => outcome === 'violation').map((trial) => [trial, findShrunkTrials(trial)]),
  );
  const folded = new Set([...shrunkByOriginal.values()].flat());
  const lines = trials
    .filter((trial) => !folded.has(trial))
    .map((trial) =>
      [formatTrialRow(database, trial), ...(shrunkByOriginal.get(trial) ?? []).map(({ id }) => `shrunk to ${id}`)].join(
        '; ',
      ),
    );
  return lines.map((line) => `${line}\n`).join('');
}

function formatTrialRow(database: ResultsDatabase, trial: TrialRow): string {
  const cells = [
    (trial.outcome ?? trial.state).padEnd(10),
    trial.id.padEnd(44),
    (formatSystemLabel(trial.system, trial.provenance.systemName) ?? '').padEnd(16),
    (trial.world ?? '').padEnd(10),
    (trial.durationNs === null || trial.workload === null ? '' : formatDuration(trial.durationNs)).padStart(8),
    ` ${listedTitle(database, trial) ?? ''}`,
  ];
  return escapeToOneLine(cells.join(' ').trimEnd());
}

function printTrialDetails(database: ResultsDatabase, trial: TrialRow, flags: ShowFlags): void {
  if (flags.operations) {
    for (const operation of database.readOperations(trial.id)) print(`${formatExactJson({ ...operation })}\n`);
    return;
  }
  const change = describeHistoryChange(database, trial);
  if (flags.json) {
    const operations = database.countOperations(trial.id);
    printJson({ ...buildTrialJson(trial), operations, changed: change !== null });
    return;
  }
  print(`${formatTrialRow(database, trial)}\n`);
  if (change !== null) print(`  CHANGED    ${change}\n`);
  if (trial.verdict === null)
    print(
      `  not judged yet; \`${ordealCommand('report', trial.id, ...buildStoreArgs(flags.store))}\` judges what was recorded\n`,
    );
  else printVerdict(loadTrialData(database, trial.id));
  for (const { text } of buildShrinkLinks(database, trial)) print(`  ${escapeToOneLine(text)}\n`);
  const total = database.countOperations(trial.id);
  const listed = countStoredScript(database, trial.id)?.operations ?? total;
  const shares = listed < total ? ` (${listed} in the numbered steps, and ${total - listed} more by Ordeal)` : '';
  print(`  operations ${total}${shares}\n`);
  for (const fault of findFaultPeriods({
    trial,
    faults: database.readFaults(trial.id),
    nodeEvents: database.readNodeEvents(trial.id),
  })) {
    const from = (fault.startedAt / 1e9).toFixed(2).padStart(7);
    const to = fault.endedAt === null ? '   …' : (fault.endedAt / 1e9).toFixed(2).padStart(7);
    const effectNote = fault.tookEffect ? '' : fault.endedAt === null ? '  (still in force)' : '  (no effect seen)';
    print(`  ${from} to ${to} s  ${escapeToOneLine(faultNameOf(fault))}${effectNote}\n`);
  }
  print(`  spec       ${formatSpec(trial.spec as Partial<CompleteSpec> | null)}\n`);
  if (trial.reportPath !== null) print(`  report     ${database.directory}/${trial.reportPath}\n`);
}

function printVerdict(data: TrialData): void {
  print(`  ${escapeToOneLine(appendTestedSystem(describeTrialVerdict(data), describeTrialSystem(data.trial)))}\n`);
  for (const line of formatScriptLines(formatScriptSteps(data, BRIEF_STEPS_MAX))) print(`    ${line}\n`);
  for (const note of listNotes(data)) print(`  note       ${escapeToOneLine(note)}\n`);
}

/** Leaves out the schedules, which are long, and the environment variables that the trial does not depend on. */
function formatSpec(spec: Partial<CompleteSpec> | null): string {
  const environment = spec?.environment && { ...spec.environment, blanks: undefined };
  return JSON.stringify({ ...spec, schedule: undefined, script: undefined, original: undefined, environment });
}
