/** Spells a case as a user would: the words of its command, its configuration and its spec. */

import { SIMULATED_SERVERS_MIN } from '../../series/hunt/worlds.ts';
import {
  type Case,
  type Command,
  hasCheckpointFlaw,
  hasShapes,
  LABELS,
  LARGE_VALUE_BYTES,
  needsOwnHost,
  SETTINGS,
  type Setting,
  STORE,
  type Switch,
} from './case.ts';
import { programOf, recoveryMsOf } from './descriptions/plain-fields.ts';
import { steadyFlawSpecOf } from './steady-flaws.ts';

export const SPEC_FILE = 'spec.json';
export const ENTRY = 'entry';

const OF_RUN = [...SETTINGS, 'json', 'fail-fast', 'no-readers'] as const;

/** The flags of each command that cases vary. */
export const FLAGS_OF: Readonly<Record<Command, readonly (Setting | Switch | 'threads')[]>> = {
  run: OF_RUN,
  'run-spec': OF_RUN,
  hunt: [...SETTINGS, 'json', 'keep-going', 'shrink', 'classics', 'threads'],
  'repro-spec': [...SETTINGS, 'json', 'threads'],
  repro: [...SETTINGS, 'json', 'threads'],
  'repro-entry': [...SETTINGS, 'json', 'threads'],
  corpus: ['set', 'json'],
  compare: ['workload', 'model', 'expect', 'json'],
  nightly: ['system', 'workload', 'json'],
};

/** A case with the time that it gets. `patience` multiplies the length of its trials and the seeds of its hunt. */
export interface Attempt extends Case {
  readonly patience: number;
}

const LOAD = { clients: 6, ratePerSecond: 250, operationTimeoutMs: 300 };
const MAELSTROM_NAMES: { readonly [workload: string]: string } = {
  register: 'lin-kv',
  'list-append': 'txn-list-append',
};

export const fileOf = ({ description }: Case): string => `./${STORE}.${description === 'yaml' ? 'yaml' : 'mjs'}`;

export const workloadNameOf = ({ description, workload, ownWorkload }: Case): string =>
  (ownWorkload && './workload.mjs') ??
  (description === 'maelstrom' ? MAELSTROM_NAMES[workload] : undefined) ??
  workload;

/** Patience raises the rate so that operations overlap. On processes it does so only from 4 on, to avoid overload. */
const rateOf = ({ world, patience }: Attempt): number =>
  LOAD.ratePerSecond * (world === 'simulator' ? patience : Math.max(1, patience - 2));

const timeMsOf = ({ faults, patience }: Attempt): number => (faults?.length === 0 ? 500 : 2000) * patience;

/** The settings that differ from Ordeal's defaults, as keys of the configuration. */
function settingsOf(one: Case): Readonly<Record<Setting, { readonly [key: string]: unknown }>> {
  const isMaelstrom = one.description === 'maelstrom';
  const workload = workloadNameOf(one);
  return {
    system: isMaelstrom ? { node: programOf(one, fileOf(one)).join(' ') } : { system: fileOf(one) },
    set: { set: isMaelstrom ? { latency: 1 } : { label: LABELS.chosen } },
    workload: {
      workload:
        (workload === 'register' && one.command !== 'compare') || one.lease === 'unnamed' ? undefined : workload,
    },
    model: { model: one.model && './model.mjs' },
    expect: { expect: one.expect },
  };
}

/** Null if the project has no configuration. */
export function configOf(attempt: Attempt): object | null {
  const settings = settingsOf(attempt);
  const keys = attempt.spelling.inConfig.flatMap((name) => Object.entries(settings[name])).filter(([, value]) => value);
  if (keys.length === 0) return null;
  return { ...Object.fromEntries(keys), ...(attempt.command === 'nightly' && nightOf(attempt)) };
}

function nightOf(attempt: Attempt): object {
  const { nodes, trials, patience } = attempt;
  const world = attempt.world ?? undefined;
  const faults = attempt.faults ?? ['pause'];
  const time = `${timeMsOf(attempt)}ms`;
  const load = { clients: LOAD.clients, rate: rateOf(attempt), opTimeout: `${LOAD.operationTimeoutMs}ms` };
  // A night hunts until its budget ends, so only some have a hunt.
  const hunts = trials === 3 && attempt.description !== 'maelstrom';
  return {
    budget: hunts ? `${15 * patience}s` : '10m',
    corpus: null,
    matrices: [{ faults: [faults], nodes: [nodes], seeds: hunts ? 1 : trials, time, world, ...load }],
    hunt: hunts
      ? { share: 0.5, world: world ?? usualWorldOf({ ...attempt, command: 'hunt' }), time, finds: 1 }
      : { share: 0 },
  };
}

const SHAPES = { keyPrefixBytes: 100, valueBytes: [31, 100, 128], bulkKeys: 16, bulkKeyBytes: [16, 33, 64, 65] };

export function specOf(attempt: Attempt): object {
  const { seed, nodes, world, faults } = attempt;
  const times = { timeMs: timeMsOf(attempt), recoveryMs: recoveryMsOf(attempt) };
  return {
    seed,
    nodes,
    world: world ?? undefined,
    faults: faults ?? undefined,
    ...times,
    ...LOAD,
    ratePerSecond: rateOf(attempt),
    network: networkOf(attempt),
    ...(hasShapes(attempt) && { shapes: SHAPES }),
    ...(hasLargeValues(attempt) && { valueBytes: LARGE_VALUE_BYTES }),
    ...steadyFlawSpecOf(attempt),
  };
}

/** The system file leaves the network out, so that only the spec can pass it on to other runs. */
const networkOf = (one: Case): string | undefined => (needsOwnHost(one) ? 'namespaces' : undefined);

function hasLargeValues(one: Case): boolean {
  if (one.mistake === 'client-falls-out-of-step' || hasCheckpointFlaw(one)) return true;
  // The check of lengths must get the network too.
  return needsOwnHost(one) && one.workload === 'register' && one.model === null && one.flaws.length === 0;
}

const pipesConfig = (attempt: Attempt): boolean =>
  attempt.spelling.configFile === 'piped.yaml' && configOf(attempt) !== null;

/** The words before those that run Ordeal. */
export const prefixOf = (attempt: Attempt): string[] =>
  pipesConfig(attempt) ? ['bash', '-c', 'exec "$@" --config <(cat piped.yaml)', 'bash'] : [];

export function wordsOf(attempt: Attempt): string[] {
  const { command, switches, spelling } = attempt;
  return [
    ...commandOf(attempt),
    ...settingFlagsOf(attempt),
    ...flags({ threads: FLAGS_OF[command].includes('threads') && spelling.threads }),
    ...switches.filter((name) => name !== 'shrink' && name !== 'classics').map((name) => `--${name}`),
    // Only --verbose prints every gap of a pass. Flawed stores keep the short sentences of violations under test.
    ...(attempt.flaws.length === 0 ? ['--verbose'] : []),
  ];
}

function commandOf(attempt: Attempt): string[] {
  const { command, description, seed, trials, patience, spelling } = attempt;
  const usualWorld = usualWorldOf(attempt);
  const world = attempt.world ?? (spelling.isRedundant && usualWorld);
  const faults = attempt.faults && (attempt.faults.join() || 'none');
  // A hunt varies the size of such a cluster, unless it is named.
  const nodes = (description === 'maelstrom' || description === 'defineNode' || spelling.isRedundant) && attempt.nodes;
  const trial = { seed, nodes, faults, network: networkOf(attempt), time: `${timeMsOf(attempt)}ms` };
  const recoveryMs = recoveryMsOf(attempt);
  const recovery = { 'recovery-time': recoveryMs && `${recoveryMs}ms` };
  const load = { clients: attempt.hasOneClient ? 1 : LOAD.clients, rate: rateOf(attempt) };
  switch (command) {
    case 'run':
      return ['run', ...flags({ ...trial, world, ...recovery, ...load, 'op-timeout': `${LOAD.operationTimeoutMs}ms` })];
    case 'hunt': {
      const isCheap = description === 'defineNode' && attempt.world !== 'processes';
      const seeds = trials * patience * (isCheap ? 4 : 1);
      const shrink = attempt.switches.includes('shrink') ? [] : ['--no-shrink'];
      const classics = attempt.switches.includes('classics') && { time: null, seed: 1 + (seed % 5) };
      // With more seeds, a hunt of servers would simulate them, and such a case means processes.
      const huntWorld = seeds < SIMULATED_SERVERS_MIN.seeds || isCheap ? world : world || usualWorld;
      return [
        'hunt',
        ...flags({ ...trial, ...classics, world: huntWorld, seeds, ...(!isCheap && recovery) }),
        ...shrink,
      ];
    }
    case 'run-spec':
      return ['run', '--spec', SPEC_FILE];
    case 'repro-spec':
      return ['repro', SPEC_FILE, ...flags({ tries: trials })];
    case 'repro':
      return ['repro', 'latest', ...flags({ tries: trials })];
    case 'repro-entry':
      return ['repro', `test/corpus/${ENTRY}.json`, ...flags({ tries: trials })];
    case 'corpus':
      return ['corpus', 'run'];
    case 'compare':
      return ['compare', fileOf(attempt), `${fileOf(attempt)}:label=${LABELS.usual}`, ...flags({ ...trial, ...load })];
    case 'nightly':
      return ['nightly', '--seed-of', new Date(Date.UTC(2026, 0, seed % 365)).toISOString().slice(0, 10)];
  }
}

/** Null for a Maelstrom node's hunt, which uses both worlds. */
function usualWorldOf({ command, description }: Case): string | null {
  if (command === 'hunt' && description === 'maelstrom') return null;
  return command === 'hunt' && description === 'defineNode' ? 'simulator' : 'processes';
}

function settingFlagsOf(one: Case): string[] {
  const { inConfig, isRedundant } = one.spelling;
  const settings = { ...settingsOf(one) };
  // Where the client offers several workloads, a hunt's default is all of them.
  if (isRedundant && one.alsoOffers === null && one.lease !== 'unnamed')
    settings.workload = { workload: workloadNameOf(one) };
  const isFlag = (name: Setting): boolean =>
    !inConfig.includes(name) || (isRedundant && ['system', 'workload'].includes(name));
  return SETTINGS.filter((name) => isFlag(name) && FLAGS_OF[one.command].includes(name)).flatMap((name) =>
    flags(settings[name]),
  );
}

/** Leaves out the flags that have no value. */
function flags(values: { readonly [name: string]: unknown }): string[] {
  return Object.entries(values).flatMap(([name, value]) => {
    if (!value) return [];
    return [`--${name}`, typeof value === 'object' ? Object.entries(value).flat().join('=') : String(value)];
  });
}
