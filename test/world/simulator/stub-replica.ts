/**
 * A minimal replica for tests of the simulator itself: it gossips a counter every 10 ms, stores what clients put, and
 * answers once that is synced. It does not implement consensus.
 */

import type { RaftFrame, ReplicaStatus } from '../../../cluster/raft/types.ts';
import type { ClientRequest } from '../../../cluster/replica/client-protocol.ts';
import type { RaftProtocol, ReplicaHost } from '../../../cluster/replica/host.ts';
import { DEFAULT_LIMITS, DEFAULT_TIMING, type ReplicaOptions } from '../../../cluster/replica/options.ts';
import type { LogLine, MessageRecord, NodeEvent } from '../../../history/trial-records.ts';
import type { HostedNode } from '../../../world/hosted-node.ts';
import {
  EXACT_CLOCKS,
  FAULT_FREE_DISK,
  FAULT_FREE_NETWORK,
  FAULT_FREE_PROCESS,
  type SimulatorOptions,
} from '../../../world/simulator/options.ts';
import type { SimulatedObserver, SimulatorParts } from '../../../world/simulator/state.ts';
import type { InvariantViolation } from '../../../world/simulator/watch.ts';
import { SimulatedWorld } from '../../../world/simulator/world.ts';

export interface Gossip extends RaftFrame {
  readonly type: 'gossip';
  readonly count: number;
}

export class StubReplica implements HostedNode<RaftProtocol> {
  readonly host: ReplicaHost;
  readonly options: ReplicaOptions;
  readonly nodes: readonly string[];
  /** Lines read back at the start, and written since. */
  readonly lines: string[];
  readonly received: { readonly from: string; readonly count: number; readonly at: number }[] = [];
  readonly ticks: number[] = [];
  private count = 0;

  constructor(host: ReplicaHost, options: ReplicaOptions, nodes: readonly string[]) {
    this.host = host;
    this.options = options;
    this.nodes = nodes;
    const stored = host.disk.read('log');
    this.lines = stored === null ? [] : new TextDecoder().decode(stored).split('\n').slice(0, -1);
    host.statusChanged(this.status());
    this.tick();
  }

  onFrame(from: string, frame: RaftFrame): void {
    this.received.push({ from, count: (frame as Gossip).count, at: this.host.now() });
  }

  onRequest(connection: number, request: ClientRequest): void {
    const { id } = request;
    if (request.kind === 'status') {
      this.host.respond(connection, { id, ok: true, status: this.status() });
      return;
    }
    const line = JSON.stringify(request);
    this.lines.push(line);
    this.host.disk.append('log', new TextEncoder().encode(`${line}\n`));
    this.host.disk.sync('log', () => this.host.respond(connection, { id, ok: true, result: this.lines.length }));
  }

  status(): ReplicaStatus {
    const { id } = this.options;
    const index = this.lines.length;
    const role = 'follower';
    const none = { term: 1, leader: null, commitIndex: index, appliedIndex: index, firstIndex: 1, lastIndex: index };
    return { id, role, ...none, voters: this.nodes, learners: [] };
  }

  private tick(): void {
    this.ticks.push(this.host.now());
    const frame: Gossip = { type: 'gossip', term: this.host.random('gossip', this.count) % 7, count: this.count++ };
    for (const to of this.nodes) if (to !== this.options.id) this.host.send(to, frame);
    this.host.after(this.options.tickNs, () => this.tick());
  }
}

export interface RecordingObserver extends SimulatedObserver {
  readonly events: NodeEvent[];
  readonly lines: LogLine[];
  readonly messages: MessageRecord[];
  readonly failures: string[];
  readonly broken: InvariantViolation[];
}

export function createRecordingObserver(): RecordingObserver {
  const all: RecordingObserver = {
    events: [],
    lines: [],
    messages: [],
    failures: [],
    broken: [],
    nodeEvent: (event) => void all.events.push(event),
    logLine: (line) => void all.lines.push(line),
    message: (record) => void all.messages.push(record),
    failure: (reason) => void all.failures.push(reason.text),
    invariantBroken: (violation) => void all.broken.push(violation),
  };
  return all;
}

export const REPLICA_OPTIONS: SimulatorOptions<RaftProtocol>['settings'] = {
  ...DEFAULT_TIMING,
  reads: 'read-index',
  maxClockDriftPpm: 0,
  snapshotThresholdBytes: 1_000_000,
  snapshotChunkBytes: 100_000,
  limits: DEFAULT_LIMITS,
  bugs: [],
};

/** Options of a fault-free world of `count` nodes, n1 to nN, all of them founders. */
export function buildFaultFreeOptions(
  count: number,
  seed: number,
  changes: Partial<SimulatorOptions<RaftProtocol>> = {},
): SimulatorOptions<RaftProtocol> {
  const nodes = Array.from({ length: count }, (_, at) => `n${at + 1}`);
  return {
    settings: REPLICA_OPTIONS,
    nodes,
    founders: nodes,
    seed,
    network: FAULT_FREE_NETWORK,
    disk: FAULT_FREE_DISK,
    process: FAULT_FREE_PROCESS,
    clock: EXACT_CLOCKS,
    recordMessages: false,
    frames: 'share',
    ...changes,
  };
}

/** A world of stub replicas. `replicas` holds the latest incarnation of each node. */
export function createStubWorld(
  options: SimulatorOptions<RaftProtocol>,
  parts: Partial<SimulatorParts<RaftProtocol>> = {},
) {
  const seen = createRecordingObserver();
  const replicas = new Map<string, StubReplica>();
  const world = new SimulatedWorld<RaftProtocol>(options, seen, {
    createNode: (host, replicaOptions) => {
      const replica = new StubReplica(host, replicaOptions, options.nodes);
      replicas.set(replicaOptions.id, replica);
      return replica;
    },
    ...parts,
  });
  const replica = (id: string) => replicas.get(id) as StubReplica;
  return { world, seen, replica };
}

export const MS = 1_000_000;
export const SECOND = 1_000_000_000;

/** A put that a stub replica stores. */
export function put(id: number): ClientRequest {
  return { kind: 'command', id, session: 1, sequence: id, command: { f: 'put', key: `k${id}`, value: 'v'.repeat(40) } };
}
