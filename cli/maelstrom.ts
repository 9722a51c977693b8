/** `ordeal maelstrom test`: Maelstrom's command line, with its defaults. */

import { existsSync } from 'node:fs';
import { Command, Option } from 'commander';
import { quoteForPosixShell } from '../runtime/shell-quoting.ts';
import { LATENCY_DISTRIBUTIONS } from '../systems/maelstrom/options.ts';
import { TOPOLOGIES } from '../systems/maelstrom/topology.ts';
import { loadTarget } from '../trial/project/project.ts';
import { parseIntegerFlag, parseListFlag, parseNumberFlag } from '../trial/spec/flag-values.ts';
import { buildMaelstromSpec, MAELSTROM_WORKLOADS, type MaelstromTest } from '../trial/spec/maelstrom-test.ts';
import { freshSeed } from '../trial/spec/spec.ts';
import { nameInProject } from '../trial/spec/user-files.ts';
import { WORLD_NAMES } from '../world/name.ts';
import { addOutputFlags, type OutputFlags, parsePositiveFlag } from './flags/parsers.ts';
import { formatExamples, type HelpExample } from './output/help-text.ts';
import { runAndPrint } from './run/command.ts';

interface TestFlags extends MaelstromTest, OutputFlags {
  readonly bin: string;
  readonly node?: readonly string[];
  readonly testCount: number;
  readonly seed?: number;
}

/** The heading of the flags that mean what they mean in Maelstrom, even where other commands differ. */
export const MAELSTROM_OPTIONS_HEADING = "Maelstrom's options:";

const EXAMPLES: readonly HelpExample[] = [
  {
    command: 'ordeal maelstrom test -w echo --bin ./node.py --node-count 1 --time-limit 10',
    explanation: 'Test a single echo node',
  },
  {
    command: 'ordeal maelstrom test -w broadcast --bin ./node --node-count 25 --time-limit 20 --rate 100 --latency 100',
    explanation: 'Test broadcast among 25 nodes on a slow network',
  },
  {
    command:
      'ordeal maelstrom test -w lin-kv --bin ./raft.rb --node-count 3 --concurrency 4n --rate 30 --nemesis partition',
    explanation: 'Test a linearizable key-value store under partitions',
  },
];

export function createMaelstromCommand(setExitCode: (exitCode: number) => void): Command {
  const createChoiceOption = (flags: string, text: string, names: readonly string[], defaultName: string): Option =>
    new Option(flags, text).choices(names).default(defaultName);
  const test = new Command('test')
    .description("run a trial from Maelstrom's command line, with its workloads and defaults")
    .argument('[arguments...]', 'passed to each node; put -- before them')
    .optionsGroup(MAELSTROM_OPTIONS_HEADING)
    .requiredOption('--bin <file>', 'the program of a node')
    .addOption(createChoiceOption('-w, --workload <name>', 'what clients do', MAELSTROM_WORKLOADS, 'lin-kv'))
    .option('--node-count <n>', 'how many nodes, named from n0 (default: n1 to n5)', parsePositiveFlag)
    .option('--nodes <names>', 'the nodes by name: n1,n2,n3', parseListFlag)
    .option('-n, --node <name>', 'one node by name; repeatable', parseListFlag)
    .option('--concurrency <n>', 'how many clients; 2n means two for each node', '1n')
    .option('--rate <n>', 'requests per second; 0: none', parseNumberFlag, 5)
    .option('--time-limit <seconds>', 'how long clients and faults run', parseNumberFlag, 60)
    .option('--latency <ms>', 'mean delay of messages between nodes and services', parseIntegerFlag, 0)
    .addOption(
      createChoiceOption(
        '--latency-dist <name>',
        'how the delay varies',
        Object.keys(LATENCY_DISTRIBUTIONS),
        'constant',
      ),
    )
    .addOption(
      createChoiceOption(
        '--topology <name>',
        'the neighbours suggested for broadcast',
        Object.keys(TOPOLOGIES),
        'grid',
      ),
    )
    .option(
      '--nemesis <faults>',
      'partition, kill, pause, or other faults of ordeal run (default: none)',
      parseListFlag,
    )
    .option('--nemesis-interval <seconds>', 'mean time until a fault begins or ends', parseNumberFlag, 10)
    .option('--availability <share>', 'operations that must succeed: total, or a number from 0 to 1')
    .option('--consistency-models <levels>', 'isolation levels that transactions must keep', 'strict-serializable')
    .option('--key-count <n>', 'keys in use at the same time', parsePositiveFlag)
    .option('--max-txn-length <n>', 'steps in a transaction', parsePositiveFlag, 4)
    .option(
      '--max-writes-per-key <n>',
      'about how many writes a key gets in transactions and kafka',
      parsePositiveFlag,
      16,
    )
    .option('--test-count <n>', 'how many trials; stops at the first that does not pass', parsePositiveFlag, 1)
    .option('--log-stderr', "print the nodes' standard error")
    .option('--log-net-send', 'print each message as it is sent')
    .option('--log-net-recv', 'print each message as it is received')
    .optionsGroup('Options:')
    .addOption(
      createChoiceOption(
        '--world <kind>',
        'the simulator runs in virtual time, and is deterministic',
        WORLD_NAMES,
        'processes',
      ),
    )
    .option('--seed <n>', 'random seed of the first trial (default: a new one, which is printed)', parseIntegerFlag);
  addOutputFlags(test, 'one JSON object per trial')
    .addHelpText('after', formatExamples(EXAMPLES))
    .action(async (nodeArgs: string[], flags: TestFlags) => setExitCode(await runTests(nodeArgs, flags)));
  return new Command('maelstrom')
    .description("test a Maelstrom node with Maelstrom's own command line")
    .addCommand(test);
}

async function runTests(nodeArgs: readonly string[], flags: TestFlags): Promise<number> {
  const node = nameInProject(
    'node',
    [existsSync(flags.bin) ? quoteForPosixShell(flags.bin) : flags.bin, ...nodeArgs.map(quoteForPosixShell)].join(' '),
    '.',
  );
  const definitions = await loadTarget({ system: 'maelstrom', node });
  const test = { ...flags, ...(flags.node && { nodes: [...(flags.nodes ?? []), ...flags.node] }) };
  const { seed = freshSeed(), testCount } = flags;
  const specs = Array.from({ length: testCount }, (_, index) =>
    buildMaelstromSpec(test, node, seed + index, definitions),
  );
  return runAndPrint(specs, flags);
}
