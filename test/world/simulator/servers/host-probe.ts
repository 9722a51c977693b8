/** Runs hosts.py on two hosts. As a program, it does so on processes, and must be started in a private network. */

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { setUpHostNames } from '../../../../world/processes/network/host-names.ts';
import { realShells, type simulatedShells } from './shell-nodes.ts';

const SCRIPT = `python3 <<'END'\n${readFileSync(new URL('hosts.py', import.meta.url), 'utf8')}END`;
export const PROBES = { n1: [SCRIPT], n2: [SCRIPT] };

type Shells = Awaited<ReturnType<typeof simulatedShells | typeof realShells>>;

/** Returns the lines that the nodes have printed. */
export async function probeHosts({ world, seen, act }: Shells): Promise<string[]> {
  for (const node of world.nodes) await act((done) => world.crashes.restart(node, done));
  await world.stop();
  return seen.lines.map(({ text }) => text);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  setUpHostNames(Object.keys(PROBES));
  const shells = await realShells(PROBES, { directory: process.argv[2] ?? '', networkMode: 'namespaces' });
  console.log(JSON.stringify(await probeHosts(shells)));
}
