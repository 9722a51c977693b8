/** The scenarios of a hunt on real processes, apart from the standard ones. */

import { blocksLinks, crashesOnly, dropsUnsynced } from '../../../nemesis/lookup.ts';
import { pairs } from '../pairs/generator.ts';
import type { RoundSeries } from '../rounds/context.ts';
import { rounds } from '../rounds/generator.ts';
import { SNAPSHOT_WRITES } from '../rounds/schedule.ts';
import { aimAtFault } from '../scenarios/aims.ts';
import { type FaultGenerator, firstThatFits, forSingleNode } from '../scenarios/generator.ts';
import { HOT_KEY_LOAD, READ_MOSTLY_LOAD, SPARSE_LOAD } from '../scenarios/load.ts';
import type { Scenario, ScenarioLoad } from '../scenarios/scenario.ts';
import { BASE_TRIAL_MS, onlyDelays, sequence } from '../sequences/generator.ts';
import { anyKinds, removingKinds } from '../sequences/kinds.ts';
import { drawStragglerDelays, drawUnevenDelays } from '../sequences/schedule.ts';

const VARIED_LOAD: ScenarioLoad = {
  timeoutsMs: [400, 1000, 1000, 3000],
  keys: [1, 2, 4, 16, 32],
  clients: [6, 12, 18, 24],
  rates: [150, 300, 500],
  readPercents: [undefined, undefined, 20, 70, 85],
  registerLoads: [{}, {}, SPARSE_LOAD],
};

const RACE_LOAD: ScenarioLoad = {
  timeoutsMs: VARIED_LOAD.timeoutsMs,
  keys: [1, 1, 1, 2],
  clients: [12, 24, 24],
  rates: [400, 800, 1500],
  readPercents: [undefined, 75, 85, 90],
  registerLoads: [{}],
};

const ROUND_LOAD: ScenarioLoad = {
  ...VARIED_LOAD,
  timeoutsMs: [400, 400, 1000, 3000],
  hasReaders: true,
  clients: [12, 18],
  rates: [200],
  registerLoads: [{}, READ_MOSTLY_LOAD, READ_MOSTLY_LOAD, SPARSE_LOAD],
};

const UNEVEN_DELAYS = { draw: drawUnevenDelays, maxMs: [20, 60, 60, 120, 250], ppm: 600_000 };

const flicker: Scenario = {
  name: 'flicker',
  happens: 'many faults of 20 to 400 ms',
  finds: 'what a restart or a reconnection forgets',
  load: VARIED_LOAD,
  faults: sequence({
    kinds: removingKinds({ counts: [1, 2], preferred: [crashesOnly, 500_000], extraPpm: 600_000 }),
    timing: () => ({ trialMs: BASE_TRIAL_MS, lengthMs: [20, 400], gapMs: [200, 700], atLeaderPpm: 300_000 }),
    delays: UNEVEN_DELAYS,
  }),
};

const blackout: Scenario = {
  name: 'blackout',
  happens: 'power cuts while clients write to many keys',
  finds: 'writes that are acknowledged before their sync',
  aims: [aimAtFault('cut the power', dropsUnsynced)],
  // A write is acknowledged during a hanging sync only if no other is in its way.
  load: { ...VARIED_LOAD, rates: [100, 150], registerLoads: [SPARSE_LOAD] },
  faults: sequence({
    kinds: removingKinds({ preferred: [dropsUnsynced, 1_000_000] }),
    timing: () => ({
      trialMs: BASE_TRIAL_MS,
      lengthMs: [20, 200],
      gapMs: [800, 1400],
      atLeaderPpm: 300_000,
      alwaysLeavesGap: true,
    }),
  }),
};

const race: Scenario = {
  name: 'race',
  happens: 'many clients on one hot key; some links are slow and others are not',
  finds: 'messages that overtake each other',
  load: RACE_LOAD,
  faults: onlyDelays(UNEVEN_DELAYS, BASE_TRIAL_MS),
};

const straggler: Scenario = {
  name: 'straggler',
  happens: 'many clients on one hot key; one node’s messages are late',
  finds: 'reads of a write that has not spread yet',
  load: { ...RACE_LOAD, rates: [800, 1500], registerLoads: [HOT_KEY_LOAD] },
  faults: onlyDelays({ draw: drawStragglerDelays, maxMs: [30, 60] }, BASE_TRIAL_MS),
};

export const mixed: Scenario = {
  name: 'mixed',
  happens: 'two to four kinds of fault, some overlapping',
  finds: 'faults during recovery',
  load: VARIED_LOAD,
  faults: sequence({
    kinds: anyKinds(),
    timing: ({ failoverMs }) => ({
      trialMs: BASE_TRIAL_MS + failoverMs,
      lengthMs: [200, 500 + 2 * failoverMs],
      gapMs: [200, 800],
      atLeaderPpm: 300_000,
    }),
    delays: UNEVEN_DELAYS,
  }),
};

/** Single faults hit the leader for about one failover. Only a partition leaves the old leader serving its clients. */
const leaderFaults = sequence({
  kinds: removingKinds({ preferred: [blocksLinks, 600_000] }),
  timing: ({ failoverMs }) => ({
    trialMs: BASE_TRIAL_MS + 3 * failoverMs,
    lengthMs: [Math.ceil(0.7 * failoverMs), Math.ceil(1.3 * failoverMs)],
    gapMs: [400, 600],
    atLeaderPpm: 1_000_000,
    alwaysLeavesGap: true,
  }),
});

const roundsOrPairs = (series: RoundSeries): FaultGenerator =>
  firstThatFits(rounds(series), forSingleNode(pairs), leaderFaults);

export const plainRounds: Scenario = {
  name: 'rounds',
  happens: 'rounds, or for a single node pairs of faults',
  finds: 'lost writes, stale leaders, and what a later leader inherits',
  load: ROUND_LOAD,
  faults: roundsOrPairs({ count: 2, isBrief: true }),
};

const longLog: Scenario = {
  name: 'long-log',
  happens: 'a round in which the others take 1,200 or 11,000 writes',
  finds: 'the sending and installing of snapshots',
  load: {
    ...ROUND_LOAD,
    hasReaders: false,
    rates: [1500],
    readPercents: [10],
    registerLoads: [{ ...SPARSE_LOAD, readPercent: 5 }],
  },
  faults: roundsOrPairs({ count: 1, isBrief: true, writes: SNAPSHOT_WRITES }),
};

const outage: Scenario = {
  name: 'outage',
  happens: 'faults of many seconds',
  finds: 'long timeouts and leases',
  load: { ...VARIED_LOAD, hasReaders: true, rates: [100], registerLoads: [{}, {}, READ_MOSTLY_LOAD] },
  faults: sequence({
    kinds: removingKinds({ counts: [1, 2], preferred: [blocksLinks, 500_000] }),
    timing({ failoverMs, isStated }) {
      const longestMs = Math.max(3 * failoverMs, isStated ? 8000 : 16_000);
      const lengthMs = [Math.ceil(longestMs / 3), longestMs] as const;
      return { trialMs: longestMs + 3000, lengthMs, gapMs: [500, 1500], atLeaderPpm: 700_000 };
    },
    delays: UNEVEN_DELAYS,
  }),
};

export const PROCESS_ROTATION: readonly Scenario[] = [
  outage,
  plainRounds,
  race,
  flicker,
  mixed,
  plainRounds,
  blackout,
  plainRounds,
  straggler,
  plainRounds,
  straggler,
  flicker,
  longLog,
];
