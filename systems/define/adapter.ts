/**
 * Runs the functions of a system file for one trial, and offers them with callbacks. On processes this happens in the
 * trial's process, and in the simulator in the agent (simulator/).
 */

import { randomBytes } from 'node:crypto';
import { because, type Reason, reasonFor } from '../../history/reasons/reason.ts';
import { maskSecrets } from '../../runtime/secrets.ts';
import { formatFileName } from '../../runtime/stack.ts';
import { findErrorLocation } from '../../runtime/user-code/user-file.ts';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { ClientProxies } from '../../world/processes/machine/client-proxies.ts';
import type { Clock } from '../../world/world.ts';
import { checkingLeaders } from '../one-leader.ts';
import type { Connection, RunningSystem, StartPlan, SystemObserver } from '../running-system.ts';
import { behindProxies } from './behind-proxies.ts';
import { onStrayError, placeOfMethod } from './client/client-mistakes.ts';
import { TextValues } from './client/text-values.ts';
import { operationsOf, UserConnection } from './client/user-client.ts';
import { ClientProcess } from './client-program/client-process.ts';
import { warn } from './existing-cluster.ts';
import { seenFrom } from './independent-nodes.ts';
import { OutageCheck } from './outage-check.ts';
import { ownFaults } from './own-faults.ts';
import type { Common, NodeControl, StartedNodes } from './started-nodes.ts';
import { joinAll, step } from './step.ts';
import type { AnySystem, Client, ClientAccess, Cluster, Node, System } from './system.ts';
import { orderAbilitiesOf, UserOperator } from './user-operator.ts';

export interface WrittenSystem {
  readonly system: AnySystem;
  /** Relative paths resolve against it. */
  readonly folder: string;
  readonly file?: string | undefined;
}

export interface Adapter<World extends NodeControl> {
  readonly running: Omit<RunningSystem, 'world'> & { readonly world: World; readonly operator: UserOperator };
  stop(): Promise<void>;
}

export function reasonForStrayError(what: string, error: unknown, { system, folder, file }: WrittenSystem): Reason {
  const place = findErrorLocation(error, folder) ?? (file === undefined ? system.name : formatFileName(file));
  return because('error-unhandled', { place, what, cause: messageOf(error) });
}

/** Resolves once the nodes are ready and prepared. */
export async function startAdapter<World extends NodeControl>(
  { system: written, folder, file }: WrittenSystem,
  plan: StartPlan,
  options: Node['options'],
  observer: SystemObserver,
  startAll: (common: Common) => Promise<StartedNodes<World>>,
): Promise<Adapter<World>> {
  const trial = `ordeal_${randomBytes(4).toString('hex')}`;
  const common = { trial, options, workload: plan.workload };
  const started = await startParts(written, folder, plan, observer, () => startAll(common));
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
  const ignoreStrayErrors = onStrayError((what, error) =>
    observer.failure(reasonForStrayError(what, error, { system, folder, file }), { spoilsHistory: true }),
  );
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
      (areIndependent ? nodes.map((node) => seenFrom(node, nodes, started.portVia)) : [nodes]).map(proxied),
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
    await started.syncAll?.();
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
    void outages.doubtOfReady().then((doubt) => doubt && warn(doubt));
    const settings = {
      prefix,
      folder,
      place: placeOf('client'),
      watcher: outages,
      texts: new TextValues(operations),
      isJoining: (id: string) => joins?.has(id) === true,
    };
    const running: Adapter<World>['running'] = {
      world,
      operator,
      operations,
      ...(system.urls === undefined && { clientLinks }),
      ...(areIndependent && { seemIndependent }),
      ownFaults: ownFaults(system, cluster, world, observer, folder),
      provesService: false,
      version: version === undefined ? undefined : maskSecrets(String(version).trim()),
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
    return { running, stop: stopAll };
  } catch (error) {
    await stopAll();
    throw error;
  }
}

/**
 * Starts the nodes, and at the same time the client program, if there is one. The result's `system` has a function as
 * its client.
 */
async function startParts<World extends NodeControl>(
  written: AnySystem,
  folder: string,
  plan: StartPlan,
  observer: SystemObserver,
  startAll: () => Promise<StartedNodes<World>>,
): Promise<StartedNodes<World> & { readonly system: System; readonly program?: ClientProcess }> {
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
