/** The simulated world as the adapter sees it from inside the agent. ../nodes.ts is the other side. */

import { ReasonError, reasonFor } from '../../../../history/reasons/reason.ts';
import { queryNodeTime } from '../../../../world/lifecycle/clock-evidence.ts';
import type { MachinePlan } from '../../../../world/processes/machine/world.ts';
import { buildNodeLocation, type ClusterLayout, type NodeLocation } from '../../../../world/processes/node-commands.ts';
import { waitUntilReady } from '../../../../world/processes/supervisor/readiness.ts';
import { createTrialClock } from '../../../../world/processes/trial-clock.ts';
import { type Crashes, type NodeAction, type NodeId, type NodeState, requireNode } from '../../../../world/world.ts';
import type { Machines } from '../../start-nodes.ts';
import type { PortVia } from '../../started-nodes.ts';
import type { PortsVia, SentProgram, ToSimulator } from '../protocol.ts';

const OUTPUT_LINES = 1000;
/** The nodes start with the same variables as the agent. */
const INHERITED = { ...process.env };

interface KnownNode {
  readonly place: NodeLocation & { firstStart: boolean };
  readonly output: string[];
  state: NodeState;
  stopWaiting?: () => void;
}

export class SimulatedMachines implements Machines {
  readonly clock = createTrialClock(process.hrtime());
  readonly nodes: readonly NodeId[];
  readonly #simulator: ToSimulator;
  readonly #plan: MachinePlan;
  readonly #known = new Map<NodeId, KnownNode>();
  #portsVia: PortsVia | null = null;

  constructor(simulator: ToSimulator, plan: MachinePlan, layout: ClusterLayout) {
    this.nodes = plan.nodes;
    this.#simulator = simulator;
    this.#plan = plan;
    for (const id of plan.nodes) {
      const output: string[] = [];
      const place = Object.defineProperty(buildNodeLocation(id, layout), 'output', { get: () => output.join('\n') });
      this.#known.set(id, { place, output, state: 'killed' });
    }
    simulator.offer({
      commands: (id, firstStart, done) => done(this.#commands(id, firstStart)),
      awaitReady: (id, ready, late) => {
        const node = this.#node(id);
        const own = plan.system.readyOf?.(id);
        node.stopWaiting = waitUntilReady(node.place, { ...(own && { ready: own }) }, plan.startMs, { ready, late });
      },
      stopWaiting: (id) => this.#node(id).stopWaiting?.(),
      time: (id, done) => void queryNodeTime(() => plan.timeOf?.(id)?.(this.place(id))).then(done),
      stateChanged: (id, state) => Object.assign(this.#node(id), { state }),
      wrote: (id, lines) => {
        const { output } = this.#node(id);
        output.splice(0, output.push(...lines.slice(-OUTPUT_LINES)) - OUTPUT_LINES);
      },
    });
  }

  /** Resolves when every node is ready. */
  async start(): Promise<this> {
    const start = (id: NodeId) =>
      new Promise<NodeLocation>((resolve, reject) =>
        this.#simulator.call('restart', id, ({ served, reason }, failure) =>
          served ? resolve(this.place(id)) : reject(new ReasonError(failure ?? reasonFor(`node ${id} ${reason}`))),
        ),
      );
    await this.#plan.system.startAll?.(start);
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
    noteFault: (...given) => this.#simulator.call('noteFault', ...given),
  };
  readonly portVia: PortVia = (home, port) => this.#portsVia?.[home]?.[port];

  allowExit(id: NodeId, may: boolean): void {
    this.#simulator.call('mayEnd', id, may);
  }

  place(id: NodeId): NodeLocation {
    return this.#node(id).place;
  }

  /** As it was after the start. The stand-in asks the world again. */
  nodesOnlyAccept(): boolean {
    return this.#portsVia !== null;
  }

  syncAll(): Promise<void> {
    return new Promise((done) => this.#simulator.call('syncAll', done));
  }

  /** The simulator stops the nodes together with the agent. */
  async stop(): Promise<void> {}

  #commands(id: NodeId, firstStart: boolean): { programs: SentProgram[] } | { error: string } {
    const { place, output } = this.#node(id);
    place.firstStart = firstStart;
    output.length = 0;
    try {
      const programs = this.#plan.system.start(place).map(({ command, environment = {}, directory }) => ({
        command,
        variables: changedVariables({ ...process.env, ...environment }),
        ...(directory !== undefined && { directory }),
      }));
      return { programs };
    } catch (error) {
      return { error: reasonFor(error).text };
    }
  }

  #node(id: NodeId): KnownNode {
    return requireNode(this.#known, id);
  }
}

/** A command may repeat the inherited variables, and these must stay out of the trace. */
function changedVariables(variables: NodeJS.ProcessEnv): SentProgram['variables'] {
  return Object.keys({ ...INHERITED, ...variables })
    .filter((name) => variables[name] !== INHERITED[name])
    .map((name) => [name, variables[name] ?? null]);
}
