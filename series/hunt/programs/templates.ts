/**
 * The scenario templates for a simulated hunt of Maelstrom node programs; ../templates/template.ts explains the fields.
 * Rates and timeouts are those for an election timeout of one second, and scenario.ts scales them.
 */

import { listBasicStrikes } from '../../../nemesis/faults/chase/foreign.ts';
import { FIGURE_8_SCENARIOS } from '../../../nemesis/faults/chase/hops.ts';
import { blocksLinks, freezesNodes } from '../../../nemesis/lookup.ts';
import type { ProcessPlan } from '../processes/plan.ts';
import { hasPeers, type ScenarioTemplate } from '../templates/template.ts';

export interface MaelstromTemplate extends ScenarioTemplate {
  /** The shares of the trial between which faults happen. Afterwards, clients observe the state that they left. */
  readonly window: readonly [from: number, to: number];
  /** Adds the chase fault, which attacks each new leader in turn. */
  readonly hasChase?: boolean;
  /** Replaces the usual sequences of attacks. */
  readonly chaseScenarios?: typeof FIGURE_8_SCENARIOS;
  readonly hasReliableNetwork?: boolean;
  /** Lengthens the trial, so that enough operations succeed at a low rate. */
  readonly lengthFactor?: number;
  readonly prefersLargeCluster?: boolean;
}

export const ELECTIONS_PER_TRIAL = 14;

type Range = readonly [min: number, max: number];

/** The timing of faults, with lengths and gaps in election timeouts. */
function timeInElections(length: Range, gap: Range, atLeader: boolean): ScenarioTemplate['faultTiming'] {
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

const busy: MaelstromTemplate = {
  faults: 'any',
  faultKindCounts: [1, 1, 2],
  faultTiming: timeInElections([0.5, 3], [1, 4], false),
  window: [0, 0.68],
  timeoutsMs: [300, 600, 1500],
  keys: [1, 2, 2, 3],
  clients: [5, 6, 8],
  rates: [9, 9, 12, 12, 12, 30],
  readPercents: [undefined],
  registerLoads: [{}],
  clientSettings: STAYING_CLIENTS,
};

const chased: MaelstromTemplate = {
  ...busy,
  suits: (plan) => hasPeers(plan) && listBasicStrikes(plan.faults).length > 0,
  hasChase: true,
  faultKindCounts: [0, 0, 0, 1],
};

/**
 * Impatient writers give each attacked leader more uncommitted entries than one message carries. With many keys, no
 * later write hides an entry that a node applied wrongly.
 */
const backlog: MaelstromTemplate = {
  ...chased,
  clients: [16],
  keys: [32],
  readPercents: [20],
  rates: [30],
  timeoutsMs: [300],
};

/** Under load, a leader always has a write under way, which hides what it does when it is idle. */
const quiet: MaelstromTemplate = { ...busy, suits: hasPeers, hasReliableNetwork: true, keys: [1], rates: [4, 5] };

/**
 * Many Rafts append no entry when they are elected. Such a leader has an old entry on a majority without one of its own
 * only until a client reaches it.
 */
const idleChased: MaelstromTemplate = {
  ...chased,
  chaseScenarios: FIGURE_8_SCENARIOS,
  hasReliableNetwork: true,
  faultKindCounts: [0],
  keys: [1],
  rates: [2],
  lengthFactor: 2,
  window: [0, 0.55],
  // Among three nodes, a leader with one companion is a majority.
  prefersLargeCluster: true,
};

/** A pair begins after the first election, and includes its own time to recover. */
const PAIRS = { hasPairs: true, window: [0.125, 1] } as const;
const busyPairs: MaelstromTemplate = { ...busy, ...PAIRS, clientSettings: {} };
const quietPairs: MaelstromTemplate = { ...quiet, ...PAIRS, clientSettings: { writeOnceKeys: false } };

/** Twice, the leader is cut off or paused and gets only reads, while the others write through a new one. */
const stranded: MaelstromTemplate = {
  ...quiet,
  suits: (plan) => hasPeers(plan) && (plan.faults.some(blocksLinks) || plan.faults.some(freezesNodes)),
  faults: 'removing',
  preferredFault: (fault) => blocksLinks(fault) || freezesNodes(fault),
  preferredFaultPpm: 1_000_000,
  faultKindCounts: [1],
  faultTiming: timeInElections([3.5, 4], [1.2, 1.4], true),
  window: [0.14, 0.95],
  rates: busy.rates,
  clientSettings: { ...STAYING_CLIENTS, targetsOnlyRead: true },
};

/** One long partition. In a large cluster, the leader keeps a follower. */
const longStranded: MaelstromTemplate = {
  ...stranded,
  suits: (plan) => hasPeers(plan) && plan.faults.some(blocksLinks),
  preferredFault: blocksLinks,
  faultTiming: (failover) => ({
    ...timeInElections([7, 7.5], [1.2, 1.4], true)(failover),
    leaderParams: { shape: 'leader-with-minority' },
  }),
  window: [0.26, 0.95],
};

// biome-ignore format: one turn of the cycle
const UNCHASED_ROTATION = [longStranded, busyPairs, stranded, busy, longStranded, quietPairs, stranded, busyPairs, longStranded, quiet, stranded, busyPairs, busy];

/** Three in four trials of a Raft are chased, and one in five of other nodes. Those get more time to answer. */
export function listProgramTemplates(
  plan: ProcessPlan,
  isRaft: boolean,
  forbidsStaleReads: boolean,
): MaelstromTemplate[] {
  const isSuitable = ({ suits, clientSettings }: MaelstromTemplate): boolean =>
    suits?.(plan) !== false && (forbidsStaleReads || !clientSettings?.targetsOnlyRead);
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
    .map((template) => ({ ...template, timeoutsMs: [2000, 5000] }));
}
