/**
 * Turns a seed of a hunt into the spec of a simulated trial of hosted nodes: the built-in Raft cluster, or a user's
 * node that does all I/O through Ordeal. It draws a scenario (hosted/), adapts it to the system and the user's
 * settings, and copies it into a spec.
 */

import { crashesOnly, resizesCluster, strikesRepeatedly } from '../../nemesis/lookup.ts';
import { namedSystem, workloadOf } from '../../trial/spec/definitions.ts';
import { listPossibleFaults } from '../../trial/spec/possible-faults.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { nodeNames, parseSpec } from '../../trial/spec/spec.ts';
import { adaptToUserNode, avoidVacuousTrial } from './hosted/adapt.ts';
import { drawBatching, drawClientCrashes, drawLearners, drawsStrayRequests } from './hosted/draw-scenario.ts';
import { drawScenario } from './hosted/scenarios.ts';
import { drawScenarioSchedule } from './hosted/schedule.ts';
import { drawLimits, drawPadding } from './hosted/sizes.ts';
import { drawHostedFailover } from './scenarios/examination.ts';
import type { HuntTarget } from './target.ts';
import { chooseHostedWorkloads, drawWorkload } from './workloads.ts';

/** Indeterminate operations pile up on a key that lives longer, and its check may then run out of time. */
const OPERATIONS_PER_KEY = 60;
const NO_CRASHES = { crashAtDiskPpm: 0, crashAtEventPpm: 0, crashInInstallPpm: 0 };

export interface ScenarioOptions {
  readonly target?: HuntTarget;
  readonly bugs: readonly string[];
  /** How long clients and faults run, in virtual milliseconds. */
  readonly timeMs: number;
  readonly scenario?: string | undefined;
}

export const listHostedFaults = (target: HuntTarget): string[] =>
  listPossibleFaults({ ...target, world: 'simulator', nodes: target.nodes ?? namedSystem(target).size.usual });

export function buildScenarioSpec(seed: number, options: ScenarioOptions): CompleteSpec {
  const { target = {} } = options;
  const system = namedSystem(target);
  const supportedFaults = listHostedFaults(target);
  const isBuiltIn = system.selfTest !== undefined;
  const general = drawScenario(seed, target.faults ?? supportedFaults, isBuiltIn, options.scenario);
  // Only the built-in cluster supports membership changes.
  const fitted = supportedFaults.some(resizesCluster) ? general : adaptToUserNode(general, system.size.usual);
  const timeMs = Math.max(100, Math.round(options.timeMs * fitted.timeShare));
  const scenario = avoidVacuousTrial(fitted, timeMs);
  // A small cluster that loses a node needs a spare one.
  const spares = supportedFaults.some(resizesCluster) ? Math.max(1, scenario.spares) : 0;
  const drawn = target.nodes === undefined ? scenario : { ...scenario, memberCount: target.nodes, spares };
  const { reads, maxClockDriftPpm, snapshotThresholdBytes, ...replica } = drawn.replica;
  const { network, disk, process, clock, clientsAfterMs } = drawn;
  const workload = drawWorkload(seed, chooseHostedWorkloads(target));
  const workloadDefinition = workloadOf({ ...target, workload });
  const isHardToCheck = workloadDefinition.traits.isAdjustable && !workloadDefinition.traits.allowsManyClients;
  // The commands of a user's workload may all exceed the limit that comes with padding.
  const padding = isBuiltIn && chooseHostedWorkloads({}).includes(workload) ? drawPadding(drawn) : undefined;
  const learners = isBuiltIn && drawLearners(seed, nodeNames(drawn.memberCount + drawn.spares));
  // A user who leaves out kills may have a node that does not promise to survive them.
  const mayCrash =
    isBuiltIn || (target.faults ?? supportedFaults).some((name) => crashesOnly(name) || strikesRepeatedly(name));
  return parseSpec({
    ...target,
    workload,
    ...(isHardToCheck && { operationsPerKey: workloadDefinition.operationsPerKey ?? OPERATIONS_PER_KEY }),
    deletes: target.deletes ?? true,
    seed,
    scenario: general.name,
    world: 'simulator',
    nodes: drawn.memberCount,
    spares: drawn.spares,
    clients: drawn.clients,
    keys: drawn.keys,
    ratePerSecond: drawn.ratePerSecond,
    operationTimeoutMs: drawn.operationTimeoutMs,
    attemptTimeoutMs: drawn.attemptTimeoutMs,
    faults: [...drawn.faults],
    clientsAfterMs,
    ...(drawn.clientsMoveOn && { clientsMoveOn: true }),
    schedule: drawScenarioSchedule(drawn, timeMs),
    ...drawHostedFailover(seed, target, target.faults ?? supportedFaults),
    bugs: [...options.bugs],
    timeMs,
    reads,
    maxClockDriftPpm,
    snapshotThresholdBytes,
    ...(isBuiltIn && drawBatching(seed)),
    ...(isBuiltIn && drawClientCrashes(seed, drawn.kind)),
    simulation: {
      replica: { ...replica, limits: drawLimits(drawn, padding) },
      ...(padding && { padding }),
      ...(learners && { learners }),
      ...(isBuiltIn && drawsStrayRequests(seed) && { strayRequests: true }),
      network,
      disk,
      process: mayCrash ? process : { ...process, ...NO_CRASHES },
      clock,
    },
  });
}
