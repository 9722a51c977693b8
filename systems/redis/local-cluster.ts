/**
 * Starts Redis on this machine. Each node runs a server and a Sentinel, which keep their files in the working
 * directory.
 */

import { existsSync, writeFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import type { NodeReport, Program } from '../define/system.ts';
import { requireInstalledServer } from '../installed-server.ts';
import { openConnection, parseFieldList, type RedisCommand, type RedisReply, sendCommand } from './connection.ts';
import type { RedisNode } from './options.ts';

/** The master's name in Sentinel. */
const MASTER_NAME = 'ordeal';
const FORMATION_TIMEOUT_MS = 50_000;

export function buildPrograms(node: RedisNode): Program[] {
  const server = requireInstalledServer('redis-server', 'redis-server', 'redis');
  // Redis takes the absolute path of its config file as a pattern, and silently uses its defaults if nothing matches.
  const folder = /[*?[]/.test(node.directory) ? '/proc/self/cwd' : node.directory;
  if (!existsSync(folder))
    throw new Error('Redis cannot run in a folder whose path has *, ? or [: use another --store');
  const ensureConfigFile = (name: string, settings: string): string => {
    // Both programs save their current state in their config files and need it after a restart.
    if (!existsSync(`${node.directory}/${name}`)) writeFileSync(`${node.directory}/${name}`, settings);
    return `${folder}/${name}`;
  };
  return [
    { command: [server, ensureConfigFile('redis.conf', formatServerConfig(node))] },
    { command: [server, ensureConfigFile('sentinel.conf', formatSentinelConfig(node)), '--sentinel'] },
  ];
}

export async function formCluster(nodes: readonly RedisNode[]): Promise<void> {
  const { host, port } = nodes[0] as RedisNode;
  // A Sentinel polls the master for replicas at once and then only every 10 s, so start monitoring after they have
  // connected.
  await pollUntil('the replicas to connect', async () => {
    const [, , replicas] = (await sendOnce(host, port, ['ROLE'])) as readonly RedisReply[];
    return (replicas as readonly RedisReply[]).length === nodes.length - 1;
  });
  // A node is ready once its server listens. Its Sentinel may take longer.
  for (const node of nodes) await pollUntil('a Sentinel to start', () => monitorMaster(node).then(() => true));
  for (const node of nodes) await pollUntil('the Sentinels to find each other', () => hasDiscoveredAll(node));
}

export async function fetchStatus(node: RedisNode): Promise<NodeReport> {
  if (node.ports.sentinel === undefined)
    throw new Error('this node has no Sentinel port, because Ordeal did not start it');
  const master = await sendOnce(node.host, node.ports.sentinel, ['SENTINEL', 'MASTER', MASTER_NAME]);
  const { ip, port, 'config-epoch': epoch } = parseFieldList(master);
  // A partitioned master is still the leader according to its own Sentinel, at an older epoch.
  const isLeader = `${ip}:${port}` === node.sharedAddress(node.id, 'server');
  return { role: isLeader ? 'leader' : 'follower', term: Number(epoch) };
}

/**
 * Protected mode is off, because it would reject the other hosts of a private network. `host` is always such a private
 * address, or loopback.
 */
const bindSettings = (host: string) => [
  ['bind', host],
  ['protected-mode', 'no'],
];

function formatServerConfig({
  id,
  nodes,
  host,
  ports,
  options,
  sharedAddress,
  syncsMatter: hasDiskFaults,
}: RedisNode): string {
  const [initialMaster = id] = nodes;
  return formatConfig(
    ['port', ports.server],
    ...bindSettings(host),
    ['save', '""'],
    // Persist writes, so that a master that is killed and restarts at once still has its data.
    ['appendonly', 'yes'],
    ['appendfsync', options.appendfsync === 'auto' ? (hasDiskFaults ? 'always' : 'everysec') : options.appendfsync],
    ['repl-diskless-sync-delay', 0],
    ['repl-ping-replica-period', 1],
    ['replica-announce-ip', hostOf(sharedAddress(id, 'server'))],
    ['replica-announce-port', portOf(sharedAddress(id, 'server'))],
    ['min-replicas-to-write', options['min-replicas']],
    ['min-replicas-max-lag', 1],
    ...(id === initialMaster ? [] : [['replicaof', ...sharedAddress(initialMaster, 'server').split(':')]]),
  );
}

function formatSentinelConfig({ id, host, ports, sharedAddress }: RedisNode): string {
  return formatConfig(
    ['port', ports.sentinel],
    ...bindSettings(host),
    ['sentinel', 'announce-ip', hostOf(sharedAddress(id, 'sentinel'))],
    ['sentinel', 'announce-port', portOf(sharedAddress(id, 'sentinel'))],
  );
}

/** Makes a node's Sentinel monitor the initial master. The Sentinel saves this in its config file. */
async function monitorMaster({ id, nodes, host, ports, sharedAddress }: RedisNode): Promise<void> {
  const [initialMaster = ''] = nodes;
  const majority = Math.floor(nodes.length / 2) + 1;
  const master = sharedAddress(initialMaster, 'server').split(':');
  // Allow enough time for a busy machine. Stagger the timeouts, or the Sentinels split the vote and are slow to retry.
  const downAfterMs = 1000 + 300 * nodes.indexOf(id);
  const limits = ['down-after-milliseconds', downAfterMs, 'failover-timeout', 2000];
  for (const command of [
    ['MONITOR', MASTER_NAME, ...master, majority],
    ['SET', MASTER_NAME, ...limits],
  ])
    await sendOnce(host, ports.sentinel as number, ['SENTINEL', ...command]);
}

function formatConfig(...settings: readonly (readonly (string | number | undefined)[])[]): string {
  return settings.map((tokens) => `${tokens.join(' ')}\n`).join('');
}

/** Whether a node's Sentinel has discovered all other Sentinels and all replicas, which it needs for a failover. */
async function hasDiscoveredAll({ host, ports, nodes }: RedisNode): Promise<boolean> {
  const master = parseFieldList(await sendOnce(host, ports.sentinel as number, ['SENTINEL', 'MASTER', MASTER_NAME]));
  const others = String(nodes.length - 1);
  return master['num-other-sentinels'] === others && master['num-slaves'] === others && master.flags === 'master';
}

/** Polls until `check` succeeds. Gives up with its last error. */
async function pollUntil(what: string, check: () => Promise<boolean>): Promise<void> {
  const deadline = performance.now() + FORMATION_TIMEOUT_MS;
  for (;;) {
    const result = await check().catch((error: Error) => error);
    if (result === true) return;
    if (performance.now() > deadline) throw new Error(`gave up waiting for ${what}`, { cause: result });
    await pause(50);
  }
}

const hostOf = (address: string): string => address.slice(0, address.lastIndexOf(':'));
const portOf = (address: string): number => Number(address.slice(address.lastIndexOf(':') + 1));

export async function sendOnce(host: string, port: number, command: RedisCommand): Promise<RedisReply> {
  const connection = await openConnection({ host, port });
  try {
    return await sendCommand(connection, ...command);
  } finally {
    connection.close();
  }
}
