/**
 * Runs get, put and append clients during a scenario, then checks their history. As in the course, clients retry until
 * they get a response, so unknown outcomes are rare.
 */

import { expect } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import { MemoryRecorder } from '../../../history/store/memory-recorder.ts';
import { RaftCluster } from '../../../systems/raft/raft.ts';
import { type DriveResult, Driver } from '../../../trial/phases/driver.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { kv } from '../../../workload/kv.ts';
import { seriesLength } from '../../series-length.ts';
import { ELECTION_MS, type LabCluster } from './cluster.ts';

const ROUNDS = seriesLength({ suite: 2, nightly: 3 });

export interface LoadOptions {
  readonly clients: number;
  /** Keys in use at a time. */
  readonly keys: number;
  /** Total operations per second; 0: as fast as possible. */
  readonly ratePerSecond: number;
}

export class Load {
  readonly #cluster: LabCluster;
  readonly #recorder = new MemoryRecorder();
  readonly #driver: Driver;
  #result: DriveResult | null = null;

  constructor(cluster: LabCluster, options: LoadOptions) {
    this.#cluster = cluster;
    const spec = parseSpec({
      ...options,
      seed: cluster.seed,
      world: 'simulator',
      workload: kv.name,
      nodes: cluster.nodes.length,
      faults: [],
      // The scenario decides when to stop.
      timeMs: 3_600_000,
      operationTimeoutMs: 600_000,
      attemptTimeoutMs: 500,
      operationsPerKey: 1_000_000,
    });
    this.#driver = new Driver(
      new RaftCluster(cluster.world, spec.seed, spec.attemptTimeoutMs),
      spec,
      kv,
      this.#recorder,
      (result) => {
        this.#result = result;
      },
    );
    this.#driver.start();
    cluster.until('all clients have begun', () => this.#driver.progress().phase === 'ordeal', 20_000);
  }

  /** Operations answered so far. */
  get ok(): number {
    return this.#driver.progress().ok;
  }

  /** Stops the load, reads every key, and asserts that the history is linearizable. */
  async expectLinearizable(atLeast: number): Promise<void> {
    this.#driver.stop();
    this.#cluster.until('the last operations are answered', () => this.#result !== null, 60_000);
    expect(this.#result?.recoveredAfterNs).not.toBeNull();
    const { operations } = this.#recorder.recording();
    const verdict = await judge(operations, { model: kv.model });
    expect([verdict.outcome, ...verdict.reasons, ...verdict.anomalies.map(({ shape }) => shape)]).toEqual(['pass']);
    expect(verdict.statistics.ok).toBeGreaterThanOrEqual(atLeast);
  }
}

export interface LoadRoundsOptions extends LoadOptions {
  /** Cut the cluster into two random parts again and again while clients work. */
  readonly partitions?: boolean;
  /** All nodes go down and come back at the end of each round. */
  readonly restarts?: boolean;
  /** The minimum number of completed operations for a meaningful test of three rounds. */
  readonly atLeast: number;
}

/** Runs five-second rounds under load, then checks linearizability. */
export async function runLoadRounds(cluster: LabCluster, options: LoadRoundsOptions): Promise<void> {
  const { clients, keys, ratePerSecond } = options;
  const load = new Load(cluster, { clients, keys, ratePerSecond });
  for (let round = 0; round < ROUNDS; round++) {
    const end = cluster.now + 5000;
    while (end - cluster.now >= 1) {
      if (options.partitions === true) splitAtRandom(cluster);
      cluster.run(Math.min(1000 + cluster.drawn(200), end - cluster.now));
    }
    cluster.heal();
    if (options.restarts === true) {
      cluster.kill(...cluster.nodes);
      cluster.run(ELECTION_MS);
      cluster.start(...cluster.nodes);
    }
    const before = load.ok;
    cluster.until('the healed cluster serves', () => load.ok > before);
  }
  await load.expectLinearizable((options.atLeast * ROUNDS) / 3);
}

/** Assign each node to a random side. */
function splitAtRandom(cluster: LabCluster): void {
  const left = cluster.nodes.filter(() => cluster.drawn(2) === 0);
  cluster.split(left, cluster.others(...left));
}

/** Puts one after the other, each of which must be done within `ms`. */
export function expectFastPuts(cluster: LabCluster, count: number, ms: number): void {
  const client = cluster.client();
  cluster.done(client, { f: 'put', key: 'x', value: 'first' });
  let slowest = 0;
  for (let at = 0; at < count; at++) {
    const call = cluster.call(client, { f: 'put', key: 'x', value: at });
    cluster.answer(call);
    slowest = Math.max(slowest, call.tookMs);
  }
  expect(slowest).toBeLessThanOrEqual(ms);
  expect(cluster.done(client, { f: 'get', key: 'x' })).toBe(count - 1);
}
