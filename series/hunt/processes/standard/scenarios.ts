/**
 * The standard scenarios: the few that found most published bugs. A hunt on real processes runs them before its random
 * ones. Each is a list of faults, with a client load that exposes their damage. seeds.ts assigns them to seeds and sets
 * the faults' start times.
 */

import { MS } from '../../../../history/time-units.ts';
import type { FaultParams } from '../../../../history/trial-records.ts';
import type { Fault } from '../../../../nemesis/fault.ts';
import {
  blocksLinks,
  crashesOnly,
  dropsUnsynced,
  type FaultPredicate,
  isConfined,
  stopsCleanly,
} from '../../../../nemesis/lookup.ts';
import {
  buildAimParams,
  buildLeaderOutageParams,
  drawParams,
  planFault,
} from '../../../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../../../nemesis/scheduling/schedule.ts';
import { draws } from '../../../../runtime/draw.ts';
import type { TrialSystem } from '../../../../systems/running-system.ts';
import { holdLimitMs } from '../../../../trial/spec/timing.ts';
import { listAppend } from '../../../../workload/list-append.ts';
import { type LoadChoices, SPARSE_LOAD } from '../../scenarios/load.ts';
import type { ScenarioInfo } from '../../scenarios/scenario.ts';

export const STANDARD_SCENARIO_NAMES = [
  'full speed',
  'leader cut off',
  'restart of all nodes',
  'power cut',
  'clean stop',
] as const;
export type StandardScenarioName = (typeof STANDARD_SCENARIO_NAMES)[number];

export interface ScenarioCluster {
  readonly seed: number;
  readonly system: TrialSystem;
  readonly nodes: readonly string[];
  /** The faults that the hunt may use. */
  readonly faults: readonly Fault[];
}

/** For `--scenario` and a spec. The fields of `--json` that list standard scenarios have them with spaces. */
export const hyphenate = (name: StandardScenarioName): string => name.replaceAll(' ', '-');

interface StandardScenario extends Omit<ScenarioInfo, 'name'> {
  /** Null if the system or the hunt's faults rule the scenario out. */
  buildFaults(cluster: ScenarioCluster): ScheduledFault[] | null;
  readonly load: LoadChoices;
  /**
   * The workload to use if the hunt includes it, instead of the hunt's first one. If it is also the first, the trial
   * lasts `timeMs`.
   */
  readonly preferred?: { readonly workload: string; readonly timeMs: number };
}

/** A restart shows its damage only if the right operation comes just before or after it. */
const RESTARTS = 3;
const DOWN_NS = 300 * MS;
/** Syncs hang for this long before a power cut, so that a store which does not wait for them acknowledges writes. */
const SYNCS_HANG_NS = 150 * MS;
/** After a failover, both sides of the partition get this long to serve. */
const SERVING_MS = 2000;

const LONG_LIVED_KEYS = { keys: 24, operationsPerKey: 500 };

const STEADY_LOAD: LoadChoices = {
  keys: [8],
  clients: [12],
  rates: [200],
  readPercents: [undefined],
  registerLoads: [SPARSE_LOAD],
};

/** Mostly reads, because the first write after a restart may overwrite the damage. */
const RESTART_LOAD: LoadChoices = {
  ...STEADY_LOAD,
  rates: [400],
  hasReaders: true,
  registerLoads: [{ readPercent: 90, operationsPerKey: 500 }],
};

export const STANDARD_SCENARIOS: Readonly<Record<StandardScenarioName, StandardScenario>> = {
  'full speed': {
    happens: 'no faults and no limit on the rate; transactions use short-lived keys',
    finds: 'isolation anomalies and races',
    buildFaults: () => [],
    // A database may get one in many thousands of transactions wrong.
    preferred: { workload: listAppend.name, timeMs: 20_000 },
    // A key's first write inserts a row, which databases isolate by other means than an update.
    load: {
      ...STEADY_LOAD,
      keys: [4],
      clients: [18],
      rates: [0],
      registerLoads: [{}],
      transactionLoad: { keys: 4, operationsPerKey: 16, clients: 12 },
    },
  },
  'leader cut off': {
    happens: 'a partition isolates the leader until well after a failover',
    finds: 'lost writes and stale leaders',
    buildFaults: buildLeaderPartition,
    // Keys must outlast the failover, so that the new leader is asked for what the old one acknowledged.
    load: {
      ...STEADY_LOAD,
      rates: [100],
      hasReaders: true,
      registerLoads: [LONG_LIVED_KEYS],
      transactionLoad: LONG_LIVED_KEYS,
    },
  },
  'restart of all nodes': {
    happens: 'all nodes are killed together, three times, while clients keep reading',
    finds: 'empty or old state after a start',
    buildFaults: (cluster) => buildTotalOutages(cluster, crashesOnly, {}),
    load: RESTART_LOAD,
  },
  'power cut': {
    happens: 'all nodes lose power, three times, while clients write to many keys',
    finds: 'writes that were never synced',
    buildFaults: (cluster) => buildTotalOutages(cluster, dropsUnsynced, { holdNs: SYNCS_HANG_NS, tearSeed: null }),
    load: STEADY_LOAD,
  },
  'clean stop': {
    happens: 'all servers get SIGTERM together, and then each in turn, while clients keep reading',
    finds: 'bugs in the code for closing',
    buildFaults: buildCleanStops,
    load: RESTART_LOAD,
  },
};

/** Stops all nodes together, and then each in turn. A single node is stopped as often as in other restarts. */
function buildCleanStops({ seed, nodes, faults }: ScenarioCluster): ScheduledFault[] | null {
  const stops = faults
    .filter(stopsCleanly)
    .flatMap((fault) =>
      Array.from({ length: Math.max(RESTARTS, 1 + nodes.length) }, (_, occurrence) =>
        planFault(fault.name, 0, DOWN_NS, drawParams(fault, draws(seed, 'hunt.classic'), occurrence, nodes)),
      ),
    );
  return stops.length === 0 ? null : stops;
}

function buildLeaderPartition({ system, nodes, faults }: ScenarioCluster): ScheduledFault[] | null {
  const { roles, failoverMs, hasStatus } = system;
  // In a system with several roles, partition one that replicates data, preferably the one that clients talk to. The
  // fault's `aim` names that role.
  const replicated = roles?.filter((role) => role.keepsData && role.nodes.length > 1);
  const role = replicated?.find(({ takesClients }) => takesClients) ?? replicated?.at(-1);
  const order = roles === undefined ? nodes : (role?.nodes ?? []);
  const fault = faults
    .filter(blocksLinks)
    .find(({ name, kind }) => !isConfined(name) || name === `${kind}:${role?.name}`);
  if (fault === undefined || order.length < 2) return null;
  const params = { ...buildLeaderOutageParams(fault, order), ...(role && { aim: role.name }) };
  const limitNs = holdLimitMs(system) * MS;
  const withoutStatusNs = failoverMs === undefined ? limitNs : (2 * failoverMs + SERVING_MS) * MS;
  if (!hasStatus || failoverMs === 0) return [planFault(fault.name, 0, withoutStatusNs, params)];
  // Hold the partition until a new leader is reported. A fallback duration is still needed: a client program says only
  // at its start whether it implements `status`, and the status may cover only other roles.
  return [{ ...planFault(fault.name, 0, limitNs, params), until: 'failover', withoutStatusNs }];
}

/**
 * Takes all nodes down at once, several times. If the hunt may hit only certain roles, it takes down one whole role at
 * a time.
 */
function buildTotalOutages(
  { seed, nodes, faults }: ScenarioCluster,
  isWanted: FaultPredicate,
  params: FaultParams,
): ScheduledFault[] | null {
  const wanted = faults.filter(isWanted);
  if (wanted.length === 0) return null;
  const total = wanted.find(({ name }) => !isConfined(name));
  const roleFaults = wanted.filter(({ name }) => isConfined(name));
  return Array.from({ length: Math.max(RESTARTS, roleFaults.length) }, (_, index) => {
    const fault = total ?? (roleFaults[index % roleFaults.length] as Fault);
    const drawn = total ? { order: [...nodes] } : drawParams(fault, draws(seed, 'hunt.classic'), index, nodes);
    return planFault(fault.name, 0, DOWN_NS, { ...drawn, ...params, ...buildAimParams(fault, 'all') });
  });
}
