/**
 * Runs whole trials on real processes, without faults. Reports throughput, latency, and the time for recording and
 * judging as shares of the trial's length.
 *
 *   node bench/trial/throughput.ts [--clients 64] [--seconds 10] [--rounds 3] [--checkout FOLDER]... [--etcd]
 *
 * `--checkout` adds the built-in cluster of another copy of Ordeal, and `--etcd` adds etcd. A machine's speed varies,
 * so they take turns, in an order that reverses each round, and ratios compare trials of the same round.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { MS } from '../../history/time-units.ts';
import { ordealDirectory } from '../../runtime/compiled.ts';

const { values } = parseArgs({
  options: {
    clients: { type: 'string', default: '64' },
    seconds: { type: 'string', default: '10' },
    rounds: { type: 'string', default: '3' },
    checkout: { type: 'string', multiple: true, default: [] },
    etcd: { type: 'boolean', default: false },
  },
});
const clients = Number(values.clients);
const seconds = Number(values.seconds);

interface TrialFigures {
  readonly rate: number;
  readonly p50: number;
  readonly p99: number;
}

interface Contender {
  readonly name: string;
  readonly checkout: string;
  readonly system: string;
  readonly rounds: TrialFigures[];
}

const print = (line: string) => process.stdout.write(`${line}\n`);

function quantile(numbers: readonly number[], share: number): number {
  return [...numbers].sort((a, b) => a - b)[Math.floor(numbers.length * share)] ?? Number.NaN;
}

function formatFigures({ rate, p50, p99 }: TrialFigures): string {
  return `${Math.round(rate)} ops/s, p50 ${p50.toFixed(1)} ms, p99 ${p99.toFixed(1)} ms`;
}

async function measure({ name, checkout, system }: Contender, seed: number): Promise<TrialFigures> {
  const importFromCheckout = (file: string) => import(pathToFileURL(resolve(checkout, file)).href);
  const { openResultsDatabase }: typeof import('../../history/store/results-database.ts') = await importFromCheckout(
    'history/store/results-database.ts',
  );
  const { runTrial }: typeof import('../../trial/run.ts') = await importFromCheckout('trial/run.ts');
  const { parseSpec }: typeof import('../../trial/spec/spec.ts') = await importFromCheckout('trial/spec/spec.ts');
  const keys = Math.ceil(clients / 4);
  const spec = parseSpec({
    system,
    seed,
    nodes: 5,
    clients,
    keys,
    ratePerSecond: 0,
    timeMs: seconds * 1000,
    faults: [],
  });
  const directory = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));
  const database = openResultsDatabase(directory, 'write');
  try {
    const { id, verdict, durationNs, recordingNs } = await runTrial(spec, { store: database });
    const latencies = [...database.readOperations(id)].flatMap(({ outcome, invokedAt, completedAt }) =>
      outcome === 'ok' && completedAt !== null ? [(completedAt - invokedAt) / MS] : [],
    );
    const rate = verdict.statistics.operations / seconds;
    const figures = { rate, p50: quantile(latencies, 0.5), p99: quantile(latencies, 0.99) };
    const formatShare = (ns: number): string => `${((ns / durationNs) * 100).toFixed(2)} %`;
    const costs = `recording ${formatShare(recordingNs)}, judging ${formatShare(verdict.statistics.ms * MS)}`;
    print(`${name}: ${verdict.outcome}; ${formatFigures(figures)}; ${costs}`);
    if (verdict.outcome !== 'pass') {
      for (const reason of verdict.reasons) print(`  ${reason}`);
      process.exitCode = 1;
    }
    return figures;
  } finally {
    database.close();
    rmSync(directory, { recursive: true, force: true });
  }
}

function formatRatio(contender: Contender, other: Contender, figure: keyof TrialFigures): string {
  const ratios = contender.rounds.map((figures, at) => figures[figure] / (other.rounds[at] as TrialFigures)[figure]);
  const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
  return `${quantile(ratios, 0.5).toFixed(2)} times (${range})`;
}

const thisCheckout: Contender = { name: 'this checkout', checkout: ordealDirectory(), system: 'raft', rounds: [] };
const others: Contender[] = values.checkout.map((checkout) => ({
  ...thisCheckout,
  name: checkout,
  checkout,
  rounds: [],
}));
if (values.etcd) others.unshift({ ...thisCheckout, name: 'etcd', system: 'etcd', rounds: [] });

const order = [...others, thisCheckout];
for (let round = 1; round <= Number(values.rounds); round++) {
  for (const contender of order) contender.rounds.push(await measure(contender, round));
  order.reverse();
}

print('\nMedians:');
for (const { name, rounds } of [thisCheckout, ...others]) {
  const valuesOf = (figure: keyof TrialFigures): number[] => rounds.map((figures) => figures[figure]);
  const median = (figure: keyof TrialFigures): number => quantile(valuesOf(figure), 0.5);
  print(`${name}: ${formatFigures({ rate: median('rate'), p50: median('p50'), p99: median('p99') })}`);
}
for (const other of others)
  print(
    `against ${other.name}: ops/s ${formatRatio(thisCheckout, other, 'rate')}, p99 ${formatRatio(thisCheckout, other, 'p99')}`,
  );
