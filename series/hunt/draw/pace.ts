/**
 * The rates and times that each kind of world supplies to scenarios. On processes, operations are cheap and waiting is
 * not. For simulated servers, one operation costs about as much as a tenth of a second of idle time, so clients are few
 * and slow. Those of Maelstrom nodes are for an election timeout of one second, and programs.ts scales them.
 */

import type { Hunt } from '../hunt.ts';
import type { ScenarioLoad } from './load.ts';
import { READ_MOSTLY_LOAD, SPARSE_LOAD } from './load.ts';

export const BASE_TRIAL_MS = 5000;

interface Pace {
  readonly load: ScenarioLoad;
  /** For a series of rounds. */
  readonly roundLoad: ScenarioLoad;
  /** For long faults. */
  readonly calmRate: number;
  /** The load of a race, each list in rising order, and the length of its trial. */
  readonly race: { readonly clients: readonly number[]; readonly rates: readonly number[]; readonly trialMs: number };
  /** The longest delays of messages, in rising order. */
  readonly delaysMs: readonly number[];
  /** How long to wait for a system that states no failover time. It may need half a minute. */
  readonly slowFailoverMs: number;
}

const PROCESS_LOAD: ScenarioLoad = {
  timeoutsMs: [400, 1000, 1000, 3000],
  keys: [1, 2, 4, 16, 32],
  clients: [6, 12, 18, 24],
  rates: [150, 300, 500],
  readPercents: [undefined, undefined, 20, 70, 85],
  registerLoads: [{}, {}, SPARSE_LOAD],
};

const PROCESSES: Pace = {
  load: PROCESS_LOAD,
  roundLoad: {
    ...PROCESS_LOAD,
    timeoutsMs: [400, 400, 1000, 3000],
    clients: [12, 18],
    rates: [200],
    registerLoads: [{}, READ_MOSTLY_LOAD, READ_MOSTLY_LOAD, SPARSE_LOAD],
  },
  calmRate: 100,
  race: { clients: [12, 24, 24], rates: [400, 800, 1500], trialMs: BASE_TRIAL_MS },
  delaysMs: [20, 60, 60, 120, 250],
  slowFailoverMs: 16_000,
};

const SERVER_LOAD: ScenarioLoad = {
  timeoutsMs: [400, 1000],
  keys: [1, 2, 4],
  clients: [6, 9],
  rates: [20],
  readPercents: [undefined, undefined, 20, 70],
  registerLoads: [{}],
};

export const SERVERS: Pace = {
  load: SERVER_LOAD,
  roundLoad: {
    ...SERVER_LOAD,
    timeoutsMs: [400, 1000, 1000],
    rates: [12],
    readPercents: [undefined, 20],
    // A node that returns is then asked about keys of which it has old values. The write-once keys show losses.
    registerLoads: [{ operationsPerKey: 500 }],
  },
  calmRate: 10,
  race: { clients: [9, 12], rates: [200], trialMs: 1000 },
  delaysMs: [5, 10, 20, 40],
  slowFailoverMs: 35_000,
};

export const paceOf = ({ kind }: Pick<Hunt, 'kind'>): Pace => (kind === 'servers' ? SERVERS : PROCESSES);

export const PROGRAM_LOAD: ScenarioLoad = {
  timeoutsMs: [300, 600, 1500],
  keys: [1, 2, 2, 3],
  clients: [5, 6, 8],
  rates: [9, 9, 12, 12, 12, 30],
  readPercents: [undefined],
  registerLoads: [{}],
  clientSettings: { followLeader: false, writeOnceKeys: false, operationsPerKey: undefined },
};

/** Under load, a leader always has a write under way, which hides what it does when it is idle. */
export const QUIET_PROGRAM_LOAD: ScenarioLoad = { ...PROGRAM_LOAD, keys: [1], rates: [4, 5] };
