/**
 * Turns a seed of a hunt into the spec of a simulated trial of Maelstrom node programs. Their events cost far more than
 * those of the built-in cluster, so trials are short and dense, and all times are multiples of the nodes' measured
 * election timeout.
 *
 * Many trials use the chase fault, which attacks each new leader in turn. One attack is a hop: it waits up to
 * `patienceNs` for the leader to reach a state (`moment`), and then applies a fault (`strike`). Many of the others
 * have a pair of faults (../pairs/).
 *
 * `draw(n)` is the seed's n-th random number, so each independent choice needs its own n. Probabilities are in parts
 * per million.
 */

import { MS } from '../../../history/time-units.ts';
import { drawHops, type Hop } from '../../../nemesis/faults/chase/hops.ts';
import { FAULTS } from '../../../nemesis/registry.ts';
import { drawSchedule, type ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { between, chance, type Draw, draws, pick, shuffle } from '../../../seed/draw.ts';
import { DEFAULT_TUNING } from '../../../systems/raft/raft.ts';
import { workloadOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { nodesOf, parseSpec } from '../../../trial/spec/spec.ts';
import {
  EXACT_CLOCKS,
  FAULT_FREE_DISK,
  FAULT_FREE_NETWORK,
  FAULT_FREE_PROCESS,
  type NetworkOptions,
} from '../../../world/simulator/options.ts';
import { choosePairs, listFaultPairs } from '../pairs/catalogue.ts';
import { drawPairSchedule, pairLengthMsOf } from '../pairs/schedule.ts';
import { CLIENTS_PER_NODE } from '../processes/load.ts';
import { drawLogUniform } from '../scenarios/ranges.ts';
import type { HuntTarget } from '../target.ts';
import type { ProgramHuntPlan } from './plan.ts';

/**
 * Nodes that are not known to be a Raft get these in place of an election timeout. Some gossip only every few seconds.
 */
const GUESSED_TIMEOUTS_MS = [200, 200, 200, 1000];
const ELECTION_MIN_MS = 20;
const ELECTIONS_PER_TRIAL = 14;
/** The election timeout that the waits of `drawHops` assume. */
const HOP_ELECTION_MS = 100;
/** Faults end after this share of the trial, so that clients can observe the state that they left. */
const FAULTS_END_AT = 0.68;
/**
 * From `fromPpm` of lost or very late messages on, no leader lasts. Such a network heals after the share `endsAt` of
 * the trial, so that clients can observe the result.
 */
const HARSH_NETWORK = { fromPpm: 250_000, endsAt: 0.78 };
/**
 * When the leader is cut off or paused in a 'stranded' trial, as shares of its length. Each span lets the others elect
 * a new leader, and write through it.
 */
const STRANDED_SPANS = [
  [
    { from: 0.22, to: 0.5 },
    { from: 0.6, to: 0.88 },
  ],
  [{ from: 0.35, to: 0.88 }],
];
/** Nodes often give up on a request after up to 5 s. Waiting for that costs as much as a trial, so few seeds do. */
const LATE_REPLIES = { ppm: 40_000, waitMs: 6000 };
/** The share of 'busy' and 'quiet' trials that have pairs of faults. The rest have faults at random times. */
const PAIRS_PPM = 700_000;

/**
 * Under load, a leader always has a write under way, which hides what it does when it is idle. So 'quiet' trials have
 * few operations, and 'stranded' ones cut off a leader and send it only reads.
 */
type Style = 'chased' | 'busy' | 'quiet' | 'stranded';

export const defaultProgramTimeMs = ({ electionMs }: ProgramHuntPlan): number =>
  ELECTIONS_PER_TRIAL * Math.max(ELECTION_MIN_MS, electionMs ?? Math.max(...GUESSED_TIMEOUTS_MS));

export function buildProgramSpec(
  seed: number,
  target: HuntTarget,
  plan: ProgramHuntPlan,
  timeMaxMs: number,
): CompleteSpec {
  const draw = draws(seed, 'hunt.program');
  const electionMs = Math.max(ELECTION_MIN_MS, plan.electionMs ?? pick(draw(11), GUESSED_TIMEOUTS_MS));
  const timeMs = plan.electionMs === null ? Math.min(timeMaxMs, ELECTIONS_PER_TRIAL * electionMs) : timeMaxMs;
  const nodes = pick(draw(0), chance(draw(1), 500_000) ? plan.sizes.slice(0, 1) : plan.sizes);
  const { workload, startMs, recoveryMs } = plan;
  const baseFields = { ...target, seed, world: 'simulator', workload, nodes, timeMs, startMs, recoveryMs };
  const context = {
    seed,
    plan,
    electionMs,
    nodeNames: nodesOf({ ...baseFields, spares: 0 }),
    windowNs: Math.floor(timeMs * MS * FAULTS_END_AT),
  };
  const workloadDefinition = workloadOf(baseFields);
  const style = drawStyle(
    draw,
    context,
    workloadDefinition.traits.isAdjustable && workloadDefinition.agreesInMs === undefined,
  );
  const isIdle = style === 'quiet' || style === 'stranded';
  const chase = style === 'chased' ? drawChase(context) : [];
  const others = style === 'stranded' ? drawStranding(context, timeMs * MS) : drawFaults(context, chase.length > 0);
  const mayHavePairs = (style === 'busy' || style === 'quiet') && chance(draw(16), PAIRS_PPM);
  const pairs = mayHavePairs ? drawPairs(context, timeMs) : [];
  const schedule = pairs.length > 0 ? pairs : [...chase, ...others].sort((a, b) => a.at - b.at);
  const operationsPerElection = pick(draw(7), style === 'quiet' ? [4, 5] : [9, 9, 12, 12, 12, 30]);
  const crashes = plan.faults.includes('kill') && chance(draw(3), 250_000);
  // A node that acknowledges before its write is done loses data only if it crashes during that write.
  const hasSlowDisk = chance(draw(15), plan.faults.includes('kill') ? 200_000 : 50_000);
  const slowSyncs = { slowSyncPpm: 200_000, slowSyncNs: { min: MS, max: Math.ceil((electionMs * MS) / 20) } };
  const network = drawNetwork(draws(seed, 'hunt.program.network'), isIdle ? [] : plan.faults, electionMs * MS);
  const isHarsh = network.lossPpm + network.veryLatePpm >= HARSH_NETWORK.fromPpm;
  // A request may be passed to the leader, and from there to a follower and back.
  const travelNs = 2 * network.latencyNs.max + (network.reorderPpm > 0 ? network.reorderNs.max : 0);
  return parseSpec({
    ...baseFields,
    faults: undefined,
    schedule,
    clients: Math.max(nodes, pick(draw(4), [5, 6, 8])),
    keys: workloadDefinition.keys ?? (isIdle ? 1 : pick(draw(5), [1, 2, 2, 3])),
    bursts: true,
    // Clients that have gathered at the stranded leader would leave nobody to write.
    ...(style === 'stranded' ? { targetsOnlyRead: true } : { clientsMoveOn: chance(draw(6), 850_000) }),
    ...(pairs.length > 0 && { clients: CLIENTS_PER_NODE * nodes, followLeader: true, writeOnceKeys: !isIdle }),
    ...(chance(draw(14), LATE_REPLIES.ppm) && { lateRepliesMs: LATE_REPLIES.waitMs }),
    ratePerSecond: Math.ceil((operationsPerElection * 1000) / electionMs),
    operationTimeoutMs:
      Math.round(electionMs * pick(draw(8), plan.electionMs === null ? [2, 5] : [0.3, 0.6, 1.5])) +
      Math.round(travelNs / MS) +
      4 * latencyMsOf(target),
    simulation: {
      replica: DEFAULT_TUNING,
      network: { ...network, ...(isHarsh && { troubledUntilNs: Math.floor(timeMs * MS * HARSH_NETWORK.endsAt) }) },
      disk: { ...FAULT_FREE_DISK, ...(hasSlowDisk && slowSyncs) },
      process: {
        ...FAULT_FREE_PROCESS,
        startNs: { min: MS, max: pick(draw(9), [5, 20, 150]) * MS },
        crashAtEventPpm: crashes ? drawLogUniform(draw(10), 100, 2000) : 0,
        crashAtDiskPpm: hasSlowDisk && plan.faults.includes('kill') ? 300_000 : 0,
        downNs: { min: MS, max: electionMs * MS },
      },
      clock: EXACT_CLOCKS,
    },
  });
}

const latencyMsOf = ({ options }: HuntTarget): number => Number(options?.latency ?? 0);

interface ScheduleContext {
  readonly seed: number;
  readonly plan: ProgramHuntPlan;
  readonly electionMs: number;
  readonly nodeNames: readonly string[];
  readonly windowNs: number;
}

const listStrandingFaults = ({ faults }: ProgramHuntPlan): string[] =>
  ['partition', 'partition', 'partition', 'pause'].filter((kind) => faults.includes(kind));

function drawStyle(draw: Draw, { plan, nodeNames }: ScheduleContext, forbidsStaleReads: boolean): Style {
  if (nodeNames.length === 1) return 'busy';
  if (chance(draw(2), plan.electionMs === null ? 200_000 : 750_000)) return 'chased';
  if (forbidsStaleReads && listStrandingFaults(plan).length > 0 && chance(draw(12), 500_000)) return 'stranded';
  return chance(draw(13), 300_000) ? 'quiet' : 'busy';
}

/** If no leader is recognised, each fault takes another node. */
function drawStranding({ seed, plan, nodeNames }: ScheduleContext, timeNs: number): ScheduledFault[] {
  const draw = draws(seed, 'hunt.program.stranding');
  const nodes = shuffle(draw, 0, nodeNames);
  return pick(draw(1), STRANDED_SPANS).map(({ from, to }, index) => {
    const kind = pick(draw(2, index), listStrandingFaults(plan));
    const order = [...nodes.slice(index), ...nodes.slice(0, index)];
    const shape = pick(draw(3, index), ['leader', 'leader-with-minority']);
    const parameters = kind === 'pause' ? { target: 'leader', order } : { shape, mode: 'drop', order };
    return { kind, at: Math.floor(from * timeNs), durationNs: Math.floor((to - from) * timeNs), asked: parameters };
  });
}

/** Empty if the hunt's faults form no pair, or the trial is too short for one. */
function drawPairs({ seed, plan, electionMs, nodeNames }: ScheduleContext, timeMs: number): ScheduledFault[] {
  const timing = { failoverMs: electionMs, servingMs: Math.ceil(1.2 * electionMs) };
  const faults = plan.faults.flatMap((name) => FAULTS.get(name) ?? []);
  const count = Math.floor(timeMs / pairLengthMsOf(timing));
  const pairs = choosePairs(listFaultPairs(faults, nodeNames.length), seed, count);
  const { schedule } = drawPairSchedule(pairs, { ...timing, seed, nodes: nodeNames });
  // The spare time comes first, because the nodes have yet to elect a leader.
  const spareNs = (timeMs % pairLengthMsOf(timing)) * MS;
  return schedule.map((planned) => ({ ...planned, at: planned.at + spareNs }));
}

/** A few kinds at a time, so that none hides another. */
function drawFaults(
  { seed, plan, electionMs, nodeNames, windowNs }: ScheduleContext,
  isChased: boolean,
): ScheduledFault[] {
  const draw = draws(seed, 'hunt.program.faults');
  const kinds = shuffle(draw, 0, plan.faults)
    .slice(0, isChased ? pick(draw(1), [0, 0, 0, 1]) : pick(draw(1), [1, 1, 2]))
    .flatMap((name) => FAULTS.get(name) ?? []);
  const allMs = [Math.ceil(electionMs / 2), 3 * electionMs] as const;
  return drawSchedule(
    seed,
    kinds,
    nodeNames,
    windowNs,
    Math.max(1, Math.round(pick(draw(2), [800, 1600]) / electionMs)),
    {
      allMs,
    },
  );
}

/** The faults of which each strike is made. Most programs keep nothing on disk, and are killed only on request. */
const FAULTS_BY_STRIKE: { readonly [strike in Hop['strike']]: readonly string[] } = {
  isolate: ['partition'],
  narrow: ['partition'],
  deafen: ['partition'],
  mute: ['partition'],
  kill: ['kill'],
  pause: ['pause'],
  bounce: ['partition', 'kill'],
  spare: [],
};

function drawChase({ seed, plan, electionMs, nodeNames, windowNs }: ScheduleContext): ScheduledFault[] {
  const isAllowed = (strike: Hop['strike']): boolean =>
    plan.faults.includes('chase') || FAULTS_BY_STRIKE[strike].every((name) => plan.faults.includes(name));
  const strikes = (['isolate', 'kill', 'pause'] as const).filter(isAllowed);
  if (strikes.length === 0) return [];
  const draw = draws(seed, 'nemesis.chase');
  const scale = electionMs / HOP_ELECTION_MS;
  const hops = drawHops(draw, 0).map(
    (hop, index): Hop => ({
      ...hop,
      order: 'none',
      moment: hop.moment === 'members' || hop.moment === 'behind' ? 'elected' : hop.moment,
      strike: isAllowed(hop.strike) && hop.strike !== 'spare' ? hop.strike : pick(draw(1, index), strikes),
      patienceNs: Math.round(Math.min(hop.patienceNs, 100 * MS) * scale),
    }),
  );
  const parameters = { order: shuffle(draw, 2, nodeNames), lookNs: Math.ceil((scale * MS) / 4), hops };
  return [{ kind: 'chase', at: 0, durationNs: windowNs, asked: parameters }];
}

/**
 * Any network may delay and reorder messages. Losing one is a short partition. Only `lossy` duplicates them, as
 * Maelstrom never does.
 */
function drawNetwork(draw: Draw, faults: readonly string[], electionNs: number): NetworkOptions {
  const latencyMaxNs = Math.ceil(electionNs / pick(draw(0), [300, 100, 20, 10]));
  const faultFree = { ...FAULT_FREE_NETWORK, latencyNs: { min: Math.ceil(latencyMaxNs / 5), max: latencyMaxNs } };
  if (faults.length === 0 || chance(draw(1), 250_000)) return faultFree;
  const drawPpmOrZero = (drawKey: number, maxPpm: number): number =>
    chance(draw(drawKey, 0), 500_000) ? between(draw(drawKey, 1), 20_000, maxPpm) : 0;
  // Disturbing a few message types while the others get through reaches states that uniform faults rarely do.
  const targetsMessageTypes = chance(draw(2), 750_000);
  const mayDuplicate = faults.includes('lossy');
  return {
    ...faultFree,
    // Each positive number selects another third of the message types for these faults; 0 selects all.
    troubledChoice: targetsMessageTypes ? between(draw(3), 1, 1_000_000) : 0,
    lossPpm: mayDuplicate || faults.includes('partition') ? drawPpmOrZero(4, 300_000) : 0,
    duplicatePpm: mayDuplicate ? drawPpmOrZero(5, 300_000) : 0,
    oldMessagesPpm: mayDuplicate ? drawPpmOrZero(6, 500_000) : 0,
    reorderPpm: drawPpmOrZero(7, 800_000),
    reorderNs: { min: 0, max: Math.ceil(electionNs / pick(draw(8), [2, 5, 20])) },
    veryLatePpm: drawPpmOrZero(9, targetsMessageTypes ? 700_000 : 200_000),
    veryLateNs: { min: latencyMaxNs, max: electionNs * between(draw(10), 2, 4) },
  };
}
