/**
 * Starts a node on a mounted disk, lets it hang in a sync, and prints the ids of all processes. Then waits to be
 * killed.
 */

import { fileURLToPath } from 'node:url';
import { startMachineWorld } from '../../../../world/processes/machine/world.ts';
import { listProcessTree } from '../../../../world/processes/supervisor/process-tree.ts';
import { until } from '../../../until.ts';

const server = fileURLToPath(new URL('../../../nemesis/faults/machine/journal-server.mjs', import.meta.url));
const world = await startMachineWorld(
  {
    nodes: ['n1'],
    seed: 1,
    directory: process.argv[2] as string,
    equipment: ['mount'],
    system: { start: ({ port }) => [{ command: [process.execPath, server, String(port), 'always'] }] },
  },
  { nodeEvent() {}, logLine() {}, message() {}, failure: console.error },
);
const stall = () =>
  new Promise<{ slowed: number }>((done) => world.fileSystems.setFault('n1', { kind: 'slow', delayMs: 600_000 }, done));
await stall();
void fetch(`http://127.0.0.1:${world.place('n1').port}/append/k/7`);
await until(async () => (await stall()).slowed > 0, 'a sync to hang');
console.log(JSON.stringify(listProcessTree(process.pid)));
