/**
 * Draws the spec of a simulated trial of hosted nodes: the built-in Raft cluster, or a user's node that does all I/O
 * through Ordeal. It adapts a scenario's random settings to the system and the user's flags.
 */

import { crashesOnly, filtersMessages, resizesCluster, strikesRepeatedly } from '../../../nemesis/lookup.ts';
import { namedSystem, workloadOf } from '../../../trial/spec/definitions.ts';
import { listPossibleFaults } from '../../../trial/spec/possible-faults.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { nodeNames, parseSpec } from '../../../trial/spec/spec.ts';
import { drawHostedFailover } from '../draw/examination.ts';
import type { ScenarioTurn } from '../scenarios/scenario.ts';
import type { HuntTarget } from '../target.ts';
import { chooseHostedWorkloads, drawWorkload } from '../workloads.ts';
import { adaptToUserNode, avoidVacuousTrial } from './adapt.ts';
import { drawBatching, drawClientCrashes, drawLearners, drawsStrayRequests } from './draw-scenario.ts';
import type { HostedScenario } from './scenario.ts';
import { drawScenarioSchedule } from './schedule.ts';
import { drawLimits, drawPadding } from './sizes.ts';

/** The default virtual length of a trial. */
export const HOSTED_TRIAL_MS = 5000;
/** Indeterminate operations pile up on a key that lives longer, and its check may then run out of time. */
const OPERATIONS_PER_KEY = 60;
const NO_CRASHES = { crashAtDiskPpm: 0, crashAtEventPpm: 0, crashInInstallPpm: 0 };

/** `named` are the faults that the user has named. */
export const listHostedFaults = (target: HuntTarget, named?: readonly string[]): string[] =>
  listPossibleFaults({ ...target, world: 'simulator', nodes: target.nodes ?? namedSystem(target).size.usual }, named);

/** `drawBody` gets the hunt's faults without the filter of messages, which has its own scenario. */
export function drawHostedSpec(
  turn: ScenarioTurn,
  drawBody: (seed: number, faults: readonly string[]) => HostedScenario,
): CompleteSpec {
  const { seed, hunt } = turn;
  const { target, plan } = hunt;
  const system = namedSystem(target);
  const supportedFaults = listHostedFaults(target);
  const isBuiltIn = system.selfTest !== undefined;
  const general = drawBody(
    seed,
    plan.faults.filter((name) => !filtersMessages(name)),
  );
  // Only the built-in cluster supports membership changes.
  const fitted = supportedFaults.some(resizesCluster) ? general : adaptToUserNode(general, system.size.usual);
  const timeMs = Math.max(100, Math.round((plan.timeMs ?? HOSTED_TRIAL_MS) * fitted.timeShare));
  const scenario = avoidVacuousTrial(fitted, timeMs);
  // A small cluster that loses a node needs a spare one.
  const spares = supportedFaults.some(resizesCluster) ? Math.max(1, scenario.spares) : 0;
  const drawn = target.nodes === undefined ? scenario : { ...scenario, memberCount: target.nodes, spares };
  const { reads, maxClockDriftPpm, snapshotThresholdBytes, ...replica } = drawn.replica;
  const { network, disk, process, clock, clientsAfterMs } = drawn;
  const workload = drawWorkload(seed, plan.workloads);
  const workloadDefinition = workloadOf({ ...target, workload });
  const isHardToCheck = workloadDefinition.traits.isAdjustable && !workloadDefinition.traits.allowsManyClients;
  // The commands of a user's workload may all exceed the limit that comes with padding.
  const padding = isBuiltIn && chooseHostedWorkloads({}).includes(workload) ? drawPadding(drawn) : undefined;
  const learners = isBuiltIn && drawLearners(seed, nodeNames(drawn.memberCount + drawn.spares));
  // A user who leaves out kills may have a node that does not promise to survive them.
  const mayCrash = isBuiltIn || plan.faults.some((name) => crashesOnly(name) || strikesRepeatedly(name));
  return parseSpec({
    ...target,
    workload,
    ...(isHardToCheck && { operationsPerKey: workloadDefinition.operationsPerKey ?? OPERATIONS_PER_KEY }),
    deletes: target.deletes ?? true,
    seed,
    scenario: turn.scenario.name,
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
    ...drawHostedFailover(seed, target, plan.faults),
    bugs: [...hunt.bugs],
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
