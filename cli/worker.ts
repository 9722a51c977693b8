/** `ordeal worker`: does the work that `hunt --queue` and `nightly --queue` hand out. */

import { Command, Option } from 'commander';
import { escapeToOneLine } from '../runtime/escape-invisible.ts';
import type { OptionOverrides } from '../trial/project/project.ts';
import { FILE_ROLES } from '../trial/spec/definitions.ts';
import { parseSettingFlag } from '../trial/spec/flag-values.ts';
import { onEnding } from './ending.ts';
import { type AllowFlags, allowedByRole, allowOption } from './flags/allow.ts';
import { withRenamed } from './flags/deprecated.ts';
import { threadsFlag } from './flags/parsers.ts';
import { configOption } from './flags/project.ts';
import { say } from './output/print.ts';

interface WorkerFlags extends AllowFlags {
  readonly config?: string;
  readonly allowSet?: OptionOverrides;
  readonly queue: string;
  readonly threads?: number;
}

const EXAMPLES = `
Examples:
  ordeal worker --queue redis://queue:6379                    on each machine, in a copy of the project
  ordeal hunt --queue redis://queue:6379 --seeds 1000000      on one machine

A worker runs only the files that its own configuration or flags name. If \`ordeal nightly\` was
given --system, --node or --workload, allow exactly those. A worker works until it is stopped, and then
gives its unfinished jobs back. The password of Redis is read from ORDEAL_QUEUE_PASSWORD.`;

export function workerCommand(finished: (exitCode: number) => void): Command {
  const command = new Command('worker')
    .description('run trials for hunts and nights that other machines put on a queue')
    .requiredOption('--queue <url>', 'the Redis server of the queue: redis://host:port, or rediss:// for TLS')
    .addOption(configOption());
  for (const role of FILE_ROLES) withRenamed(command, allowOption(role, 'jobs'), `--${role}`);
  const texts = new Option(
    '--allow-set <name=value>',
    "a text that jobs may give one of the system's options; repeatable",
  );
  return withRenamed(command, texts.argParser(parseSettingFlag), '--set')
    .option(
      '--threads <n>',
      'the most trials of a hunt to run at once (default: all that the machine carries)',
      threadsFlag,
    )
    .addHelpText('after', EXAMPLES)
    .action(async (flags: WorkerFlags) => {
      // Loaded here, so that the list of commands does not wait for BullMQ.
      const { runProjectWorker } = await import('../series/queue/assignments.ts');
      const interrupt = new AbortController();
      const stopListening = onEnding(() => interrupt.abort());
      const tell = (text: string): void => say(`${escapeToOneLine(text)}\n`);
      await runProjectWorker(
        { ...flags, ...allowedByRole(flags), set: flags.allowSet },
        { url: flags.queue, signal: interrupt.signal, notify: tell },
      ).finally(stopListening);
      finished(0);
    });
}
