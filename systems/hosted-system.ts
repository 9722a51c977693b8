/**
 * Starts a cluster of hosted nodes, as real processes or in the simulator. A hosted node is a state machine that does
 * all its I/O through a `Host`, so the same code runs in both worlds. The built-in Raft cluster and a user's
 * `defineNode` file both start here.
 */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { SECOND } from '../history/time-units.ts';
import { compiledPath } from '../runtime/compiled.ts';
import { maskSecrets } from '../runtime/secrets/mask.ts';
import type { HostedWorld, NodeProtocol } from '../world/hosted-node.ts';
import { startHostedProcesses } from '../world/processes/hosted/world.ts';
import type { HandlerListener, NodeDelivery } from '../world/simulator/debug-stops.ts';
import { LoopGuard } from '../world/simulator/loop-guard.ts';
import {
  EXACT_CLOCKS,
  FAULT_FREE_DISK,
  FAULT_FREE_NETWORK,
  FAULT_FREE_PROCESS,
  type SimulatorOptions,
} from '../world/simulator/options.ts';
import type { SimulatorParts } from '../world/simulator/state.ts';
import type { InvariantViolation } from '../world/simulator/watch.ts';
import { SimulatedWorld } from '../world/simulator/world.ts';
import {
  createRealTimeRun,
  type RunningSystem,
  type SimulatedRun,
  type SystemRun,
  type TrialSystem,
} from './running-system.ts';

/** Simulator settings without background faults, for a trial whose spec gives none. */
export const FAULT_FREE_SIMULATION = {
  network: FAULT_FREE_NETWORK,
  disk: FAULT_FREE_DISK,
  process: FAULT_FREE_PROCESS,
  clock: EXACT_CLOCKS,
};

export interface HostedSystem<P extends NodeProtocol>
  extends SimulatorParts<P>,
    Pick<SimulatorOptions<P>, 'settings' | 'frames'> {
  /** The compiled file that runs one node as a process. */
  readonly program: string;
  /** Makes the clients and the operator. `clientOf` names the client that waits for a request. */
  connect(world: HostedWorld<P>): RunningSystem & { clientOf?(request: number): number | null };
  /** Wraps each slice of simulated time, for example to disable the real clock during it. */
  around?(simulate: () => void): void;
}

export async function startHosted<P extends NodeProtocol>(
  hosted: HostedSystem<P>,
  ...[
    plan,
    { simulation },
    observer,
    { invariants, recordMessages, trace, debug, guard = new LoopGuard(null) },
  ]: Parameters<TrialSystem['start']>
): Promise<SystemRun> {
  const { settings, frames, createNode, createWatch, around: wrapSlice = (simulate) => simulate() } = hosted;
  if (plan.world === 'processes') {
    const world = await startHostedProcesses<P>({ ...plan, settings, program: compiledPath(hosted.program) }, observer);
    return createRealTimeRun(hosted.connect(world), () => world.stop());
  }
  const { nodes, founders: initialMembers, seed } = plan;
  const { network, disk, process, clock } = simulation ?? FAULT_FREE_SIMULATION;
  const invariantBroken = (violation: InvariantViolation): void => {
    const { request } = violation.facts;
    observer.invariantBroken(violation, typeof request === 'number' ? (system.clientOf?.(request) ?? null) : null);
  };
  const findDebugStop = (delivery: NodeDelivery): HandlerListener | undefined => {
    const client = delivery.request === null ? null : (system.clientOf?.(delivery.request) ?? null);
    const listener = debug?.inspector?.(delivery, client === null ? null : (observer.operationOf?.(client) ?? null));
    const { withRealClock } = system;
    return listener && withRealClock ? (handler) => withRealClock(() => listener(handler)) : listener;
  };
  const world = new SimulatedWorld<P>(
    { nodes, founders: initialMembers, settings, seed, network, disk, process, clock, recordMessages, frames },
    { ...observer, invariantBroken },
    {
      createNode,
      ...(debug && { findDebugStop }),
      ...(trace && { trace }),
      ...(invariants && createWatch && { createWatch }),
    },
  );
  const system = hosted.connect(world);
  return {
    system,
    async advance(isOver, betweenSlices) {
      while (!isOver()) {
        // The guard would take a breakpoint for an endless loop.
        wrapSlice(() => (debug ? world.runUntil(isOver, world.now + SECOND) : guard.runSlice(world, isOver)));
        if (!isOver()) betweenSlices();
        await nextTurn();
      }
    },
    stopBackgroundFaults: () => world.stopBackgroundFaults(),
    simulated: createSimulatedRun(world),
    stop: async () => world.stop(),
  };
}

export const createSimulatedRun = (world: Pick<SimulatedWorld, 'traceHash' | 'events' | 'marks'>): SimulatedRun => ({
  traceHash: () => world.traceHash(),
  events: () => world.events,
  marks: () => Object.fromEntries(Array.from(world.marks, ([name, count]) => [maskSecrets(name), count])),
});
