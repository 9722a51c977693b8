/** Gives clients the addresses of proxies in place of the nodes' own, so that faults can come between them. */

import { type ClientProxies, PROXY_HOST } from '../../world/processes/machine/client-proxies.ts';
import type { Node } from './system.ts';

export async function withClientProxies(node: Node, proxies: ClientProxies): Promise<Node> {
  const ports: Record<string, number> = {};
  let port = node.port;
  for (const [name, realPort] of Object.entries(node.ports)) {
    ports[name] = await proxies.listen(node.id, node.host, realPort);
    if (realPort === node.port) port = ports[name];
  }
  return { ...node, host: PROXY_HOST, port, ports, url: `http://${PROXY_HOST}:${port}` };
}
