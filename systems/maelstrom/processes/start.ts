/**
 * Starts Maelstrom nodes as real processes, and connects their standard input and output to the router. Messages
 * between nodes also go to the Raft monitor, which infers who leads.
 */

import type { Capability } from '../../../world/capabilities.ts';
import { buildNodeEvent } from '../../../world/node-event.ts';
import { MACHINE_CAPABILITIES, MachineWorld } from '../../../world/processes/machine/world.ts';
import type { NodeCommands } from '../../../world/processes/node-commands.ts';
import { openTestbed } from '../../../world/processes/testbed.ts';
import { createRealTimeRun, type StartPlan, type SystemObserver, type SystemRun } from '../../running-system.ts';
import { MaelstromCluster } from '../cluster.ts';
import { type MaelstromMessage, parseMessage } from '../message.ts';
import type { MaelstromOptions } from '../options.ts';
import { RaftMonitor } from '../raft/monitor.ts';
import { ProcessLinks } from './links.ts';

export const PROCESS_CAPABILITIES: ReadonlySet<Capability> = new Set([
  'links',
  'delay',
  'messages',
  'message-types',
  ...MACHINE_CAPABILITIES,
]);

export async function startProcesses(
  plan: StartPlan,
  options: MaelstromOptions,
  command: readonly string[],
  observer: SystemObserver,
): Promise<SystemRun> {
  const { nodes, equipment: hostRequirements = [] } = plan;
  const testbed = await openTestbed(plan, [], observer);
  const { clock } = testbed;
  const raft = new RaftMonitor(options, observer, testbed, (node, status) =>
    observer.nodeEvent(buildNodeEvent(clock.now(), node, 'status', null, status)),
  );
  const links = new ProcessLinks(testbed, (from, to, line) => {
    const isDelivered = cluster.router.deliver(from, to, line);
    if (isDelivered && raft.isRecognised && nodes.includes(from) && nodes.includes(to))
      raft.onReceive(from, to, (parseMessage(line) as MaelstromMessage).body, world.view(to).state === 'paused');
    return isDelivered;
  });
  const cluster: MaelstromCluster = new MaelstromCluster({ ...plan, clock, options, observer, transport: links, raft });
  const programs: NodeCommands = {
    start: ({ id }) => [
      {
        command,
        environment: plan.environment?.added ?? {},
        // Gets a writer for the program's standard input, and returns the handler for its lines of output.
        talk(writeLine) {
          const startHandshake = cluster.attach(id, writeLine);
          // Deferred until the program is running.
          queueMicrotask(() => startHandshake());
          return (line) => cluster.router.onLine(id, line);
        },
      },
    ],
    ready: ({ id }) => cluster.hasProtocolError || cluster.isReady(id),
    status: (node) => raft.statusOf(node),
  };
  const world: MachineWorld = new MachineWorld(
    testbed,
    { ...plan, system: programs, equipment: hostRequirements },
    links,
  );
  const close = (): void => {
    cluster.router.close();
    links.close();
  };
  await world.start().catch((error: unknown) => {
    close();
    throw error;
  });
  await world.syncAll();
  const system = cluster.createRunningSystem(world, (node) => raft.statusOf(node));
  const stop = (): Promise<void> => {
    close();
    return world.stop();
  };
  return {
    ...createRealTimeRun(system, stop),
    stopBackgroundFaults: () => void (options.raft && raft.requireRecognition()),
  };
}
