/** `ordeal prune`: delete old trials. */

import { Command } from 'commander';
import { borrowReserve } from '../history/store/disk-space.ts';
import { openResultsDatabase } from '../history/store/results-database.ts';
import { discardTrials, measureResultsFolder } from '../history/store/results-folder.ts';
import type { TrialOutcome } from '../history/trial-records.ts';
import { escapeToOneLine } from '../runtime/escape-invisible.ts';
import { pluralize } from '../runtime/text.ts';
import { type PrunePlan, planPrune } from '../series/prune.ts';
import { DEFAULT_RESULTS_FOLDER, parseAgeFlag, parseOutcomesFlag } from './flags/parsers.ts';
import { formatExamples, type HelpExample } from './output/help-text.ts';
import { print, printJson } from './output/print.ts';

interface PruneFlags {
  readonly olderThan: number;
  readonly outcome?: TrialOutcome[];
  readonly lastExamples?: boolean;
  readonly dryRun?: boolean;
  readonly store: string;
  readonly json?: boolean;
}

interface PruneResult extends PrunePlan {
  readonly dryRun: boolean;
  readonly bytesBefore: number;
  readonly bytesAfter: number;
}

const EXAMPLES: readonly HelpExample[] = [
  { command: 'ordeal prune --older-than 30d --dry-run', explanation: 'List what would be deleted' },
  { command: 'ordeal prune --older-than 7d --outcome pass', explanation: 'Delete only trials that passed' },
];

const HELP_NOTES = `
A trial is deleted with its report and its nodes' files. Running trials, the last example of each failure and the
records of nightly runs are kept.`;

export function createPruneCommand(setExitCode: (exitCode: number) => void): Command {
  return new Command('prune')
    .description('delete old trials from the results folder and free their disk space')
    .requiredOption(
      '--older-than <age>',
      'delete trials that started at least this long ago, such as 30d or 12h',
      parseAgeFlag,
    )
    .option('--outcome <names>', 'delete only trials with these outcomes', parseOutcomesFlag)
    .option('--last-examples', 'also delete the last example of a failure')
    .option('--dry-run', 'list the trials and delete nothing')
    .option('--store <dir>', 'the results folder', DEFAULT_RESULTS_FOLDER)
    .option('--json', 'print one JSON object')
    .addHelpText('after', formatExamples(EXAMPLES))
    .addHelpText('after', HELP_NOTES)
    .action(async (flags: PruneFlags) => {
      const refillReserve = borrowReserve(flags.store);
      const result = await pruneTrials(flags).finally(refillReserve);
      if (flags.json) printJson(result);
      else print(formatPruneResult(result));
      setExitCode(0);
    });
}

async function pruneTrials({
  store: directory,
  olderThan,
  outcome,
  lastExamples,
  dryRun = false,
}: PruneFlags): Promise<PruneResult> {
  // Open read-only first, so that a missing database is an error instead of being created.
  openResultsDatabase(directory, 'read').close();
  using database = openResultsDatabase(directory, dryRun ? 'read' : 'write');
  const running = database.listAges().flatMap(({ id, state }) => (state === 'running' ? id : []));
  const measureBytes = async () =>
    Object.values(await measureResultsFolder(directory, running)).reduce((sum, bytes) => sum + bytes);
  const bytesBefore = await measureBytes();
  const plan = planPrune(database, { olderThanMs: olderThan, outcomes: outcome, lastExamples }, Date.now());
  if (dryRun) return { dryRun, ...plan, bytesBefore, bytesAfter: bytesBefore };
  discardTrials(
    database,
    plan.deleted.map(({ trial }) => trial),
  );
  return { dryRun, ...plan, bytesBefore, bytesAfter: await measureBytes() };
}

function formatPruneResult({ dryRun, deleted, kept, bytesBefore, bytesAfter }: PruneResult): string {
  const trials = pluralize(deleted.length, 'trial');
  const lines = dryRun
    ? [
        `would delete ${trials}; the results folder takes ${formatMegabytes(bytesBefore)}`,
        ...deleted.map(({ trial, outcome }) => `  ${(outcome ?? 'unfinished').padEnd(10)} ${trial}`),
      ]
    : [
        `deleted ${trials}; the results folder went from ${formatMegabytes(bytesBefore)} to ${formatMegabytes(bytesAfter)}`,
      ];
  for (const { trial, why, failure } of kept)
    lines.push(`kept ${trial}: ${why === 'running' ? 'it is running' : `the last example of “${failure}”`}`);
  if (kept.some(({ why }) => why === 'last-example')) lines.push('--last-examples deletes last examples too');
  return `${lines.map(escapeToOneLine).join('\n')}\n`;
}

const formatMegabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(1)} MB`;
