/** Starts the nodes of a system file from their commands. */

import path from 'node:path';
import { because } from '../../history/reasons/reason.ts';
import { hasPrivateNetwork } from '../../runtime/process/private-network.ts';
import { withSlashes } from '../../runtime/slashes.ts';
import { prefixErrorLocation } from '../../runtime/user-code/user-file.ts';
import { describeUserValue, messageOf } from '../../runtime/user-code/user-results.ts';
import type { MachinePlan, MachineWorld } from '../../world/processes/machine/world.ts';
import type { NodeCommand, NodeLocation } from '../../world/processes/node-commands.ts';
import type { NodeId } from '../../world/world.ts';
import type { StartPlan, SystemObserver } from '../running-system.ts';
import { isMistake } from './client/client-mistakes.ts';
import { mayFormCluster, watchingAddresses } from './independent-nodes.ts';
import { functionOf, layoutOf, startInOrder } from './roles.ts';
import type { Common, Joins, NodeControl, PortVia, StartedNodes } from './started-nodes.ts';
import { joinAll, step } from './step.ts';
import type { AnySystem, Command, Node, Program } from './system.ts';

const COMMAND = "a list like ['./my-store', '--port', port]";

export interface Machines extends NodeControl, Pick<MachineWorld, 'place' | 'syncAll' | 'nodesOnlyAccept' | 'stop'> {
  readonly portVia?: PortVia;
}

/** One server has no links to others. */
export const hasLinks = (system: AnySystem): boolean => system.nodes !== 1;

/** What either world must know of the nodes before it starts any. */
export function machinesOf(system: AnySystem, plan: StartPlan) {
  const { nodes, directory, seed, startMs, restartRules, equipment = [] } = plan;
  const ports = system.ports ?? (['main'] as const);
  const roles = layoutOf(system);
  const ofRoles = roles?.flatMap((role) =>
    role.nodes.map((id) => [id, system.roles?.[role.name]?.ports ?? ports] as const),
  );
  const portsOf = ofRoles && Object.fromEntries(ofRoles);
  const diskless = roles?.flatMap((role) => (role.keepsData ? [] : role.nodes)) ?? [];
  return { nodes, directory, seed, startMs, restartRules, equipment, ports, portsOf, diskless };
}

export async function startNodes<World extends Machines>(
  system: AnySystem,
  folder: string,
  plan: StartPlan,
  common: Common,
  observer: SystemObserver,
  startWorld: (plan: MachinePlan) => Promise<World>,
): Promise<StartedNodes<World>> {
  if ((system.command ?? system.roles) === undefined)
    throw new Error(`the system "${system.name}" has neither "command" nor "urls"`);
  if (system.network === 'namespaces' && !hasPrivateNetwork())
    throw new Error(`the system "${system.name}" needs network namespaces: start it with \`ordeal run\``);
  const { ports, ...machines } = machinesOf(system, plan);
  const { nodes, equipment } = machines;
  const named = layoutOf(system);
  const layout = named ?? [{ name: '', nodes, after: [] }];
  const roles = Object.fromEntries((named ?? []).map((role) => [role.name, role.nodes]));
  const roleOf = (id: NodeId) => layout.find((role) => role.nodes.includes(id)) as (typeof layout)[number];
  const joins: Joins = new Map();
  const nodeAt = (place: NodeLocation): Node => {
    const role = roleOf(place.id);
    const hasPort = place.port > 0;
    return {
      ...place,
      ...common,
      url: hasPort ? `http://${place.host}:${place.port}` : '',
      role: role.name,
      number: role.nodes.indexOf(place.id) + 1,
      roles,
      peers: role.nodes.filter((id) => hasPort && id !== place.id).map((id) => place.addressOf(id)),
      addressesOf(name, port) {
        if (!Object.hasOwn(roles, name))
          throw new Error(`there is no role "${name}"; there are: ${Object.keys(roles).join(', ') || 'none'}`);
        return (roles[name] ?? []).map((id) => place.addressOf(id, port));
      },
      syncsMatter: equipment.includes('mount'),
      get firstStart() {
        return place.firstStart;
      },
      get joins() {
        return joins.get(place.id);
      },
      get output() {
        return place.output;
      },
    };
  };
  // With namespaces, clients cannot use the nodes' links.
  let mayBeIndependent = nodes.length > 1 && !hasPrivateNetwork() && !mayFormCluster(system);
  const watchedAt = (place: NodeLocation): Node =>
    watchingAddresses(nodeAt(place), () => {
      mayBeIndependent = false;
    });
  const readyOf = (id: NodeId) => {
    const ready = functionOf(system, roleOf(id).name, 'ready');
    return ready && (async (place: NodeLocation) => ready(watchedAt(place)));
  };
  let hasToldTime = false;
  const timeOf = (id: NodeId) => {
    const time = functionOf(system, roleOf(id).name, 'time');
    if (time === undefined) return undefined;
    return async (place: NodeLocation) => {
      try {
        const told = await time(nodeAt(place));
        hasToldTime = true;
        return told;
      } catch (error) {
        // Once the function has worked, a wrong answer comes from a node in trouble.
        if (isMistake(error) && !hasToldTime)
          observer.failure(
            because('function-failed', { name: 'time', system: system.name, cause: messageOf(error) }),
            null,
          );
        throw error;
      }
    };
  };
  const start = (place: NodeLocation): NodeCommand[] => {
    try {
      return programsOf(functionOf(system, roleOf(place.id).name, 'command')?.(watchedAt(place)), folder);
    } catch (error) {
      throw prefixErrorLocation(error, folder);
    }
  };
  const prepare = async (role: string, own: readonly Node[]) => {
    await step(system.name, `prepare of ${role}`, async () =>
      system.roles?.[role]?.prepare?.({ nodes: own, urls: own.map(({ url }) => url), options: common.options }),
    );
    await joinAll(system.name, system.roles?.[role], own);
  };
  const world = await startWorld({
    ...machines,
    timeOf,
    system: {
      ports,
      start,
      readyOf,
      startAll: (startOne) => startInOrder(system, layout, (id) => startOne(id).then(nodeAt), prepare),
    },
  });
  return {
    world,
    portVia: world.portVia,
    syncAll: () => world.syncAll(),
    joins,
    nodes: nodes.map((id) => nodeAt(world.place(id))),
    stop: () => world.stop(),
    seemIndependent: () => mayBeIndependent && world.nodesOnlyAccept(),
  };
}

/** Resolves relative paths, because each program runs in its own folder. */
export function programsOf(given: Command | readonly Program[] | undefined, folder: string): NodeCommand[] {
  if (typeof given !== 'object' || given === null)
    throw new Error(`command returned ${JSON.stringify(given)}, not ${COMMAND}`);
  const programs = (
    Array.isArray(given) && typeof given[0] !== 'object' ? [{ command: given }] : [given].flat()
  ) as Program[];
  if (!programs.every(isProgram)) throw new Error(`command returned ${describeUserValue(given)}, not ${COMMAND}`);
  const placed = (part: string): string => (/^\.\.?\//.test(withSlashes(part)) ? path.resolve(folder, part) : part);
  return programs.map(({ command, env, environment, ...rest }: Program) => ({
    ...rest,
    command: command.map((part) => placed(String(part))),
    environment: Object.fromEntries(
      Object.entries({ ...env, ...environment }).map(([name, value]) => [name, value?.toString()]),
    ),
  }));
}

function isProgram(program: Program | undefined): boolean {
  return Array.isArray(program?.command) && program.command.length > 0 && program.command.every(isWord);
}

/** A boolean, a URL or a list of peers makes sense as text too. */
function isWord(word: unknown): boolean {
  if (typeof word === 'string') return true;
  return typeof word !== 'function' && !/^(?:undefined|null|NaN|\[object .*)$/.test(String(word));
}
