/**
 * Real servers in the simulator. Each series is `npx tsx bench/world/simulated-servers.ts` with these arguments:
 *
 *   repeat [--seeds 100] [--busy]   with safe settings: are two runs of a seed the same, and free of violations?
 *   findings [--budget 2m]          does a hunt find each known failure, and does its shrunk trial repeat?
 *   speed [--budget 60s]            seeds of etcd a minute, in both worlds
 *
 * `--only NAME,…` chooses rows, and `--system FILE` takes a system of your own in their place. `--old-etcd FOLDER`
 * names the folder of etcd 3.4.16's program. Run as root, `findings` repeats its bundles as the user nobody.
 */

import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { ordealDirectory } from '../../runtime/compiled.ts';
import { BUILT_IN_DEFINITIONS } from '../../trial/spec/definitions.ts';
import { isUserFile, withFile } from '../../trial/spec/user-files.ts';
import { COMMAND, directory, load, ordeal } from '../command.ts';
import { keepCoresBusy, repeatSeeds } from './determinism-check.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: 'string', default: '100' },
    budget: { type: 'string' },
    busy: { type: 'boolean' },
    only: { type: 'string' },
    system: { type: 'string' },
    'old-etcd': { type: 'string' },
  },
});

interface Row {
  readonly system: string;
  readonly options?: Readonly<Record<string, string | number>>;
  readonly nodes?: number;
  readonly workload?: string;
  readonly faults?: string[];
  /** A folder that comes first on PATH. */
  readonly programs?: string;
}

const example = (file: string): string => path.join(ordealDirectory(), 'examples', file);
const NATS = example('stores/nats.mjs');
const SHOP = example('shop/shop.mjs');
const REPEATS = 10;
const NOBODY = 65534;

/** Sentinel and NATS 2.9 have no safe setting, so their rows may fail. */
const SAFEST: Record<string, Row> = {
  etcd: { system: 'etcd' },
  sentinel: { system: 'redis' },
  redis: { system: 'redis', nodes: 1, options: { appendfsync: 'always' } },
  nats: { system: NATS, options: { reads: 'after-write' } },
  postgres: { system: 'postgres' },
  shop: { system: SHOP, options: { caching: 'versioned' } },
};

const FINDINGS: Record<string, Row> = {
  'etcd-reads': { system: 'etcd', options: { reads: 'serializable' }, faults: ['partition'] },
  'etcd-syncs': { system: 'etcd', options: { fsync: 'off' }, faults: ['power'] },
  'postgres-syncs': { system: 'postgres', options: { fsync: 'off' }, faults: ['power'] },
  'redis-syncs': { system: 'redis', nodes: 1, options: { appendfsync: 'everysec' }, faults: ['power'] },
  'redis-lock': {
    system: 'redis',
    nodes: 1,
    options: { 'lock-expiry-ms': 60_000 },
    workload: 'lock',
    faults: ['clock'],
  },
  sentinel: { system: 'redis', workload: 'set', faults: ['partition'] },
  'nats-syncs': { system: NATS, workload: 'log', faults: ['power'] },
  'nats-reads': { system: NATS, workload: 'register', faults: ['partition'] },
  shop: { system: SHOP, options: { caching: 'aside' } },
  ...(values['old-etcd'] && {
    'etcd-3.4.16': { system: 'etcd', nodes: 1, workload: 'register', faults: ['kill'], programs: values['old-etcd'] },
  }),
};

function chosen(rows: Record<string, Row>): [string, Row][] {
  if (values.system !== undefined) return [[path.basename(values.system), { system: path.resolve(values.system) }]];
  return Object.entries(rows).filter(([name]) => values.only?.split(',').includes(name) ?? true);
}

async function repeat(): Promise<void> {
  if (values.busy) keepCoresBusy();
  for (const [name, row] of chosen(SAFEST)) {
    const definitions = isUserFile('system', row.system)
      ? await withFile(BUILT_IN_DEFINITIONS, 'system', row.system)
      : BUILT_IN_DEFINITIONS;
    await repeatSeeds(name, { ...row, definitions }, Number(values.seeds));
  }
}

/** Copies the system's folder into a new project, and returns a function that runs Ordeal there as this user. */
function projectFor({ system, programs }: Row, name: string, uid?: number) {
  const cwd = path.join(directory, name);
  const isFile = isUserFile('system', system);
  fs.mkdirSync(cwd);
  if (isFile) fs.cpSync(path.dirname(system), cwd, { recursive: true });
  const packages = path.join(cwd, 'node_modules');
  if (!fs.existsSync(packages)) fs.symlinkSync(path.join(ordealDirectory(), 'node_modules'), packages);
  const config = path.join(cwd, 'ordeal.yaml');
  if (!fs.existsSync(config)) fs.writeFileSync(config, `system: ${isFile ? `./${path.basename(system)}` : system}\n`);
  if (uid !== undefined) execFileSync('chown', ['-hR', String(uid), cwd]);
  const PATH = [programs, process.env.PATH].filter(Boolean).join(path.delimiter);
  const env = { ...process.env, PATH, ...(uid !== undefined && { HOME: cwd, USER: 'nobody' }) };
  return (...words: string[]) => {
    const options = { cwd, env, uid, gid: uid, encoding: 'utf8' } as const;
    const { stdout, stderr } = spawnSync(process.execPath, [COMMAND, ...words, '--json'], options);
    if (stdout === '') throw new Error(`ordeal ${words.join(' ')}: ${stderr}`);
    return JSON.parse(stdout);
  };
}

function findAndRepeat(name: string, row: Row): string {
  const { options = {}, nodes, workload, faults } = row;
  const flags = Object.entries({ nodes, workload, faults, budget: values.budget ?? '2m', world: 'simulator' })
    .flatMap(([flag, value]) => (value === undefined ? [] : [`--${flag}=${value}`]))
    .concat(Object.entries(options).map(([option, value]) => `--set=${option}=${value}`));
  const here = projectFor(row, name);
  const began = performance.now();
  const { finds, seeds, outcome } = here('hunt', '--no-shrink', ...flags);
  const seconds = Math.round((performance.now() - began) / 1000);
  if (finds.length === 0) return `not found: ${outcome} after ${seeds} seeds`;
  const { trial, before, after } = here('shrink', finds[0].trial);
  const bundle = path.join(directory, `${name}.ordeal`);
  execFileSync(process.execPath, [COMMAND, 'export', trial, '--bundle', bundle], { cwd: path.join(directory, name) });
  const elsewhere = projectFor(row, `${name}-on-a-laptop`, process.getuid?.() === 0 ? NOBODY : undefined);
  const runs = Array.from({ length: REPEATS }, (_, at) => (at % 2 ? elsewhere('repro', bundle) : here('repro', trial)));
  const exact = runs.filter(({ runs: [{ same, sameTrace }] }) => same > 0 && sameTrace);
  return [
    `${finds[0].shape} after ${seconds} s and ${seeds} seeds`,
    `shrunk from ${before.operations} operations and ${before.faults} faults to ${after.operations} and ${after.faults}`,
    `the same trace in ${exact.length} of ${REPEATS}, half of them from the bundle`,
  ].join('; ');
}

function findings(): void {
  fs.chmodSync(directory, 0o755);
  for (const [name, row] of chosen(FINDINGS)) console.log(`${name.padEnd(15)} ${findAndRepeat(name, row)}`);
}

async function speed(): Promise<void> {
  type Hunted = { outcome: string } & Record<'seeds' | 'ms' | 'ops' | 'virtualMs', number>;
  for (const world of ['processes', 'simulator']) {
    const flags = ['--system', values.system ?? 'etcd', '--world', world, '--budget', values.budget ?? '60s'];
    const { outcome, seeds, ms, ops, virtualMs } = await ordeal<Hunted>('hunt', '--no-shrink', ...flags);
    const size = `${Math.round(ops / seeds)} operations in ${(virtualMs / seeds / 1000).toFixed(1)} s`;
    console.log(`${world}: ${outcome}, ${Math.round((60_000 * seeds) / ms)} seeds a minute, each ${size}; ${load()}`);
  }
}

const series = { repeat, findings, speed }[positionals[0] ?? ''];
if (series === undefined) throw new Error('name a series: repeat, findings or speed');
await series();
