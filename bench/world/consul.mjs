// Consul's key-value store, for the simulator. Its servers replicate over TCP, and gossip over UDP. `consul` must be on
// PATH; conda-forge has it.
import { writeFileSync } from 'node:fs';

/** Returns null for a key that does not exist. */
async function ask({ url }, path, request) {
  const response = await fetch(`${url}/v1/${path}`, request);
  const text = await response.text();
  if (response.status === 404) return null;
  if (!response.ok) throw new Error(text);
  return JSON.parse(text);
}

export default {
  name: 'consul',
  nodes: 3,
  ports: ['http', 'server', 'gossip'],
  options: { reads: ['consistent', 'stale'] },
  failoverMs: 3000,
  // Servers that have declared each other failed try to reconnect only every 30 s.
  recoveryMs: 120_000,

  command({ id, nodes, host, ports, directory, sharedAddress, firstStart }) {
    const settings = {
      server: true,
      node_name: id,
      bootstrap_expect: nodes.length,
      data_dir: `${directory}/data`,
      bind_addr: host,
      client_addr: host,
      ports: { http: ports.http, server: ports.server, serf_lan: ports.gossip, serf_wan: -1, dns: -1 },
      retry_join: nodes.filter((other) => other !== id).map((other) => sharedAddress(other, 'gossip')),
      retry_interval: '1s',
      performance: { raft_multiplier: 1 },
      // Nothing replaces a server that Consul removes.
      autopilot: { cleanup_dead_servers: false },
      disable_update_check: true,
    };
    if (firstStart) writeFileSync(`${directory}/consul.json`, JSON.stringify(settings));
    return ['consul', 'agent', '-config-file', 'consul.json'];
  },
  version: async (node) => `Consul ${(await ask(node, 'agent/self')).Config.Version}`,
  async status(node) {
    const leader = await ask(node, 'status/leader');
    return { role: leader === `${node.host}:${node.ports.server}` ? 'leader' : 'follower' };
  },

  client: (node) => ({
    read: (key) => ask(node, `kv/${key}?raw&${node.options.reads}`),
    write: (key, value) => ask(node, `kv/${key}`, { method: 'PUT', body: JSON.stringify(value) }),
  }),
};
