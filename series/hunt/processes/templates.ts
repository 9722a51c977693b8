/** The scenario templates for a hunt on real processes; ../templates/template.ts explains the fields. */

import { blocksLinks, crashesOnly, dropsUnsynced } from '../../../nemesis/lookup.ts';
import { SNAPSHOT_WRITES } from '../rounds/schedule.ts';
import { HOT_KEY_LOAD, READ_MOSTLY_LOAD, SPARSE_LOAD } from '../templates/load.ts';
import { drawStragglerDelays, drawUnevenDelays } from '../templates/schedule.ts';
import { BASE_TRIAL_MS, MIXED_KIND_COUNTS, type ScenarioTemplate } from '../templates/template.ts';

/** Many brief faults, for what goes wrong as one begins or ends. Only a restart shows what a node forgets. */
const briefFaults: ScenarioTemplate = {
  faults: 'removing',
  preferredFault: crashesOnly,
  preferredFaultPpm: 500_000,
  faultKindCounts: [1, 2],
  extraFaultPpm: 600_000,
  faultTiming: () => ({ trialMs: BASE_TRIAL_MS, lengthMs: [20, 400], gapMs: [200, 700], atLeaderPpm: 300_000 }),
  delays: drawUnevenDelays,
  delayedPpm: 600_000,
  delaysMaxMs: [20, 60, 60, 120, 250],
  timeoutsMs: [400, 1000, 1000, 3000],
  keys: [1, 2, 4, 16, 32],
  clients: [6, 12, 18, 24],
  rates: [150, 300, 500],
  readPercents: [undefined, undefined, 20, 70, 85],
  registerLoads: [{}, {}, SPARSE_LOAD],
};

/**
 * Power cuts while clients write to many keys. A write is acknowledged during a hanging sync only if no other is in its
 * way.
 */
const powerCuts: ScenarioTemplate = {
  ...briefFaults,
  preferredFault: dropsUnsynced,
  preferredFaultPpm: 1_000_000,
  faultKindCounts: [1],
  extraFaultPpm: 0,
  faultTiming: () => ({
    trialMs: BASE_TRIAL_MS,
    lengthMs: [20, 200],
    gapMs: [800, 1400],
    atLeaderPpm: 300_000,
    alwaysLeavesGap: true,
  }),
  delayedPpm: 0,
  rates: [100, 150],
  registerLoads: [SPARSE_LOAD],
};

/** Many clients on a hot key, over uneven links. */
const hotKeyRace: ScenarioTemplate = {
  ...briefFaults,
  faults: 'none',
  keys: [1, 1, 1, 2],
  clients: [12, 24, 24],
  rates: [400, 800, 1500],
  readPercents: [undefined, 75, 85, 90],
  registerLoads: [{}],
};

/** A race in which only one node's messages are late. */
const straggler: ScenarioTemplate = {
  ...hotKeyRace,
  delays: drawStragglerDelays,
  delaysMaxMs: [30, 60],
  rates: [800, 1500],
  registerLoads: [HOT_KEY_LOAD],
};

/** Any faults, some of them while the store recovers from another. */
export const mixedFaults: ScenarioTemplate = {
  ...briefFaults,
  faults: 'any',
  faultKindCounts: MIXED_KIND_COUNTS,
  faultTiming: ({ failoverMs }) => ({
    trialMs: BASE_TRIAL_MS + failoverMs,
    lengthMs: [200, 500 + 2 * failoverMs],
    gapMs: [200, 800],
    atLeaderPpm: 300_000,
  }),
};

/** A single node gets pairs of faults. If neither fits, single faults hit the leader for about one failover. */
const rounds: ScenarioTemplate = {
  ...briefFaults,
  rounds: { count: 3 },
  hasPairs: true,
  // Only a partition leaves the old leader serving its clients.
  preferredFault: blocksLinks,
  preferredFaultPpm: 600_000,
  faultKindCounts: [1],
  extraFaultPpm: 0,
  faultTiming: ({ failoverMs }) => ({
    trialMs: BASE_TRIAL_MS + 3 * failoverMs,
    lengthMs: [Math.ceil(0.7 * failoverMs), Math.ceil(1.3 * failoverMs)],
    gapMs: [400, 600],
    atLeaderPpm: 1_000_000,
    alwaysLeavesGap: true,
  }),
  delayedPpm: 0,
  timeoutsMs: [400, 400, 1000, 3000],
  hasReaders: true,
  clients: [12, 18],
  rates: [200],
  registerLoads: [{}, READ_MOSTLY_LOAD, READ_MOSTLY_LOAD, SPARSE_LOAD],
};

const variedRounds: ScenarioTemplate = { ...rounds, rounds: { count: 2, hasExtra: true } };

/** The others write so much that a store with default settings sends a snapshot. */
const longLogRounds: ScenarioTemplate = {
  ...rounds,
  rounds: { count: 1, writes: SNAPSHOT_WRITES },
  hasReaders: false,
  rates: [1500],
  readPercents: [10],
  registerLoads: [{ ...SPARSE_LOAD, readPercent: 5 }],
};

/** Faults that outlast long timeouts and leases. */
const longOutage: ScenarioTemplate = {
  ...briefFaults,
  preferredFault: blocksLinks,
  extraFaultPpm: 0,
  hasReaders: true,
  faultTiming({ failoverMs, isStated }) {
    const longestMs = Math.max(3 * failoverMs, isStated ? 8000 : 16_000);
    const lengthMs = [Math.ceil(longestMs / 3), longestMs] as const;
    return { trialMs: longestMs + 3000, lengthMs, gapMs: [500, 1500], atLeaderPpm: 700_000 };
  },
  rates: [100],
  registerLoads: [{}, {}, READ_MOSTLY_LOAD],
};

// biome-ignore format: one turn of the cycle
export const TEMPLATE_ROTATION: readonly ScenarioTemplate[] = [longOutage, rounds, hotKeyRace, briefFaults, mixedFaults, rounds, powerCuts, variedRounds, straggler, rounds, straggler, briefFaults, longLogRounds];
