import { expect, it } from 'vitest';
import type { Hunt } from '../../series/hunt/hunt.ts';
import { createHostedHunt } from '../../series/hunt/planning/hosted.ts';
import { NOTHING_LEARNED } from '../../series/hunt/search/learned.ts';
import { buildSeedSpec } from '../../series/hunt/seed-spec.ts';
import { acceptSpec } from '../../service/accept-spec.ts';
import { encodePaddingSizes } from '../../trial/environment/spec-variables.ts';
import { BUILT_IN_DEFINITIONS, withProgram } from '../../trial/spec/definitions.ts';
import { withOriginal } from '../../trial/spec/original.ts';
import { listPossibleFaults } from '../../trial/spec/possible-faults.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { seriesLength } from '../series-length.ts';

const SEEDS = Array.from({ length: seriesLength({ suite: 40, nightly: 400 }) }, (_, seed) => seed);
const SITE = 'write wal/#.log after sync ?/$index';
const learned = { ...NOTHING_LEARNED, trials: 9, crashCounts: { [SITE]: {} }, firstSeeds: { [SITE]: 1 } };
const definitions = withProgram(BUILT_IN_DEFINITIONS, './raft', ['/bin/true']);
const maelstrom = { system: 'maelstrom', options: { node: './raft' } };

const accept = (stored: object) =>
  acceptSpec(JSON.parse(JSON.stringify({ ...stored, definitions: undefined })), [maelstrom], definitions);

function planEtcd(world: Hunt['world'], nodes: number, recoveryMs?: number): Hunt {
  const target = { system: 'etcd' };
  const faults = listPossibleFaults(parseSpec({ ...target, seed: 0, world, nodes }));
  const plan = { workloads: ['register'], sizes: [nodes], faults, timeMs: null, recoveryMs, leftOut: {} };
  return {
    ...(world === 'simulator' ? { kind: 'servers', world } : { kind: 'processes', world }),
    target,
    bugs: [],
    plan,
  };
}

const HUNTS: Record<string, () => Hunt> = {
  'the built-in cluster': () => createHostedHunt({}, [], 5000),
  'Maelstrom nodes': () => ({
    kind: 'programs',
    world: 'simulator',
    target: { ...maelstrom, definitions },
    bugs: [],
    plan: {
      workloads: ['lin-kv'],
      timeMs: null,
      sizes: [3, 5],
      faults: ['partition', 'kill', 'pause', 'lossy'],
      electionMs: 1000,
      leftOut: {},
    },
  }),
  'one simulated server': () => planEtcd('simulator', 1),
  'a simulated cluster': () => planEtcd('simulator', 3),
  'a simulated cluster that recovers slowly': () => planEtcd('simulator', 5, 600_000),
  'processes that recover slowly': () => planEtcd('processes', 3, 600_000),
};

it.each(Object.entries(HUNTS))('the service takes the specs of a hunt of %s', (_, plan) => {
  const hunt = plan();
  for (const seed of SEEDS) {
    const spec = buildSeedSpec(seed, hunt, learned);
    expect(() => accept(withOriginal(spec, spec)), `seed ${seed}`).not.toThrow();
  }
});

const SERVER = { system: 'etcd', world: 'simulator', nodes: 1, timeMs: 1000 };
const KILL = { kind: 'kill', at: 1e8, durationNs: 1e8, asked: { target: 'all', order: ['n1'] } };
const killAtSite = (limitNs: number) => ({
  ...KILL,
  asked: { ...KILL.asked, point: { sites: [SITE], when: 'before', limitNs } },
});

it('the service takes the site, the environment and the script of a stored trial', () => {
  const blanks = encodePaddingSizes({ EDITOR: 'vi' }, ['EDITOR']);
  const environment = {
    variables: { MODE: 'sync=off' },
    withheld: [],
    blanks,
    scenario: '',
    trace: '',
    isConfirmed: true,
  };
  const withKey = (key: string) => ({
    ...SERVER,
    environment,
    schedule: [killAtSite(1e9)],
    script: [{ at: 0, node: 'n1', f: 'read', key }],
  });
  expect(() => accept(withKey('k1'))).not.toThrow();
  expect(() => accept(withKey('../k1'))).toThrow('the script is not valid');
});

it.each([
  ['a failover', [{ ...KILL, durationNs: 8e13, until: 'failover', lingerNs: 1 }]],
  ['long faults to heal', Array(3).fill({ ...KILL, durationNs: 3e12, awaitServiceNs: 3e12 })],
  ['service, thousands of times', Array(3000).fill({ ...KILL, awaitServiceNs: 3e10 })],
  ['the writes of rounds', Array(3).fill({ ...KILL, round: { number: 1, waitAfterBeginNs: 36e11, writes: 1e6 } })],
  [
    'the writes of optional rounds',
    Array(3).fill({ ...KILL, optional: true, round: { number: 1, waitAfterBeginNs: 36e11, writes: 1e6 } }),
  ],
  ['crash sites', Array(20).fill(killAtSite(3e12))],
])('the service refuses a short trial that waits hours for %s', (_, schedule) => {
  expect(() => accept({ ...SERVER, schedule })).toThrow('prolong a trial');
});
