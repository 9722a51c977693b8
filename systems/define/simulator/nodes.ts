/**
 * Connects the simulated nodes with the agent, the simulated process that runs a system file's functions. The world
 * asks the agent how to start a node and whether it is ready; the agent asks the world to kill, restart or wipe one.
 * agent/machines.ts is the other end of the channel.
 */

import { learnSecrets } from '../../../runtime/secrets/mask.ts';
import type { ServerCommand, ServerSystem } from '../../../world/simulator/servers/plan.ts';
import type { ServerWorld } from '../../../world/simulator/servers/world.ts';
import type { NodeId } from '../../../world/world.ts';
import type { CompletedSetUp, SystemObserver } from '../../running-system.ts';
import { buildRoleLayout, findRoleFunction } from '../roles.ts';
import type { AnySystem } from '../system.ts';
import type { ChannelToAgent, PortsVia, SentProgram } from './protocol.ts';

/** Passes the world's questions on to the agent. */
export function createServerSystemProxy(
  agent: () => ChannelToAgent,
  system: AnySystem,
  mayReadOutput: boolean,
): ServerSystem {
  const hasFunction = (node: NodeId, name: 'ready' | 'time'): boolean =>
    findRoleFunction(system, buildRoleLayout(system)?.find(({ nodes }) => nodes.includes(node))?.name ?? '', name) !==
    undefined;
  return {
    commands: (node, firstStart, done) =>
      agent().call('commands', node, firstStart, (answer) =>
        done('error' in answer ? answer : { programs: answer.programs.map(decodeProgram) }),
      ),
    hasReady: (node) => hasFunction(node, 'ready'),
    awaitReady(node, { ready, late }) {
      // An answer may be on its way when the wait ends.
      let isWaiting = true;
      agent().call(
        'awaitReady',
        node,
        () => isWaiting && ready(),
        (why) => isWaiting && late(why),
      );
      return () => {
        if (isWaiting) agent().call('stopWaiting', node);
        isWaiting = false;
      };
    },
    timeOf: (node) => (hasFunction(node, 'time') ? (done) => agent().call('time', node, done) : undefined),
    stateChanged: (node, state) => agent().call('stateChanged', node, state),
    ...(mayReadOutput && { wrote: (node, lines) => agent().call('wrote', node, lines) }),
  };
}

function decodeProgram({ variables, ...program }: SentProgram): ServerCommand {
  const environment = Object.fromEntries(variables.map(([name, value]) => [name, value ?? undefined]));
  learnSecrets(environment);
  return { ...program, environment };
}

/** Lets the agent act on the nodes, and report what it sees. Its reports get the world's time. */
export function serveWorld(
  agent: ChannelToAgent,
  world: ServerWorld,
  observer: SystemObserver,
  earlier?: CompletedSetUp,
): void {
  const { clock, crashes } = world;
  agent.register({
    nodeEvent: (event) => observer.nodeEvent({ ...event, at: clock.now() }),
    logLine: (line) => observer.logLine({ ...line, at: clock.now() }),
    termPolled: (poll) => observer.termPolled?.({ ...poll, at: clock.now() }),
    failure: observer.failure,
    invariantBroken: (violation) => observer.invariantBroken({ ...violation, at: clock.now() }, null),
    kill: crashes.kill,
    restart: (node, done) => crashes.restart(node, (evidence) => done(evidence, world.lastFailure(node))),
    wipe: world.wipe,
    mayEnd: (node, isAllowed) => world.allowExit(node, isAllowed),
    noteFault: (node, name, isActive) => world.restarts.noteFault(node, name, isActive),
    syncAll(done) {
      world.syncAll();
      done();
    },
    portsVia: (done) => done((earlier?.areNodesIndependent ?? world.nodesOnlyAccept()) ? buildPortsVia(world) : null),
  });
}

/**
 * For each node, the ports at which a client reaches the others over that node's links, and so shares its partitions.
 */
function buildPortsVia(world: ServerWorld): PortsVia {
  const ports = Object.values(world.layout.addresses.nodes).flatMap(({ own }) => Object.values(own));
  const mapPorts = (home: NodeId) => Object.fromEntries(ports.map((port) => [port, world.portVia(home, port)]));
  return Object.fromEntries(world.nodes.map((home) => [home, mapPorts(home)]));
}
