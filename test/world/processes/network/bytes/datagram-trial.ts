/**
 * Runs in a private network, with the nodes that its arguments name after the directory. If there are
 * several, n1 sends by every route while its link to n2 is cut, and again after healing. Prints what each node knows,
 * and the traffic counts.
 */

import { fileURLToPath } from 'node:url';
import { setUpHostNames } from '../../../../../world/processes/network/host-names.ts';
import type { NodeCommands } from '../../../../../world/processes/node-commands.ts';
import { openTestbed } from '../../../../../world/processes/testbed.ts';
import { createTestbedLinks, ProcessesWorld } from '../../../../../world/processes/world.ts';
import { CLEAR_LINK, type LinkCounts } from '../../../../../world/world.ts';
import { until } from '../../../../until.ts';
import { SILENT_OBSERVER } from '../../toy-cluster.ts';

const ROUTES = 6;
const program = fileURLToPath(new URL('datagram-node.mjs', import.meta.url));
const system: NodeCommands = { start: ({ host, port }) => [{ command: [process.execPath, program, host, `${port}`] }] };

async function trial([directory = '', ...nodes]: string[]): Promise<number> {
  setUpHostNames(nodes);
  const site = await openTestbed({ nodes, seed: 1, directory, networkMode: 'namespaces' }, ['main'], SILENT_OBSERVER);
  const world = await new ProcessesWorld(site, system, createTestbedLinks(site)).start();
  const ask = async (node: string, method = 'GET', text = '') => {
    const { host, port } = world.place(node);
    return (await (await fetch(`http://${host}:${port}/${text}`, { method })).json()) as { heard: string[] };
  };
  const cut = (drop: boolean) =>
    new Promise<void>((resolve) =>
      world.links!.set([{ from: 'n1', to: 'n2', rule: { ...CLEAR_LINK, drop } }], resolve),
    );
  const counts = () => new Promise<readonly LinkCounts[]>((resolve) => world.links!.counts!(resolve));
  const sendAndWait = async (text: string, receivers: string[]): Promise<void> => {
    await ask('n1', 'PUT', text);
    for (const node of receivers)
      await until(
        async () => (await ask(node)).heard.filter((one) => one.startsWith(text)).length >= ROUTES,
        `${node} to receive "${text}" on every route`,
      );
  };

  if (nodes.length > 1) {
    await cut(true);
    await sendAndWait('cut', ['n3']);
    await cut(false);
    await sendAndWait('healed', ['n2', 'n3']);
  }
  const known = await Promise.all(nodes.map((node) => ask(node)));
  const links = (await counts()).filter(({ sent }) => sent > 0);
  await world.stop();
  process.stdout.write(JSON.stringify({ known, links }));
  return 0;
}

process.exitCode = await trial(process.argv.slice(2));
