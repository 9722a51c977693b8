/**
 * The actions of cluster.ts on five real processes. Time is real here, so tests wait for conditions. They sleep, for
 * the length of an election, only to show that nothing happens.
 */

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect } from 'vitest';
import type { CommandOutcome, KvClient } from '../../../cluster/client.ts';
import type { KvCommand } from '../../../cluster/kv/command.ts';
import type { RaftNodeId, ReplicaStatus } from '../../../cluster/raft/types.ts';
import type { ClientRequest } from '../../../cluster/replica/client-protocol.ts';
import type { RaftProtocol } from '../../../cluster/replica/host.ts';
import { DEFAULT_LIMITS, DEFAULT_TIMING } from '../../../cluster/replica/options.ts';
import type { ReplicaRequestResult } from '../../../cluster/replica-world.ts';
import { compiledPath } from '../../../runtime/compiled.ts';
import { type HostedProcesses, startHostedProcesses } from '../../../world/processes/hosted/world.ts';
import type { Evidence } from '../../../world/world.ts';
import { until } from '../../until.ts';
import { ATTEMPT_MS, buildPartitionRules, createRestrictedClient, MS } from './partitions.ts';

/** Longer than the default, so that a stall on a busy machine does not trigger an election. */
const ELECTION_TICKS = 50;
/** A generous timeout, because a machine may stall for a long time. */
export const TIMEOUT_MS = 60_000;
/** The maximum election timeout. */
export const ELECTION_MS = (2 * ELECTION_TICKS * DEFAULT_TIMING.tickNs) / MS;

type Body = ClientRequest extends infer R ? (R extends { id: number } ? Omit<R, 'id'> : never) : never;

export async function startProcessCluster(thresholdBytes: number): Promise<ProcessCluster> {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'ordeal-lab-'));
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
  const failures: string[] = [];
  const replica = {
    ...DEFAULT_TIMING,
    electionTicks: ELECTION_TICKS,
    reads: 'read-index' as const,
    maxClockDriftPpm: 1000,
    snapshotThresholdBytes: thresholdBytes,
    snapshotChunkBytes: 500,
    limits: DEFAULT_LIMITS,
    bugs: [],
  };
  const world = await startHostedProcesses<RaftProtocol>(
    { nodes, founders: nodes, seed: 1, directory, program: compiledPath('node.cjs'), settings: replica },
    {
      nodeEvent: () => {},
      logLine: () => {},
      message: () => {},
      failure: (reason) => failures.push(reason.text),
    },
  );
  return new ProcessCluster(world, directory, failures);
}

export class ProcessCluster {
  readonly world: HostedProcesses<RaftProtocol>;
  readonly nodes: readonly RaftNodeId[];
  readonly failures: readonly string[];
  /** The index of each acknowledged value. */
  readonly agreed = new Map<string, number>();
  readonly #directory: string;
  readonly #down = new Set<RaftNodeId>();
  #requests = 0;
  #values = 0;
  #clients = 0;

  constructor(world: HostedProcesses<RaftProtocol>, directory: string, failures: readonly string[]) {
    this.world = world;
    this.nodes = world.nodes;
    this.failures = failures;
    this.#directory = directory;
  }

  async stop(): Promise<void> {
    await this.world.stop();
    fs.rmSync(this.#directory, { recursive: true, force: true });
  }

  // ── inspection ──

  run(ms: number): Promise<void> {
    return new Promise((resolve) => setTimeout(resolve, ms));
  }

  others(...ids: readonly RaftNodeId[]): readonly RaftNodeId[] {
    return this.nodes.filter((id) => !ids.includes(id));
  }

  /** The current status of each running node. */
  statuses(among: readonly RaftNodeId[] = this.nodes): Promise<readonly ReplicaStatus[]> {
    return Promise.all(among.filter((id) => !this.#down.has(id)).map((id) => this.#status(id)));
  }

  async #status(id: RaftNodeId): Promise<ReplicaStatus> {
    let status: ReplicaStatus | null = null;
    await until(async () => {
      const result = await this.#ask(id, { kind: 'status' }, TIMEOUT_MS);
      const hasStatus = result.kind === 'response' && result.response.ok && 'status' in result.response;
      if (hasStatus) status = result.response.status;
      return hasStatus;
    }, `the status of ${id}`);
    return status as unknown as ReplicaStatus;
  }

  async termMax(): Promise<number> {
    return Math.max(...(await this.statuses()).map(({ term }) => term));
  }

  async leaders(): Promise<readonly RaftNodeId[]> {
    return (await this.statuses()).filter(({ role }) => role === 'leader').map(({ id }) => id);
  }

  /** Waits until the named nodes that are up have one leader among them that all of them follow. */
  async leader(among: readonly RaftNodeId[] = this.nodes): Promise<RaftNodeId> {
    let found: RaftNodeId | undefined;
    await until(async () => {
      const statuses = await this.statuses(among);
      const leaders = statuses.filter(({ role }) => role === 'leader');
      found = leaders.length === 1 ? leaders[0]?.id : undefined;
      return found !== undefined && statuses.every(({ leader }) => leader === found);
    }, 'one leader that all follow');
    return found as RaftNodeId;
  }

  async commitMax(): Promise<number> {
    return Math.max(...(await this.statuses()).map(({ commitIndex }) => commitIndex));
  }

  // ── proposing ──

  /** Hands a value to a node; resolves to its index, or to null if it was not applied in time. */
  async propose(id: RaftNodeId, value: string = this.value(), timeoutMs = ATTEMPT_MS): Promise<number | null> {
    const result = await this.#ask(id, { kind: 'open-session', nonce: value }, timeoutMs);
    if (result.kind !== 'response' || !result.response.ok || !('result' in result.response)) return null;
    const index = result.response.result as number;
    this.agreed.set(value, index);
    return index;
  }

  value(): string {
    return `v${++this.#values}`;
  }

  /**
   * Proposes a value to the current leader until enough nodes have applied it. Returns its index. A proposal that is
   * not answered within `attemptMs` is repeated, which may put it into the log twice.
   */
  async agree(by: number, value = this.value(), attemptMs = ATTEMPT_MS): Promise<number> {
    let index: number | null = null;
    await until(async () => {
      for (const leader of index === null ? await this.leaders() : [])
        index ??= await this.propose(leader, value, attemptMs);
      if (index === null) return false;
      const applied = (await this.statuses()).filter(({ appliedIndex }) => appliedIndex >= (index as number));
      return applied.length >= by;
    }, `${value} to be applied by ${by} nodes`);
    return index as unknown as number;
  }

  /** Proposes every agreed value again, and asserts that it returns its original index. */
  async expectAgreedKept(): Promise<void> {
    for (const [value, index] of [...this.agreed]) expect(await this.agree(3, value)).toBe(index);
  }

  // ── faults ──

  /** Disconnects these nodes from all others, replacing any earlier partition. */
  cut(...ids: readonly RaftNodeId[]): Promise<void> {
    return this.split(this.others(...ids), ...ids.map((id) => [id]));
  }

  split(...groups: readonly (readonly RaftNodeId[])[]): Promise<void> {
    const rules = buildPartitionRules(this.nodes, groups);
    return new Promise((resolve) => this.world.links!.set(rules, resolve));
  }

  heal(): Promise<void> {
    return this.split();
  }

  async kill(...ids: readonly RaftNodeId[]): Promise<void> {
    for (const id of ids) this.#down.add(id);
    await Promise.all(ids.map((id) => new Promise<Evidence>((resolve) => this.world.crashes.kill(id, resolve))));
  }

  /** Starts all nodes and heals all links. */
  async restore(): Promise<void> {
    await this.heal();
    await this.start(...this.#down);
  }

  async start(...ids: readonly RaftNodeId[]): Promise<void> {
    const started = ids.map((id) => new Promise<Evidence>((resolve) => this.world.crashes.restart(id, resolve)));
    for (const evidence of await Promise.all(started)) expect(evidence).toMatchObject({ served: true });
    for (const id of ids) this.#down.delete(id);
  }

  // ── clients ──

  /** A client that reaches only the nodes of a list, which may change later. */
  client(reach: readonly RaftNodeId[]): KvClient {
    const options = { seed: 1, number: ++this.#clients, nextRequestId: () => ++this.#requests };
    return createRestrictedClient(this.world, reach, options);
  }

  call(client: KvClient, command: KvCommand): Promise<CommandOutcome> {
    return new Promise((resolve) => client.execute(command, 2 * TIMEOUT_MS * MS, resolve));
  }

  #ask(id: RaftNodeId, body: Body, timeoutMs: number): Promise<ReplicaRequestResult> {
    const request = { ...body, id: ++this.#requests } as ClientRequest;
    return new Promise((resolve) => this.world.request(id, request, timeoutMs * MS, resolve));
  }
}
