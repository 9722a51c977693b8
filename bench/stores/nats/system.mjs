// NATS JetStream 2.15.1 (Debian unstable). That `nats-server` must be on PATH.
// Promise (docs.nats.io, "JetStream"): for writes, "the formal consistency model of NATS JetStream is Linearizable",
// and "`sync_interval: always` will make sure servers `fsync` after every message before it is acknowledged".
// Reads may be stale. client.mjs says how it confirms them, and quotes the promises of the other operations.
// With three replicas and one server lost, "the stream keeps serving reads and writes" ("Surviving node loss").
// Settings: `sync_interval: always`, and a replica on each node.
import { setTimeout as sleep } from 'node:timers/promises';
import { jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';
import { defineSystem } from 'ordeal';
import { createClient, createStreams, STREAM } from './client.mjs';

const SETUP_MS = 45_000;
const ADMIN = { user: 'admin', pass: 'admin' };

// The manual ("Evicting a peer") has two rules for a removed server. It restarts only without JetStream, and once its
// disk is wiped, it needs a new name. So n1 is first called n1-1, and then n1-2. The map's keys are directories.
// A branch of an aged store loads this file anew, and has only servers with their first names.
const servers = new Map();
const serverOf = (directory) => servers.get(directory) ?? { incarnation: 1 };
const nameOf = ({ id, directory }) => `${id}-${serverOf(directory).incarnation}`;
const idOf = (name) => name.split('-')[0];

const open = ({ host, port }, login) =>
  connect({ servers: `${host}:${port}`, reconnect: false, ignoreClusterUpdates: true, ...login });
const monitor = async ({ host, ports }, path) => (await fetch(`http://${host}:${ports.monitor}/${path}`)).json();

async function request(node, subject, body, login) {
  const connection = await open(node, login);
  try {
    const answer = (await connection.request(`$JS.API.${subject}`, JSON.stringify(body), { timeout: 2000 })).json();
    if (answer.error) throw new Error(answer.error.description);
    return answer;
  } finally {
    await connection.close();
  }
}

/** A careful operator removes a server only while a majority of each stream's replicas is current without it. */
async function requireOtherReplicas(node, name) {
  for (const { config, cluster } of (await request(node, 'STREAM.LIST', {})).streams) {
    const followers = (cluster.replicas ?? []).filter(({ current }) => current).map((replica) => replica.name);
    const others = [cluster.leader, ...followers].filter((other) => other !== name);
    if (!cluster.leader || others.length <= config.num_replicas / 2) throw new Error('too few replicas are current');
  }
}

export default defineSystem({
  name: 'nats',
  ports: ['client', 'route', 'monitor'],
  // A register is a key of a bucket, or the last of an entity's events.
  options: { registers: ['bucket', 'events'] },
  majorityServes: true,
  failoverMs: 9000,
  // A key is part of a subject, and a line of the protocol may have 4,096 bytes (max_control_line).
  limits: { keyBytes: 3000 },
  unsupportedFaults: {
    flip: 'it does not promise to repair a damaged file',
    wipe: 'a server without its data must be removed first, as the fault membership does',
  },
  command(node) {
    const { id, nodes, host, ports, directory, sharedAddress, firstStart } = node;
    if (firstStart) servers.set(directory, { incarnation: (servers.get(directory)?.incarnation ?? 0) + 1 });
    const routes = nodes.filter((other) => other !== id).map((other) => `nats://${sharedAddress(other, 'route')}`);
    return {
      command: [
        ...['nats-server', '-c', './nats.conf', '-sd', directory, '-n', nameOf(node), '-a', host, '-p', ports.client],
        ...['-m', ports.monitor, '--cluster_name', 'ordeal', '--cluster', `nats://${host}:${ports.route}`],
        ...['--routes', routes.join(), '--cluster_advertise', sharedAddress(id, 'route')],
      ],
      environment: { JETSTREAM: String(!serverOf(directory).isRemoved) },
    };
  },
  async prepare({ nodes }) {
    const connection = await open(nodes[0]);
    const manager = await jetstreamManager(connection, { checkAPI: false, timeout: 1000 });
    // Requests fail until the servers have elected a leader, and it has heard from all of them.
    for (const deadline = Date.now() + SETUP_MS; ; await sleep(300)) {
      try {
        await createStreams(manager, nodes[0].workload, nodes.length);
        return await connection.close();
      } catch (error) {
        if (Date.now() > deadline) throw error;
      }
    }
  },
  version: async (node) => (await monitor(node, 'varz')).version,
  time: async (node) => new Date((await monitor(node, 'varz')).now),
  async status(node) {
    const streams = (await monitor(node, 'jsz?streams=true')).account_details?.flatMap(
      (one) => one.stream_detail ?? [],
    );
    const cluster = streams?.find(({ name }) => name === STREAM)?.cluster;
    if (cluster?.leader !== nameOf(node)) return { role: 'follower' };
    // A server is a member until both the stream and the group that manages the cluster have dropped it.
    const { peers } = (await monitor(node, 'raftz')).$SYS._meta_;
    const names = [...(cluster.replicas ?? []), ...Object.values(peers)].map(({ name }) => idOf(name ?? ''));
    // After a restart, a server does not know the names of peers that it has not heard from.
    if (names.some((name) => !node.nodes.includes(name))) return { role: 'leader', members: node.nodes };
    return { role: 'leader', members: node.nodes.filter((id) => id === node.id || names.includes(id)) };
  },
  admin: {
    transfer: (node, to) => request(node, `STREAM.LEADER.STEPDOWN.${STREAM}`, { placement: { preferred: nameOf(to) } }),
    async remove(node, leaving) {
      const name = nameOf(leaving);
      const server = serverOf(leaving.directory);
      await requireOtherReplicas(node, name);
      await request(node, 'SERVER.REMOVE', { peer: name }, ADMIN);
      server.isRemoved = true;
    },
    // A new server joins by itself, and gets the replicas that are missing.
    add() {},
    startsEmpty: true,
  },
  client: async (node) => createClient(await open(node), node),
});
