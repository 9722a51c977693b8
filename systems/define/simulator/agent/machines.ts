/**
 * A proxy for the simulated nodes, used inside the agent (the simulated process that runs a system file). It forwards
 * actions such as kill and restart to the simulator, and answers the simulator's calls for a node's command, readiness
 * and time. ../nodes.ts is the other end of the channel.
 */

import { ReasonError, reasonFor } from '../../../../history/reasons/reason.ts';
import { queryNodeTime } from '../../../../world/lifecycle/clock-evidence.ts';
import type { MachinePlan } from '../../../../world/processes/machine/world.ts';
import { buildNodeLocation, type ClusterLayout, type NodeLocation } from '../../../../world/processes/node-commands.ts';
import { waitUntilReady } from '../../../../world/processes/supervisor/readiness.ts';
import { createTrialClock } from '../../../../world/processes/trial-clock.ts';
import { type Crashes, type NodeAction, type NodeId, type NodeState, requireNode } from '../../../../world/world.ts';
import type { Machines } from '../../start-nodes.ts';
import type { PortVia } from '../../started-nodes.ts';
import type { ChannelToSimulator, PortsVia, SentProgram } from '../protocol.ts';

const OUTPUT_LINES_MAX = 1000;
/** The nodes start with the same variables as the agent. */
const INHERITED_ENV = { ...process.env };

interface TrackedNode {
  readonly location: NodeLocation & { firstStart: boolean };
  readonly output: string[];
  state: NodeState;
  stopWaiting?: () => void;
}

export class SimulatedMachines implements Machines {
  readonly clock = createTrialClock(process.hrtime());
  readonly nodes: readonly NodeId[];
  readonly #simulator: ChannelToSimulator;
  readonly #plan: MachinePlan;
  readonly #trackedNodes = new Map<NodeId, TrackedNode>();
  #portsVia: PortsVia | null = null;

  constructor(simulator: ChannelToSimulator, plan: MachinePlan, layout: ClusterLayout) {
    this.nodes = plan.nodes;
    this.#simulator = simulator;
    this.#plan = plan;
    for (const id of plan.nodes) {
      const output: string[] = [];
      const location = Object.defineProperty(buildNodeLocation(id, layout), 'output', { get: () => output.join('\n') });
      this.#trackedNodes.set(id, { location, output, state: 'killed' });
    }
    simulator.register({
      commands: (id, firstStart, done) => done(this.#buildCommands(id, firstStart)),
      awaitReady: (id, ready, late) => {
        const node = this.#node(id);
        const customReady = plan.system.readyOf?.(id);
        node.stopWaiting = waitUntilReady(node.location, { ...(customReady && { ready: customReady }) }, plan.startMs, {
          ready,
          late,
        });
      },
      stopWaiting: (id) => this.#node(id).stopWaiting?.(),
      time: (id, done) => void queryNodeTime(() => plan.timeOf?.(id)?.(this.place(id))).then(done),
      stateChanged: (id, state) => Object.assign(this.#node(id), { state }),
      wrote: (id, lines) => {
        const { output } = this.#node(id);
        output.push(...lines.slice(-OUTPUT_LINES_MAX));
        output.splice(0, output.length - OUTPUT_LINES_MAX);
      },
    });
  }

  /** Resolves when every node is ready. After a crash of the clients, it is for the faults to start the nodes. */
  async start(startsNodes: boolean): Promise<this> {
    const start = (id: NodeId) =>
      new Promise<NodeLocation>((resolve, reject) =>
        this.#simulator.call('restart', id, ({ served: becameReady, reason }, failure) =>
          becameReady ? resolve(this.place(id)) : reject(new ReasonError(failure ?? reasonFor(`node ${id} ${reason}`))),
        ),
      );
    if (startsNodes) await this.#plan.system.startAll?.(start);
    this.#portsVia = await new Promise((done) => this.#simulator.call('portsVia', done));
    return this;
  }

  readonly view: Machines['view'] = (id) => ({ id, state: this.#node(id).state });
  readonly crashes: Crashes = {
    kill: (id, done) => this.#simulator.call('kill', this.place(id).id, done),
    restart: (id, done) => this.#simulator.call('restart', this.place(id).id, done),
  };
  readonly wipe: NodeAction = (id, done) => this.#simulator.call('wipe', id, done);
  readonly restarts: NonNullable<Machines['restarts']> = {
    noteFault: (...args) => this.#simulator.call('noteFault', ...args),
  };
  readonly portVia: PortVia = (home, port) => this.#portsVia?.[home]?.[port];

  allowExit(id: NodeId, isAllowed: boolean): void {
    this.#simulator.call('mayEnd', id, isAllowed);
  }

  place(id: NodeId): NodeLocation {
    return this.#node(id).location;
  }

  /** Whether the nodes only accepted connections just after the start. ../system-proxy.ts checks the current state. */
  nodesOnlyAccept(): boolean {
    return this.#portsVia !== null;
  }

  syncAll(): Promise<void> {
    return new Promise((done) => this.#simulator.call('syncAll', done));
  }

  /** The simulator stops the nodes together with the agent. */
  async stop(): Promise<void> {}

  #buildCommands(id: NodeId, firstStart: boolean): { programs: SentProgram[] } | { error: string } {
    const { location, output } = this.#node(id);
    location.firstStart = firstStart;
    output.length = 0;
    try {
      const programs = this.#plan.system.start(location).map(({ command, environment = {}, directory }) => ({
        command,
        variables: diffEnvironment({ ...process.env, ...environment }),
        ...(directory !== undefined && { directory }),
      }));
      return { programs };
    } catch (error) {
      return { error: reasonFor(error).text };
    }
  }

  #node(id: NodeId): TrackedNode {
    return requireNode(this.#trackedNodes, id);
  }
}

/**
 * Keeps only the variables that differ from the inherited ones. Those depend on the machine, so they must stay out of
 * the trace.
 */
function diffEnvironment(variables: NodeJS.ProcessEnv): SentProgram['variables'] {
  return Object.keys({ ...INHERITED_ENV, ...variables })
    .filter((name) => variables[name] !== INHERITED_ENV[name])
    .map((name) => [name, variables[name] ?? null]);
}
