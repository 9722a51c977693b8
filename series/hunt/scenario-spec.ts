/** Turns a seed into a simulated trial of hosted nodes, by drawing its scenario. */

import { namedSystem, workloadOf } from '../../trial/spec/definitions.ts';
import { listPossibleFaults } from '../../trial/spec/possible-faults.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { nodeNames, parseSpec } from '../../trial/spec/spec.ts';
import type { Hunted } from './hunted.ts';
import { drawBatching, drawLearners, drawScenario, drawsStrayRequests } from './scenarios/draw-scenario.ts';
import { effective, forUserNode } from './scenarios/fitting.ts';
import { scheduleOf } from './scenarios/schedule.ts';
import { drawLimits, drawPadding } from './scenarios/sizes.ts';
import { drawWorkload, hostedWorkloads } from './workloads.ts';

/** Timeouts pile up on a key that lives longer, and its check may then run out of time. */
const OPERATIONS_PER_KEY = 60;
const NO_CRASHES = { crashAtDiskPpm: 0, crashAtEventPpm: 0, crashInInstallPpm: 0 };

export interface ScenarioOptions {
  readonly hunted?: Hunted;
  readonly bugs: readonly string[];
  /** How long clients and faults run, in virtual milliseconds. */
  readonly timeMs: number;
}

export function scenarioSpec(seed: number, options: ScenarioOptions): CompleteSpec {
  const { hunted = {} } = options;
  const system = namedSystem(hunted);
  const possible = listPossibleFaults({ ...hunted, world: 'simulator', nodes: hunted.nodes ?? system.size.usual });
  const isBuiltIn = system.selfTest !== undefined;
  const general = drawScenario(seed, hunted.faults ?? possible, isBuiltIn);
  const fitted = possible.includes('membership') ? general : forUserNode(general, system.size.usual);
  const timeMs = Math.max(100, Math.round(options.timeMs * fitted.timeShare));
  const scenario = effective(fitted, timeMs);
  // A small cluster that loses a node needs a spare one.
  const spares = possible.includes('membership') ? Math.max(1, scenario.spares) : 0;
  const drawn = hunted.nodes === undefined ? scenario : { ...scenario, founders: hunted.nodes, spares };
  const { reads, maxClockDriftPpm, snapshotThresholdBytes, ...replica } = drawn.replica;
  const { network, disk, process, clock, clientsAfterMs } = drawn;
  const workload = drawWorkload(seed, hostedWorkloads(hunted));
  const own = workloadOf({ ...hunted, workload });
  const isHardToCheck = own.traits.isAdjustable && !own.traits.allowsManyClients;
  // The commands of a user's workload may all exceed the limit that comes with padding.
  const padding = isBuiltIn && hostedWorkloads({}).includes(workload) ? drawPadding(drawn) : undefined;
  const learners = isBuiltIn && drawLearners(seed, nodeNames(drawn.founders + drawn.spares));
  // A user who leaves out kills may have a node that does not promise to survive them.
  const mayCrash = isBuiltIn || (hunted.faults ?? possible).some((name) => ['kill', 'chase'].includes(name));
  return parseSpec({
    ...hunted,
    workload,
    ...(isHardToCheck && { operationsPerKey: own.operationsPerKey ?? OPERATIONS_PER_KEY }),
    deletes: hunted.deletes ?? true,
    seed,
    world: 'simulator',
    nodes: drawn.founders,
    spares: drawn.spares,
    clients: drawn.clients,
    keys: drawn.keys,
    ratePerSecond: drawn.ratePerSecond,
    operationTimeoutMs: drawn.operationTimeoutMs,
    attemptTimeoutMs: drawn.attemptTimeoutMs,
    faults: [...drawn.faults],
    clientsAfterMs,
    ...(drawn.clientsMoveOn && { clientsMoveOn: true }),
    schedule: scheduleOf(drawn, timeMs),
    bugs: [...options.bugs],
    timeMs,
    reads,
    maxClockDriftPpm,
    snapshotThresholdBytes,
    ...(isBuiltIn && drawBatching(seed)),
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
