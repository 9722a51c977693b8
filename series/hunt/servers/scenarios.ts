/** The scenarios of a hunt of simulated servers. Waiting is cheap there, so faults may be long. */

import { blocksLinks, compactsLogs, crashesAbruptly, losesMessages, stopsCleanly } from '../../../nemesis/lookup.ts';
import { aged } from '../aged/scenario.ts';
import type { ProcessPlan } from '../processes/plan.ts';
import type { RoundSeries } from '../rounds/context.ts';
import { aimAtFault, aimAtShape, CRASH_AT_SITE } from '../scenarios/aims.ts';
import { type FaultGenerator, firstThatFits } from '../scenarios/generator.ts';
import type { Scenario } from '../scenarios/scenario.ts';
import { onlyDelays, sequence } from '../sequences/generator.ts';
import { anyKinds, removingKinds } from '../sequences/kinds.ts';
import { drawStragglerDelays, drawUnevenDelays } from '../sequences/schedule.ts';
import { crashSeries, rushed, rushedAfterService, simulatedRounds } from './generators.ts';
import { CRASH_LOAD, LARGE_VALUE_BYTES, RACE_LOAD, ROUND_LOAD, type ServerLoad, USUAL_LOAD } from './loads.ts';

export type ServerScenario = Scenario<ServerLoad>;

const RACE_MS = 1000;
const RACE_DELAYS_MAX_MS = [5, 10, 20, 40];

const allowsCrashes = ({ faults }: ProcessPlan): boolean => faults.some(crashesAbruptly);
/** A `--time` leaves no room to wait for rare sites. */
const mayWaitForSites = (plan: ProcessPlan): boolean => allowsCrashes(plan) && plan.timeMs === null;

const crashes: ServerScenario = {
  name: 'crashes',
  happens:
    'up to ten kills and power cuts at crash sites, each as soon as the store serves again; a third are followed by another during recovery',
  finds: 'early acknowledgements, missing barriers, and bugs in recovery',
  aims: [CRASH_AT_SITE],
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
  happens: 'crashes under a trickle of calls, after 340 s without one; a cluster mostly waits 70 s',
  finds: 'bugs in periodic checkpoints',
  aims: [CRASH_AT_SITE],
  isCostly: true,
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
  happens: 'crashes of a single node under a trickle of calls, after 70 s without one',
  finds: 'bugs in periodic checkpoints',
  aims: [CRASH_AT_SITE],
  suits: mayWaitForSites,
  load: timers.load,
  faults: crashSeries(() => ({ crashes: 8, choose: 'rare', waitMs: 70_000 })),
};

const largeValues: ServerScenario = {
  name: 'large-values',
  happens: 'crashes while clients write values of 60 KB, after 5 s without one',
  finds: 'bugs in flushes and in the rotation of logs',
  aims: [CRASH_AT_SITE, aimAtShape('long values')],
  isCostly: true,
  suits: mayWaitForSites,
  load: { ...CRASH_LOAD, rates: [30], valueBytes: LARGE_VALUE_BYTES },
  faults: crashSeries(({ nodes }) => ({ crashes: nodes === 1 ? 6 : 2, choose: 'rare', waitMs: 5000 })),
};

const compactions: ServerScenario = {
  name: 'compactions',
  happens: 'crashes during calls of `admin.compact`',
  finds: 'bugs in snapshots',
  aims: [CRASH_AT_SITE, aimAtFault('compact a log', compactsLogs)],
  suits: (plan) => mayWaitForSites(plan) && plan.faults.some(compactsLogs),
  load: CRASH_LOAD,
  faults: crashSeries(({ nodes }) => ({ crashes: nodes === 1 ? 10 : 4, choose: 'rare', waitMs: 2000, compacts: true })),
};

/** Clean stops, and crashes in the code for closing. A `--time` leaves room only for the former. */
export const cleanStops: ServerScenario = {
  name: 'clean-stops',
  happens: 'all nodes get SIGTERM, and then each in turn; kills and power cuts interrupt further stops',
  finds: 'code for closing that loses data, or is not safe in a crash',
  aims: [aimAtFault('stop a node cleanly', stopsCleanly)],
  suits: ({ faults }) => faults.some(stopsCleanly),
  load: CRASH_LOAD,
  faults: crashSeries(({ nodes }) => ({ crashes: nodes === 1 ? 8 : 3, choose: 'closing', waitMs: 1000 })),
};

/** Single faults hit the leader, where no round fits. */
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

const roundsIfPossible = (series: RoundSeries): FaultGenerator =>
  firstThatFits(simulatedRounds(series), rushed(leaderFaults));

export const plainRounds: ServerScenario = {
  name: 'rounds',
  happens: 'rounds, in every other seed of a cluster',
  finds: 'lost writes, stale leaders, and bugs in catching up or in an operator’s requests',
  load: { ...ROUND_LOAD, hasReaders: true },
  // A repeated crash costs far less than a branch of an aged store, and a short hunt gets few branches.
  faults: roundsIfPossible({ count: 9, repeats: [0, 0, 4, 8, 12] }),
};

const largeValueRounds: ServerScenario = {
  name: 'large-value-rounds',
  happens: 'rounds in which the others take about 6 or 18 MB',
  finds: 'snapshots of a store that counts bytes',
  aims: [aimAtShape('long values')],
  isCostly: true,
  suits: mayWaitForSites,
  load: { ...ROUND_LOAD, readPercents: [10], valueBytes: LARGE_VALUE_BYTES },
  faults: roundsIfPossible({ count: 2, isBrief: true, writes: [100, 300] }),
};

const outage: ServerScenario = {
  name: 'outage',
  happens: 'one fault of many seconds on a single node',
  finds: 'long timeouts and leases',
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

const lossyDatagrams: ServerScenario = {
  name: 'lossy-datagrams',
  happens: 'seconds of lost, duplicated and reordered datagrams, if the nodes use UDP',
  finds: 'gossip that misses or repeats an update',
  aims: [aimAtFault('lose a datagram', losesMessages)],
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

const variety: ServerScenario = {
  name: 'variety',
  happens: 'two to four kinds of fault, one after another',
  finds: 'what any kind of fault may cause, also the system’s own',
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
  happens: 'several kinds of fault, with keys and values of many lengths',
  finds: 'lengths that are encoded wrongly',
  aims: [aimAtShape('long keys', 'long values')],
  load: { ...variety.load, shapes: 'lengths' },
  faults: variety.faults,
};

const race: ServerScenario = {
  name: 'race',
  happens: 'one second of many clients on a hot key, over uneven links',
  finds: 'messages that overtake each other',
  load: RACE_LOAD,
  faults: rushed(onlyDelays({ draw: drawUnevenDelays, maxMs: RACE_DELAYS_MAX_MS }, RACE_MS)),
};

const straggler: ServerScenario = {
  name: 'straggler',
  happens: 'one second of many clients on a hot key, while one node’s messages are late',
  finds: 'reads of a write that has not spread yet',
  load: { ...RACE_LOAD, readPercents: [75, 85] },
  faults: rushed(onlyDelays({ draw: drawStragglerDelays, maxMs: RACE_DELAYS_MAX_MS }, RACE_MS)),
};

/** A race has no crashes, so it stays cheap with thousands of keys. The restart at its end recovers them once. */
const manyKeys: ServerScenario = {
  name: 'many-keys',
  happens: 'a race beside thousands of keys, and a restart at the end',
  finds: 'tables that grow wrongly',
  aims: [aimAtShape('bulk keys')],
  isCostly: true,
  load: { ...RACE_LOAD, shapes: 'many keys' },
  faults: race.faults,
};

/** A hunt begins with these, whatever its first seed, as far as it has them. Four with rounds have every fault. */
export const OPENING: readonly ServerScenario[] = [
  plainRounds,
  aged,
  crashes,
  plainRounds,
  cleanStops,
  plainRounds,
  plainRounds,
];

/** Seed 1 takes the first, and the costly ones come last. */
export const SINGLE_NODE_ROTATION: readonly ServerScenario[] = [
  crashes,
  cleanStops,
  compactions,
  variety,
  shortTimers,
  variety,
  lengths,
  lossyDatagrams,
  aged,
  outage,
  shortTimers,
  largeValues,
  timers,
  manyKeys,
];

/** A cluster's even seeds take these. The odd ones have rounds. */
export const CLUSTER_ROTATION: readonly ServerScenario[] = [
  crashes,
  cleanStops,
  race,
  compactions,
  variety,
  lossyDatagrams,
  straggler,
  lengths,
  crashes,
  largeValueRounds,
  timers,
  largeValues,
  aged,
  manyKeys,
];
