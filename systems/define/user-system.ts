/** Adapts a user-written system (system.ts) so that a trial can start and use it. */

import { randomBytes } from 'node:crypto';
import path from 'node:path';
import { because, type Reason, reasonFor } from '../../history/reasons/reason.ts';
import { withoutSecrets } from '../../runtime/secrets.ts';
import { messageOf } from '../../runtime/user-answers.ts';
import { placeIn } from '../../runtime/user-file.ts';
import type { Capability } from '../../world/capabilities.ts';
import { ClientProxies } from '../../world/processes/machine/client-proxies.ts';
import { MACHINE_CAPABILITIES, MachineWorld } from '../../world/processes/machine/world.ts';
import { BYTE_LINK_ABILITIES } from '../../world/processes/world.ts';
import { elsewhereCapabilities } from '../../world/remote/world.ts';
import type { Clock } from '../../world/world.ts';
import { checkingLeaders } from '../one-leader.ts';
import {
  type Connection,
  inRealTime,
  type RunningSystem,
  type StartPlan,
  type SystemObserver,
  type SystemRun,
  type TrialSystem,
} from '../running-system.ts';
import { behindProxies } from './behind-proxies.ts';
import { onStrayError, placeOfMethod } from './client-mistakes.ts';
import { ClientProcess } from './client-program/client-process.ts';
import { type Common, type StartedNodes, useExistingCluster } from './existing-cluster.ts';
import { statedHoldMs } from './hold-time.ts';
import { seenFrom } from './independent-nodes.ts';
import { optionsSchema } from './options.ts';
import { OutageCheck } from './outage-check.ts';
import { ownFaults } from './own-faults.ts';
import { layoutOf, NODES_OF_ROLES_MAX } from './roles.ts';
import { startNodes } from './start-nodes.ts';
import { joinAll, step } from './step.ts';
import type { AnySystem, Client, ClientAccess, Cluster, Node, System } from './system.ts';
import { TextValues } from './text-values.ts';
import { operationsOf, UserConnection } from './user-client.ts';
import { orderAbilitiesOf, UserOperator } from './user-operator.ts';

const NODES = 3;

/** A built-in system. Its clients connect lazily, so their operations can be listed without a server. */
export function builtInSystem(system: System): TrialSystem {
  const options = optionsSchema(system.options ?? {}).parse({});
  const nowhere = { id: 'n1', nodes: ['n1'], urls: [], options } as unknown as Parameters<System['client']>[0];
  const operations = operationsOf(system.client(nowhere) as Client);
  const known = userSystem(system, '.');
  return { ...known, operations, given: (options) => ({ ...known, ...known.given?.(options), operations }) };
}

/** `folder` contains the system file; relative paths resolve against it. */
export function userSystem(system: AnySystem, folder: string, file?: string): TrialSystem {
  const roles = layoutOf(system);
  const count = system.urls?.length ?? system.nodes ?? roles?.flatMap(({ nodes }) => nodes).length;
  const parts = [system, ...Object.values(system.roles ?? {})];
  const hasClientProgram = typeof system.client === 'object';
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
      const given = userSystem(urls === undefined ? system : { ...system, urls, admin: {} }, folder, file);
      const failoverMs =
        typeof system.failoverMs === 'function' ? Math.round(system.failoverMs(options)) : system.failoverMs;
      const existingCluster = urls === undefined ? system.urls && 'file' : 'option';
      return { ...given, failoverMs, promises: { isolation: system.isolation?.(options) }, existingCluster };
    },
    worlds: { processes: capabilitiesOf(system) },
    usesNetworkMode: system.urls === undefined,
    needsNamespaces: system.urls === undefined && system.network === 'namespaces',
    replicates: system.raft === true || capabilitiesOf(system).has('membership'),
    start: (plan, { options }, observer) =>
      start(system, folder, file, { ...plan, startMs: plan.startMs ?? system.startMs }, options, observer),
  };
}

function capabilitiesOf(system: AnySystem): ReadonlySet<Capability> {
  const orders = orderAbilitiesOf(system);
  if (system.urls !== undefined) return new Set([...elsewhereCapabilities(system), ...orders]);
  // One server has no links to others.
  const links: Capability[] = system.nodes === 1 ? [] : ['links', ...BYTE_LINK_ABILITIES];
  return new Set([...links, ...MACHINE_CAPABILITIES, 'clients', ...orders]);
}

async function start(
  written: AnySystem,
  folder: string,
  file: string | undefined,
  plan: StartPlan,
  options: Node['options'],
  observer: SystemObserver,
): Promise<SystemRun> {
  const trial = `ordeal_${randomBytes(4).toString('hex')}`;
  const common = { trial, options, workload: plan.workload };
  const started = await startParts(written, folder, plan, common, observer);
  const { system, program, world, nodes, joins, stop, seemIndependent } = started;
  const cluster: Cluster = { nodes, urls: nodes.map(({ url }) => url), options };
  const operator = new UserOperator(
    system,
    world,
    nodes,
    checkingLeaders(observer, system.raft === true),
    orderAbilitiesOf(written),
    joins,
  );
  const connections = new Map<number, Connection>();
  const clientLinks = new ClientProxies(plan.seed);
  const ignoreStrayErrors = onStrayError((what, error) => {
    const place = placeIn(error, folder) ?? (file === undefined ? system.name : path.relative(process.cwd(), file));
    const reason = because('error-unhandled', { place, what, cause: messageOf(error) });
    observer.failure(reason, { spoilsHistory: true });
  });
  const stopAll = async (): Promise<void> => {
    operator.stop();
    // Open connections to an external server would keep this process alive.
    for (const connection of connections.values()) connection.close();
    clientLinks.close();
    await program?.stop();
    await ignoreStrayErrors(() => stop(connections.size > 0));
  };
  try {
    const areIndependent = seemIndependent?.() === true && !(await program?.started)?.includes('prepare');
    const proxied = async (view: readonly Node[]): Promise<readonly Node[]> =>
      plan.equipment?.includes('client-proxy')
        ? Promise.all(view.map((node) => behindProxies(node, clientLinks)))
        : view;
    const views = await Promise.all(
      (areIndependent ? nodes.map((node) => seenFrom(node, nodes)) : [nodes]).map(proxied),
    );
    const viewOf = ({ id }: Node): readonly Node[] => views[areIndependent ? world.nodes.indexOf(id) : 0] ?? [];
    const forClients = nodes.map((node, at) => viewOf(node)[at] as Node);
    const connect = async (node: Node, turnsTo: ClientAccess['turnsTo'] = () => {}): Promise<Client> =>
      system.client({ ...node, urls: viewOf(node).map(({ url }) => url), turnsTo });
    const placeOf = (name: string, owner: object = system) => file && placeOfMethod(file, owner, name);
    const home = forClients.find(({ role }) => system.roles?.[role]?.clients) ?? (forClients[0] as Node);
    const call = <T>(name: string, act: () => Promise<T>, owner?: object): Promise<T> =>
      step(system.name, name, act, placeOf(name, owner));
    await call('prepare', async () => system.prepare?.(cluster));
    await joinAll(system.name, system, nodes);
    await call('prepare', async () => program?.prepare({ ...home, urls: cluster.urls }));
    if (world instanceof MachineWorld) await world.syncAll();
    const first = await call('client', () => connect(home));
    const operations = operationsOf(first);
    await call('close', async () => first.close?.(), first);
    const version = await call('version', async () =>
      typeof system.version === 'function' ? system.version(nodes[0] as Node) : system.version,
    );
    const broken = (reason: Reason): void => observer.failure(reason, null);
    // An external cluster may hold data from earlier trials, which this one must not read.
    const prefix = system.urls === undefined ? '' : `${trial}-`;
    const outages = new OutageCheck({
      // A status that comes through a client program in trouble says nothing about the node.
      system: written,
      nodes,
      world,
      doubtOfProgram: program && (() => program.doubt()),
      hadStatus: (id) => operator.answered.has(id),
      placeOf: (name) => placeOf(name, name === 'close' ? first : system) ?? `the system "${system.name}"`,
    });
    const settings = {
      prefix,
      folder,
      place: placeOf('client'),
      watcher: outages,
      texts: new TextValues(operations),
      isJoining: (id: string) => joins?.has(id) === true,
    };
    const running: RunningSystem = {
      world,
      operator,
      operations,
      ...(system.urls === undefined && { clientLinks }),
      ...(areIndependent && { seemIndependent }),
      ownFaults: ownFaults(system, cluster, world, observer, folder),
      provesService: false,
      version: version === undefined ? undefined : withoutSecrets(String(version).trim()),
      placeOf: (operation) => program?.name ?? placeOf(operation, first),
      clientRestarts: program && (() => program.restarts),
      examine: (ids, done) =>
        void outages.examine(ids).then((found) => {
          if ('mistake' in found) broken(found.mistake);
          done('seen' in found ? found.seen : []);
        }),
      afterHealing: (done) =>
        void call('afterHealing', async () => {
          await system.afterHealing?.(cluster);
          program?.healed();
          operator.requireStatus();
        })
          .catch((error: Error) => broken(reasonFor(error)))
          .then(done),
      connect({ client, home }) {
        const node = forClients.find(({ id }) => id === home) as Node;
        const connection = new UserConnection(world.clock, home, (turnsTo) => connect(node, turnsTo), broken, settings);
        connections.set(client, connection);
        return connection;
      },
    };
    return inRealTime(running, stopAll);
  } catch (error) {
    await stopAll();
    throw error;
  }
}

/** Starts the nodes, and at the same time the client program, if there is one. The result's `system` has a function as its client. */
async function startParts(
  written: AnySystem,
  folder: string,
  plan: StartPlan,
  common: Common,
  observer: SystemObserver,
): Promise<StartedNodes & { readonly system: System; readonly program?: ClientProcess }> {
  const startAll = () =>
    written.urls === undefined
      ? startNodes(written, folder, plan, common, observer, capabilitiesOf(written))
      : useExistingCluster(written, written.urls, common, observer, plan.startMs);
  if (typeof written.client !== 'object') return { ...(await startAll()), system: written as System };
  let clock: Clock | undefined;
  const program = new ClientProcess(written.client, folder, plan, {
    log: (text) => observer.logLine({ at: clock?.now() ?? 0, node: 'client', level: 'info', text }),
    failed: (reason, spoilsHistory) => observer.failure(reason, spoilsHistory ? { spoilsHistory } : null),
  });
  const starting = startAll();
  try {
    const [started, names] = await Promise.all([starting, program.started]);
    clock = started.world.clock;
    const urls = started.nodes.map(({ url }) => url);
    const status = names.includes('status') && { status: (node: Node) => program.status({ ...node, urls }) };
    return { ...started, program, system: { ...status, ...written, client: (node) => program.connect(node) } };
  } catch (error) {
    const stopNodes = starting.then(({ stop }) => stop(false));
    await Promise.allSettled([stopNodes, program.stop()]);
    throw error;
  }
}
