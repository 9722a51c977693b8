/**
 * A trial for a test to kill. Starts a cluster in the given directory, makes one node spawn a child, pauses another, and prints all PIDs.
 */

import { startToys } from '../toy-cluster.ts';

async function main(): Promise<void> {
  const world = await startToys(process.argv[2] as string);
  const forked = await (await fetch(`http://127.0.0.1:${world.place('n1').port}/fork`)).text();
  world.pauses.pause('n2', () => process.stdout.write(`${JSON.stringify([...world.pids(), Number(forked)])}\n`));
}

void main();
