/**
 * Starts the nodes of a user's system file from their commands. It builds the `Node` objects that the file's functions
 * receive, and passes those functions to a world (real processes or the simulator), which runs the programs.
 */

import path from 'node:path';
import { because } from '../../history/reasons/reason.ts';
import { learnSecrets } from '../../runtime/secrets/mask.ts';
import { withSlashes } from '../../runtime/slashes.ts';
import { prefixErrorLocation } from '../../runtime/user-code/user-file.ts';
import { describeUserValue, messageOf } from '../../runtime/user-code/user-results.ts';
import type { MachinePlan, MachineWorld } from '../../world/processes/machine/world.ts';
import type { NodeCommand, NodeLocation } from '../../world/processes/node-commands.ts';
import type { NodeId } from '../../world/world.ts';
import type { StartPlan, SystemObserver } from '../running-system.ts';
import { isUserCodeBug } from './client/client-mistakes.ts';
import { mayFormCluster, watchAddressAccess } from './independent-nodes.ts';
import { buildRoleLayout, findRoleFunction, startInOrder } from './roles.ts';
import type { NodeControl, PortVia, RejoiningNodes, SharedNodeFields, StartedNodes } from './started-nodes.ts';
import { runJoinSteps, runUserFunction } from './step.ts';
import type { AnySystem, Command, Node, Program } from './system.ts';

const EXPECTED_COMMAND = "a list like ['./my-store', '--port', port]";

export interface Machines extends NodeControl, Pick<MachineWorld, 'place' | 'syncAll' | 'nodesOnlyAccept' | 'stop'> {
  readonly portVia?: PortVia;
}

/** Whether there are network links between nodes, which a single server lacks. */
export const hasLinks = (system: AnySystem): boolean => system.nodes !== 1;

/** What either world must know of the nodes before it starts any. */
export function planMachines(system: AnySystem, plan: StartPlan) {
  const { nodes, directory, seed, startMs, restartRules } = plan;
  // For an ordinary user, the watch that writes the log of connections keeps setuid from working.
  const equipment = (plan.equipment ?? []).filter((item) => !(system.needsSetuid && item === 'connection-log'));
  const ports = system.ports ?? (['main'] as const);
  const roles = buildRoleLayout(system);
  const portEntries = roles?.flatMap((role) =>
    role.nodes.map((id) => [id, system.roles?.[role.name]?.ports ?? ports] as const),
  );
  const portsOf = portEntries && Object.fromEntries(portEntries);
  const diskless = roles?.flatMap((role) => (role.keepsData ? [] : role.nodes)) ?? [];
  const network = { networkMode: plan.network, ports, portsOf };
  return { nodes, directory, seed, startMs, restartRules, equipment, ...network, diskless };
}

export async function startNodes<World extends Machines>(
  system: AnySystem,
  folder: string,
  plan: StartPlan,
  sharedFields: SharedNodeFields,
  observer: SystemObserver,
  startWorld: (plan: MachinePlan) => Promise<World>,
): Promise<StartedNodes<World>> {
  if ((system.command ?? system.roles) === undefined)
    throw new Error(`the system "${system.name}" has neither "command" nor "urls"`);
  const { ports, ...machines } = planMachines(system, plan);
  const { nodes, equipment: hostRequirements } = machines;
  const roleLayout = buildRoleLayout(system);
  const layout = roleLayout ?? [{ name: '', nodes, after: [] }];
  const roles = Object.fromEntries((roleLayout ?? []).map((role) => [role.name, role.nodes]));
  const roleOf = (id: NodeId) => layout.find((role) => role.nodes.includes(id)) as (typeof layout)[number];
  const joins: RejoiningNodes = new Map();
  const buildNode = (location: NodeLocation): Node => {
    const role = roleOf(location.id);
    const hasPort = location.port > 0;
    return {
      ...location,
      ...sharedFields,
      url: hasPort ? `http://${location.host}:${location.port}` : '',
      role: role.name,
      number: role.nodes.indexOf(location.id) + 1,
      roles,
      peers: role.nodes.filter((id) => hasPort && id !== location.id).map((id) => location.addressOf(id)),
      addressesOf(name, port) {
        if (!Object.hasOwn(roles, name))
          throw new Error(`there is no role "${name}"; there are: ${Object.keys(roles).join(', ') || 'none'}`);
        return (roles[name] ?? []).map((id) => location.addressOf(id, port));
      },
      // Only disk faults and power cuts need the FUSE mount.
      syncsMatter: hostRequirements.includes('mount'),
      get firstStart() {
        return location.firstStart;
      },
      get joins() {
        return joins.get(location.id);
      },
      get output() {
        return location.output;
      },
    };
  };
  // Nodes may be independent (independent-nodes.ts) until one looks up a peer's address. With network namespaces they
  // are never treated so, because clients cannot use the nodes' links.
  let mayBeIndependent = nodes.length > 1 && plan.network !== 'namespaces' && !mayFormCluster(system);
  const buildWatchedNode = (location: NodeLocation): Node =>
    watchAddressAccess(buildNode(location), () => {
      mayBeIndependent = false;
    });
  const readyOf = (id: NodeId) => {
    const ready = findRoleFunction(system, roleOf(id).name, 'ready');
    return ready && (async (location: NodeLocation) => ready(buildWatchedNode(location)));
  };
  let hasTimeWorked = false;
  const timeOf = (id: NodeId) => {
    const time = findRoleFunction(system, roleOf(id).name, 'time');
    if (time === undefined) return undefined;
    return async (location: NodeLocation) => {
      try {
        const nodeTime = await time(buildNode(location));
        hasTimeWorked = true;
        return nodeTime;
      } catch (error) {
        // Once the function has worked, a wrong answer comes from a node in trouble.
        if (isUserCodeBug(error) && !hasTimeWorked)
          observer.failure(
            because('function-failed', { name: 'time', system: system.name, cause: messageOf(error) }),
            null,
          );
        throw error;
      }
    };
  };
  const buildCommands = (location: NodeLocation): NodeCommand[] => {
    try {
      return resolvePrograms(
        findRoleFunction(system, roleOf(location.id).name, 'command')?.(buildWatchedNode(location)),
        folder,
      );
    } catch (error) {
      throw prefixErrorLocation(error, folder);
    }
  };
  const prepareRole = async (role: string, roleNodes: readonly Node[]) => {
    await runUserFunction(system.name, `prepare of ${role}`, async () =>
      system.roles?.[role]?.prepare?.({
        nodes: roleNodes,
        urls: roleNodes.map(({ url }) => url),
        options: sharedFields.options,
      }),
    );
    await runJoinSteps(system.name, system.roles?.[role], roleNodes);
  };
  const world = await startWorld({
    ...machines,
    timeOf,
    system: {
      ports,
      start: buildCommands,
      readyOf,
      startAll: (startOne) => startInOrder(system, layout, (id) => startOne(id).then(buildNode), prepareRole),
    },
  });
  return {
    world,
    portVia: world.portVia,
    syncAll: () => world.syncAll(),
    joins,
    nodes: nodes.map((id) => buildNode(world.place(id))),
    stop: () => world.stop(),
    seemIndependent: () => mayBeIndependent && world.nodesOnlyAccept(),
  };
}

/**
 * Validates what `command` returned, and turns it into a list of programs. Relative paths are resolved against
 * `folder`, because each program runs in its node's directory.
 */
export function resolvePrograms(result: Command | readonly Program[] | undefined, folder: string): NodeCommand[] {
  if (typeof result !== 'object' || result === null)
    throw new Error(`command returned ${JSON.stringify(result)}, not ${EXPECTED_COMMAND}`);
  const programs = (
    Array.isArray(result) && typeof result[0] !== 'object' ? [{ command: result }] : [result].flat()
  ) as Program[];
  if (!programs.every(isProgram))
    throw new Error(`command returned ${describeUserValue(result)}, not ${EXPECTED_COMMAND}`);
  for (const { env, environment } of programs) learnSecrets({ ...env, ...environment });
  const resolveIfRelative = (arg: string): string =>
    /^\.\.?\//.test(withSlashes(arg)) ? path.resolve(folder, arg) : arg;
  return programs.map(({ command, env, environment, ...rest }: Program) => ({
    ...rest,
    command: command.map((arg) => resolveIfRelative(String(arg))),
    environment: Object.fromEntries(
      Object.entries({ ...env, ...environment }).map(([name, value]) => [name, value?.toString()]),
    ),
  }));
}

function isProgram(program: Program | undefined): boolean {
  return Array.isArray(program?.command) && program.command.length > 0 && program.command.every(isValidArgument);
}

/** A boolean, a URL or a list of peers makes sense as text too. */
function isValidArgument(arg: unknown): boolean {
  if (typeof arg === 'string') return true;
  return typeof arg !== 'function' && !/^(?:undefined|null|NaN|\[object .*)$/.test(String(arg));
}
