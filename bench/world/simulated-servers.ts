/**
 * Measures real servers in the deterministic simulator. Run `node bench/world/simulated-servers.ts` with:
 *
 *   repeat [--seeds 100] [--busy]   with safe settings: are two runs of a seed the same, and free of violations?
 *   findings [--budget 5m]          how much processor time does a hunt need for each known failure, on an idle machine?
 *                                   Unless `--no-shrink`: does its shrunk trial reproduce?
 *
 * `--only NAME,…` chooses rows, and `--system FILE` takes a system of your own in their place. `--old-etcd FOLDER`
 * names the folder of etcd 3.4.16's program. Run as root, `findings` reproduces its exported trials as the user nobody.
 */

import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { cpus } from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { ordealDirectory } from '../../runtime/compiled.ts';
import { BUILT_IN_DEFINITIONS } from '../../trial/spec/definitions.ts';
import { isUserFile, withFile } from '../../trial/spec/user-files.ts';
import { COMMAND, scratchDirectory } from '../command.ts';
import { checkDeterminism, keepCoresBusy } from './determinism-check.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: 'string', default: '100' },
    budget: { type: 'string' },
    'no-shrink': { type: 'boolean' },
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

const examplePath = (file: string): string => path.join(ordealDirectory(), 'examples', file);
const NATS = examplePath('stores/nats.mjs');
const SHOP = examplePath('shop/shop.mjs');
const REPRODUCTIONS = 2;
const NOBODY_UID = 65534;

/** Sentinel and NATS 2.9 have no safe setting, so their rows may fail. */
const SAFEST_SETTINGS: Record<string, Row> = {
  etcd: { system: 'etcd' },
  sentinel: { system: 'redis' },
  redis: { system: 'redis', nodes: 1, options: { appendfsync: 'always' } },
  nats: { system: NATS, options: { reads: 'after-write' } },
  postgres: { system: 'postgres' },
  shop: { system: SHOP, options: { caching: 'versioned' } },
  dqlite: { system: path.join(ordealDirectory(), 'bench/world/dqlite.mjs'), faults: ['kill', 'partition'] },
  consul: { system: path.join(ordealDirectory(), 'bench/world/consul.mjs'), faults: ['kill', 'partition', 'lossy'] },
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

function selectRows(rows: Record<string, Row>): [string, Row][] {
  if (values.system !== undefined) return [[path.basename(values.system), { system: path.resolve(values.system) }]];
  return Object.entries(rows).filter(([name]) => values.only?.split(',').includes(name) ?? true);
}

async function measureDeterminism(): Promise<void> {
  if (values.busy) keepCoresBusy();
  for (const [name, row] of selectRows(SAFEST_SETTINGS)) {
    const definitions = isUserFile('system', row.system)
      ? await withFile(BUILT_IN_DEFINITIONS, 'system', row.system)
      : BUILT_IN_DEFINITIONS;
    await checkDeterminism(name, { ...row, definitions }, Number(values.seeds));
  }
}

/** Copies the system's folder into a new project, and returns a function that runs Ordeal there as this user. */
function createProject({ system, programs }: Row, name: string, uid?: number) {
  const cwd = path.join(scratchDirectory, name);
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
  return (...args: string[]) => {
    const options = { cwd, env, uid, gid: uid, encoding: 'utf8' } as const;
    const { stdout, stderr } = spawnSync(process.execPath, [COMMAND, ...args, '--json'], options);
    if (stdout === '') throw new Error(`ordeal ${args.join(' ')}: ${stderr}`);
    return JSON.parse(stdout);
  };
}

/** The processor time of the whole machine. A command's own would leave out the servers of trials that it has stopped. */
const readBusySeconds = (): number =>
  cpus().reduce((sum, { times: { user, nice, sys, irq } }) => sum + user + nice + sys + irq, 0) / 1000;

function findAndReproduce(name: string, row: Row): string {
  const { options = {}, nodes, workload, faults } = row;
  const flags = Object.entries({ nodes, workload, faults, budget: values.budget ?? '5m', world: 'simulator' })
    .flatMap(([flag, value]) => (value === undefined ? [] : [`--${flag}=${value}`]))
    .concat(Object.entries(options).map(([option, value]) => `--set=${option}=${value}`));
  const runInProject = createProject(row, name);
  const busyBefore = readBusySeconds();
  // A second thread would spend time on seeds beyond the find.
  const { finds, seeds, outcome } = runInProject('hunt', '--no-shrink', '--threads=1', ...flags);
  const effort = `${(readBusySeconds() - busyBefore).toFixed(1)} processor seconds and ${seeds} seeds`;
  if (finds.length === 0) return `not found: ${outcome} after ${effort}`;
  if (values['no-shrink']) return `${finds[0].shape} after ${effort}`;
  const { trial, before, after, tried } = runInProject('shrink', finds[0].trial);
  const { operations: withProbes } = runInProject('show', trial);
  const bundle = path.join(scratchDirectory, `${name}.ordeal`);
  execFileSync(process.execPath, [COMMAND, 'export', trial, '--bundle', bundle], {
    cwd: path.join(scratchDirectory, name),
  });
  const runInOtherProject = createProject(
    row,
    `${name}-on-a-laptop`,
    process.getuid?.() === 0 ? NOBODY_UID : undefined,
  );
  const runs = Array.from({ length: REPRODUCTIONS }, (_, at) =>
    at % 2 ? runInOtherProject('repro', bundle) : runInProject('repro', trial),
  );
  const exact = runs.filter(({ runs: [{ same, sameTrace }] }) => same > 0 && sameTrace);
  return [
    `${finds[0].shape} after ${effort}`,
    `shrunk from ${before.operations} calls and ${before.faults} faults to ${after.operations} and ${after.faults} in ${tried} tries`,
    `${withProbes} operations with Ordeal's probes`,
    `the same trace in ${exact.length} of ${REPRODUCTIONS}, half of them from the bundle`,
  ].join('; ');
}

function huntFindings(): void {
  fs.chmodSync(scratchDirectory, 0o755);
  for (const [name, row] of selectRows(FINDINGS)) console.log(`${name.padEnd(15)} ${findAndReproduce(name, row)}`);
}

const benchmark = { repeat: measureDeterminism, findings: huntFindings }[positionals[0] ?? ''];
if (benchmark === undefined) throw new Error('name a series: repeat or findings');
await benchmark();
