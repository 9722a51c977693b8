/**
 * A simulated cluster with the actions that lab tests need: propose and agree, disconnect and rejoin, kill and start,
 * wait for a leader. All invariants are checked after every event, and any violation fails the test.
 *
 * A *proposal* opens a session named after a value. That command is independent of all others, is idempotent, and
 * returns the index at which it was applied.
 */

import { expect } from 'vitest';
import type { CommandOutcome, KvClient } from '../../../cluster/client.ts';
import type { KvCommand } from '../../../cluster/kv/command.ts';
import type { RaftView } from '../../../cluster/raft/raft.ts';
import type { RaftNodeId } from '../../../cluster/raft/types.ts';
import type { ClientRequest } from '../../../cluster/replica/client-protocol.ts';
import type { RaftProtocol } from '../../../cluster/replica/host.ts';
import { DEFAULT_TIMING } from '../../../cluster/replica/options.ts';
import { Replica, type ReplicaView } from '../../../cluster/replica/replica.ts';
import { SNAPSHOT_FILE } from '../../../cluster/replica/snapshot-file.ts';
import type { Json } from '../../../history/operation.ts';
import { below, type Draw, draws } from '../../../runtime/draw.ts';
import type { SimulatedWorld } from '../../../world/simulator/world.ts';
import type { CountingChecker } from './counting-checker.ts';
import { createLabWorld, type LabOptions } from './lab-world.ts';
import { AGREEMENT_MS, ATTEMPT_MS, buildPartitionRules, createRestrictedClient, MS } from './partitions.ts';

const RETRY_MS = 20;
/** Timeout for a single proposal. */
const PATIENCE_MS = 20_000;
/** Timeout for a client call. */
const CALL_MS = 600_000;
/** The maximum election timeout. */
export const ELECTION_MS = (2 * DEFAULT_TIMING.electionTicks * DEFAULT_TIMING.tickNs) / MS;

/** A value on its way into the log. */
export interface Proposal {
  readonly value: string;
  /** Where it was applied, once that is known. */
  index: number | null;
  /** No response is expected any more. */
  over: boolean;
}

/** A client call. */
export interface Call {
  /** Null until it is answered. */
  outcome: CommandOutcome | null;
  tookMs: number;
}

export class LabCluster {
  readonly seed: number;
  readonly nodes: readonly RaftNodeId[];
  readonly world: SimulatedWorld<RaftProtocol>;
  readonly failures: string[] = [];
  /** The index of each acknowledged value. */
  readonly agreed = new Map<string, number>();
  readonly #checker: CountingChecker;
  readonly #cutOff = new Set<RaftNodeId>();
  #groups: readonly (readonly RaftNodeId[])[] = [];
  #requests = 0;
  #values = 0;
  #clients = 0;
  readonly #draw: Draw;
  #drawn = 0;

  constructor(seed: number, options: LabOptions) {
    this.seed = seed;
    this.nodes = Array.from({ length: options.nodes }, (_, at) => `n${at + 1}`);
    this.#draw = draws(seed, 'lab');
    const made = createLabWorld(seed, this.nodes, options, (reason) => this.failures.push(reason));
    this.world = made.world;
    this.#checker = made.checker;
  }

  // ── time ──

  /** Milliseconds of virtual time. */
  get now(): number {
    return this.world.now / MS;
  }

  run(ms: number): void {
    this.world.run(this.world.now + Math.round(ms * MS));
  }

  /** Advances time until the condition holds; fails on timeout. */
  until(what: string, holds: () => boolean, withinMs = AGREEMENT_MS): void {
    if (!this.world.runUntil(holds, this.world.now + withinMs * MS))
      throw new Error(`not within ${withinMs} ms: ${what} (at ${this.now} ms)`);
  }

  /** A seeded random integer in 0..count-1. */
  drawn(count: number): number {
    return below(this.#draw(this.#drawn++), count);
  }

  /** A fresh value, optionally of a given length. */
  value(length = 0): string {
    return `v${++this.#values}`.padEnd(length, '.');
  }

  // ── inspection ──

  get connected(): readonly RaftNodeId[] {
    return this.nodes.filter((id) => this.isUp(id) && !this.#cutOff.has(id));
  }

  isUp(id: RaftNodeId): boolean {
    return this.world.node(id).up;
  }

  isConnected(id: RaftNodeId): boolean {
    return this.connected.includes(id);
  }

  /** A live view of a running node's state. */
  replica(id: RaftNodeId): ReplicaView {
    const replica = this.world.node(id).incarnation?.hosted;
    if (!(replica instanceof Replica)) throw new Error(`${id} is not up`);
    return replica.inspect();
  }

  raft(id: RaftNodeId): RaftView {
    return this.replica(id).raft;
  }

  get terms(): readonly number[] {
    return this.nodes.filter((id) => this.isUp(id)).map((id) => this.raft(id).term);
  }

  leads(id: RaftNodeId): boolean {
    return this.isUp(id) && this.raft(id).role === 'leader';
  }

  /** The connected nodes (or the given ones) that consider themselves leader. */
  leaders(among: readonly RaftNodeId[] = this.connected): readonly RaftNodeId[] {
    return among.filter((id) => this.leads(id));
  }

  others(...ids: readonly RaftNodeId[]): readonly RaftNodeId[] {
    return this.nodes.filter((id) => !ids.includes(id));
  }

  /** Waits until the connected nodes (or those named) have one leader that all of them follow. */
  leader(among?: readonly RaftNodeId[]): RaftNodeId {
    let found: RaftNodeId | undefined;
    const settled = () => {
      const members = among ?? this.connected;
      const leaders = this.leaders(members);
      found = leaders.length === 1 ? leaders[0] : undefined;
      return found !== undefined && members.every((id) => this.isUp(id) && this.raft(id).leader === found);
    };
    this.until('one leader that all follow', settled);
    return found as RaftNodeId;
  }

  /** The value at an index of a node's log; null if the log holds no proposal there. */
  valueAt(id: RaftNodeId, index: number): string | null {
    const entry = this.raft(id).entryAt(index);
    if (entry?.kind !== 'command') return null;
    const { nonce } = entry.data as { readonly nonce?: string };
    return nonce ?? null;
  }

  /** The index of a value in a node's log; null if absent. */
  indexOf(id: RaftNodeId, value: string): number | null {
    const { baseIndex, lastIndex } = this.raft(id);
    for (let index = lastIndex; index > baseIndex; index--) if (this.valueAt(id, index) === value) return index;
    return null;
  }

  /** The nodes that have applied an index. */
  holders(index: number): readonly RaftNodeId[] {
    return this.nodes.filter((id) => this.isUp(id) && this.replica(id).appliedIndex >= index);
  }

  /** Highest index that any node thinks is committed. */
  get commitMax(): number {
    return Math.max(0, ...this.nodes.filter((id) => this.isUp(id)).map((id) => this.raft(id).commit));
  }

  /** Requests among the nodes so far, replies not counted. */
  get rpcs(): number {
    return this.#checker.requests;
  }

  /** The number of appends that followers rejected because of a log mismatch. */
  get rejections(): number {
    return this.#checker.rejections;
  }

  /** Runs a scenario and returns the number of bytes that the nodes sent each other. */
  bytesSent(story: () => void): number {
    const checker = this.#checker;
    checker.measuresBytes = true;
    const before = checker.bytes;
    story();
    return checker.bytes - before;
  }

  /** The peak size of any node's log on disk. */
  get logBytesMax(): number {
    return this.#checker.logBytesMax;
  }

  /** Bytes of a node's snapshot on disk; 0 if there is none. */
  snapshotBytes(id: RaftNodeId): number {
    return this.world.node(id).files.lengths(SNAPSHOT_FILE).length;
  }

  /** How often an interesting state was reached. */
  mark(name: string): number {
    return this.world.marks.get(name) ?? 0;
  }

  // ── proposing ──

  /** Proposes a value to a node. The proposal records whether and where it was applied. */
  propose(id: RaftNodeId, value: string = this.value()): Proposal {
    const proposal: Proposal = { value, index: null, over: false };
    this.#ask(id, proposal, PATIENCE_MS, () => {
      proposal.over = true;
    });
    return proposal;
  }

  /** Proposes a value to the current leader, retrying until it is applied. */
  insist(value: string = this.value()): Proposal {
    const proposal: Proposal = { value, index: null, over: false };
    let turn = 0;
    const attempt = (): void => {
      if (proposal.over) return;
      const leaders = this.leaders();
      const target = leaders[turn++ % Math.max(1, leaders.length)];
      const again = (): void => {
        if (proposal.index !== null) proposal.over = true;
        else this.world.clock.after(RETRY_MS * MS, attempt);
      };
      if (target === undefined) again();
      else this.#ask(target, proposal, ATTEMPT_MS, again);
    };
    attempt();
    return proposal;
  }

  #ask(id: RaftNodeId, proposal: Proposal, timeoutMs: number, done: () => void): void {
    const { value } = proposal;
    const request: ClientRequest = { kind: 'open-session', id: ++this.#requests, nonce: value };
    this.world.request(id, request, timeoutMs * MS, (result) => {
      if (result.kind === 'response' && result.response.ok && 'result' in result.response) {
        proposal.index = result.response.result as number;
        this.agreed.set(value, proposal.index);
      }
      done();
    });
  }

  /** Retries a value until enough nodes have applied it (by default, all connected ones). Returns its index. */
  agree(options: { readonly value?: string; readonly by?: number; readonly withinMs?: number } = {}): number {
    const proposal = this.insist(options.value);
    const by = options.by ?? this.connected.length;
    const applied = () => proposal.index !== null && this.holders(proposal.index).length >= by;
    this.until(`${proposal.value} applied by ${by} nodes`, applied, options.withinMs);
    proposal.over = true;
    const index = proposal.index as number;
    for (const id of this.holders(index))
      if (index > this.raft(id).baseIndex)
        expect(this.valueAt(id, index), `index ${index} of ${id}`).toBe(proposal.value);
    return index;
  }

  /** Asserts that every acknowledged value is at its index in each log that holds and has committed that index. */
  expectAgreedInLogs(): void {
    const lost: string[] = [];
    for (const id of this.nodes.filter((node) => this.isUp(node))) {
      const { baseIndex, commit } = this.raft(id);
      for (const [value, index] of this.agreed)
        if (index > baseIndex && index <= commit && this.valueAt(id, index) !== value)
          lost.push(`${id} holds ${this.valueAt(id, index)} at ${index}, not ${value}`);
    }
    expect(lost).toEqual([]);
    expect(new Set(this.agreed.values()).size).toBe(this.agreed.size);
  }

  // ── links ──

  /** Disconnects these nodes from all others. */
  cut(...ids: readonly RaftNodeId[]): void {
    for (const id of ids) this.#cutOff.add(id);
    this.#applyLinks();
  }

  rejoin(...ids: readonly RaftNodeId[]): void {
    for (const id of ids) this.#cutOff.delete(id);
    this.#applyLinks();
  }

  /** Partitions the cluster into groups. With no groups, heals it. */
  split(...groups: readonly (readonly RaftNodeId[])[]): void {
    this.#groups = groups;
    this.#applyLinks();
  }

  heal(): void {
    this.#cutOff.clear();
    this.split();
  }

  #applyLinks(): void {
    const alone = [...this.#cutOff].map((id) => [id]);
    const together = this.#groups.map((group) => group.filter((id) => !this.#cutOff.has(id)));
    const rules = buildPartitionRules(this.nodes, [...alone, ...together]);
    this.world.links!.set(rules, () => {});
  }

  // ── processes ──

  kill(...ids: readonly RaftNodeId[]): void {
    for (const id of ids) this.world.crashes.kill(id, () => {});
  }

  /** Starts nodes that are down; returns when they serve. */
  start(...ids: readonly RaftNodeId[]): void {
    this.startSoon(...ids);
    this.until(`${ids.join(', ')} serve`, () => ids.every((id) => this.isUp(id) && this.replica(id).serving));
  }

  /** Starts nodes without waiting for them. */
  startSoon(...ids: readonly RaftNodeId[]): void {
    for (const id of ids) this.world.crashes.restart(id, () => {});
  }

  restart(...ids: readonly RaftNodeId[]): void {
    this.kill(...ids);
    this.start(...ids);
  }

  // ── clients ──

  /** A client that can reach only the listed nodes, starting with the first. The list may change later. */
  client(reach: readonly RaftNodeId[] = this.nodes): KvClient {
    const options = { seed: this.seed, number: ++this.#clients, nextRequestId: () => ++this.#requests };
    return createRestrictedClient(this.world, reach, options);
  }

  /** Starts a client operation. The returned call records its outcome. */
  call(client: KvClient, command: KvCommand): Call {
    const call: Call = { outcome: null, tookMs: 0 };
    const began = this.now;
    client.execute(command, CALL_MS * MS, (outcome) => {
      call.outcome = outcome;
      call.tookMs = this.now - began;
    });
    return call;
  }

  /** Runs a client operation and asserts that it succeeds. */
  done(client: KvClient, command: KvCommand): Json {
    const call = this.call(client, command);
    return this.answer(call);
  }

  /** Waits for a call and asserts that it succeeds. */
  answer(call: Call): Json {
    this.until('a call is answered', () => call.outcome !== null);
    if (call.outcome?.outcome !== 'ok') throw new Error(`not ok: ${JSON.stringify(call.outcome)}`);
    return call.outcome.result;
  }

  /** The value of a key in the machine of each node that is up. */
  stored(key: string): readonly Json[] {
    const up = this.nodes.filter((id) => this.isUp(id));
    return up.map((id) => this.replica(id).machine.read({ f: 'get', key }));
  }

  // ── the end ──

  /** Asserts that no invariant was violated and no node exited unexpectedly. */
  expectSound(): void {
    expect(this.world.violations).toEqual([]);
    expect(this.failures).toEqual([]);
  }
}
