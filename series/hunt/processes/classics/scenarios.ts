/**
 * The few scenarios that found most published bugs. Each is a list of faults, with the load that shows their damage.
 */

import { MS } from '../../../../history/time-units.ts';
import type { Fault } from '../../../../nemesis/fault.ts';
import type { ScheduledFault } from '../../../../nemesis/scheduling/schedule.ts';
import { draws } from '../../../../seed/draw.ts';
import type { TrialSystem } from '../../../../systems/running-system.ts';
import { holdLimitMs } from '../../../../trial/spec/timing.ts';
import { listAppend } from '../../../../workload/list-append.ts';
import { type LoadChoices, SPARSE } from '../load.ts';

export const CLASSIC_NAMES = ['full speed', 'leader cut off', 'restart of all nodes', 'power cut'] as const;
export type ClassicName = (typeof CLASSIC_NAMES)[number];

export interface Cluster {
  readonly seed: number;
  readonly system: TrialSystem;
  readonly nodes: readonly string[];
  /** The faults that the hunt may use. */
  readonly faults: readonly Fault[];
}

export type Step = Omit<ScheduledFault, 'at'>;

interface Classic {
  /** Null if the system or the hunt's faults rule the scenario out. */
  steps(cluster: Cluster): Step[] | null;
  readonly load: LoadChoices;
  /** Taken if the hunt has it, in place of its first workload. If it is the first, the trial lasts `timeMs`. */
  readonly favourite?: { readonly workload: string; readonly timeMs: number };
}

/** A restart shows its damage only if the right operation comes just before or after it. */
const RESTARTS = 3;
const DOWN_NS = 300 * MS;
/** Syncs hang for this long before a power cut, so that a store which does not wait for them acknowledges writes. */
const SYNCS_HANG_NS = 150 * MS;
/** After a failover, both sides of the partition get this long to serve. */
const SERVING_MS = 2000;

const LONG_LIVED = { keys: 24, operationsPerKey: 500 };

const STEADY: LoadChoices = {
  keys: [8],
  clients: [12],
  rates: [200],
  readPercents: [undefined],
  registerLoads: [SPARSE],
};

export const CLASSICS: Readonly<Record<ClassicName, Classic>> = {
  'full speed': {
    steps: () => [],
    // A database may get one in many thousands of transactions wrong.
    favourite: { workload: listAppend.name, timeMs: 20_000 },
    // A key's first write inserts a row, which databases isolate by other means than an update.
    load: {
      ...STEADY,
      keys: [4],
      clients: [18],
      rates: [0],
      registerLoads: [{}],
      transactionLoad: { keys: 4, operationsPerKey: 16, clients: 12 },
    },
  },
  'leader cut off': {
    steps: leaderCutOff,
    // Keys must outlast the failover, so that the new leader is asked for what the old one acknowledged.
    load: { ...STEADY, rates: [100], hasReaders: true, registerLoads: [LONG_LIVED], transactionLoad: LONG_LIVED },
  },
  'restart of all nodes': {
    steps: (cluster) => totalOutages(cluster, 'kill', {}),
    // The first write after a restart may mend what a read would have shown.
    load: { ...STEADY, rates: [400], hasReaders: true, registerLoads: [{ readPercent: 90, operationsPerKey: 500 }] },
  },
  'power cut': {
    steps: (cluster) => totalOutages(cluster, 'power', { holdNs: SYNCS_HANG_NS, tearSeed: null }),
    load: STEADY,
  },
};

function leaderCutOff({ system, nodes, faults }: Cluster): Step[] | null {
  const { roles, failoverMs, hasStatus } = system;
  const replicated = roles?.filter((role) => role.keepsData && role.nodes.length > 1);
  const role = replicated?.find(({ takesClients }) => takesClients) ?? replicated?.at(-1);
  // If nothing shows who leads, the first node is the best guess.
  const order = roles === undefined ? nodes : (role?.nodes ?? []);
  const fault = faults.find(({ name }) => name === 'partition' || name === `partition:${role?.name}`);
  if (fault === undefined || order.length < 2) return null;
  const cut = {
    kind: fault.name,
    asked: { shape: 'leader', mode: 'drop', order: [...order], ...(role && { aim: role.name }) },
  };
  const limitNs = holdLimitMs(system) * MS;
  const withoutStatusNs = failoverMs === undefined ? limitNs : (2 * failoverMs + SERVING_MS) * MS;
  if (!hasStatus || failoverMs === 0) return [{ ...cut, durationNs: withoutStatusNs }];
  // A client program says only at its start whether it answers `status`, and a status may serve other roles.
  return [{ ...cut, durationNs: limitNs, until: 'failover', withoutStatusNs }];
}

/** If the hunt may hit only certain roles, all nodes of each go down in turn. */
function totalOutages({ seed, nodes, faults }: Cluster, kind: string, parameters: object): Step[] | null {
  const aimed = faults.filter((fault) => fault.kind === kind);
  const isTotal = faults.some(({ name }) => name === kind);
  if (!isTotal && aimed.length === 0) return null;
  return Array.from({ length: Math.max(RESTARTS, aimed.length) }, (_, which) => {
    const fault = isTotal ? undefined : aimed[which % aimed.length];
    const drawn = (fault?.draw(draws(seed, 'hunt.classic'), which, nodes) ?? { order: [...nodes] }) as object;
    return { kind: fault?.name ?? kind, durationNs: DOWN_NS, asked: { ...drawn, ...parameters, target: 'all' } };
  });
}
