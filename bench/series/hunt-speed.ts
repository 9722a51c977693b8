/**
 * Measures the seeds and operations per minute of `ordeal hunt` on real processes, and how the processor time divides
 * between Ordeal and the store under test. Linux only.
 *
 *   node bench/series/hunt-speed.ts [--rounds 3] [--budget 90s] [--other CHECKOUT] [--store-program etcd] [-- FLAGS]
 *
 * FLAGS go to the hunt, and the default is `--system etcd`. With `--other`, each round also runs the Ordeal of that
 * checkout, on the same seeds. All time that is not seen in a process whose command line contains the store's program
 * counts as Ordeal's.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { listProcessTree, readOrEmpty } from '../../world/processes/supervisor/process-tree.ts';
import { COMMAND, scratchDirectory } from '../command.ts';

/** Fields of `ordeal hunt --json`. A vacuous trial put nothing to the test, and a spoiled one reached no verdict. */
interface HuntOutput {
  readonly outcome: string;
  readonly seeds: number;
  readonly ops: number;
  readonly ok?: number;
  readonly outcomes: { readonly vacuous: number };
  readonly vacuous: object;
  readonly untested?: readonly string[];
  readonly spoiled: readonly { readonly summary: string }[];
  readonly marks: { readonly 'machine overloaded'?: { readonly seeds: number } };
}

const { values, positionals } = parseArgs({
  options: {
    rounds: { type: 'string', default: '3' },
    budget: { type: 'string', default: '90s' },
    from: { type: 'string', default: '5000' },
    other: { type: 'string' },
    'store-program': { type: 'string', default: 'etcd --name' },
  },
  allowPositionals: true,
});
const SAMPLE_INTERVAL_MS = 150;
const TICKS_PER_SECOND = 100;
/**
 * Columns of /proc/PID/stat after the name: a process's own user and system time, and that of the children it has
 * waited for.
 */
const COLUMN = { own: 11, children: 13 };

function readCpuSeconds(pid: number | 'self', column: number): number | null {
  const [stat] = readOrEmpty(() => [readFileSync(`/proc/${pid}/stat`, 'latin1')]);
  const columns = stat?.slice(stat.lastIndexOf(')') + 2).split(' ');
  return columns === undefined ? null : (Number(columns[column]) + Number(columns[column + 1])) / TICKS_PER_SECOND;
}

function isStoreProcess(pid: number): boolean {
  const [commandLine = ''] = readOrEmpty(() => [readFileSync(`/proc/${pid}/cmdline`, 'latin1').replaceAll('\0', ' ')]);
  return commandLine.includes(values['store-program']) && !commandLine.includes('--json');
}

async function measureHunt(name: string, command: string, from: number): Promise<void> {
  const flags = positionals.length > 0 ? positionals : ['--system', 'etcd'];
  const args = [
    'hunt',
    '--world=processes',
    ...flags,
    '--budget',
    values.budget,
    '--seed',
    String(from),
    '--no-shrink',
    '--json',
    '--quiet',
  ];
  const began = performance.now();
  const spentBefore = readCpuSeconds('self', COLUMN.children) ?? 0;
  const child = spawn(process.execPath, [command, ...args, '--store', join(scratchDirectory, name.trim())], {
    stdio: ['ignore', 'pipe', 2],
  });
  const storeSecondsByPid = new Map<number, number>();
  const timer = setInterval(() => {
    for (const pid of listProcessTree(child.pid as number))
      if (storeSecondsByPid.has(pid) || isStoreProcess(pid))
        storeSecondsByPid.set(pid, readCpuSeconds(pid, COLUMN.own) ?? storeSecondsByPid.get(pid) ?? 0);
  }, SAMPLE_INTERVAL_MS);
  const [output] = await Promise.all([text(child.stdout as NodeJS.ReadableStream), once(child, 'exit')]);
  clearInterval(timer);
  const seconds = (performance.now() - began) / 1000;
  const totalCpuSeconds = (readCpuSeconds('self', COLUMN.children) ?? 0) - spentBefore;
  const ordealCpuSeconds =
    totalCpuSeconds - [...storeSecondsByPid.values()].reduce((sum, cpuSeconds) => sum + cpuSeconds, 0);
  const { outcome, seeds, ops, ok, outcomes, vacuous, untested, spoiled, marks } = JSON.parse(output) as HuntOutput;
  const perMinute = (count: number): string => ((60 * count) / seconds).toFixed(count < 1000 ? 1 : 0);
  console.log(
    `${name} from ${from}: ${outcome} after ${seconds.toFixed(0)} s; a minute: ${perMinute(seeds)} seeds,`,
    `${ok === undefined ? 'at most ' : ''}${perMinute(ok ?? ops)} successful operations;`,
    `${outcomes.vacuous} of ${seeds} vacuous, ${marks['machine overloaded']?.seeds ?? 0} overloaded;`,
    `Ordeal took ${((100 * ordealCpuSeconds) / totalCpuSeconds).toFixed(0)} % of ${totalCpuSeconds.toFixed(0)} s; untested: ${untested === undefined ? 'not told' : untested.join(', ') || 'nothing'}`,
  );
  for (const reason of [...Object.keys(vacuous), ...spoiled.map(({ summary }) => summary)]) console.log(`  ${reason}`);
}

for (let round = 0; round < Number(values.rounds); round++) {
  const from = Number(values.from) + 1000 * round;
  if (values.other !== undefined) await measureHunt('other', join(values.other, 'bin/ordeal.mjs'), from);
  await measureHunt('this ', COMMAND, from);
}
