/**
 * The system file of ../client-programs.ts: the built-in etcd with reads and writes only. The environment variable
 * CLIENT selects a client program by its language; any other value selects the JavaScript client.
 */

import { etcd } from '../../../systems/etcd/etcd.ts';

const PROGRAMS: { readonly [language: string]: readonly string[] } = {
  python: ['python3', './client.py'],
  go: ['go', 'run', './client.go'],
  java: ['java', './Client.java'],
};
const command = PROGRAMS[process.env.CLIENT ?? ''];
const { status, admin: _, ...serverDefinition } = etcd;

async function client(node: Parameters<typeof etcd.client>[0]) {
  const { read, write, close } = await etcd.client(node);
  return { read, write, close };
}

// biome-ignore lint/style/noDefaultExport: a system file has one
export default command === undefined
  ? { ...serverDefinition, status, client }
  : { ...serverDefinition, client: { command } };
