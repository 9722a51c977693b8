/**
 * A trial for a test to kill. Starts a cluster in the given directory, makes one node spawn a child, pauses another,
 * and prints all PIDs.
 */

import type { NodeCommands } from '../../../../world/processes/node-commands.ts';
import { SILENT_OBSERVER, startToys, TOY, toyProgram } from '../toy-cluster.ts';

const DETACHED: NodeCommands = {
  start: (place) => [{ command: ['sh', '-c', '(setsid env -i "$@" &); exec sleep 1000', 'sh', ...toyProgram(place)] }],
};

async function main(): Promise<void> {
  const world = await startToys(
    process.argv[2] as string,
    SILENT_OBSERVER,
    process.argv[3] === 'detached' ? DETACHED : TOY,
  );
  const forked = await (await fetch(`http://127.0.0.1:${world.place('n1').port}/fork`)).text();
  world.pauses.pause('n2', () => process.stdout.write(`${JSON.stringify([...world.pids(), Number(forked)])}\n`));
}

void main();
