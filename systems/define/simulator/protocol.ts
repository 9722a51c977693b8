/** What the simulator and the agent ask of each other. What one side must read at once, the other tells it ahead. */

import type { Invocation } from '../../../history/operation.ts';
import type { Reason } from '../../../history/reasons/reason.ts';
import type { TimeAnswer } from '../../../world/lifecycle/clock-evidence.ts';
import type { NodeStatus, Operator } from '../../../world/operator.ts';
import type { ClusterLayout } from '../../../world/processes/node-commands.ts';
import type { ClientLinkFault, CustomFaultRunner } from '../../../world/system-faults.ts';
import type { Done, Evidence, NodeAction, NodeId, NodeState, Restarts } from '../../../world/world.ts';
import type { ClientAnswer, ClientIdentity, StartPlan, SystemObserver } from '../../running-system.ts';
import type { Node } from '../system.ts';
import type { Channel } from './channel.ts';
import type { PreparedSource } from './source.ts';

/**
 * Stands before the time and before the text of each of the agent's messages. A system file and its programs may write
 * to standard output too.
 */
export const MESSAGE_MARK = '\u001eordeal';

export type ToAgent = Channel<SimulatorCalls, AgentCalls>;
export type ToSimulator = Channel<AgentCalls, SimulatorCalls>;

export interface AgentPlan {
  readonly source: PreparedSource;
  readonly plan: StartPlan;
  readonly options: Node['options'];
  readonly layout: ClusterLayout;
}

/** For each node: the ports at which clients reach the other nodes' ports over its links. */
export type PortsVia = { readonly [home: NodeId]: { readonly [port: number]: number } };

/** Null removes a variable. */
export interface SentProgram {
  readonly command: readonly string[];
  readonly variables: readonly (readonly [name: string, value: string | null])[];
  readonly directory?: string;
}

export interface Started {
  /** The clients' operations, each with the place where it is defined. */
  readonly operations: { readonly [name: string]: string | null };
  readonly version: string | undefined;
}

/** What the adapter knows, and the trial reads without waiting. */
export interface Knowledge {
  readonly nodes: {
    readonly [node: NodeId]: { readonly status: NodeStatus | null; readonly group: string; readonly mayLead: boolean };
  };
  readonly unfinishedChange: string | null;
  readonly clientRestarts?: number | undefined;
  readonly seemIndependent?: boolean | undefined;
}

export interface AgentCalls extends Pick<Operator, 'ask'>, CustomFaultRunner {
  start(plan: AgentPlan, started: Done<Started>): void;
  ping(done: () => void): void;

  commands(node: NodeId, firstStart: boolean, done: Done<{ programs: SentProgram[] } | { error: string }>): void;
  awaitReady(node: NodeId, ready: () => void, late: (why: string) => void): void;
  stopWaiting(node: NodeId): void;
  time(node: NodeId, done: Done<TimeAnswer>): void;
  stateChanged(node: NodeId, state: NodeState): void;
  wrote(node: NodeId, lines: readonly string[]): void;

  /** Connections and troubles are numbered from 0, in the order in which they were made. */
  connect(identity: ClientIdentity): void;
  open(connection: number, timeoutNs: number, done: Done<boolean>): void;
  invoke(connection: number, operation: Invocation, timeoutNs: number, done: Done<ClientAnswer>): void;
  close(connection: number): void;
  trouble(nodes: readonly NodeId[], trouble: ClientLinkFault): void;
  endTrouble(trouble: number, ended: Done<number>): void;
  examine(nodes: readonly NodeId[], done: Done<readonly string[]>): void;
  afterHealing(done: () => void): void;
}

export interface SimulatorCalls
  extends Pick<SystemObserver, 'nodeEvent' | 'logLine' | 'failure' | 'invariantBroken'>,
    Pick<Restarts, 'noteFault'> {
  /** The agent cannot go on. */
  giveUp(reason: Reason): void;
  /** The user's code at this place is about to run. */
  calling(place: string): void;
  knows(knowledge: Knowledge): void;

  readonly kill: NodeAction;
  restart(node: NodeId, done: (evidence: Evidence, lastFailure: Reason | null) => void): void;
  readonly wipe: NodeAction;
  mayEnd(node: NodeId, may: boolean): void;
  syncAll(done: () => void): void;
  /** Null unless the nodes only accept connections. */
  portsVia(done: Done<PortsVia | null>): void;
}
