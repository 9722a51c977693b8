/**
 * Redis with Sentinel. With a local installation, each node runs a server and a Sentinel. For an existing deployment,
 * `--set url=redis://host:26379` names its Sentinels or a standalone server. Clients discover the master and talk to
 * it, as client libraries do. Redis replicates writes after acknowledging them; `--set wait=1` and `--set
 * min-replicas=1` are the usual advice for not losing them.
 */

import { type Cluster, defineSystem } from '../define/system.ts';
import { createRedisClient } from './client.ts';
import { parseFieldList, sendCommand } from './connection.ts';
import { buildPrograms, fetchStatus, formCluster, sendOnce } from './local-cluster.ts';
import { MasterConnection } from './master.ts';
import { options, type RedisNode, urlsGiven } from './options.ts';

export const redis = defineSystem({
  name: 'redis',
  summary: 'a key-value store: one primary takes writes, and a replica can take over',
  options,
  urlsGiven,
  unsupportedFaults: { lossy: 'its nodes use only TCP' },
  failoverMs: 3000,
  // Sentinel promotes no replica that was away for long, and `wait` or `min-replicas` may need more than a majority.
  majorityServes: false,
  holdMs: (values) => values['lock-expiry-ms'],
  ports: ['server', 'sentinel'],
  command: buildPrograms,
  prepare: (cluster) => (cluster.options.url === '' ? formCluster(cluster.nodes) : requireOneMaster(cluster)),
  cleanUp: ({ nodes: [node] }) => node && withMaster(node, (master) => deleteKeys(master, node.trial)),
  client: (node) => createRedisClient(new MasterConnection(node), node.trial, node.options['lock-expiry-ms']),
  status: fetchStatus,
  time: async ({ host, port }) => {
    const [seconds, microseconds] = (await sendOnce(host, port, ['TIME'])) as readonly string[];
    return Number(seconds) * 1000 + Number(microseconds) / 1000;
  },
  syncsWithFsync: true,
  version: async (node) => {
    const { server = 'redis', version = 'of unknown version' } =
      node.options.url === ''
        ? parseFieldList(await sendOnce(node.host, node.port, ['HELLO', 2]))
        : await withMaster(node, fetchServerInfo);
    return `${server.replace(/^./, (first) => first.toUpperCase())} ${version}`;
  },
});

/**
 * Unrelated servers in one list would look like a store that loses writes, so a counter must be the same through every
 * address.
 */
async function requireOneMaster({ nodes }: Cluster<typeof options>): Promise<void> {
  for (const [index, node] of nodes.entries())
    await withMaster(node, async (master) => {
      if ((await fetchServerInfo(master)).mode === 'cluster')
        throw new Error('Redis Cluster is not supported: name a standalone server, or Sentinels');
      const key = `${node.trial}-addresses`;
      if ((await sendCommand(master, 'INCR', key)) === index + 1) return;
      await sendCommand(master, 'DEL', key);
      throw new Error('the addresses lead to different masters');
    });
}

async function deleteKeys(master: MasterConnection, trial: string): Promise<void> {
  let cursor = '0';
  do {
    const [next, keys] = (await sendCommand(master, 'SCAN', cursor, 'MATCH', `${trial}-*`, 'COUNT', 1000)) as [
      string,
      string[],
    ];
    if (keys.length > 0) await sendCommand(master, 'DEL', ...keys);
    cursor = next;
  } while (cursor !== '0');
}

/** The server's product, version and mode. Empty before Redis 6. */
async function fetchServerInfo(master: MasterConnection): Promise<{ readonly [name: string]: string }> {
  return parseFieldList((await master.pipeline(['HELLO', 2]))[0]);
}

async function withMaster<T>(node: RedisNode, use: (master: MasterConnection) => Promise<T>): Promise<T> {
  const master = new MasterConnection({ ...node, urls: urlsGiven(node.options) ?? [], turnsTo() {} });
  try {
    return await use(master);
  } finally {
    master.close();
  }
}
