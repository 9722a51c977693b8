import { expect, it, onTestFinished } from 'vitest';
import { openStore } from '../../history/store/store.ts';
import { covered } from '../../reports/trial/coverage-words.ts';
import type { System } from '../../systems/define/system.ts';
import { runTrial } from '../../trial/run.ts';
import { asVerdict } from '../../trial/stored.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { addSystem, ownSpec } from '../own-definitions.ts';

/** Grants each number once. `extra` runs at the first request. */
const serverWith = (extra: string): string => `
  const taken = new Set();
  require('http').createServer(({ url }, response) => {
    if (taken.size === 0) { ${extra} }
    response.end(String(!taken.has(url)));
    taken.add(url);
  }).listen(process.argv[1], '127.0.0.1');`;

/** An ID is a number that `quorum` servers granted and none refused. Clients compete for the same numbers. */
function store(quorum: number, extra = ''): System {
  return {
    name: 'tickets',
    command: ({ port }) => ['node', '-e', serverWith(extra), port],
    client: ({ urls }) => ({
      async generate() {
        const number = Math.floor(performance.now() / 20);
        const ask = async (url: string) => (await fetch(`${url}/${number}`)).text();
        const answers = await Promise.all(urls.map((url) => ask(url).catch(() => 'unreachable')));
        const isGranted = !answers.includes('false') && answers.filter((one) => one === 'true').length >= quorum;
        return isGranted ? number : crypto.randomUUID();
      },
    }),
  };
}

async function run(system: System, kind = 'partition') {
  const schedule = [
    { kind, at: 2e8, durationNs: 8e8, asked: { shape: 'one', mode: 'cut', order: ['n1', 'n2', 'n3'] } },
  ];
  const load = { workload: 'unique-ids', clients: 6, ratePerSecond: 0, timeMs: 2000, operationTimeoutMs: 5000 };
  const trials = openStore(scratchDirectory(), 'write');
  onTestFinished(() => trials.close());
  const spec = ownSpec({ seed: 1, system: addSystem('tickets', system, '.'), schedule, ...load });
  const { id } = await runTrial(spec, { store: trials, report: false });
  return asVerdict(trials.getTrial(id).verdict)!;
}

it('a partition of independent nodes shows clients different nodes, which only a quorum survives', async () => {
  const { outcome, coverage, model } = await run(store(2));
  expect([outcome, coverage?.peersConnected]).toEqual(['pass', null]);
  expect(covered(coverage!, model)).toMatch(/clients' links/);
  expect((await run(store(1))).outcome).toBe('violation');
});

it.each<[string, System]>([
  ['open a port of their own later', store(2, "require('net').createServer().listen(0, '127.0.0.1')")],
  ['may have been introduced by prepare', { ...store(2), prepare: () => {} }],
])('a partition of nodes that %s is vacuous', async (_, system) => {
  const { outcome, reasons } = await run(system);
  expect([outcome, reasons.join()]).toEqual(['vacuous', expect.stringContaining('no peer connected')]);
});

it('partition:clients needs no roles', async () => {
  expect((await run(store(2), 'partition:clients')).outcome).toBe('pass');
});
