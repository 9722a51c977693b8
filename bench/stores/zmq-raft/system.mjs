// zmq-raft 0.5.0, a Raft library with its own log and transport. server.cjs adds a map in memory.
// Promise (its ACID.md): "As long as the system upholds the fsync guarantees the commits are durable", and unless a sector
// is written in part, "there is no way the log file will be corrupted other than by disk/file system error".
// Settings: the defaults. Reads go through the log too.
// zeromq 5.2.8 ships binaries only for Node 12 to 15, so put Node 14 (conda-forge's nodejs 14.20.1) on PATH as `node14`.
import { callHost } from '../library.mjs';

export default {
  name: 'zmq-raft',
  version: '0.5.0',
  nodes: 3,
  ports: ['client', 'peer'],
  // The client in server.cjs learns the leader's address from its peers, and so would bypass the proxies.
  network: 'namespaces',
  failoverMs: 1000,
  raft: true,
  syncsWithFsync: true,
  unsupportedFaults: { flip: 'its manual says that it has no checksums' },
  command({ id, nodes, host, ports, directory, addressOf }) {
    const urlOf = (node) => `tcp://${node === id ? `${host}:${ports.peer}` : addressOf(node, 'peer')}`;
    const peers = nodes.map((node) => ({ id: node, url: urlOf(node) }));
    return ['node14', './server.cjs', id, host, ports.client, directory, JSON.stringify(peers)];
  },
  status: async ({ url }) => (await fetch(url)).json(),
  client: ({ url }) => ({
    read: (key) => callHost(url, 'read', key),
    write: (key, value) => callHost(url, 'write', key, value),
    cas: (key, expected, value) => callHost(url, 'cas', key, expected, value),
  }),
};
