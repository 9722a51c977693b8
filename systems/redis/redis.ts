/**
 * Redis with Sentinel. With a local installation, each node runs a server and a Sentinel. For an existing deployment,
 * `--set url=redis://host:26379` names its Sentinels or a standalone server. Clients discover the master and talk to
 * it, as client libraries do. Redis replicates writes after acknowledging them; `--set wait=1` and `--set
 * min-replicas=1` are the usual advice for not losing them.
 */

import { type Cluster, defineSystem } from '../define/system.ts';
import { redisClient } from './client.ts';
import { call, fieldsOf } from './connection.ts';
import { askOnce, formCluster, programsOf, statusOf } from './local-cluster.ts';
import { MasterConnection } from './master.ts';
import { options, type RedisNode, urlsGiven } from './options.ts';

export const redis = defineSystem({
  name: 'redis',
  summary: 'a key-value store: one primary takes writes, and a replica can take over',
  options,
  urlsGiven,
  failoverMs: 3000,
  holdMs: (given) => given['lock-expiry-ms'],
  ports: ['server', 'sentinel'],
  command: programsOf,
  prepare: (cluster) => (cluster.options.url === '' ? formCluster(cluster.nodes) : expectOneMaster(cluster)),
  cleanUp: ({ nodes: [node] }) => node && atMaster(node, (master) => deleteKeys(master, node.trial)),
  client: (node) => redisClient(new MasterConnection(node), node.trial, node.options['lock-expiry-ms']),
  status: statusOf,
  time: async ({ host, port }) => {
    const [seconds, microseconds] = (await askOnce(host, port, ['TIME'])) as readonly string[];
    return Number(seconds) * 1000 + Number(microseconds) / 1000;
  },
  syncsWithFsync: true,
  version: async (node) => {
    const { server = 'redis', version = 'of unknown version' } =
      node.options.url === ''
        ? fieldsOf(await askOnce(node.host, node.port, ['HELLO', 2]))
        : await atMaster(node, greeting);
    return `${server.replace(/^./, (first) => first.toUpperCase())} ${version}`;
  },
});

/**
 * Unrelated servers in one list would look like a store that loses writes, so a counter must be the same through every
 * address.
 */
async function expectOneMaster({ nodes }: Cluster<typeof options>): Promise<void> {
  for (const [at, node] of nodes.entries())
    await atMaster(node, async (master) => {
      if ((await greeting(master)).mode === 'cluster')
        throw new Error('Redis Cluster is not supported: name a standalone server, or Sentinels');
      const key = `${node.trial}-addresses`;
      if ((await call(master, 'INCR', key)) === at + 1) return;
      await call(master, 'DEL', key);
      throw new Error('the addresses lead to different masters');
    });
}

async function deleteKeys(master: MasterConnection, trial: string): Promise<void> {
  let cursor = '0';
  do {
    const [next, keys] = (await call(master, 'SCAN', cursor, 'MATCH', `${trial}-*`, 'COUNT', 1000)) as [
      string,
      string[],
    ];
    if (keys.length > 0) await call(master, 'DEL', ...keys);
    cursor = next;
  } while (cursor !== '0');
}

/** The server's product, version and mode. Empty before Redis 6. */
async function greeting(master: MasterConnection): Promise<{ readonly [name: string]: string }> {
  return fieldsOf((await master.ask(['HELLO', 2]))[0]);
}

async function atMaster<T>(node: RedisNode, use: (master: MasterConnection) => Promise<T>): Promise<T> {
  const master = new MasterConnection({ ...node, urls: urlsGiven(node.options) ?? [], turnsTo() {} });
  try {
    return await use(master);
  } finally {
    master.close();
  }
}
