/** `ordeal merge`: combine the shards of a nightly run. */

import { Command, InvalidArgumentError } from 'commander';
import { DEFAULT_LOOKBACK_RUNS } from '../history/store/nightly-run.ts';
import { openNightlyRunLog } from '../history/store/nightly-run-log.ts';
import { DEFAULT_OUT } from '../reports/nightly/default-out.ts';
import { nightlyExitCodeOf } from '../reports/nightly/outcome.ts';
import { carryUnreplayedFailures } from '../series/nightly/failures/open-failures.ts';
import { copyShardFiles, importViolations, mergeShards, readShards } from '../series/nightly/merge.ts';
import { startPublisher } from '../series/nightly/publisher.ts';
import { InputError } from '../trial/input-error.ts';
import { isWithinOutput } from '../trial/write-file.ts';
import { createVerboseOption, DEFAULT_RESULTS_FOLDER } from './flags/parsers.ts';
import { readUtcDate } from './nightly/command.ts';
import { createRequireEarlierOption, type EarlierRunsFlags, requireEarlierRuns } from './nightly/earlier-runs.ts';
import { printNightlyRun, withOutputDirectory } from './nightly/output.ts';
import { formatExamples, type HelpExample } from './output/help-text.ts';

interface MergeFlags extends EarlierRunsFlags {
  readonly out: string;
  readonly shards?: number;
  readonly json?: boolean;
  readonly verbose?: boolean;
}

const EXAMPLES: readonly HelpExample[] = [
  { command: 'ordeal merge shards/*', explanation: 'Merge the --out directories of all machines, copied into shards/' },
  {
    command: 'ordeal merge a b c --out merged',
    explanation: 'Write one index.html, junit.xml, summary.md and result.json to merged/',
  },
];

const HELP_NOTES = `
Shards must have the same date, plan and commit. A missing, damaged or killed shard makes the nightly run broken, but
the others are still merged.`;

export function createMergeCommand(setExitCode: (exitCode: number) => void): Command {
  return new Command('merge')
    .description('join the shards of a nightly run: one index, one summary, one exit code')
    .argument('<dir...>', 'directories that `ordeal nightly --shard` wrote')
    .option('--out <dir>', 'directory for the merged pages and files', DEFAULT_OUT)
    .option('--store <dir>', 'the results folder, which records earlier nightly runs', DEFAULT_RESULTS_FOLDER)
    .addOption(createRequireEarlierOption())
    .option(
      '--shards <n>',
      'expected number of shards; reports a broken nightly run even if all are missing',
      parseShardCountFlag,
    )
    .option('--json', 'print the result as one JSON object')
    .addOption(createVerboseOption())
    .addHelpText('after', formatExamples(EXAMPLES))
    .addHelpText('after', HELP_NOTES)
    .action(async (directories: string[], flags: MergeFlags) => {
      const inside = directories.find((directory) => isWithinOutput(flags.out, directory));
      if (inside !== undefined)
        throw new InputError(
          `--out ${flags.out} holds ${inside}, one of the directories to be joined: give another one`,
        );
      setExitCode(await withOutputDirectory(flags.out, () => runMerge(directories, flags)));
    });
}

function runMerge(directories: readonly string[], flags: MergeFlags): number {
  requireEarlierRuns(flags);
  const shards = readShards(directories, flags.shards ?? null);
  using runLog = openNightlyRunLog(flags.store, 'write');
  const merged = mergeShards(shards, (date) => runLog.claimId(date), readUtcDate());
  copyShardFiles(shards, flags.out);
  const earlierRuns = runLog.list();
  const nightlyRun = carryUnreplayedFailures(importViolations(merged, flags), earlierRuns, flags);
  const page = startPublisher({
    out: flags.out,
    earlier: earlierRuns,
    lookbackRuns: DEFAULT_LOOKBACK_RUNS,
    runLog,
  }).finish(nightlyRun);
  printNightlyRun(page, flags);
  return nightlyExitCodeOf(nightlyRun);
}

function parseShardCountFlag(text: string): number {
  const count = /^\d{1,4}$/.test(text) ? Number(text) : 0;
  if (count < 1 || count > 1000) throw new InvalidArgumentError(`"${text}" is not a number of shards from 1 to 1000.`);
  return count;
}
