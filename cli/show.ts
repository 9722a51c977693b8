/** `ordeal show`: list the trials in the results folder, or print one. */

import { Command } from 'commander';
import { describeHistoryChange } from '../history/store/changed-history.ts';
import { openResultsDatabase, type ResultsDatabase } from '../history/store/results-database.ts';
import { originalOf, type TrialRow } from '../history/store/stored-trial.ts';
import { appendTestedSystem, describeTrialSystem, formatSystemLabel } from '../reports/tested-system.ts';
import { formatDuration } from '../reports/times.ts';
import { faultPeriodsOf } from '../reports/trial/faults/periods.ts';
import { describeTrialVerdict } from '../reports/trial/sentence/verdict.ts';
import { escapeToOneLine } from '../runtime/escape-invisible.ts';
import { ordealCommand } from '../runtime/shell-quoting.ts';
import { buildShrinkLinks } from '../trial/shrunk.ts';
import { parseIntegerFlag } from '../trial/spec/flag-values.ts';
import { listedTitle, loadTrialData } from '../trial/trial-report.ts';
import { DEFAULT_STORE, storeWords } from './flags/parsers.ts';
import { print, printJson, say } from './output/print.ts';

interface ShowFlags {
  readonly store: string;
  readonly json?: boolean;
  readonly limit: number;
  readonly operations?: boolean;
}

export function showCommand(finished: (exitCode: number) => void): Command {
  return new Command('show')
    .description('list the trials in the results folder, newest first, or print one of them')
    .argument('[trial]', 'name of a trial, a unique part of it, or "latest"')
    .option('--store <dir>', 'the results folder', DEFAULT_STORE)
    .option('--limit <n>', 'how many trials to list', parseIntegerFlag, 30)
    .option('--operations', "print the trial's operations, one JSON object per line")
    .option('--json', 'one JSON object per trial')
    .action((reference: string | undefined, flags: ShowFlags) => {
      const store = openResultsDatabase(flags.store, 'read');
      try {
        if (reference === undefined) list(store, flags);
        else showOne(store, store.getTrial(reference), flags);
      } finally {
        store.close();
      }
      finished(0);
    });
}

function list(store: ResultsDatabase, flags: ShowFlags): void {
  const trials = store.listTrials(flags.limit);
  if (flags.json) for (const trial of trials) printJson({ ...trial, anomaly: listedTitle(store, trial) });
  else print(foldedRows(store, trials));
  if (trials.length === 0) say('no trials yet: `ordeal run` makes one\n');
}

/** A shrunk trial has no row of its own if its original is listed. */
function foldedRows(store: ResultsDatabase, trials: readonly TrialRow[]): string {
  const shrunkOf = (original: TrialRow): TrialRow[] =>
    trials
      .slice(0, trials.indexOf(original))
      .filter((trial) => originalOf(trial) === original.id)
      .flatMap((trial) => [trial, ...shrunkOf(trial)]);
  const shrunk = new Map(trials.filter(({ outcome }) => outcome === 'violation').map((one) => [one, shrunkOf(one)]));
  const folded = new Set([...shrunk.values()].flat());
  const lines = trials
    .filter((trial) => !folded.has(trial))
    .map((trial) => [row(store, trial), ...(shrunk.get(trial) ?? []).map(({ id }) => `shrunk to ${id}`)].join('; '));
  return lines.map((line) => `${line}\n`).join('');
}

function row(store: ResultsDatabase, trial: TrialRow): string {
  const cells = [
    (trial.outcome ?? trial.state).padEnd(10),
    trial.id.padEnd(44),
    (formatSystemLabel(trial.system, trial.provenance.systemName) ?? '').padEnd(16),
    (trial.world ?? '').padEnd(10),
    (trial.durationNs === null || trial.workload === null ? '' : formatDuration(trial.durationNs)).padStart(8),
    ` ${listedTitle(store, trial) ?? ''}`,
  ];
  return escapeToOneLine(cells.join(' ').trimEnd());
}

function showOne(store: ResultsDatabase, trial: TrialRow, flags: ShowFlags): void {
  if (flags.operations) {
    for (const operation of store.readOperations(trial.id)) printJson(operation);
    return;
  }
  const change = describeHistoryChange(store, trial);
  if (flags.json) {
    const operations = store.countOperations(trial.id);
    printJson({ ...trial, operations, changed: change !== null });
    return;
  }
  print(`${row(store, trial)}\n`);
  if (change !== null) print(`  CHANGED    ${change}\n`);
  if (trial.verdict === null)
    print(
      `  not judged yet; \`${ordealCommand('report', trial.id, ...storeWords(flags.store))}\` judges what was recorded\n`,
    );
  else
    print(
      `  ${escapeToOneLine(appendTestedSystem(describeTrialVerdict(loadTrialData(store, trial.id)), describeTrialSystem(trial)))}\n`,
    );
  for (const { text } of buildShrinkLinks(store, trial)) print(`  ${escapeToOneLine(text)}\n`);
  print(`  operations ${store.countOperations(trial.id)}\n`);
  for (const fault of faultPeriodsOf({
    trial,
    faults: store.readFaults(trial.id),
    nodeEvents: store.readNodeEvents(trial.id),
  })) {
    const from = (fault.startedAt / 1e9).toFixed(2).padStart(7);
    const to = fault.endedAt === null ? '   …' : (fault.endedAt / 1e9).toFixed(2).padStart(7);
    const proof = fault.bit ? '' : fault.endedAt === null ? '  (still in force)' : '  (no effect seen)';
    print(`  ${from} to ${to} s  ${escapeToOneLine(fault.words)}${proof}\n`);
  }
  print(`  spec       ${JSON.stringify({ ...(trial.spec as object), schedule: undefined })}\n`);
  if (trial.reportPath !== null) print(`  report     ${store.directory}/${trial.reportPath}\n`);
}
