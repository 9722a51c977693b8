/** The store as a system file, whose servers Ordeal starts. */

import { defineSystem, type Node } from 'ordeal';
import type { Status } from '../store/journal.ts';
import { thisCase } from '../store/this-case.ts';
import { client, jam } from './client-fields.ts';
import { plainFields, programOf, recoveryField, roleFields, serverFields } from './plain-fields.ts';

/** `peers` has only the nodes of the same role. */
const peersOf = (node: Pick<Node, 'id' | 'role' | 'nodes' | 'peers' | 'addressOf'>): readonly string[] =>
  node.role === '' ? node.peers : node.nodes.filter((id) => id !== node.id).map((id) => node.addressOf(id));

async function status({ host, port }: Node) {
  const response = await fetch(`http://${host}:${port}/role`);
  return (await response.json()) as Status;
}

export default defineSystem({
  ...plainFields(thisCase),
  ...recoveryField(thisCase),
  ...serverFields(thisCase),
  ...roleFields(thisCase),
  command: (node) => [
    ...programOf(thisCase, './server.mjs'),
    node.id,
    node.port,
    String(node.options.label),
    thisCase.quirks.includes('independent') ? '' : peersOf(node).join(),
  ],
  ...(thisCase.quirks.includes('changes-role') && { status }),
  client,
  faults: { jam },
});
