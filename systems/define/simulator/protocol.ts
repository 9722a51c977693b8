/**
 * The calls between the simulator and the agent, the simulated Node process that runs a system file's functions and
 * clients. All calls are asynchronous, so state that one side reads synchronously is pushed to it in advance.
 *
 * Names of calls and fields are sent as JSON, and the agent's output is part of the trace. Renaming one can change the
 * trace hashes of stored trials.
 */

import type { Invocation } from '../../../history/operation.ts';
import type { Reason } from '../../../history/reasons/reason.ts';
import type { TimeAnswer } from '../../../world/lifecycle/clock-evidence.ts';
import type { NodeStatus, Operator } from '../../../world/operator.ts';
import type { ClusterLayout } from '../../../world/processes/node-commands.ts';
import type { ClientLinkFault, CustomFaultRunner } from '../../../world/system-faults.ts';
import type { Done, Evidence, NodeAction, NodeId, NodeState, Restarts } from '../../../world/world.ts';
import type { ClientAnswer, ClientIdentity, ClientRestarts, SystemObserver } from '../../running-system.ts';
import type { AdapterPlan } from '../adapter.ts';
import type { Node } from '../system.ts';
import type { Channel } from './channel.ts';
import type { PreparedSource } from './source.ts';

/**
 * Precedes both the timestamp and the JSON of each of the agent's messages. It sets them apart from what a system file
 * or its programs write to standard output.
 */
export const MESSAGE_MARK = '\u001eordeal';

export type ChannelToAgent = Channel<SimulatorCalls, AgentCalls>;
export type ChannelToSimulator = Channel<AgentCalls, SimulatorCalls>;

export interface AgentPlan {
  readonly source: PreparedSource;
  readonly plan: AdapterPlan;
  readonly options: Node['options'];
  readonly layout: ClusterLayout;
  /** Replaces the command of a client program. */
  readonly clientCommand?: readonly string[] | undefined;
}

/** For each node: the ports at which clients reach the other nodes' ports over its links. */
export type PortsVia = { readonly [home: NodeId]: { readonly [port: number]: number } };

/** A node's program. `variables` are changes to the inherited environment, where null removes a variable. */
export interface SentProgram {
  readonly command: readonly string[];
  readonly variables: readonly (readonly [name: string, value: string | null])[];
  readonly directory?: string;
}

export interface AgentStartResult {
  /** The clients' operations, each with the source location of its method. */
  readonly operations: { readonly [name: string]: string | null };
  readonly version: string | undefined;
}

/** The state that the agent pushes to the simulator, so that the trial can read it synchronously. */
export interface AgentState {
  readonly nodes: {
    readonly [node: NodeId]: { readonly status: NodeStatus | null; readonly group: string; readonly mayLead: boolean };
  };
  readonly unfinishedChange: string | null;
  readonly clientRestarts?: ClientRestarts | undefined;
  readonly seemIndependent?: boolean | undefined;
}

/** What the simulator calls in the agent. */
export interface AgentCalls extends Pick<Required<Operator>, 'ask' | 'pollEvery' | 'finishPolls'>, CustomFaultRunner {
  start(plan: AgentPlan, started: Done<AgentStartResult>): void;
  ping(done: () => void): void;

  commands(node: NodeId, firstStart: boolean, done: Done<{ programs: SentProgram[] } | { error: string }>): void;
  awaitReady(node: NodeId, ready: () => void, late: (why: string) => void): void;
  stopWaiting(node: NodeId): void;
  time(node: NodeId, done: Done<TimeAnswer>): void;
  stateChanged(node: NodeId, state: NodeState): void;
  /** Passes on a node's output, which `ready` may read. */
  wrote(node: NodeId, lines: readonly string[]): void;

  /** Connections are numbered from 0, in the order in which they were made. */
  connect(identity: ClientIdentity): void;
  open(connection: number, timeoutNs: number, done: Done<boolean>): void;
  invoke(connection: number, operation: Invocation, timeoutNs: number, done: Done<ClientAnswer>): void;
  close(connection: number): void;
  /** Injects a fault between the clients and these nodes. Such faults are numbered like connections. */
  trouble(nodes: readonly NodeId[], linkFault: ClientLinkFault): void;
  endTrouble(faultNumber: number, ended: Done<number>): void;
  examine(nodes: readonly NodeId[], done: Done<readonly string[]>): void;
  afterHealing(done: () => void): void;
}

/** What the agent calls in the simulator. */
export interface SimulatorCalls
  extends Pick<Required<SystemObserver>, 'nodeEvent' | 'termPolled' | 'logLine' | 'failure' | 'invariantBroken'>,
    Pick<Restarts, 'noteFault'> {
  /** The agent cannot go on. */
  giveUp(reason: Reason): void;
  /** The user's code at this source location is about to run. */
  calling(location: string): void;
  /** Pushes the agent's state after it has changed. */
  knows(state: AgentState): void;

  readonly kill: NodeAction;
  restart(node: NodeId, done: (evidence: Evidence, lastFailure: Reason | null) => void): void;
  readonly wipe: NodeAction;
  /** Sets whether the node may exit by itself, as a removed member does. */
  mayEnd(node: NodeId, isAllowed: boolean): void;
  syncAll(done: () => void): void;
  /** Answers null unless the nodes only accept connections, and so seem independent (../independent-nodes.ts). */
  portsVia(done: Done<PortsVia | null>): void;
}
