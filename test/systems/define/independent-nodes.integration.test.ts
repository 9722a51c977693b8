import { afterAll, expect, it } from 'vitest';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { describeCoverage } from '../../../reports/trial/coverage.ts';
import type { System } from '../../../systems/define/system.ts';
import { runTrial } from '../../../trial/run.ts';
import { asVerdict } from '../../../trial/stored.ts';
import { addSystem, ownSpec } from '../../own-definitions.ts';
import { createTemporaryFolder } from '../maelstrom/simulator/simulation.ts';

const trials = openResultsDatabase(createTemporaryFolder(), 'write');
afterAll(() => trials.close());

/** Answers each request with the next number. `extra` runs at the first request. */
const serverWith = (extra: string): string => `
  let count = 0;
  require('http').createServer((_, response) => {
    if (count === 0) { ${extra} }
    response.end(String(++count));
  }).listen(process.argv[1], '127.0.0.1');`;

type Fallback = (node: { readonly id: string; readonly url: string }) => unknown;

const randomId: Fallback = () => crypto.randomUUID();
const takeNumber = async (url: string): Promise<string> => (await fetch(url)).text();

/** Every client takes its IDs from n3, and from `fallback` while it cannot reach n3. */
function store(fallback = randomId, extra = ''): System {
  return {
    name: 'tickets',
    command: ({ port }) => ['node', '-e', serverWith(extra), port],
    client: (node) => ({ generate: () => takeNumber(node.urls[2]!).catch(() => fallback(node)) }),
  };
}

/** It lasts for the whole trial, so every operation meets it. */
const PARTITION = {
  kind: 'partition',
  at: 0,
  durationNs: 3600e9,
  asked: { shape: 'one', mode: 'cut', order: ['n1', 'n2', 'n3'] },
};

async function run(system: System, schedule = [PARTITION]) {
  const load = {
    workload: 'unique-ids',
    clients: 6,
    ratePerSecond: 80,
    bursts: true,
    timeMs: 1000,
    operationTimeoutMs: 5000,
  };
  const spec = ownSpec({ seed: 1, system: addSystem('tickets', system, '.'), schedule, ...load });
  const { id } = await runTrial(spec, { store: trials, storesOnlyFailure: true });
  return asVerdict(trials.getTrial(id).verdict)!;
}

it.concurrent('a partition of independent nodes shows clients different nodes', async () => {
  const cutOff = new Set<string>();
  const { outcome, coverage, model } = await run(store((node) => cutOff.add(node.id) && randomId(node)));
  expect(cutOff).toEqual(new Set(['n1']));
  expect({ outcome, peersConnected: coverage?.peersConnected }).toEqual({ outcome: 'pass', peersConnected: null });
  expect(describeCoverage(coverage!, model)).toMatch(/clients' links/);
});

it.concurrent('a client that trusts its own side of the partition is caught', async () => {
  // The first number of n1 repeats the one that n3 gave out in the preflight.
  expect((await run(store(({ url }) => takeNumber(url)))).outcome).toBe('violation');
});

it.concurrent.each<[string, System]>([
  ['open a port of their own later', store(randomId, "require('net').createServer().listen(0, '127.0.0.1')")],
  ['may have been introduced by prepare', { ...store(), prepare: () => {} }],
])('a partition of nodes that %s is vacuous', async (_, system) => {
  const { outcome, reasons } = await run(system);
  expect(outcome).toBe('vacuous');
  expect(reasons.join()).toEqual(expect.stringContaining('no peer connected'));
});

it.concurrent('partition:clients needs no roles', async () => {
  const asked = { ...PARTITION.asked, order: ['n3', 'n2', 'n1'] };
  const schedule = [{ kind: 'partition:clients', at: 0, durationNs: 5e8, asked }];
  expect(await run(store(), schedule)).toMatchObject({ outcome: 'pass', reasons: [] });
});
