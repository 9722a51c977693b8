/** A trial's network is a field of its spec, which decides the faults of each world. */

import { writeFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { buildRunSpec } from '../../cli/run/spec.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { trial } from '../../library/trial.ts';
import { withoutSimulatorFaults } from '../../series/hunt/worlds.ts';
import { loadNightlyInputs } from '../../series/nightly/load-inputs.ts';
import { planNightlyRun } from '../../series/nightly/plan.ts';
import { buildNeighbourSpec } from '../../series/repro/neighbours.ts';
import { generateLongScenarios, generateScenarios } from '../../series/repro/sites/scenarios.ts';
import { formatRunCommand } from '../../trial/spec/fields.ts';
import { buildOriginalSpec, withOriginal } from '../../trial/spec/original.ts';
import { parseSpecForJudging } from '../../trial/stored.ts';
import { saveProcessState } from '../process-state.ts';
import { projectWith } from './projects.ts';

const formatSystemFile = (fields = '') =>
  `export default { name: 'store', ${fields} command: () => ['true'], client: () => ({}) };`;
const PLAIN = './plain.mjs';
const HOSTS = './hosts.mjs';

let restore = (): void => {};
beforeEach(() => {
  restore = saveProcessState();
  process.chdir(
    projectWith({ 'plain.mjs': formatSystemFile(), 'hosts.mjs': formatSystemFile("network: 'namespaces',") }),
  );
});
afterEach(() => restore());

const write = (file: string, value: object): void => writeFileSync(file, JSON.stringify(value));
const run = (flags: object) => buildRunSpec({ store: 'unused', ...flags });

it('a spec with proxies has no field for its network', async () => {
  expect(await run({ system: PLAIN })).not.toHaveProperty('network');
  expect(await run({ system: PLAIN, network: 'proxies' })).not.toHaveProperty('network');
});

it('ports with numbers need namespaces, and the refusal gives the line to add', async () => {
  writeFileSync('fixed.mjs', formatSystemFile('ports: { client: 2379 },'));
  await expect(run({ system: './fixed.mjs' })).rejects.toThrow('add `network: namespaces`');
  expect(await run({ system: './fixed.mjs', network: 'namespaces' })).toMatchObject({ network: 'namespaces' });
});

it('the printed command carries the network', async () => {
  expect(formatRunCommand(await run({ system: PLAIN, network: 'namespaces' }))).toContain('--network namespaces');
});

it.each([{ system: HOSTS }, { system: PLAIN, network: 'namespaces' }])(
  'with %j, only the simulator has slow links',
  async (flags) => {
    expect(await run({ ...flags, world: 'simulator', faults: ['slow'] })).toMatchObject({ network: 'namespaces' });
    await expect(run({ ...flags, faults: ['slow'] })).rejects.toThrow('only drop packets: use --world simulator');
  },
);

it('every scenario that repro derives from a spec has its network and date', async () => {
  const given = { network: 'namespaces', date: '2027-01-31T14:00Z' };
  const spec = await run({ system: PLAIN, world: 'simulator', nodes: 1, faults: ['kill'], ...given });
  const derived = [...generateScenarios(spec, 'kill'), ...generateLongScenarios(spec), buildNeighbourSpec(spec, 1)];
  expect(derived.length).toBeGreaterThan(5);
  expect(derived.map(({ network, date }) => ({ network, date }))).toEqual(derived.map(() => given));
});

describe('a stored spec without a network', () => {
  it.each([
    { world: 'simulator', asks: 'description', network: 'namespaces' },
    { world: 'simulator', asks: 'configuration', network: undefined },
    { world: 'simulator', asks: 'flag', network: 'namespaces' },
    { world: 'processes', asks: 'description', network: 'namespaces' },
    { world: 'processes', asks: 'configuration', network: 'namespaces' },
  ])('gets $network in the world $world if the $asks asks for namespaces', async ({ world, asks, network }) => {
    const system = asks === 'description' ? HOSTS : PLAIN;
    write('spec.json', { ...(await run({ system: PLAIN, world })), system });
    write('ordeal.yaml', { system, ...(asks === 'configuration' && { network: 'namespaces' }) });
    expect((await run({ spec: 'spec.json', ...(asks === 'flag' && { network }) })).network).toBe(network);
  });

  it('passes the network that it gets on to the trial that it was shrunk from', async () => {
    const spec = await run({ system: PLAIN });
    expect(buildOriginalSpec({ ...withOriginal(spec, spec), network: 'namespaces' })?.network).toBe('namespaces');
  });

  it('is judged with its slow links, although its description now asks for namespaces', async () => {
    const { definitions } = await run({ system: HOSTS });
    const { definitions: _, ...spec } = await run({ system: PLAIN, faults: ['slow'] });
    const row = { spec: { ...spec, system: HOSTS }, provenance: {} } as unknown as TrialRow;
    expect(parseSpecForJudging({ ...row, definitions }).faults).toEqual(['slow']);
  });
});

it('a nightly run gives each system its network, and each world its faults', async () => {
  const matrices = [
    { name: 'real', faults: [['partition']] },
    { name: 'simulated', world: 'simulator', faults: [['slow']] },
    { name: 'other', system: PLAIN, faults: [['slow']] },
  ];
  write('ordeal.yaml', { system: HOSTS, corpus: null, budget: '1h', hunt: { share: 0.5 }, matrices });
  const { config, regressions } = await loadNightlyInputs({});
  const { items } = planNightlyRun(config, { date: '2026-11-20', bugs: [], regressions });
  const trials = items.flatMap((item) => (item.kind === 'trial' ? `${item.spec.system} ${item.spec.network}` : []));
  expect(new Set(trials)).toEqual(new Set([`${HOSTS} namespaces`, `${PLAIN} undefined`]));
  const { hunted = {} } = items.find((item) => item.kind === 'hunt') ?? {};
  expect(hunted.faults).toEqual(['partition', 'slow']);
  expect(withoutSimulatorFaults(hunted).faults).toEqual(['partition']);
});

it('trial() asks for the file of a system that needs namespaces', async () => {
  const system = { name: 'store', network: 'namespaces', command: () => ['true'], client: () => ({}) } as const;
  await expect(trial({ system })).rejects.toThrow('give the system as the path of its file');
});
