/**
 * Prepares the testbed of a trial on real processes: what its nodes share, and what must exist before any of them
 * starts. That is a directory, a clock, the restart policy and the network process.
 */

import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import type { NetworkMode } from '../hosts.ts';
import type { Clock, NodeId, WorldObserver } from '../world.ts';
import { type Addresses, type DeclaredPorts, listPortNames, type NetworkConfig } from './network/control.ts';
import { NetworkProcess } from './network/network-process.ts';
import { RestartPolicy, type RestartRules } from './supervisor/restart-policy.ts';
import { createTrialClock } from './trial-clock.ts';

export interface TestbedPlan extends Pick<NetworkConfig, 'portsOf'> {
  /** All nodes that will run, in the order of `World.nodes`. */
  readonly nodes: readonly NodeId[];
  readonly seed: number;
  /** Default: `proxies`. For `namespaces` on processes, this process must have called `setUpHostNames`. */
  readonly networkMode?: NetworkMode | undefined;
  /** The directory for the nodes' files and output, created if missing. It must not contain another cluster's files. */
  readonly directory: string;
  /** Another place for the nodes' directories, where they may find their files of an earlier run. */
  readonly home?: string;
  /** How long a node may take to become ready. */
  readonly startMs?: number | undefined;
  readonly restartRules?: RestartRules | undefined;
}

export interface Testbed extends TestbedPlan, NetworkConfig {
  /** The directory that holds one directory per node. */
  readonly home: string;
  readonly clock: Clock;
  readonly network: NetworkProcess;
  readonly addresses: Addresses;
  readonly restarts: RestartPolicy;
  readonly observer: WorldObserver;
}

/** Nodes with `ports` get links that carry bytes; nodes without any get links that carry messages. */
export async function openTestbed(plan: TestbedPlan, ports: DeclaredPorts, observer: WorldObserver): Promise<Testbed> {
  const { nodes, seed, portsOf } = plan;
  requireValidNodeNames(nodes);
  const home = plan.home ?? path.resolve(plan.directory, 'nodes');
  if (plan.home === undefined) makeDirectory(home);
  const links = listPortNames(ports).length === 0 ? 'messages' : (plan.networkMode ?? 'proxies');
  const token = randomBytes(12).toString('hex');
  const config: NetworkConfig = {
    nodes,
    ports,
    portsOf,
    links,
    seed,
    token,
    directory: path.resolve(plan.directory),
    origin: process.hrtime(),
  };
  const network = new NetworkProcess(config, observer);
  const addresses = await network.listening;
  const clock = createTrialClock(config.origin);
  const restarts = new RestartPolicy(clock, plan.restartRules, plan.startMs);
  return { ...plan, ...config, home, clock, restarts, network, addresses, observer };
}

function requireValidNodeNames(nodes: readonly NodeId[]): void {
  if (nodes.length === 0) throw new Error('a cluster needs at least one node');
  if (new Set(nodes).size < nodes.length) throw new Error(`a node is named twice: ${nodes.join(', ')}`);
  const invalid = nodes.find((id) => !/^[A-Za-z0-9][A-Za-z0-9_-]{0,30}$/.test(id));
  if (invalid !== undefined) throw new Error(`"${invalid}" can't be a node's name: letters, digits, - and _ only`);
}

function makeDirectory(directory: string): void {
  if (fs.existsSync(directory) && fs.readdirSync(directory).length > 0)
    throw new Error(`${directory} holds the files of another cluster: remove them or choose another directory`);
  try {
    fs.mkdirSync(directory, { recursive: true });
    fs.accessSync(directory, fs.constants.W_OK);
  } catch (error) {
    throw new Error(`the nodes can't keep their files in ${directory}: ${(error as Error).message}`);
  }
}
