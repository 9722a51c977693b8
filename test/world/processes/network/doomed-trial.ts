/** A trial for a test to kill. Starts a cluster in the given directory, pauses a node, and prints all PIDs. */

import { FIVE, startFive } from '../hosted/cluster-of-five.ts';

async function main(): Promise<void> {
  const world = await startFive(process.argv[2] as string, {
    nodeEvent: () => {},
    logLine: () => {},
    message: () => {},
    failure: () => {},
  });
  world.pauses.pause(FIVE[1] as string, () => process.stdout.write(`${JSON.stringify(world.pids())}\n`));
}

void main();
