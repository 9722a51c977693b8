/**
 * Draws the spec of a simulated trial of Maelstrom node programs. Their events cost far more than
 * those of the built-in cluster, so trials are short and dense, and all times are multiples of the nodes' measured
 * election timeout. The spec is drawn from a scenario's outline, and then gets a simulated network and disk.
 * Probabilities are in parts per million.
 */

import { MS } from '../../../history/time-units.ts';
import { blocksLinks, crashesOnly, losesMessages } from '../../../nemesis/lookup.ts';
import { between, chance, namedDraws, pick } from '../../../runtime/draw.ts';
import { DEFAULT_TUNING } from '../../../systems/raft/raft.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import {
  EXACT_CLOCKS,
  FAULT_FREE_DISK,
  FAULT_FREE_NETWORK,
  FAULT_FREE_PROCESS,
  type NetworkOptions,
} from '../../../world/simulator/options.ts';
import { drawLogUniform } from '../hosted/ranges.ts';
import type { ScenarioTurn } from '../scenarios/scenario.ts';
import type { Sequence } from '../sequences/generator.ts';
import { sequence } from '../sequences/generator.ts';
import { anyKinds } from '../sequences/kinds.ts';
import type { FaultGenerator } from './generator.ts';
import type { Outline } from './spec.ts';
import { drawSpec } from './spec.ts';

/**
 * Nodes that are not known to be a Raft get these in place of an election timeout. Some gossip only every few seconds.
 */
const GUESSED_TIMEOUTS_MS = [200, 200, 200, 1000];
const ELECTION_MIN_MS = 20;
/** The shortest times that a spec allows. */
const SPEC_MIN_MS = { trial: 100, timeout: 10 };
/**
 * From `fromPpm` of lost or very late messages on, no leader lasts. Such a network heals after the share `endsAt` of
 * the trial, so that clients can observe the result.
 */
const HARSH_NETWORK = { fromPpm: 250_000, endsAt: 0.78 };
/** Nodes often give up on a request after up to 5 s. Waiting for that costs as much as a trial, so few seeds do. */
const LATE_REPLIES = { ppm: 40_000, waitMs: 6000 };

const ELECTIONS_PER_TRIAL = 14;
/** Nodes that are not known to be a Raft get more time to answer. */
const PATIENT_TIMEOUTS_MS = [2000, 5000];

type Range = readonly [min: number, max: number];

export interface ProgramOutline extends Outline {
  /** The shares of the trial between which faults happen. Afterwards, clients observe the state that they left. */
  readonly window?: Range;
  readonly hasReliableNetwork?: boolean;
  /** Lengthens the trial, so that enough operations succeed at a low rate. */
  readonly lengthFactor?: number;
}

/** The timing of faults, with lengths and gaps in election timeouts. */
export function timeInElections(length: Range, gap: Range, atLeader: boolean): Sequence['timing'] {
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

/** `counts` are the numbers of different kinds. */
export const anyProgramFaults = (counts: readonly number[] = [1, 1, 2]): FaultGenerator =>
  sequence({ kinds: anyKinds(counts), timing: timeInElections([0.5, 3], [1, 4], false) });

export function drawProgramSpec(turn: ScenarioTurn, outline: ProgramOutline): CompleteSpec {
  const { seed, hunt } = turn;
  const { target, plan } = hunt;
  const { window = [0, 0.68], hasReliableNetwork, lengthFactor = 1 } = outline;
  const draw = namedDraws(seed, 'hunt.program', ['election', 'clientsMoveOn', 'lateReplies']);
  const isRaft = plan.electionMs !== undefined;
  const electionMs = Math.max(ELECTION_MIN_MS, plan.electionMs ?? pick(draw('election'), GUESSED_TIMEOUTS_MS));
  const usualMs = lengthFactor * ELECTIONS_PER_TRIAL * electionMs;
  const timeMs = isRaft ? (plan.timeMs ?? usualMs) : Math.min(plan.timeMs ?? Infinity, usualMs);
  // The faults are drawn as if their window were the whole trial, and then moved into it.
  const windowMs = Math.max(SPEC_MIN_MS.trial, Math.floor((window[1] - window[0]) * timeMs));
  const offsetMs = Math.min(Math.floor(window[0] * timeMs), timeMs - windowMs);
  const inWindow = { ...turn, hunt: { ...hunt, plan: { ...plan, electionMs, timeMs: windowMs } } };
  const load = isRaft ? outline.load : { ...outline.load, timeoutsMs: PATIENT_TIMEOUTS_MS };
  const spec = drawSpec(inWindow, { ...outline, load });
  const network = drawNetwork(seed, hasReliableNetwork ? [] : plan.faults, electionMs * MS);
  const isHarsh = network.lossPpm + network.veryLatePpm >= HARSH_NETWORK.fromPpm;
  // A request may be passed to the leader, and from there to a follower and back.
  const travelNs = 2 * network.latencyNs.max + (network.reorderPpm > 0 ? network.reorderNs.max : 0);
  const travelMs = travelNs / MS + 4 * Number(target.options?.latency ?? 0);
  const timeoutMs = Math.round((spec.operationTimeoutMs * electionMs) / 1000 + travelMs);
  return parseSpec({
    ...spec,
    timeMs,
    faults: undefined,
    schedule: spec.schedule.map((planned) => ({ ...planned, at: planned.at + offsetMs * MS })),
    // Clients that have gathered at a stranded leader would leave nobody to write.
    clientsMoveOn: !spec.targetsOnlyRead && chance(draw('clientsMoveOn'), 850_000),
    ...(chance(draw('lateReplies'), LATE_REPLIES.ppm) && { lateRepliesMs: LATE_REPLIES.waitMs }),
    ratePerSecond: Math.ceil((spec.ratePerSecond * 1000) / electionMs),
    operationTimeoutMs: Math.max(SPEC_MIN_MS.timeout, timeoutMs),
    simulation: {
      replica: DEFAULT_TUNING,
      network: { ...network, ...(isHarsh && { troubledUntilNs: Math.floor(timeMs * MS * HARSH_NETWORK.endsAt) }) },
      ...drawMachine(seed, plan.faults.some(crashesOnly), electionMs * MS),
      clock: EXACT_CLOCKS,
    },
  });
}

function drawMachine(seed: number, mayCrash: boolean, electionNs: number) {
  const draw = namedDraws(seed, 'hunt.program.machine', ['slowDisk', 'start', 'crashes', 'crashRate']);
  // A node that acknowledges before its write is done loses data only if it crashes during that write.
  const hasSlowDisk = chance(draw('slowDisk'), mayCrash ? 200_000 : 50_000);
  const slowSyncs = { slowSyncPpm: 200_000, slowSyncNs: { min: MS, max: Math.ceil(electionNs / 20) } };
  return {
    disk: { ...FAULT_FREE_DISK, ...(hasSlowDisk && slowSyncs) },
    process: {
      ...FAULT_FREE_PROCESS,
      startNs: { min: MS, max: pick(draw('start'), [5, 20, 150]) * MS },
      crashAtEventPpm: mayCrash && chance(draw('crashes'), 250_000) ? drawLogUniform(draw('crashRate'), 100, 2000) : 0,
      crashAtDiskPpm: mayCrash && hasSlowDisk ? 300_000 : 0,
      downNs: { min: MS, max: electionNs },
    },
  };
}

/**
 * Any network may delay and reorder messages. Losing one is a short partition. Only `lossy` duplicates them, as
 * Maelstrom never does.
 */
function drawNetwork(seed: number, faults: readonly string[], electionNs: number): NetworkOptions {
  const draw = namedDraws(seed, 'hunt.program.network', [
    'latency',
    'isReliable',
    'byType',
    'types',
    'loss',
    'duplicate',
    'old',
    'reorder',
    'reorderTime',
    'veryLate',
    'veryLateTime',
  ]);
  const latencyMaxNs = Math.ceil(electionNs / pick(draw('latency'), [300, 100, 20, 10]));
  const faultFree = { ...FAULT_FREE_NETWORK, latencyNs: { min: Math.ceil(latencyMaxNs / 5), max: latencyMaxNs } };
  if (faults.length === 0 || chance(draw('isReliable'), 250_000)) return faultFree;
  const drawPpmOrZero = (name: Parameters<typeof draw>[0], maxPpm: number): number =>
    chance(draw(name), 500_000) ? between(draw(name, 1), 20_000, maxPpm) : 0;
  // Disturbing a few message types while the others get through reaches states that uniform faults rarely do.
  const targetsMessageTypes = chance(draw('byType'), 750_000);
  const mayDuplicate = faults.some(losesMessages);
  return {
    ...faultFree,
    // Each positive number selects another third of the message types for these faults; 0 selects all.
    troubledChoice: targetsMessageTypes ? between(draw('types'), 1, 1_000_000) : 0,
    lossPpm: mayDuplicate || faults.some(blocksLinks) ? drawPpmOrZero('loss', 300_000) : 0,
    duplicatePpm: mayDuplicate ? drawPpmOrZero('duplicate', 300_000) : 0,
    oldMessagesPpm: mayDuplicate ? drawPpmOrZero('old', 500_000) : 0,
    reorderPpm: drawPpmOrZero('reorder', 800_000),
    reorderNs: { min: 0, max: Math.ceil(electionNs / pick(draw('reorderTime'), [2, 5, 20])) },
    veryLatePpm: drawPpmOrZero('veryLate', targetsMessageTypes ? 700_000 : 200_000),
    veryLateNs: { min: latencyMaxNs, max: electionNs * between(draw('veryLateTime'), 2, 4) },
  };
}
