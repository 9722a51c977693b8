/**
 * Starts Maelstrom nodes in the simulator, where the user's unmodified programs run in virtual time under the ptrace
 * tracer. It wires up the simulated world, the router and the Raft monitor.
 */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { because } from '../../../history/reasons/reason.ts';
import type { Capability } from '../../../world/capabilities.ts';
import type { SimulatedIncarnation } from '../../../world/simulator/node.ts';
import { resolveInterpreter } from '../../../world/simulator/programs/interpreter.ts';
import { readLoadedFiles } from '../../../world/simulator/programs/loaded-files.ts';
import { ProgramSite } from '../../../world/simulator/programs/site.ts';
import { SLICE_MS } from '../../../world/simulator/programs/stepper.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { InvariantWatch } from '../../../world/simulator/watch.ts';
import { SimulatedWorld } from '../../../world/simulator/world.ts';
import { RaftWatch } from '../../define/raft/watch.ts';
import { createSimulatedRun, FAULT_FREE_SIMULATION } from '../../hosted-system.ts';
import type { StartPlan, SystemObserver, SystemRun, SystemSettings, WatchOptions } from '../../running-system.ts';
import { MaelstromCluster } from '../cluster.ts';
import type { MaelstromOptions } from '../options.ts';
import { RaftMonitor } from '../raft/monitor.ts';
import { ProgramNode, type ProgramNodeContext } from './program-node.ts';
import { SimulatedTransport } from './transport.ts';

export const SIMULATOR_CAPABILITIES: ReadonlySet<Capability> = new Set([
  'links',
  'delay',
  'messages',
  'message-types',
  'kill',
  'pause',
  'clock',
]);

const START_TIMEOUT_MS = 30_000;
const EVENTS_PER_CLOCK_CHECK = 16;
const SLICE_VIRTUAL_NS = 10e9;

export async function startSimulated(
  plan: StartPlan & { readonly options: MaelstromOptions; readonly command: readonly string[] },
  { simulation }: SystemSettings,
  observer: SystemObserver,
  { invariants, recordMessages, trace, listsFiles }: WatchOptions,
): Promise<SystemRun> {
  const { nodes, founders: initialMembers, seed, options, startMs = START_TIMEOUT_MS } = plan;
  const command = resolveInterpreter(plan.command, plan.environment?.added);
  const site = await ProgramSite.open(plan.environment, listsFiles, plan.dateMs);
  const asksForState = options['raft-state'] === true;
  const { network, disk, process, clock } = simulation ?? FAULT_FREE_SIMULATION;
  const world: SimulatedWorld = new SimulatedWorld(
    {
      nodes,
      founders: initialMembers,
      seed,
      network,
      disk,
      process,
      clock,
      recordMessages,
      settings: {},
      frames: 'share',
    },
    { ...observer, invariantBroken: (violation) => observer.invariantBroken(violation, null) },
    {
      createNode: (host) => new ProgramNode(context, host as SimulatedIncarnation),
      linkAbilities: ['delay', 'messages', 'message-types'],
      usesHostDisks: false,
      ...(trace && { trace }),
      ...(asksForState &&
        invariants && { createWatch: (simulator: SimulatorState) => createRaftStateWatch(simulator, observer) }),
    },
  );
  const raft = new RaftMonitor(options, observer, world, (node, status) => {
    if (!asksForState) world.node(node).incarnation?.statusChanged(status);
  });
  const deliver = (from: string, to: string, line: string): boolean => cluster.router.deliver(from, to, line);
  const transport = new SimulatedTransport(world, seed, deliver, recordMessages ? observer.message : null);
  const cluster: MaelstromCluster = new MaelstromCluster({ ...plan, clock: world.clock, observer, transport, raft });
  const context: ProgramNodeContext = {
    world,
    site,
    cluster,
    transport,
    raft,
    observer,
    command,
    seed,
    startMs,
    asksForState,
  };
  const system = cluster.createRunningSystem(world, (node) => {
    const status = world.status(node);
    return status && { firstIndex: 0, lastIndex: 0, commitIndex: 0, ...status };
  });
  return {
    system,
    // There is no LoopGuard here: the tracer ends a program that spins, and a step must not be interrupted.
    async advance(isOver, betweenSlices) {
      while (!isOver()) {
        const sliceEndMs = performance.now() + SLICE_MS;
        const isDone = (): boolean =>
          isOver() || (world.events % EVENTS_PER_CLOCK_CHECK === 0 && performance.now() > sliceEndMs);
        site.tracer.runPinnedToCpu(() => world.runUntil(isDone, world.now + SLICE_VIRTUAL_NS));
        if (!isOver()) betweenSlices();
        await nextTurn();
      }
    },
    stopBackgroundFaults() {
      world.stopBackgroundFaults();
      if (!asksForState) raft.requireRecognition();
    },
    simulated: {
      ...createSimulatedRun(world),
      hasThreads: () => site.threadedNodes.size > 0,
      refusals: () => site.refusals.list(),
      loadedFiles: () => readLoadedFiles(site.tracer.folder),
    },
    async stop() {
      world.stop();
      site.close(plan.directory);
    },
  };
}

/**
 * Runs Raft's rules on each state that a node reports. An incarnation's first state is what it has restored after its
 * start.
 */
function createRaftStateWatch(simulator: SimulatorState, observer: SystemObserver): InvariantWatch {
  const rules = new RaftWatch(simulator, (cause) =>
    observer.failure(
      because('raft-state-unusable', {
        node: simulator.lastNode ?? 'a node',
        cause: cause.replaceAll('firstIndex', 'first_index').replaceAll('commitIndex', 'commit_index'),
      }),
      null,
    ),
  );
  const checkedCounts = new WeakMap<ProgramNode, number>();
  return {
    afterEvent(node) {
      const hosted = node.incarnation?.hosted as ProgramNode;
      const checkedCount = checkedCounts.get(hosted) ?? 0;
      if (hosted.reportCount === checkedCount) return;
      checkedCounts.set(hosted, hosted.reportCount);
      if (checkedCount === 0) rules.onStart(node);
      else rules.afterEvent(node);
    },
  };
}
