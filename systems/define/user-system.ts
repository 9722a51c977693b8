/** Adapts a user-written system (system.ts) so that a trial can start and use it. */

import { hasPrivateNetwork } from '../../runtime/process/private-network.ts';
import type { Capability } from '../../world/capabilities.ts';
import { MACHINE_CAPABILITIES, startMachineWorld } from '../../world/processes/machine/world.ts';
import { BYTE_LINK_ABILITIES } from '../../world/processes/world.ts';
import { remoteCapabilities } from '../../world/remote/world.ts';
import { traitsOf } from '../../world/traits.ts';
import type { World } from '../../world/world.ts';
import {
  inRealTime,
  type StartPlan,
  type SystemObserver,
  type SystemRun,
  type TrialSystem,
} from '../running-system.ts';
import { startAdapter, type WrittenSystem } from './adapter.ts';
import { operationsOf } from './client/user-client.ts';
import { useExistingCluster } from './existing-cluster.ts';
import { statedHoldMs } from './hold-time.ts';
import { optionsSchema } from './options.ts';
import { layoutOf, NODES_OF_ROLES_MAX } from './roles.ts';
import type { SystemSource } from './simulator/source.ts';
import { hasLinks, startNodes } from './start-nodes.ts';
import type { AnySystem, Client, Node, System } from './system.ts';
import { orderAbilitiesOf } from './user-operator.ts';

const NODES = 3;

/** A built-in system. Its clients connect lazily, so their operations can be listed without a server. */
export function builtInSystem(system: System, driver: string): TrialSystem {
  const options = optionsSchema(system.options ?? {}).parse({});
  const nowhere = { id: 'n1', nodes: ['n1'], urls: [], options } as unknown as Parameters<System['client']>[0];
  const operations = operationsOf(system.client(nowhere) as Client);
  const known = userSystem(system, '.', undefined, { is: 'built-in', name: system.name, driver });
  return { ...known, operations, given: (options) => ({ ...known, ...known.given?.(options), operations }) };
}

/** `folder` contains the system file; relative paths resolve against it. The simulator needs a `source`. */
export function userSystem(system: AnySystem, folder: string, file?: string, source?: SystemSource): TrialSystem {
  const roles = layoutOf(system);
  const count = system.urls?.length ?? system.nodes ?? roles?.flatMap(({ nodes }) => nodes).length;
  const parts = [system, ...Object.values(system.roles ?? {})];
  const hasClientProgram = typeof system.client === 'object';
  const capabilities = capabilitiesOf(system);
  const whyNotSimulated = refusalOfSimulator(system, source);
  return {
    name: system.name,
    summary: system.summary ?? '',
    size: {
      usual: count ?? NODES,
      isFixed: (count ?? system.namedNodes) !== undefined,
      named: system.namedNodes,
      ...(roles && { max: NODES_OF_ROLES_MAX }),
    },
    roles,
    hasClientProgram,
    options: optionsSchema(system.options ?? {}, system),
    // A client program says only at its start whether it answers `status`.
    hasStatus: hasClientProgram || parts.some(({ status }) => status !== undefined),
    hasTime: parts.some(({ time }) => time !== undefined),
    ownFaults: system.faults,
    unsupportedFaults: system.unsupportedFaults,
    holdMs: (options) => statedHoldMs(system, options),
    syncsWithFsync: system.syncsWithFsync,
    recoveryMs: system.recoveryMs,
    startMs: system.startMs,
    given: (options) => {
      const urls = system.urlsGiven?.(options);
      // The user's cluster may be in use, so clients touch only their own keys and admin operations are disabled.
      const given = userSystem(urls === undefined ? system : { ...system, urls, admin: {} }, folder, file, source);
      const failoverMs =
        typeof system.failoverMs === 'function' ? Math.round(system.failoverMs(options)) : system.failoverMs;
      const existingCluster = urls === undefined ? system.urls && 'file' : 'option';
      return { ...given, failoverMs, promises: { isolation: system.isolation?.(options) }, existingCluster };
    },
    worlds: {
      processes: capabilities,
      ...(whyNotSimulated === undefined && { simulator: new Set(capabilities).add('crash-points') }),
    },
    whyNotSimulated,
    runsServers: system.urls === undefined,
    usesNetworkMode: system.urls === undefined,
    needsNamespaces: system.urls === undefined && system.network === 'namespaces',
    replicates: system.raft === true || capabilities.has('membership'),
    async start(given, settings, observer, watching) {
      const plan = { ...given, startMs: given.startMs ?? system.startMs };
      if (source === undefined || traitsOf(plan).hasRealTime)
        return startOnProcesses({ system, folder, file }, plan, settings.options, observer);
      const { startSimulated } = await import('./simulator/start.ts');
      return startSimulated(system, source, plan, settings, observer, watching);
    },
  };
}

function capabilitiesOf(system: AnySystem): ReadonlySet<Capability> {
  const orders = orderAbilitiesOf(system);
  if (system.urls !== undefined) return new Set([...remoteCapabilities(system), ...orders]);
  const links: Capability[] = hasLinks(system) ? ['links', ...BYTE_LINK_ABILITIES] : [];
  return new Set([...links, ...MACHINE_CAPABILITIES, 'clients', ...orders]);
}

function refusalOfSimulator({ urls, network }: AnySystem, source: SystemSource | undefined): string | undefined {
  if (urls !== undefined) return 'an existing cluster cannot be simulated';
  if (network === 'namespaces' || hasPrivateNetwork()) return 'the simulator has no network namespaces';
  if (source !== undefined) return undefined;
  return 'the simulator loads a system in another process, so give the path of its file instead of an object';
}

async function startOnProcesses(
  written: WrittenSystem,
  plan: StartPlan,
  options: Node['options'],
  observer: SystemObserver,
): Promise<SystemRun> {
  const { system, folder } = written;
  const { running, stop } = await startAdapter<World>(written, plan, options, observer, (common) =>
    system.urls === undefined
      ? startNodes(system, folder, plan, common, observer, (machines) =>
          startMachineWorld(machines, observer, hasLinks(system)),
        )
      : useExistingCluster(system, system.urls, common, observer, plan.startMs),
  );
  return inRealTime(running, stop);
}
