/**
 * Starts Redis on this machine. Each node runs a server and a Sentinel, which keep their files in the working
 * directory.
 */

import { existsSync, writeFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import type { NodeReport, Program } from '../define/system.ts';
import { requireInstalledServer } from '../installed-server.ts';
import { type Command, call, fieldsOf, openConnection, type Reply } from './connection.ts';
import type { RedisNode } from './options.ts';

/** The master's name in Sentinel. */
const NAME = 'ordeal';
const FORM_MS = 50_000;

export function programsOf(node: RedisNode): Program[] {
  const server = requireInstalledServer('redis-server', 'redis-server', 'redis');
  // Redis takes the absolute path of its config file as a pattern, and silently uses its defaults if nothing matches.
  const folder = /[*?[]/.test(node.directory) ? '/proc/self/cwd' : node.directory;
  if (!existsSync(folder))
    throw new Error('Redis cannot run in a folder whose path has *, ? or [: use another --store');
  const file = (name: string, settings: string): string => {
    // Both programs save their current state in their config files and need it after a restart.
    if (!existsSync(`${node.directory}/${name}`)) writeFileSync(`${node.directory}/${name}`, settings);
    return `${folder}/${name}`;
  };
  return [
    { command: [server, file('redis.conf', serverSettings(node))] },
    { command: [server, file('sentinel.conf', sentinelSettings(node)), '--sentinel'] },
  ];
}

export async function formCluster(nodes: readonly RedisNode[]): Promise<void> {
  const { host, port } = nodes[0] as RedisNode;
  // A Sentinel polls the master for replicas at once and then only every 10 s, so start monitoring after they have
  // connected.
  await until('the replicas to connect', async () => {
    const [, , replicas] = (await askOnce(host, port, ['ROLE'])) as readonly Reply[];
    return (replicas as readonly Reply[]).length === nodes.length - 1;
  });
  for (const node of nodes) await watchMaster(node);
  for (const node of nodes) await until('the Sentinels to find each other', () => knowsAll(node));
}

export async function statusOf(node: RedisNode): Promise<NodeReport> {
  if (node.ports.sentinel === undefined) throw new Error('only a local node has a Sentinel of its own');
  const master = await askOnce(node.host, node.ports.sentinel, ['SENTINEL', 'MASTER', NAME]);
  const { ip, port, 'config-epoch': epoch } = fieldsOf(master);
  // A partitioned master is still the leader according to its own Sentinel, at an older epoch.
  const leads = `${ip}:${port}` === node.sharedAddress(node.id, 'server');
  return { role: leads ? 'leader' : 'follower', term: Number(epoch) };
}

/** The host is the loopback address, or one in a private network, whose other hosts Redis would turn away. */
const listening = (host: string) => [
  ['bind', host],
  ['protected-mode', 'no'],
];

function serverSettings({ id, nodes, host, ports, options, sharedAddress, syncsMatter }: RedisNode): string {
  const [first = id] = nodes;
  return lines(
    ['port', ports.server],
    ...listening(host),
    ['save', '""'],
    // Persist writes, so that a master that is killed and restarts at once still has its data.
    ['appendonly', 'yes'],
    ['appendfsync', options.appendfsync === 'auto' ? (syncsMatter ? 'always' : 'everysec') : options.appendfsync],
    ['repl-diskless-sync-delay', 0],
    ['repl-ping-replica-period', 1],
    ['replica-announce-ip', hostOf(sharedAddress(id, 'server'))],
    ['replica-announce-port', portOf(sharedAddress(id, 'server'))],
    ['min-replicas-to-write', options['min-replicas']],
    ['min-replicas-max-lag', 1],
    ...(id === first ? [] : [['replicaof', ...sharedAddress(first, 'server').split(':')]]),
  );
}

function sentinelSettings({ id, host, ports, sharedAddress }: RedisNode): string {
  return lines(
    ['port', ports.sentinel],
    ...listening(host),
    ['sentinel', 'announce-ip', hostOf(sharedAddress(id, 'sentinel'))],
    ['sentinel', 'announce-port', portOf(sharedAddress(id, 'sentinel'))],
  );
}

/** Makes a node's Sentinel monitor the initial master. The Sentinel saves this in its config file. */
async function watchMaster({ id, nodes, host, ports, sharedAddress }: RedisNode): Promise<void> {
  const [first = ''] = nodes;
  const majority = Math.floor(nodes.length / 2) + 1;
  const master = sharedAddress(first, 'server').split(':');
  // Allow enough time for a busy machine. Stagger the timeouts, or the Sentinels split the vote and are slow to retry.
  const patienceMs = 1000 + 300 * nodes.indexOf(id);
  const limits = ['down-after-milliseconds', patienceMs, 'failover-timeout', 2000];
  for (const command of [
    ['MONITOR', NAME, ...master, majority],
    ['SET', NAME, ...limits],
  ])
    await askOnce(host, ports.sentinel as number, ['SENTINEL', ...command]);
}

function lines(...settings: readonly (readonly (string | number | undefined)[])[]): string {
  return settings.map((words) => `${words.join(' ')}\n`).join('');
}

/** Whether a node's Sentinel has discovered all other Sentinels and all replicas, which it needs for a failover. */
async function knowsAll({ host, ports, nodes }: RedisNode): Promise<boolean> {
  const master = fieldsOf(await askOnce(host, ports.sentinel as number, ['SENTINEL', 'MASTER', NAME]));
  const others = String(nodes.length - 1);
  return master['num-other-sentinels'] === others && master['num-slaves'] === others && master.flags === 'master';
}

/** Polls until `check` succeeds. Gives up with its last error. */
async function until(what: string, check: () => Promise<boolean>): Promise<void> {
  const deadline = performance.now() + FORM_MS;
  for (;;) {
    const result = await check().catch((error: Error) => error);
    if (result === true) return;
    if (performance.now() > deadline) throw new Error(`gave up waiting for ${what}`, { cause: result });
    await pause(50);
  }
}

const hostOf = (address: string): string => address.slice(0, address.lastIndexOf(':'));
const portOf = (address: string): number => Number(address.slice(address.lastIndexOf(':') + 1));

export async function askOnce(host: string, port: number, command: Command): Promise<Reply> {
  const connection = await openConnection({ host, port });
  try {
    return await call(connection, ...command);
  } finally {
    connection.close();
  }
}
