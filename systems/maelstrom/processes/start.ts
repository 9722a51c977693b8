/** Starts Maelstrom nodes as real processes. */

import type { Capability } from '../../../world/capabilities.ts';
import { buildNodeEvent } from '../../../world/node-event.ts';
import { MACHINE_CAPABILITIES, MachineWorld } from '../../../world/processes/machine/world.ts';
import type { NodeCommands } from '../../../world/processes/node-commands.ts';
import { openTestbed } from '../../../world/processes/testbed.ts';
import { createRealTimeRun, type StartPlan, type SystemObserver, type SystemRun } from '../../running-system.ts';
import { MaelstromCluster } from '../cluster.ts';
import { type Message, parseMessage } from '../message.ts';
import type { MaelstromOptions } from '../options.ts';
import { RaftMessages } from '../raft/messages.ts';
import { ProcessLinks } from './links.ts';

export const ON_PROCESSES: ReadonlySet<Capability> = new Set(['links', 'delay', 'messages', ...MACHINE_CAPABILITIES]);

export async function startProcesses(
  plan: StartPlan,
  options: MaelstromOptions,
  command: readonly string[],
  observer: SystemObserver,
): Promise<SystemRun> {
  const { nodes, equipment = [] } = plan;
  const site = await openTestbed(plan, [], observer);
  const { clock } = site;
  const raft = new RaftMessages(options, observer, site, (node, status) =>
    observer.nodeEvent(buildNodeEvent(clock.now(), node, 'status', null, status)),
  );
  const links = new ProcessLinks(site, (from, to, line) => {
    const isDelivered = cluster.router.deliver(from, to, line);
    if (isDelivered && raft.isRecognised && nodes.includes(from) && nodes.includes(to))
      raft.received(from, to, (parseMessage(line) as Message).body, world.view(to).state === 'paused');
    return isDelivered;
  });
  const cluster: MaelstromCluster = new MaelstromCluster({ ...plan, clock, options, observer, transport: links, raft });
  const programs: NodeCommands = {
    start: ({ id }) => [
      {
        command,
        environment: plan.environment?.added ?? {},
        talk(say) {
          const greet = cluster.attach(id, say);
          // Deferred until the program is running.
          queueMicrotask(() => greet());
          return (line) => cluster.router.take(id, line);
        },
      },
    ],
    ready: ({ id }) => cluster.isSpoiled || cluster.isReady(id),
    status: (node) => raft.statusOf(node),
  };
  const world: MachineWorld = new MachineWorld(site, { ...plan, system: programs, equipment }, links);
  const close = (): void => {
    cluster.router.close();
    links.close();
  };
  await world.start().catch((error: unknown) => {
    close();
    throw error;
  });
  await world.syncAll();
  const system = cluster.running(world, (node) => raft.statusOf(node));
  const stop = (): Promise<void> => {
    close();
    return world.stop();
  };
  return { ...createRealTimeRun(system, stop), calm: () => void (options.raft && raft.requireRecognition()) };
}
