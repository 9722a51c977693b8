/**
 * The scenario templates for a hunt of simulated servers. Consecutive seeds take them in rotation, and draw one value
 * from each list; ../templates/template.ts explains the fields. Simulating one operation costs about as much as a
 * tenth of a second of idle time, so clients are few and slow, and faults may be long.
 */

import { blocksLinks, compactsLogs, crashesAbruptly, losesMessages, stopsCleanly } from '../../../nemesis/lookup.ts';
import type { ProcessPlan } from '../processes/plan.ts';
import { SNAPSHOT_WRITES } from '../rounds/schedule.ts';
import { drawStragglerDelays, drawUnevenDelays } from '../templates/schedule.ts';
import type { ShapeKind } from '../templates/shapes.ts';
import { MIXED_KIND_COUNTS, type ScenarioTemplate } from '../templates/template.ts';
import type { CrashSeries } from './crash-schedule.ts';

export interface ServerTemplate extends ScenarioTemplate {
  /** Each fault waits until the system serves again. The trial gets longer by that. */
  readonly awaitsService: boolean;
  /** Replaces the drawn faults by a series of crashes at crash sites. */
  readonly crashSeries?: (trial: { readonly nodes: number; readonly isPatient: boolean }) => CrashSeries;
  /** The size to which values are padded. */
  readonly valueBytes?: number | undefined;
  /** Gives the trial long keys and values, and bulk keys. */
  readonly shapes?: ShapeKind;
}

const allowsCrashes = ({ faults }: ProcessPlan): boolean => faults.some(crashesAbruptly);
/** A `--time` leaves no room to wait for rare sites. */
const mayWaitForSites = (plan: ProcessPlan): boolean => allowsCrashes(plan) && plan.timeMs === null;

const briefFaults: ServerTemplate = {
  faults: 'removing',
  preferredFaultPpm: 1_000_000,
  faultKindCounts: [1],
  faultTiming: () => ({
    trialMs: 2000,
    lengthMs: [20, 200],
    gapMs: [300, 400],
    atLeaderPpm: 300_000,
    alwaysLeavesGap: true,
  }),
  awaitsService: true,
  delays: drawUnevenDelays,
  delayedPpm: 0,
  delaysMaxMs: [10, 20, 60, 120],
  timeoutsMs: [400, 1000],
  keys: [2, 4, 8],
  clients: [6],
  rates: [12],
  readPercents: [undefined, 20],
  registerLoads: [{ keys: 8, readPercent: 10 }],
};

/** Crashes in the code that each write takes, and in recovery. A cluster takes longer to restart, so it gets fewer. */
const crashes: ServerTemplate = {
  ...briefFaults,
  suits: allowsCrashes,
  crashSeries: ({ nodes }) => ({ crashes: nodes === 1 ? 10 : 5, choose: 'frequent', waitMs: 1000 }),
  // Retired keys keep their values until the final reads, which then show the loss of old data.
  registerLoads: [
    { keys: 3, readPercent: 10, operationsPerKey: 30 },
    { keys: 8, readPercent: 10, operationsPerKey: 20 },
  ],
};

/**
 * Waits under a trickle of calls until the store's own timers fire. Most have a period of up to a minute, and some of
 * five. The heartbeats of a cluster make waiting ten times as expensive.
 */
const timers: ServerTemplate = {
  ...crashes,
  suits: mayWaitForSites,
  crashSeries: ({ nodes, isPatient }) =>
    isPatient || nodes === 1
      ? { crashes: nodes === 1 ? 4 : 1, choose: 'rare', waitMs: 340_000 }
      : { crashes: 2, choose: 'rare', waitMs: 70_000 },
  rates: [0.3],
};

const singleNodeTimers: ServerTemplate = {
  ...timers,
  crashSeries: () => ({ crashes: 8, choose: 'rare', waitMs: 70_000 }),
};

/** Fills logs and memtables, so that the store rotates and flushes them. */
const largeValues: ServerTemplate = {
  ...crashes,
  suits: mayWaitForSites,
  crashSeries: ({ nodes }) => ({ crashes: nodes === 1 ? 6 : 2, choose: 'rare', waitMs: 5000 }),
  // Many protocols end at 64 KB.
  valueBytes: 60_000,
  rates: [30],
};

const compactions: ServerTemplate = {
  ...crashes,
  suits: (plan) => mayWaitForSites(plan) && plan.faults.some(compactsLogs),
  crashSeries: ({ nodes }) => ({ crashes: nodes === 1 ? 10 : 4, choose: 'rare', waitMs: 2000, compacts: true }),
};

/** Clean stops, and crashes in the code for closing. A `--time` leaves room only for the former. */
const cleanStops: ServerTemplate = {
  ...crashes,
  suits: ({ faults }) => faults.some(stopsCleanly),
  crashSeries: ({ nodes }) => ({ crashes: nodes === 1 ? 8 : 3, choose: 'closing', waitMs: 1000 }),
};

const baseTemplate: ServerTemplate = {
  ...briefFaults,
  preferredFault: blocksLinks,
  hasReaders: true,
  keys: [1, 2, 4],
  clients: [6, 9],
  rates: [20],
  registerLoads: [{}],
};

/** Pairs bring their own waits for service. If none fits, single faults hit the leader. */
const faultPairs: ServerTemplate = {
  ...baseTemplate,
  hasPairs: true,
  awaitsService: false,
  preferredFaultPpm: 750_000,
  faultTiming: ({ failoverMs }) => ({
    trialMs: 1500 + 4 * failoverMs,
    lengthMs: [Math.ceil(1.5 * failoverMs), 3 * failoverMs],
    gapMs: [500, 700],
    atLeaderPpm: 1_000_000,
    alwaysLeavesGap: true,
  }),
};

/** If no round fits, single faults hit the leader. */
export const rounds: ServerTemplate = {
  ...faultPairs,
  hasPairs: false,
  rounds: { count: 9, repeats: [0, 0, 4, 8, 12] },
  keys: [1, 2, 4],
  rates: [12],
  timeoutsMs: [400, 1000, 1000],
  // A node that returns is then asked about keys of which it has old values. The write-once keys show losses.
  registerLoads: [{ operationsPerKey: 500 }],
};

const variedRounds: ServerTemplate = { ...rounds, rounds: { count: 4, hasExtra: true } };

/** A store that counts bytes sends a snapshot after some megabytes. */
const largeValueRounds: ServerTemplate = {
  ...rounds,
  suits: mayWaitForSites,
  rounds: { count: 2, writes: [100, 300] },
  hasReaders: false,
  readPercents: [10],
  valueBytes: largeValues.valueBytes,
};

const longLogRounds: ServerTemplate = {
  ...largeValueRounds,
  rounds: { count: 2, writes: SNAPSHOT_WRITES },
  clients: [12],
  registerLoads: [{ keys: 16, readPercent: 2, operationsPerKey: 500 }],
  valueBytes: undefined,
};

/** One fault that outlasts long timeouts and leases. */
const longOutage: ServerTemplate = {
  ...baseTemplate,
  preferredFaultPpm: 400_000,
  // A shorter fault would be over before the few clients have given up their writes.
  timeoutsMs: [1000, 3000],
  faultTiming({ failoverMs, isStated }) {
    const longestMs = Math.max(3 * failoverMs, isStated ? 8000 : 35_000);
    const lengthMs = [Math.ceil(0.7 * longestMs), longestMs] as const;
    return { trialMs: longestMs + 2000, lengthMs, gapMs: [500, 1500], atLeaderPpm: 700_000, alwaysLeavesGap: true };
  },
  rates: [10],
};

/** Datagrams are lost and duplicated, and often reordered too. It takes seconds, because gossip is sparse. */
const lossyDatagrams: ServerTemplate = {
  ...briefFaults,
  suits: (plan) => plan.faults.some(losesMessages),
  preferredFault: losesMessages,
  faultKindCounts: [1, 1, 2],
  faultTiming: () => ({ trialMs: 10_000, lengthMs: [2500, 5000], gapMs: [200, 500], atLeaderPpm: 300_000 }),
  awaitsService: false,
  delayedPpm: 500_000,
  keys: [1, 2, 4],
  rates: [20],
  registerLoads: [{}],
};

/** Any faults, one after another. */
const sequentialFaults: ServerTemplate = {
  ...baseTemplate,
  faults: 'any',
  faultKindCounts: MIXED_KIND_COUNTS,
  faultTiming: () => ({
    trialMs: 4000,
    lengthMs: [300, 1200],
    gapMs: [200, 400],
    atLeaderPpm: 300_000,
    alwaysLeavesGap: true,
  }),
  hasReaders: false,
  readPercents: [undefined, undefined, 20, 70],
};

/** A moment of many clients on a hot key, over uneven links. */
const hotKeyRace: ServerTemplate = {
  ...sequentialFaults,
  awaitsService: false,
  faults: 'none',
  faultTiming: (timing) => ({ ...sequentialFaults.faultTiming(timing), trialMs: 1000 }),
  delaysMaxMs: [5, 10, 20, 40],
  keys: [1, 1, 2],
  clients: [9, 12],
  rates: [200],
  readPercents: [undefined, 75],
};

/** A race in which only one node's messages are late. */
const straggler: ServerTemplate = {
  ...hotKeyRace,
  delays: drawStragglerDelays,
  readPercents: [75, 85],
};

/** A race has no crashes, so it stays cheap with thousands of keys. The restart at its end recovers them once. */
const manyKeys: ServerTemplate = { ...hotKeyRace, shapes: 'many keys' };
const variedLengths: ServerTemplate = { ...sequentialFaults, shapes: 'lengths' };

// biome-ignore format: one turn of the cycle
export const SINGLE_NODE_ROTATION: readonly ServerTemplate[] = [longOutage, manyKeys, crashes, cleanStops, singleNodeTimers, lossyDatagrams, compactions, largeValues, variedLengths, timers, faultPairs, crashes, singleNodeTimers, sequentialFaults];

/** A cluster's even seeds take these. The odd ones have plain rounds, so that every hunt begins with rounds. */
// biome-ignore format: one turn of the cycle
export const CLUSTER_ROTATION: readonly ServerTemplate[] = [sequentialFaults, manyKeys, cleanStops, lossyDatagrams, longLogRounds, variedRounds, crashes, straggler, largeValueRounds, variedLengths, compactions, hotKeyRace, variedRounds, crashes, sequentialFaults, largeValues, timers];
