/**
 * Measures the simulator's speed per CPU second, running the register workload on five nodes with and without
 * invariants. Also measures the event heap alone.
 *
 *   node bench/world/simulator.ts [VIRTUAL_SECONDS]
 */

import { InvariantChecker } from '../../cluster/invariants/checker.ts';
import { createReplica } from '../../cluster/node.ts';
import type { RaftProtocol } from '../../cluster/replica/host.ts';
import { DEFAULT_LIMITS, DEFAULT_TIMING } from '../../cluster/replica/options.ts';
import { MemoryRecorder } from '../../history/store/memory-recorder.ts';
import { SECOND } from '../../history/time-units.ts';
import { RaftCluster } from '../../systems/raft/raft.ts';
import { Driver } from '../../trial/phases/driver.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { WORKLOADS } from '../../workload/registry.ts';
import type { Workload } from '../../workload/workload.ts';
import { EventHeap } from '../../world/simulator/heap.ts';
import {
  EXACT_CLOCKS,
  FAULT_FREE_DISK,
  FAULT_FREE_NETWORK,
  FAULT_FREE_PROCESS,
} from '../../world/simulator/options.ts';
import { SimulatedWorld } from '../../world/simulator/world.ts';

/** Returns the CPU seconds that `work` takes. On an idle machine, this equals wall time. */
function measureCpuSeconds(work: () => void): number {
  const began = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(began);
  return (user + system) / 1e6;
}

function measureEventHeap(events: number): void {
  const heap = new EventHeap<number>();
  // The two primes scatter the events' times.
  for (let i = 0; i < 500; i++) heap.push((i * 7919) % 10_007, 1, i % 5, i);
  const seconds = measureCpuSeconds(() => {
    for (let i = 0; i < events; i++) {
      heap.pop();
      heap.push(heap.time + ((i * 7919) % 10_007), heap.kind, heap.node, i);
    }
  });
  console.log(`bare heap, 500 events waiting: ${Math.round(events / seconds / 1000)}k events/s`);
}

function measureCluster(
  label: string,
  virtualSeconds: number,
  ratePerSecond: number,
  clients: number,
  invariants: boolean,
): void {
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
  const world = new SimulatedWorld<RaftProtocol>(
    {
      settings: {
        ...DEFAULT_TIMING,
        reads: 'read-index',
        maxClockDriftPpm: 0,
        snapshotThresholdBytes: 1_000_000,
        snapshotChunkBytes: 64_000,
        limits: DEFAULT_LIMITS,
        bugs: [],
      },
      nodes,
      founders: nodes,
      seed: 1,
      network: FAULT_FREE_NETWORK,
      disk: FAULT_FREE_DISK,
      process: FAULT_FREE_PROCESS,
      clock: EXACT_CLOCKS,
      recordMessages: false,
      frames: 'share',
    },
    {
      nodeEvent: () => {},
      logLine: () => {},
      message: () => {},
      failure: ({ text: reason }) => {
        throw new Error(reason);
      },
      invariantBroken: ({ summary }) => {
        throw new Error(summary);
      },
    },
    { createNode: createReplica, ...(invariants && { createWatch: (core) => new InvariantChecker(core) }) },
  );
  const spec = parseSpec({
    seed: 1,
    world: 'simulator',
    faults: [],
    clients,
    ratePerSecond,
    timeMs: virtualSeconds * 1000,
  });
  const recorder = new MemoryRecorder();
  let operations = 0;
  const system = new RaftCluster(world, spec.seed, spec.attemptTimeoutMs);
  const driver = new Driver(system, spec, WORKLOADS.get('register') as Workload, recorder, (result) => {
    operations = result.ok;
    world.stop();
  });
  driver.start();
  const seconds = measureCpuSeconds(() => world.run((virtualSeconds + 60) * SECOND));
  const virtual = world.now / SECOND;
  console.log(
    `${label}, invariants ${invariants ? 'on' : 'off'}: ${Math.round(virtual / seconds)} virtual s/s, ` +
      `${Math.round(operations / seconds)} client ops/s, ${Math.round(world.events / seconds / 1000)}k events/s (${operations} ops in ${seconds.toFixed(2)} s)`,
  );
}

const virtualSeconds = Number(process.argv[2] ?? 300);
if (process.argv[3] === 'profile') {
  measureCluster('5 nodes, 100 ops/s', virtualSeconds, 100, 15, true);
  process.exit(0);
}
measureEventHeap(5_000_000);
for (const invariants of [true, false, true]) measureCluster('5 nodes, 100 ops/s', virtualSeconds, 100, 15, invariants);
measureCluster('5 nodes, 15 clients flat out', Math.ceil(virtualSeconds / 20), 0, 15, true);
measureCluster('5 nodes, 200 clients flat out', Math.ceil(virtualSeconds / 50), 0, 200, true);
