/**
 * The scenarios of a hunt of simulated servers. Simulating one operation costs about as much as a tenth of a second of
 * idle time, so clients are few and slow, and faults may be long.
 */

import { blocksLinks, compactsLogs, crashesAbruptly, losesMessages, stopsCleanly } from '../../../nemesis/lookup.ts';
import { pairs } from '../pairs/generator.ts';
import type { ProcessPlan } from '../processes/plan.ts';
import type { RoundSeries } from '../rounds/context.ts';
import { SNAPSHOT_WRITES } from '../rounds/schedule.ts';
import { type FaultGenerator, firstThatFits } from '../scenarios/generator.ts';
import type { Scenario, ScenarioLoad } from '../scenarios/scenario.ts';
import type { ShapeKind } from '../scenarios/shapes.ts';
import { onlyDelays, sequence } from '../sequences/generator.ts';
import { anyKinds, removingKinds } from '../sequences/kinds.ts';
import { drawStragglerDelays, drawUnevenDelays } from '../sequences/schedule.ts';
import { crashSeries, rushed, rushedAfterService, simulatedRounds } from './generators.ts';

interface ServerLoad extends ScenarioLoad {
  /** The size to which values are padded. */
  readonly valueBytes?: number;
  /** Gives the trial long keys and values, and bulk keys. */
  readonly shapes?: ShapeKind;
}

export type ServerScenario = Scenario<ServerLoad>;

/** Many protocols end at 64 KB. */
const LARGE_VALUE_BYTES = 60_000;
const RACE_MS = 1000;
const RACE_DELAYS_MAX_MS = [5, 10, 20, 40];

const USUAL_LOAD: ServerLoad = {
  timeoutsMs: [400, 1000],
  keys: [1, 2, 4],
  clients: [6, 9],
  rates: [20],
  readPercents: [undefined, 20],
  registerLoads: [{}],
};

const CRASH_LOAD: ServerLoad = {
  ...USUAL_LOAD,
  keys: [2, 4, 8],
  clients: [6],
  rates: [12],
  // Retired keys keep their values until the final reads, which then show the loss of old data.
  registerLoads: [
    { keys: 3, readPercent: 10, operationsPerKey: 30 },
    { keys: 8, readPercent: 10, operationsPerKey: 20 },
  ],
};

const ROUND_LOAD: ServerLoad = {
  ...USUAL_LOAD,
  timeoutsMs: [400, 1000, 1000],
  rates: [12],
  // A node that returns is then asked about keys of which it has old values. The write-once keys show losses.
  registerLoads: [{ operationsPerKey: 500 }],
};

const RACE_LOAD: ServerLoad = {
  ...USUAL_LOAD,
  keys: [1, 1, 2],
  clients: [9, 12],
  rates: [200],
  readPercents: [undefined, 75],
};

const allowsCrashes = ({ faults }: ProcessPlan): boolean => faults.some(crashesAbruptly);
/** A `--time` leaves no room to wait for rare sites. */
const mayWaitForSites = (plan: ProcessPlan): boolean => allowsCrashes(plan) && plan.timeMs === null;

/** Crashes in the code that each write takes, and in recovery. A cluster takes longer to restart, so it gets fewer. */
const crashes: ServerScenario = {
  name: 'crashes',
  suits: allowsCrashes,
  load: CRASH_LOAD,
  faults: crashSeries(({ nodes }) => ({ crashes: nodes === 1 ? 10 : 5, choose: 'frequent', waitMs: 1000 })),
};

/**
 * Waits under a trickle of calls until the store's own timers fire. Most have a period of up to a minute, and some of
 * five. The heartbeats of a cluster make waiting ten times as expensive.
 */
const timers: ServerScenario = {
  name: 'timers',
  suits: mayWaitForSites,
  load: { ...CRASH_LOAD, rates: [0.3] },
  faults: crashSeries(({ nodes, isPatient }) =>
    isPatient || nodes === 1
      ? { crashes: nodes === 1 ? 4 : 1, choose: 'rare', waitMs: 340_000 }
      : { crashes: 2, choose: 'rare', waitMs: 70_000 },
  ),
};

const shortTimers: ServerScenario = {
  name: 'short-timers',
  suits: mayWaitForSites,
  load: timers.load,
  faults: crashSeries(() => ({ crashes: 8, choose: 'rare', waitMs: 70_000 })),
};

/** Fills logs and memtables, so that the store rotates and flushes them. */
const largeValues: ServerScenario = {
  name: 'large-values',
  suits: mayWaitForSites,
  load: { ...CRASH_LOAD, rates: [30], valueBytes: LARGE_VALUE_BYTES },
  faults: crashSeries(({ nodes }) => ({ crashes: nodes === 1 ? 6 : 2, choose: 'rare', waitMs: 5000 })),
};

const compactions: ServerScenario = {
  name: 'compactions',
  suits: (plan) => mayWaitForSites(plan) && plan.faults.some(compactsLogs),
  load: CRASH_LOAD,
  faults: crashSeries(({ nodes }) => ({ crashes: nodes === 1 ? 10 : 4, choose: 'rare', waitMs: 2000, compacts: true })),
};

/** Clean stops, and crashes in the code for closing. A `--time` leaves room only for the former. */
const cleanStops: ServerScenario = {
  name: 'clean-stops',
  suits: ({ faults }) => faults.some(stopsCleanly),
  load: CRASH_LOAD,
  faults: crashSeries(({ nodes }) => ({ crashes: nodes === 1 ? 8 : 3, choose: 'closing', waitMs: 1000 })),
};

/** Single faults hit the leader, where no pair or round fits. */
const leaderFaults = sequence({
  kinds: removingKinds({ preferred: [blocksLinks, 750_000] }),
  timing: ({ failoverMs }) => ({
    trialMs: 1500 + 4 * failoverMs,
    lengthMs: [Math.ceil(1.5 * failoverMs), 3 * failoverMs],
    gapMs: [500, 700],
    atLeaderPpm: 1_000_000,
    alwaysLeavesGap: true,
  }),
});

/** Pairs bring their own waits for service. */
const faultPairs: ServerScenario = {
  name: 'pairs',
  load: { ...USUAL_LOAD, hasReaders: true },
  faults: rushed(firstThatFits(pairs, leaderFaults)),
};

const roundsIfPossible = (series: RoundSeries): FaultGenerator =>
  firstThatFits(simulatedRounds(series), rushed(leaderFaults));

export const plainRounds: ServerScenario = {
  name: 'rounds',
  load: { ...ROUND_LOAD, hasReaders: true },
  faults: roundsIfPossible({ count: 9, repeats: [0, 0, 4, 8, 12] }),
};

const variedRounds: ServerScenario = {
  name: 'varied-rounds',
  load: plainRounds.load,
  faults: roundsIfPossible({ count: 4, hasExtra: true }),
};

/** A store that counts bytes sends a snapshot after some megabytes. */
const largeValueRounds: ServerScenario = {
  name: 'large-value-rounds',
  suits: mayWaitForSites,
  load: { ...ROUND_LOAD, readPercents: [10], valueBytes: LARGE_VALUE_BYTES },
  faults: roundsIfPossible({ count: 2, writes: [100, 300] }),
};

/** The others write so much that a store with default settings sends a snapshot. */
const longLog: ServerScenario = {
  name: 'long-log',
  suits: mayWaitForSites,
  load: {
    ...ROUND_LOAD,
    clients: [12],
    readPercents: [10],
    registerLoads: [{ keys: 16, readPercent: 2, operationsPerKey: 500 }],
  },
  faults: roundsIfPossible({ count: 2, writes: SNAPSHOT_WRITES }),
};

/** One fault that outlasts long timeouts and leases. */
const outage: ServerScenario = {
  name: 'outage',
  // A shorter fault would be over before the few clients have given up their writes.
  load: { ...USUAL_LOAD, hasReaders: true, timeoutsMs: [1000, 3000], rates: [10] },
  faults: rushedAfterService(
    sequence({
      kinds: removingKinds({ preferred: [blocksLinks, 400_000] }),
      timing({ failoverMs, isStated }) {
        const longestMs = Math.max(3 * failoverMs, isStated ? 8000 : 35_000);
        const lengthMs = [Math.ceil(0.7 * longestMs), longestMs] as const;
        return { trialMs: longestMs + 2000, lengthMs, gapMs: [500, 1500], atLeaderPpm: 700_000, alwaysLeavesGap: true };
      },
    }),
  ),
};

/** Datagrams are lost and duplicated, and often reordered too. It takes seconds, because gossip is sparse. */
const lossyDatagrams: ServerScenario = {
  name: 'lossy-datagrams',
  suits: (plan) => plan.faults.some(losesMessages),
  load: { ...USUAL_LOAD, clients: [6] },
  faults: rushed(
    sequence({
      kinds: removingKinds({ counts: [1, 1, 2], preferred: [losesMessages, 1_000_000] }),
      timing: () => ({ trialMs: 10_000, lengthMs: [2500, 5000], gapMs: [200, 500], atLeaderPpm: 300_000 }),
      delays: { draw: drawUnevenDelays, maxMs: [10, 20, 60, 120], ppm: 500_000 },
    }),
  ),
};

/** Any faults, one after another. */
const variety: ServerScenario = {
  name: 'variety',
  load: { ...USUAL_LOAD, readPercents: [undefined, undefined, 20, 70] },
  faults: rushedAfterService(
    sequence({
      kinds: anyKinds(),
      timing: () => ({
        trialMs: 4000,
        lengthMs: [300, 1200],
        gapMs: [200, 400],
        atLeaderPpm: 300_000,
        alwaysLeavesGap: true,
      }),
    }),
  ),
};

const lengths: ServerScenario = {
  name: 'lengths',
  load: { ...variety.load, shapes: 'lengths' },
  faults: variety.faults,
};

/** A moment of many clients on a hot key, over uneven links. */
const race: ServerScenario = {
  name: 'race',
  load: RACE_LOAD,
  faults: rushed(onlyDelays({ draw: drawUnevenDelays, maxMs: RACE_DELAYS_MAX_MS }, RACE_MS)),
};

/** A race in which only one node's messages are late. */
const straggler: ServerScenario = {
  name: 'straggler',
  load: { ...RACE_LOAD, readPercents: [75, 85] },
  faults: rushed(onlyDelays({ draw: drawStragglerDelays, maxMs: RACE_DELAYS_MAX_MS }, RACE_MS)),
};

/** A race has no crashes, so it stays cheap with thousands of keys. The restart at its end recovers them once. */
const manyKeys: ServerScenario = {
  name: 'many-keys',
  load: { ...RACE_LOAD, shapes: 'many keys' },
  faults: race.faults,
};

export const SINGLE_NODE_ROTATION: readonly ServerScenario[] = [
  outage,
  manyKeys,
  crashes,
  cleanStops,
  shortTimers,
  lossyDatagrams,
  compactions,
  largeValues,
  lengths,
  timers,
  faultPairs,
  crashes,
  shortTimers,
  variety,
];

/** A cluster's even seeds take these. The odd ones have plain rounds, so that every hunt begins with rounds. */
export const CLUSTER_ROTATION: readonly ServerScenario[] = [
  variety,
  manyKeys,
  cleanStops,
  lossyDatagrams,
  longLog,
  variedRounds,
  crashes,
  straggler,
  largeValueRounds,
  lengths,
  compactions,
  race,
  variedRounds,
  crashes,
  variety,
  largeValues,
  timers,
];
