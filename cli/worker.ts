/** `ordeal worker`: does the work that `hunt --queue` and `nightly --queue` hand out. */

import { Command } from 'commander';
import { oneLine } from '../runtime/visible.ts';
import type { ProjectFlags } from '../trial/project/project.ts';
import { settingFlag } from '../trial/spec/flag-values.ts';
import { onEnding } from './ending.ts';
import { threadsFlag } from './flags.ts';
import { say } from './print.ts';
import { configOption } from './project-flags.ts';

interface WorkerFlags extends ProjectFlags {
  readonly queue: string;
  readonly threads?: number;
}

const EXAMPLES = `
Examples:
  ordeal worker --queue redis://queue:6379                    on each machine, in a copy of the project
  ordeal hunt --queue redis://queue:6379 --seeds 1000000      on one machine

A worker runs only the files that its own configuration or flags name. It works until it is stopped, and then
gives its unfinished jobs back. The password of Redis is read from ORDEAL_QUEUE_PASSWORD.`;

export function workerCommand(finished: (exitCode: number) => void): Command {
  return new Command('worker')
    .description('run trials for hunts and nights that other machines put on a queue')
    .requiredOption('--queue <url>', 'the Redis server of the queue: redis://host:port, or rediss:// for TLS')
    .addOption(configOption())
    .option('--system <file>', "a system file that jobs may use, besides the configuration's")
    .option('--node <program>', 'the same for a Maelstrom node')
    .option('--workload <file>', 'the same for a workload file')
    .option('--model <file>', 'the same for a model file')
    .option('--set <name=value>', 'the same for the text of an option; repeatable', settingFlag)
    .option(
      '--threads <n>',
      'the most trials of a hunt to run at once (default: all that the machine carries)',
      threadsFlag,
    )
    .addHelpText('after', EXAMPLES)
    .action(async (flags: WorkerFlags) => {
      // Loaded here, so that the list of commands does not wait for BullMQ.
      const { workForQueue } = await import('../series/queue/assignments.ts');
      const interrupt = new AbortController();
      const stopListening = onEnding(() => interrupt.abort());
      const tell = (text: string): void => say(`${oneLine(text)}\n`);
      await workForQueue(flags, { url: flags.queue, signal: interrupt.signal, tell }).finally(stopListening);
      finished(0);
    });
}
