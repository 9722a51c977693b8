/** Three nodes of the toy store, for tests and for a trial that gets killed. */

import { fileURLToPath } from 'node:url';
import type { NodeCommands, NodeLocation } from '../../../world/processes/node-commands.ts';
import { openTestbed } from '../../../world/processes/testbed.ts';
import { createTestbedLinks, ProcessesWorld } from '../../../world/processes/world.ts';
import type { WorldObserver } from '../../../world/world.ts';

export const THREE = ['n1', 'n2', 'n3'];

const program = fileURLToPath(new URL('toy-store.mjs', import.meta.url));

/** The command of a toy store, without its peers. */
export function toyProgram({ id, port, directory }: NodeLocation): string[] {
  return [process.execPath, program, id, String(port), directory];
}

export const TOY: NodeCommands = {
  ports: ['http'],
  start: (place) => [{ command: [...toyProgram(place), ...place.peers] }],
};

export const SILENT_OBSERVER: WorldObserver = {
  nodeEvent: () => {},
  logLine: () => {},
  message: () => {},
  failure: () => {},
};

export async function startToys(
  directory: string,
  observer = SILENT_OBSERVER,
  system = TOY,
  startMs?: number,
): Promise<ProcessesWorld> {
  const site = await openTestbed({ nodes: THREE, seed: 1, directory, startMs }, system.ports ?? ['main'], observer);
  return new ProcessesWorld(site, system, createTestbedLinks(site)).start();
}
