/**
 * The scenarios of a simulated hunt of Maelstrom node programs. Rates and timeouts are those for an election timeout of
 * one second, and seed-spec.ts scales them.
 */

import { listBasicStrikes } from '../../../nemesis/faults/chase/foreign.ts';
import { FIGURE_8_SCENARIOS } from '../../../nemesis/faults/chase/hops.ts';
import { blocksLinks, type FaultPredicate, freezesNodes } from '../../../nemesis/lookup.ts';
import { pairs } from '../pairs/generator.ts';
import type { ProcessPlan } from '../processes/plan.ts';
import { PAIR_OF_FAULTS } from '../scenarios/aims.ts';
import { type FaultGenerator, firstThatFits } from '../scenarios/generator.ts';
import { hasPeers, type Scenario, type ScenarioLoad } from '../scenarios/scenario.ts';
import { type Sequence, sequence } from '../sequences/generator.ts';
import { anyKinds, removingKinds } from '../sequences/kinds.ts';
import { withChase } from './chase.ts';

export interface ProgramScenario extends Scenario {
  readonly trial: {
    /** The shares of the trial between which faults happen. Afterwards, clients observe the state that they left. */
    readonly window: readonly [from: number, to: number];
    readonly hasReliableNetwork?: boolean;
    /** Lengthens the trial, so that enough operations succeed at a low rate. */
    readonly lengthFactor?: number;
    readonly prefersLargeCluster?: boolean;
  };
}

export const ELECTIONS_PER_TRIAL = 14;

type Range = readonly [min: number, max: number];

/** The timing of faults, with lengths and gaps in election timeouts. */
function timeInElections(length: Range, gap: Range, atLeader: boolean): Sequence['timing'] {
  return ({ failoverMs }) => {
    const toMs = ([min, max]: Range): Range => [Math.ceil(min * failoverMs), Math.ceil(max * failoverMs)];
    return {
      trialMs: ELECTIONS_PER_TRIAL * failoverMs,
      lengthMs: toMs(length),
      gapMs: toMs(gap),
      atLeaderPpm: atLeader ? 1_000_000 : 0,
      alwaysLeavesGap: atLeader,
    };
  };
}

const STAYING_CLIENTS = { followLeader: false, writeOnceKeys: false, operationsPerKey: undefined };

const BUSY_LOAD: ScenarioLoad = {
  timeoutsMs: [300, 600, 1500],
  keys: [1, 2, 2, 3],
  clients: [5, 6, 8],
  rates: [9, 9, 12, 12, 12, 30],
  readPercents: [undefined],
  registerLoads: [{}],
  clientSettings: STAYING_CLIENTS,
};
const QUIET_LOAD: ScenarioLoad = { ...BUSY_LOAD, keys: [1], rates: [4, 5] };
const STRANDED_LOAD: ScenarioLoad = {
  ...BUSY_LOAD,
  keys: [1],
  clientSettings: { ...STAYING_CLIENTS, targetsOnlyRead: true },
};

const USUAL_WINDOW = [0, 0.68] as const;
/** A pair begins after the first election, and includes its own time to recover. */
const PAIR_WINDOW = [0.125, 1] as const;

/** `counts` are the numbers of different kinds. */
const anyFaults = (counts: readonly number[] = [1, 1, 2]): FaultGenerator =>
  sequence({ kinds: anyKinds(counts), timing: timeInElections([0.5, 3], [1, 4], false) });

const allowsChase = (plan: ProcessPlan): boolean => hasPeers(plan) && listBasicStrikes(plan.faults).length > 0;
const strandsLeader: FaultPredicate = (fault) => blocksLinks(fault) || freezesNodes(fault);

const busy: ProgramScenario = {
  name: 'busy',
  happens: 'one or two kinds of fault at random times',
  finds: 'lost writes',
  load: BUSY_LOAD,
  faults: anyFaults(),
  trial: { window: USUAL_WINDOW },
};

const chased: ProgramScenario = {
  name: 'chased',
  happens: 'each new leader is attacked in turn',
  finds: 'bugs that need several elections',
  suits: allowsChase,
  load: BUSY_LOAD,
  faults: withChase(anyFaults([0, 0, 0, 1])),
  trial: { window: USUAL_WINDOW },
};

/**
 * Impatient writers give each attacked leader more uncommitted entries than one message carries. With many keys, no
 * later write hides an entry that a node applied wrongly.
 */
const backlog: ProgramScenario = {
  name: 'backlog',
  happens: 'a chased Raft with many writers on many keys',
  finds: 'bugs in long uncommitted logs',
  suits: allowsChase,
  load: { ...BUSY_LOAD, clients: [16], keys: [32], readPercents: [20], rates: [30], timeoutsMs: [300] },
  faults: chased.faults,
  trial: { window: USUAL_WINDOW },
};

/** Under load, a leader always has a write under way, which hides what it does when it is idle. */
const quiet: ProgramScenario = {
  name: 'quiet',
  happens: 'faults at random times, with few operations',
  finds: 'what an idle leader does',
  suits: hasPeers,
  load: QUIET_LOAD,
  faults: anyFaults(),
  trial: { window: USUAL_WINDOW, hasReliableNetwork: true },
};

/**
 * Many Rafts append no entry when they are elected. Such a leader has an old entry on a majority without one of its own
 * only until a client reaches it.
 */
const idleChased: ProgramScenario = {
  name: 'idle-chased',
  happens: 'a Raft with hardly any load, whose leaders are cut off as soon as they are elected',
  finds: 'commits of an older term’s entries',
  suits: allowsChase,
  load: { ...BUSY_LOAD, keys: [1], rates: [2] },
  faults: withChase(anyFaults([0]), FIGURE_8_SCENARIOS),
  // Among three nodes, a leader with one companion is a majority.
  trial: { window: [0, 0.55], hasReliableNetwork: true, lengthFactor: 2, prefersLargeCluster: true },
};

const busyPairs: ProgramScenario = {
  name: 'busy-pairs',
  happens: 'a pair of faults',
  finds: 'faults during recovery',
  aims: [PAIR_OF_FAULTS],
  load: { ...BUSY_LOAD, clientSettings: {} },
  faults: firstThatFits(pairs, anyFaults()),
  trial: { window: PAIR_WINDOW },
};

const quietPairs: ProgramScenario = {
  name: 'quiet-pairs',
  happens: 'a pair of faults, with few operations',
  finds: 'what an idle leader does after a recovery',
  aims: [PAIR_OF_FAULTS],
  suits: hasPeers,
  load: { ...QUIET_LOAD, clientSettings: { writeOnceKeys: false } },
  faults: firstThatFits(pairs, anyFaults()),
  trial: { window: PAIR_WINDOW, hasReliableNetwork: true },
};

const stranded: ProgramScenario = {
  name: 'stranded',
  happens: 'twice, the leader is cut off or paused and gets only reads',
  finds: 'stale reads',
  suits: (plan) => hasPeers(plan) && plan.faults.some(strandsLeader),
  load: STRANDED_LOAD,
  faults: sequence({
    kinds: removingKinds({ preferred: [strandsLeader, 1_000_000] }),
    timing: timeInElections([3.5, 4], [1.2, 1.4], true),
  }),
  trial: { window: [0.14, 0.95], hasReliableNetwork: true },
};

const longStranded: ProgramScenario = {
  name: 'long-stranded',
  happens: 'one long partition of the leader, which keeps a follower in a large cluster',
  finds: 'stale reads after a long time',
  suits: (plan) => hasPeers(plan) && plan.faults.some(blocksLinks),
  load: STRANDED_LOAD,
  faults: sequence({
    kinds: removingKinds({ preferred: [blocksLinks, 1_000_000] }),
    timing: (failover) => ({
      ...timeInElections([7, 7.5], [1.2, 1.4], true)(failover),
      leaderParams: { shape: 'leader-with-minority' },
    }),
  }),
  trial: { window: [0.26, 0.95], hasReliableNetwork: true },
};

export const CHASED_SCENARIOS = [chased, backlog, idleChased];

export const UNCHASED_ROTATION = [
  longStranded,
  busyPairs,
  stranded,
  busy,
  longStranded,
  quietPairs,
  stranded,
  busyPairs,
  longStranded,
  quiet,
  stranded,
  busyPairs,
  busy,
];

/** Three in four trials of a Raft are chased, and one in five of other nodes. Those get more time to answer. */
export function listProgramScenarios(
  plan: ProcessPlan,
  isRaft: boolean,
  forbidsStaleReads: boolean,
): ProgramScenario[] {
  const isSuitable = ({ suits, load }: ProgramScenario): boolean =>
    suits?.(plan) !== false && (forbidsStaleReads || !load.clientSettings?.targetsOnlyRead);
  const others = UNCHASED_ROTATION.filter(isSuitable);
  if (isRaft)
    return others
      .flatMap((other, index) => [
        index % 3 === 0 ? backlog : chased,
        chased,
        other,
        index % 3 === 1 ? idleChased : chased,
      ])
      .filter(isSuitable);
  return others
    .flatMap((other, index) => (index % 4 === 2 ? [other, chased] : other))
    .filter(isSuitable)
    .map((scenario) => ({ ...scenario, load: { ...scenario.load, timeoutsMs: [2000, 5000] } }));
}
