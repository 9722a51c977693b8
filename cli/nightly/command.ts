/** `ordeal nightly`: what CI runs every night. */

import { Command, InvalidArgumentError, Option } from 'commander';
import { openNightlyRunLog } from '../../history/store/nightly-run-log.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { DEFAULT_OUT } from '../../reports/nightly/commit-range.ts';
import { NO_HUNT_REASONS } from '../../reports/nightly/gaps.ts';
import { nightlyExitCodeOf } from '../../reports/nightly/outcome.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { recallFailures } from '../../series/nightly/failures/memory.ts';
import { loadNightlyInputs } from '../../series/nightly/load-inputs.ts';
import { prepareOutputDirectory } from '../../series/nightly/out-directory.ts';
import { planNightlyRun, type Shard, selectShard } from '../../series/nightly/plan.ts';
import { startPublisher } from '../../series/nightly/publisher.ts';
import { deleteOldPasses } from '../../series/nightly/retention.ts';
import { executeNightlyRun } from '../../series/nightly/run.ts';
import type { QueuedNightlyRun } from '../../series/queue/nightly/sender.ts';
import type { Config } from '../../trial/project/config.ts';
import { withoutUndefined } from '../../trial/project/project.ts';
import { parseDurationFlag, parseListFlag } from '../../trial/spec/flag-values.ts';
import { requireHostSupport } from '../../trial/spec/possible-faults.ts';
import { onEnding } from '../ending.ts';
import { DEFAULT_STORE } from '../flags/parsers.ts';
import { configOption } from '../flags/project.ts';
import { runInNetwork } from '../network.ts';
import { formatExamples, type HelpExample } from '../output/help-text.ts';
import { complain, print, printJson, say as sayAloud } from '../output/print.ts';
import { describePlan, report, withSummary } from './output.ts';

interface NightlyFlags {
  readonly system?: string;
  readonly node?: string;
  readonly workload?: string;
  readonly config?: string;
  readonly budget?: number;
  readonly out: string;
  readonly store: string;
  readonly seedOf?: string;
  readonly queue?: string;
  readonly shard?: Shard;
  readonly bug?: string[];
  readonly dryRun?: boolean;
  readonly json?: boolean;
  readonly quiet?: boolean;
}

const PROGRESS_EVERY_MS = 5000;

const EXAMPLES: readonly HelpExample[] = [
  { command: 'ordeal nightly', explanation: 'Run regressions, canaries, trials and a hunt, in 30 minutes' },
  {
    command: 'ordeal nightly --budget 10m --out results',
    explanation: 'Finish in 10 minutes, and write the pages to results/',
  },
  { command: 'ordeal nightly --seed-of 2026-11-20 --dry-run', explanation: 'Print the plan for that date' },
  {
    command: 'ordeal nightly --budget 8h --shard 3/16',
    explanation: 'Run the third of 16 shards, to be joined by ordeal merge',
  },
  { command: 'ordeal nightly --bug no-dedupe', explanation: 'Check that a planted bug fails the run' },
];

const HELP_NOTES = `
The --out directory gets index.html, junit.xml, summary.md, result.json, the reports of the trials and a bundle of each
failure. They are updated throughout the run, so they exist even if it is interrupted. The exit code is the worst of all
trials: violation (1), then broken (4), unknown (2), vacuous (3), pass (0); 130 if it was interrupted. A planted bug
that is not caught makes the nightly run broken.`;

export function nightlyCommand(finished: (exitCode: number) => void): Command {
  return new Command('nightly')
    .description('the CI job: regressions, canaries, a matrix of trials, and hunting within a budget')
    .addOption(configOption())
    .option(
      '--budget <duration>',
      'wall time of the whole nightly run, all shards together (default: 30m)',
      parseDurationFlag,
    )
    .option('--out <dir>', "directory for the nightly run's pages and files", DEFAULT_OUT)
    .option('--system <name>', "the system to test in place of the configuration's: a name or a file")
    .option('--node <program>', "the Maelstrom node to test in place of the configuration's system")
    .option('--workload <name>', "what its clients do in place of the configuration's workloads: a name or a file")
    .option('--store <dir>', 'the results folder, which records earlier nightly runs', DEFAULT_STORE)
    .option('--seed-of <date>', 'use the plan of this date, such as 2026-11-20 (default: today, UTC)', dateFlag)
    .option('--shard <i/n>', 'the i-th of n parts of the plan, for n machines', shardFlag)
    .addOption(
      new Option(
        '--queue <url>',
        'hand the work to `ordeal worker` on other machines, through this Redis server',
      ).conflicts('shard'),
    )
    .option(
      '--bug <names>',
      'plant bugs in every trial, to check that the run fails; it is left out of trends',
      parseListFlag,
    )
    .option('--dry-run', 'print the plan and exit')
    .option('--json', 'print the result as one JSON object')
    .option('--quiet', 'no progress on standard error')
    .addHelpText('after', formatExamples(EXAMPLES))
    .addHelpText('after', HELP_NOTES)
    .action(async (flags: NightlyFlags) => {
      const run = (onPrepared?: () => void): Promise<number> => nightly(flags, onPrepared);
      finished(await (flags.dryRun ? run() : withSummary(flags.out, run)));
    });
}

async function nightly(flags: NightlyFlags, onPrepared?: () => void): Promise<number> {
  const { file, config, regressions, notes } = await loadNightlyInputs(flags);
  const exitCode = await runInNetwork(config.network, flags.queue);
  if (exitCode !== null) return exitCode;
  for (const note of notes) complain(note);
  const date = flags.seedOf ?? today();
  const whole = planNightlyRun(config, { date, bugs: flags.bug ?? [], regressions, shards: flags.shard?.count });
  const hasHunt = whole.items.some(({ kind }) => kind === 'hunt');
  const noHunt = hasHunt ? undefined : config.hunt.share === 0 ? 'off' : 'no-time';
  if (noHunt === 'no-time') complain(NO_HUNT_REASONS[noHunt]);
  const shard = flags.shard ?? null;
  const plan = shard === null ? whole : selectShard(whole, shard);
  if (flags.dryRun) {
    if (flags.json) printJson(plan);
    else print(describePlan(plan, shard));
    return 0;
  }
  for (const item of plan.items) if (item.kind === 'trial') requireHostSupport(item.spec);
  prepareOutputDirectory(flags.out);
  onPrepared?.();
  const say = (text: string): void => {
    if (!flags.quiet) sayAloud(text);
  };
  say(describePlan(plan, shard));

  const memory = openNightlyRunLog(flags.store, 'write');
  const interrupt = new AbortController();
  const onSignal = (): void => {
    say('interrupted: judging the results so far; interrupt again to exit immediately\n');
    interrupt.abort();
  };
  const stopListening = onEnding(onSignal);
  let queued: QueuedNightlyRun | undefined;
  let isFinished = false;
  try {
    if (flags.queue !== undefined) {
      const { queueNightlyRun } = await import('../../series/queue/nightly/sender.ts');
      queued = await queueNightlyRun(plan, { url: flags.queue, notify: complain }, (text) =>
        say(`          queue: ${text}\n`),
      );
    }
    const earlier = memory.list();
    const { nights } = config.memory;
    const publisher = startPublisher({ out: flags.out, earlier, nights, memory: shard === null ? memory : null });
    const told = new Set<string>();
    let lastProgress = 0;
    const night = await executeNightlyRun(plan, {
      id: memory.freshId(plan.date),
      remote: queued,
      shard,
      noHunt,
      config: file,
      own: withoutUndefined({ system: flags.system, node: flags.node, workload: flags.workload }),
      memory: recallFailures(whole, { config, earlier, shard, today: today() }),
      places: { store: flags.store, out: flags.out },
      signal: interrupt.signal,
      onChange: (state) => {
        publisher.update(state);
        for (const item of state.items) {
          if (item.state !== 'done' || told.has(item.id)) continue;
          told.add(item.id);
          say(
            `${(item.outcome ?? '').padEnd(9)} ${item.id}${item.outcome === 'pass' ? '' : `: ${escapeToOneLine(item.sentence)}`}\n`,
          );
        }
      },
      onProgress: (item, text) => {
        if (Date.now() - lastProgress < PROGRESS_EVERY_MS) return;
        lastProgress = Date.now();
        say(`          ${item.id}: ${text}\n`);
      },
    });
    const page = publisher.finish(night);
    if (shard === null) forget(flags.store, config, [...earlier, night]);
    report(page, flags);
    isFinished = !night.interrupted;
    return nightlyExitCodeOf(night);
  } finally {
    await queued?.close(isFinished);
    stopListening();
    memory.close();
  }
}

function forget(directory: string, config: Config, nights: Parameters<typeof deleteOldPasses>[1]): void {
  const store = openResultsDatabase(directory, 'write');
  try {
    deleteOldPasses(store, nights, config.memory.keepTrials);
  } finally {
    store.close();
  }
}

/** The only place where planning reads the clock: the plan depends on the date, not the time. */
export function today(): string {
  return new Date().toISOString().slice(0, 10);
}

function dateFlag(text: string): string {
  const date = /^\d{4}-\d{2}-\d{2}$/.test(text) ? new Date(`${text}T00:00:00Z`) : null;
  if (date === null || Number.isNaN(date.getTime()) || date.toISOString().slice(0, 10) !== text)
    throw new InvalidArgumentError(`"${text}" is not a date; write for example 2026-11-20.`);
  return text;
}

function shardFlag(text: string): Shard {
  const [, index, count] = /^(\d{1,4})\/(\d{1,4})$/.exec(text) ?? [];
  const shard = { index: Number(index), count: Number(count) };
  if (!(shard.index >= 1 && shard.index <= shard.count && shard.count <= 1000))
    throw new InvalidArgumentError(`"${text}" is not a shard; write i/n with i from 1 to n, for example 3/16.`);
  return shard;
}
