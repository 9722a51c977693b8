/** `ordeal serve`: the service and its pages. */

import { Command, InvalidArgumentError, Option } from 'commander';
import type { TrialOutcome } from '../history/trial-records.ts';
import type { PruneRule } from '../series/prune.ts';
import type { Offer } from '../service/offers.ts';
import { DEFAULT_SERVICE_LIMITS } from '../service/options.ts';
import { DEFAULT_SYSTEM } from '../systems/registry.ts';
import { InputError } from '../trial/input-error.ts';
import { judgeNamesOf } from '../trial/project/judges.ts';
import { needsNamespaces } from '../trial/project/network.ts';
import {
  loadTarget,
  normalizeFileNames,
  openProject,
  resolveEntry,
  specFieldsOf,
  type TestTarget,
  targetsOf,
} from '../trial/project/project.ts';
import { parseIntegerFlag, parseListFlag } from '../trial/spec/flag-values.ts';
import { withFile } from '../trial/spec/user-files.ts';
import { onEnding } from './ending.ts';
import { type AllowFlags, allowedByRole, allowOption } from './flags/allow.ts';
import { withRenamed } from './flags/deprecated.ts';
import { ageFlag, DEFAULT_STORE, outcomesFlag, threadsFlag } from './flags/parsers.ts';
import { configOption } from './flags/project.ts';
import { formatExamples, type HelpExample } from './output/help-text.ts';
import { complain, print, say } from './output/print.ts';

interface ServeFlags extends AllowFlags<string[]> {
  readonly config?: string;
  readonly store: string;
  readonly host: string;
  readonly port: number;
  readonly allowHost?: string[];
  readonly threads: number;
  readonly publicBadge?: boolean;
  readonly pruneOlderThan?: number;
  readonly pruneOutcome?: TrialOutcome[];
  readonly pruneLastExamples?: boolean;
}

const DEFAULT_PORT = 7070;
const THREADS_MAX = 16;

const EXAMPLES: readonly HelpExample[] = [
  { command: 'ordeal serve', explanation: 'Serve the results folder to this machine only' },
  {
    command: 'ORDEAL_TOKEN="$MY_SECRET" ordeal serve --host 0.0.0.0',
    explanation: 'Serve other machines too, with the token in your variable MY_SECRET',
  },
];

const HELP_NOTES = `
Without a token in the environment variable ORDEAL_TOKEN, the service listens on loopback only. SIGTERM or Ctrl-C stops
it: running trials end early with partial results, and waiting jobs stay queued.`;

export function serveCommand(finished: (exitCode: number) => void): Command {
  const command = new Command('serve')
    .description('serve pages and an API over the results folder: start, watch, judge and compare trials')
    .addOption(configOption())
    .option('--store <dir>', 'the results folder', DEFAULT_STORE)
    .option('--host <address>', 'address to listen on; anything but loopback requires a token', '127.0.0.1')
    .option('--port <n>', 'port to listen on; 0: any free one', portFlag, DEFAULT_PORT)
    .option('--allow-host <names>', 'additional host names to accept in requests', parseListFlag)
    .option(
      '--public-badge',
      'serve /api/v1/badge.svg (and nothing else) without the token, so that a README can embed it',
    );
  for (const role of ['system', 'workload', 'model'] as const)
    withRenamed(command, allowOption(role, 'requests', '; repeatable').argParser(parseListFlag), `--${role}`);
  withRenamed(command, allowOption('node', 'requests'), '--node');
  const atOnce = new Option('--threads <n>', `the most trials to run at once, up to ${THREADS_MAX}`)
    .argParser(threadsFlag)
    .default(DEFAULT_SERVICE_LIMITS.trialsAtOnce);
  return withRenamed(command, atOnce, '--trials', (old) => old.argParser(parseIntegerFlag))
    .option(
      '--prune-older-than <age>',
      'delete trials of this age, such as 30d, as `ordeal prune` does; checked every hour',
      ageFlag,
    )
    .option('--prune-outcome <names>', 'delete only trials with these outcomes', outcomesFlag)
    .option('--prune-last-examples', 'also delete the last example of a failure')
    .addHelpText('after', formatExamples(EXAMPLES))
    .addHelpText('after', HELP_NOTES)
    .action(async (flags: ServeFlags) => {
      const { store, host, port, allowHost, threads, publicBadge } = flags;
      const prune = pruneRuleOf(flags);
      const token = process.env.ORDEAL_TOKEN ?? '';
      const stopped = new Promise<void>((resolve) => {
        onEnding(resolve);
      });
      const offered = await loadOffers(flags);
      const { startService } = await import('../service/start.ts');
      const service = await startService({
        store,
        ...offered,
        host,
        port,
        token: token === '' ? null : token,
        hostNames: allowHost ?? [],
        publicBadge: publicBadge === true,
        prune,
        limits: { ...DEFAULT_SERVICE_LIMITS, trialsAtOnce: Math.max(1, Math.min(THREADS_MAX, threads)) },
      });
      print(`${service.url}\n`);
      if (service.readOnly) complain(`${store} is read-only: you can view trials, but not start them`);
      await stopped;
      say('stopping: waiting for running jobs to end\n');
      await service.stop();
      finished(0);
    });
}

function pruneRuleOf({ pruneOlderThan, pruneOutcome, pruneLastExamples }: ServeFlags): PruneRule | undefined {
  if (pruneOlderThan !== undefined)
    return { olderThanMs: pruneOlderThan, outcomes: pruneOutcome, lastExamples: pruneLastExamples };
  if ((pruneOutcome ?? pruneLastExamples) !== undefined)
    throw new InputError(
      '--prune-outcome and --prune-last-examples need an age: add for example --prune-older-than 30d',
    );
  return undefined;
}

/** Loads the files that flags and the configuration name. Requests name the files of flags as they were typed. */
async function loadOffers(flags: ServeFlags) {
  const { config } = openProject(flags.config);
  const { node, ...files } = allowedByRole(flags);
  const configured = targetsOf(config).map((entry) => resolveEntry(config, entry).target);
  const targets: TestTarget[] = [...configured, ...(node === undefined ? [] : [normalizeFileNames({ node }, '.')])];
  const project = judgeNamesOf(config);
  let definitions = await loadTarget(...targets, project);
  for (const role of ['system', 'workload', 'model'] as const)
    for (const name of files[role] ?? []) definitions = await withFile(definitions, role, name);
  const isOutOfReach = (target: TestTarget): boolean =>
    (config.network === 'namespaces' && configured.includes(target)) ||
    needsNamespaces(specFieldsOf({ ...target, definitions }));
  const unfit = targets.find(isOutOfReach);
  if (unfit !== undefined)
    complain(`${unfit.system} needs namespaces, in which the service cannot start trials: use \`ordeal run\``);
  const offers = targets.map((target): Offer => ({ system: DEFAULT_SYSTEM, ...specFieldsOf(target) }));
  return { offers, definitions, project };
}

function portFlag(text: string): number {
  const port = parseIntegerFlag(text);
  if (port > 65_535) throw new InvalidArgumentError(`"${text}" is not a port.`);
  return port;
}
