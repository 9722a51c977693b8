/** `ordeal logs`: print what the nodes logged, with the faults and operations, in order of time. */

import { once } from 'node:events';
import { Command, InvalidArgumentError, Option } from 'commander';
import { openBundle } from '../history/bundle/bundle.ts';
import { IO_EVENT_KINDS } from '../history/io-events.ts';
import { openResultsDatabase } from '../history/store/results-database.ts';
import { ENTRY_KINDS, type EntryKind } from '../reports/log/entries.ts';
import { describeUnknownName, InputError } from '../trial/input-error.ts';
import { DEFAULT_ENTRY_KINDS, type LogQuery, readTrialLog, type TrialLog } from '../trial/log/read.ts';
import { parseDurationFlag, parseListFlag } from '../trial/spec/flag-values.ts';
import { DEFAULT_RESULTS_FOLDER } from './flags/parsers.ts';
import { formatExamples, type HelpExample } from './output/help-text.ts';
import { printProblem } from './output/print.ts';
import { findBundle } from './trial-argument.ts';

interface LogsFlags {
  readonly store: string;
  readonly on?: readonly string[];
  readonly node?: readonly string[];
  readonly key?: readonly string[];
  readonly from?: number;
  readonly to?: number;
  readonly kind?: readonly EntryKind[];
  readonly messages?: boolean;
  readonly events?: boolean;
  readonly stacks?: boolean;
  readonly text?: string;
  readonly verbose?: boolean;
  readonly json?: boolean;
}

const EXAMPLES: readonly HelpExample[] = [
  { command: 'ordeal logs latest --key k31', explanation: 'Show what happened to one key' },
  { command: 'ordeal logs latest --on n2 --kind log', explanation: 'Show only what node n2 logged' },
  {
    command: 'ordeal logs failure.ordeal --from 4s --to 4.5s --messages',
    explanation: 'Show half a second of a bundle, with the messages between nodes',
  },
  { command: 'ordeal logs latest --events --text 7310014', explanation: 'Follow a value through simulated servers' },
];

export function createLogsCommand(setExitCode: (exitCode: number) => void): Command {
  // Users will guess --node, so it is a hidden alias of --on. In other commands it names a program.
  const nodeAlias = new Option('--node <nodes>').argParser(parseListFlag).conflicts('on').hideHelp();
  return new Command('logs')
    .description("print the nodes' logs of a trial, merged with its faults and operations in order of time")
    .argument('<trial>', 'name of a trial, a unique part of it, "latest", or a bundle')
    .option('--on <nodes>', 'only what happened on these nodes, and the faults', parseListFlag)
    .addOption(nodeAlias)
    .option('--key <key>', 'only operations and lines that name these keys, and the faults between them', parseListFlag)
    .option('--text <text>', 'only lines that contain this text, and events whose bytes do')
    .option('--from <time>', 'begin at this time of the trial, such as 4.2s', parseTimeFlag)
    .option('--to <time>', 'end at this time', parseTimeFlag)
    .option('--kind <kinds>', `only these kinds of line: ${ENTRY_KINDS.join(', ')}`, parseKindsFlag)
    .option('--messages', 'add the recorded messages between nodes')
    .option('--events', 'add the numbered sends, receives, storage calls and kills of simulated servers')
    .option('--stacks', 'print the events with their stacks in Go, C, C++ and Rust')
    .option('--verbose', 'print each line as the node wrote it; with --key, add all faults and node events')
    .option('--json', 'print each line as a JSON object, with all recorded bytes of an event')
    .option('--store <dir>', 'the results folder', DEFAULT_RESULTS_FOLDER)
    .addHelpText('after', formatExamples(EXAMPLES))
    .action(async (reference: string, flags: LogsFlags) => {
      const query = buildLogQuery(flags);
      const bundle = findBundle(reference);
      using database = bundle === null ? openResultsDatabase(flags.store, 'read') : openBundle(bundle);
      await printLog(readTrialLog(database, database.getTrial(bundle === null ? reference : 'latest'), query));
      setExitCode(0);
    });
}

async function printLog({ text, hint }: TrialLog): Promise<void> {
  let isEmpty = true;
  for (const chunk of text) {
    isEmpty = false;
    if (!process.stdout.write(chunk)) await once(process.stdout, 'drain');
  }
  if (isEmpty) printProblem('no line matches');
  if (hint !== null) printProblem(hint);
}

function buildLogQuery(flags: LogsFlags): LogQuery {
  const { on = flags.node, key, from = -Infinity, to = Infinity, kind, text, stacks, json } = flags;
  if (from > to) throw new InputError('--from is later than --to');
  const kinds = [...(kind ?? DEFAULT_ENTRY_KINDS)];
  if (flags.messages) kinds.push('message');
  if (flags.events || (stacks && kind === undefined)) kinds.push(...IO_EVENT_KINDS);
  const isReadable = !flags.verbose && !json;
  const isKeyStory = isReadable && kind === undefined && text === undefined;
  // The output rounds times to microseconds, so widen the range by half of one.
  const range = { fromNs: from - 500, toNs: to + 500 };
  return { nodes: on, keys: key, ...range, kinds, text, showsStacks: stacks, isReadable, isKeyStory, asJson: json };
}

/** In nanoseconds. A bare number means seconds, so that a time can be copied from the output. */
function parseTimeFlag(text: string): number {
  return /^\d+(\.\d+)?s?$/.test(text) ? Math.round(Number.parseFloat(text) * 1e9) : parseDurationFlag(text) * 1e6;
}

function parseKindsFlag(text: string, previous?: readonly EntryKind[]): EntryKind[] {
  return parseListFlag(text, previous).map((name) => {
    const kind = ENTRY_KINDS.find((candidate) => candidate === name);
    if (kind === undefined) throw new InvalidArgumentError(`${describeUnknownName('kind', name, ENTRY_KINDS)}.`);
    return kind;
  });
}
