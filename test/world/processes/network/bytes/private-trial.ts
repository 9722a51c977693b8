/**
 * Re-executes itself in a private network and isolates one node. Prints each node's response and the traffic counts.
 */

import { enterPrivateNetwork } from '../../../../../runtime/process/private-network.ts';
import type { NodeCommands } from '../../../../../world/processes/node-commands.ts';
import { CLEAR_LINK, type LinkCounts } from '../../../../../world/world.ts';
import { until } from '../../../../until.ts';
import { startToys, TOY, toyProgram } from '../../toy-cluster.ts';

const system: NodeCommands = {
  ...TOY,
  start: (place) => [{ command: [...toyProgram(place), ...place.peers], environment: { HOST: place.host } }],
};

async function main(): Promise<void> {
  const exitCode = await enterPrivateNetwork();
  if (exitCode !== null) {
    process.exitCode = exitCode;
    return;
  }
  const world = await startToys(process.argv[2] as string, undefined, system);
  const at = (node: string): string => `http://${world.place(node).host}:${world.place(node).port}`;
  const write = async (text: string): Promise<string> => (await fetch(at('n1'), { method: 'PUT', body: text })).text();
  const cut = (drop: boolean): Promise<void> =>
    new Promise((resolve) =>
      world.links!.set(
        ['n2', 'n3'].map((to) => ({ from: 'n1', to, rule: { ...CLEAR_LINK, drop } })),
        resolve,
      ),
    );

  await until(async () => (await write('before')) === 'everywhere', 'a write to reach every node');
  await cut(true);
  const answer = await write('alone');
  const seen = await Promise.all(['n1', 'n2', 'n3'].map(async (node) => (await fetch(at(node))).text()));
  const counts = await new Promise<readonly LinkCounts[]>((resolve) => world.links!.counts!(resolve));
  await cut(false);
  await until(async () => (await write('healed')) === 'everywhere', 'a write to reach every node');
  await world.stop();
  const dropped = counts.filter((link) => link.dropped > 0).map(({ from, to }) => `${from}>${to}`);
  process.stdout.write(JSON.stringify({ host: world.place('n1').host, answer, seen, dropped }));
}

void main();
