/**
 * The adapter turns a user's system file (system.ts) into the callback-based `RunningSystem` of one trial. It starts
 * the nodes, calls the file's set-up functions, and wires up clients, status polling and user-defined faults.
 *
 * On real processes it runs in the trial's process. In the simulator it runs in the agent, a simulated Node process
 * (simulator/start.ts).
 */

import { randomBytes } from 'node:crypto';
import { because, type Reason, reasonFor } from '../../history/reasons/reason.ts';
import { formatFileName } from '../../runtime/stack.ts';
import { findErrorLocation } from '../../runtime/user-code/user-file.ts';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { ClientProxies } from '../../world/processes/machine/client-proxies.ts';
import type { Clock } from '../../world/world.ts';
import { withElectionSafetyCheck } from '../one-leader.ts';
import type { Connection, RunningSystem, StartPlan, SystemObserver } from '../running-system.ts';
import { withClientProxies } from './behind-proxies.ts';
import { locateMethod, onStrayError } from './client/client-mistakes.ts';
import { createNodeFinder } from './client/node-addresses.ts';
import { TextValues } from './client/text-values.ts';
import { listOperations, UserConnection } from './client/user-client.ts';
import { ClientProcess } from './client-program/client-process.ts';
import { createCustomFaultRunner } from './custom-faults.ts';
import { warn } from './existing-cluster.ts';
import { buildViewFromNode } from './independent-nodes.ts';
import { OutageCheck } from './outage-check.ts';
import type { NodeControl, SharedNodeFields, StartedNodes } from './started-nodes.ts';
import { runJoinSteps, runUserFunction } from './step.ts';
import type { AnySystem, Client, ClientAccess, Cluster, Node, System } from './system.ts';
import { listAdminAbilities, UserOperator } from './user-operator.ts';

/** A system's definition, and where it was loaded from. */
export interface LoadedSystem {
  readonly system: AnySystem;
  /** Relative paths resolve against it. */
  readonly folder: string;
  readonly file?: string | undefined;
  /** Runs in place of the client program's command, which messages still name. */
  readonly clientCommand?: readonly string[] | undefined;
}

export interface AdapterPlan extends StartPlan {
  /** Replaces the random name, which would not outlast a crash of the clients. */
  readonly trialName?: string;
  /** Set after such a crash. The nodes were prepared before it, and are down now. */
  readonly knownOperations?: readonly string[];
}

export interface Adapter<World extends NodeControl> {
  readonly running: Omit<RunningSystem, 'world'> & { readonly world: World; readonly operator: UserOperator };
  stop(): Promise<void>;
}

export function reasonForStrayError(errorKind: string, error: unknown, { system, folder, file }: LoadedSystem): Reason {
  const place = findErrorLocation(error, folder) ?? (file === undefined ? system.name : formatFileName(file));
  return because('error-unhandled', { place, what: errorKind, cause: messageOf(error) });
}

/** Resolves once the nodes are ready and prepared. */
export async function startAdapter<World extends NodeControl>(
  loaded: LoadedSystem,
  plan: AdapterPlan,
  options: Node['options'],
  observer: SystemObserver,
  startNodes: (sharedFields: SharedNodeFields) => Promise<StartedNodes<World>>,
): Promise<Adapter<World>> {
  const { system: definition, folder, file } = loaded;
  const { knownOperations } = plan;
  const trial = plan.trialName ?? `ordeal_${randomBytes(4).toString('hex')}`;
  const sharedFields = { trial, options, workload: plan.workload };
  const started = await startNodesAndClientProgram(loaded, plan, observer, () => startNodes(sharedFields));
  const { system, program, world, nodes, joins, stop, seemIndependent } = started;
  const cluster: Cluster = { nodes, urls: nodes.map(({ url }) => url), options };
  const operator = new UserOperator(
    system,
    world,
    nodes,
    withElectionSafetyCheck(observer, system.raft === true),
    listAdminAbilities(definition),
    joins,
  );
  const connections = new Map<number, Connection>();
  const clientLinks = new ClientProxies(plan.seed);
  // An unhandled error may belong to a write that was already recorded as ok, so the history cannot be trusted.
  const ignoreStrayErrors = onStrayError((errorKind, error) =>
    observer.failure(reasonForStrayError(errorKind, error, { system, folder, file }), { spoilsHistory: true }),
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
    const proxyIfNeeded = async (view: readonly Node[]): Promise<readonly Node[]> =>
      plan.equipment?.includes('client-proxy')
        ? Promise.all(view.map((node) => withClientProxies(node, clientLinks)))
        : view;
    // A view is the list of nodes with the addresses that a client uses. Independent nodes (independent-nodes.ts) have
    // a view for each home node; otherwise all clients share one.
    const views = await Promise.all(
      (areIndependent ? nodes.map((node) => buildViewFromNode(node, nodes, started.portVia)) : [nodes]).map(
        proxyIfNeeded,
      ),
    );
    const viewOf = ({ id }: Node): readonly Node[] => views[areIndependent ? world.nodes.indexOf(id) : 0] ?? [];
    const nodesForClients = nodes.map((node, index) => viewOf(node)[index] as Node);
    const connect = async (node: Node, turnsTo: ClientAccess['turnsTo'] = () => {}): Promise<Client> =>
      system.client({ ...node, urls: viewOf(node).map(({ url }) => url), turnsTo });
    const locateFunction = (name: string, owner: object = system) => file && locateMethod(file, owner, name);
    const home = nodesForClients.find(({ role }) => system.roles?.[role]?.clients) ?? (nodesForClients[0] as Node);
    const runSystemFunction = <T>(name: string, action: () => Promise<T>, owner?: object): Promise<T> =>
      runUserFunction(system.name, name, action, locateFunction(name, owner));
    let firstClient = {} as Client;
    let operations: ReadonlySet<string> = new Set(knownOperations);
    let version: unknown;
    if (knownOperations === undefined) {
      await runSystemFunction('prepare', async () => system.prepare?.(cluster));
      await runJoinSteps(system.name, system, nodes);
      await runSystemFunction('prepare', async () => program?.prepare({ ...home, urls: cluster.urls }));
      await started.syncAll?.();
      // This client only shows which operations are supported.
      firstClient = await runSystemFunction('client', () => connect(home));
      operations = listOperations(firstClient);
      await runSystemFunction('close', async () => firstClient.close?.(), firstClient);
      version = await runSystemFunction('version', async () =>
        typeof system.version === 'function' ? system.version(nodes[0] as Node) : system.version,
      );
    }
    const reportFailure = (reason: Reason): void => observer.failure(reason, null);
    // An external cluster may hold data from earlier trials, which this one must not read.
    const prefix = system.urls === undefined ? '' : `${trial}-`;
    const outageCheck = new OutageCheck({
      // The original definition lacks the client program's `status`, which says nothing about a node if the program
      // itself is failing.
      system: definition,
      nodes,
      world,
      clientOutageReason: program && (() => program.clientOutageReason()),
      hadStatus: (id) => operator.nodesWithStatus.has(id),
      locateFunction: (name) =>
        locateFunction(name, name === 'close' ? firstClient : system) ?? `the system "${system.name}"`,
    });
    void outageCheck.findReadyWarning().then((warning) => warning && warn(warning));
    const settings = {
      prefix,
      folder,
      clientLocation: locateFunction('client'),
      watcher: outageCheck,
      texts: new TextValues(operations),
      findNode: createNodeFinder([...nodes, ...views.flat()]),
      isDown: (id: string) => world.nodes.includes(id) && !['running', 'paused'].includes(world.view(id).state),
      isJoining: (id: string) => joins?.has(id) === true,
    };
    const running: Adapter<World>['running'] = {
      world,
      operator,
      operations,
      ...(system.urls === undefined && { clientLinks }),
      ...(areIndependent && { seemIndependent }),
      ownFaults: createCustomFaultRunner(system, cluster, world, observer, folder),
      connectingProvesService: false,
      version: version === undefined ? undefined : String(version).trim(),
      locateClientMethod: (operation) => program?.name ?? locateFunction(operation, firstClient),
      clientRestarts: program && (() => ({ restarts: program.restarts, crashes: program.crashes })),
      examine: (ids, done) =>
        void outageCheck.examine(ids).then((diagnosis) => {
          if ('mistake' in diagnosis) reportFailure(diagnosis.mistake);
          done('seen' in diagnosis ? diagnosis.seen : []);
        }),
      afterHealing: (done) =>
        void runSystemFunction('afterHealing', async () => {
          await system.afterHealing?.(cluster);
          program?.onHealed();
          operator.requireStatus();
        })
          .catch((error: Error) => reportFailure(reasonFor(error)))
          .then(done),
      connect({ client, home }) {
        const node = nodesForClients.find(({ id }) => id === home) as Node;
        const connection = new UserConnection(
          world.clock,
          home,
          (turnsTo) => connect(node, turnsTo),
          reportFailure,
          settings,
        );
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
async function startNodesAndClientProgram<World extends NodeControl>(
  { system: definition, folder, clientCommand }: LoadedSystem,
  plan: StartPlan,
  observer: SystemObserver,
  startNodes: () => Promise<StartedNodes<World>>,
): Promise<StartedNodes<World> & { readonly system: System; readonly program?: ClientProcess }> {
  if (typeof definition.client !== 'object') return { ...(await startNodes()), system: definition as System };
  let clock: Clock | undefined;
  const client = { ...definition.client, ...(clientCommand && { command: clientCommand }) };
  const program = new ClientProcess(definition.client.command.join(' '), client, folder, plan, {
    log: (text) => observer.logLine({ at: clock?.now() ?? 0, node: 'client', level: 'info', text }),
    onFailure: (reason, spoilsHistory) => observer.failure(reason, spoilsHistory ? { spoilsHistory } : null),
  });
  const starting = startNodes();
  try {
    const [started, supportedCalls] = await Promise.all([starting, program.started]);
    clock = started.world.clock;
    const urls = started.nodes.map(({ url }) => url);
    const status = supportedCalls.includes('status') && { status: (node: Node) => program.status({ ...node, urls }) };
    return { ...started, program, system: { ...status, ...definition, client: (node) => program.connect(node) } };
  } catch (error) {
    const stopNodes = starting.then(({ stop }) => stop(false));
    await Promise.allSettled([stopNodes, program.stop()]);
    throw error;
  }
}
