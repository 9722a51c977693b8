/** Starts Maelstrom nodes in the simulator. */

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
import { RaftMessages } from '../raft/messages.ts';
import { type NodeParts, ProgramNode } from './program-node.ts';
import { SimulatedTransport } from './transport.ts';

export const IN_SIMULATOR: ReadonlySet<Capability> = new Set(['links', 'delay', 'messages', 'kill', 'pause', 'clock']);

const START_MS = 30_000;

export async function startSimulated(
  plan: StartPlan & { readonly options: MaelstromOptions; readonly command: readonly string[] },
  { simulation }: SystemSettings,
  observer: SystemObserver,
  { invariants, recordMessages, trace, listsFiles }: WatchOptions,
): Promise<SystemRun> {
  const { nodes, founders, seed, options, startMs = START_MS } = plan;
  const command = resolveInterpreter(plan.command, plan.environment?.added);
  const site = await ProgramSite.open(plan.environment, listsFiles);
  const asksForState = options['raft-state'] === true;
  const { network, disk, process, clock } = simulation ?? FAULT_FREE_SIMULATION;
  const world: SimulatedWorld = new SimulatedWorld(
    { nodes, founders, seed, network, disk, process, clock, recordMessages, settings: {}, frames: 'share' },
    { ...observer, invariantBroken: (violation) => observer.invariantBroken(violation, null) },
    {
      createNode: (host) => new ProgramNode(parts, host as SimulatedIncarnation),
      linkAbilities: ['delay', 'messages'],
      usesHostDisks: false,
      ...(trace && { trace }),
      ...(asksForState && invariants && { createWatch: (core: SimulatorState) => watchOfStates(core, observer) }),
    },
  );
  const raft = new RaftMessages(options, observer, world, (node, status) => {
    if (!asksForState) world.node(node).incarnation?.statusChanged(status);
  });
  const deliver = (from: string, to: string, line: string): boolean => cluster.router.deliver(from, to, line);
  const transport = new SimulatedTransport(world, seed, deliver, recordMessages ? observer.message : null);
  const cluster: MaelstromCluster = new MaelstromCluster({ ...plan, clock: world.clock, observer, transport, raft });
  const parts: NodeParts = { world, site, cluster, transport, raft, observer, command, seed, startMs, asksForState };
  const system = cluster.running(world, (node) => {
    const status = world.status(node);
    return status && { firstIndex: 0, lastIndex: 0, commitIndex: 0, ...status };
  });
  return {
    system,
    // The tracer ends a program that loops. A step must not be interrupted, so the guard of other nodes is of no
    // use.
    async advance(over, slice) {
      while (!over()) {
        const until = performance.now() + SLICE_MS;
        const isDone = (): boolean => over() || (world.events % 16 === 0 && performance.now() > until);
        site.tracer.runPinnedToCpu(() => world.runUntil(isDone, world.now + 10e9));
        if (!over()) slice();
        await nextTurn();
      }
    },
    calm() {
      world.stopBackgroundFaults();
      if (!asksForState) raft.requireRecognition();
    },
    simulated: { ...createSimulatedRun(world), loadedFiles: () => readLoadedFiles(site.tracer.folder) },
    async stop() {
      world.stop();
      site.close(plan.directory);
    },
  };
}

/** Runs Raft's rules on each state that a node shows. The first of a run is what the node has restored. */
function watchOfStates(core: SimulatorState, observer: SystemObserver): InvariantWatch {
  const rules = new RaftWatch(core, (cause) =>
    observer.failure(
      because('raft-state-unusable', {
        node: core.lastNode ?? 'a node',
        cause: cause.replaceAll('firstIndex', 'first_index').replaceAll('commitIndex', 'commit_index'),
      }),
      null,
    ),
  );
  const seen = new WeakMap<ProgramNode, number>();
  return {
    afterEvent(node) {
      const hosted = node.incarnation?.hosted as ProgramNode;
      const before = seen.get(hosted) ?? 0;
      if (hosted.statesShown === before) return;
      seen.set(hosted, hosted.statesShown);
      if (before === 0) rules.onStart(node);
      else rules.afterEvent(node);
    },
  };
}
