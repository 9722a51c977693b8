// NATS JetStream: a replicated stream (--workload log) and a key-value bucket (--workload register).
//   apt-get install nats-server
//   npm install --save-dev @nats-io/transport-node @nats-io/jetstream @nats-io/kv
//   npx ordeal run --system ./nats.mjs --workload log --faults power
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import { Kvm } from '@nats-io/kv';
import { connect } from '@nats-io/transport-node';
import { defineSystem } from 'ordeal';

const POLLED_MAX = 10;
const SETUP_MS = 45_000;

const open = ({ host, port }) => connect({ servers: `${host}:${port}`, reconnect: false, ignoreClusterUpdates: true });
const monitor = ({ host, ports }, path) => fetch(`http://${host}:${ports.monitor}/${path}`);

export default defineSystem({
  name: 'nats',
  ports: ['client', 'route', 'monitor'],
  options: {
    // Who answers a read of the bucket: any replica, the leader, or the leader after a write has proved that it still leads.
    reads: ['direct', 'leader', 'after-write'],
    // "always" needs NATS 2.10.
    sync: ['default', 'always'],
  },
  unsupportedFaults: { clock: 'the shift does not reach Go programs' },
  failoverMs: 9000,
  // A key is part of a subject, and a line of the protocol may have 4,096 bytes (max_control_line).
  limits: { keyBytes: 3000 },

  command({ id, nodes, host, ports, directory, sharedAddress, firstStart, options }) {
    const settings = options.sync === 'always' ? 'sync_interval: always' : '';
    if (firstStart) writeFileSync(`${directory}/nats.conf`, `jetstream { ${settings} }\n`);
    const routes = nodes.filter((other) => other !== id).map((other) => `nats://${sharedAddress(other, 'route')}`);
    const cluster = [
      ...['--cluster_name', 'ordeal', '--cluster', `nats://${host}:${ports.route}`, '--routes', routes.join()],
      // Servers pass this address on to each other, so it has to be one that Ordeal can cut.
      ...['--cluster_advertise', sharedAddress(id, 'route')],
    ];
    return {
      command: [
        ...['nats-server', '-c', 'nats.conf', '-sd', directory, '-n', id],
        ...['-a', host, '-p', ports.client, '-m', ports.monitor, ...(routes.length > 0 ? cluster : [])],
      ],
      environment: { PATH: `${process.env.PATH}:/usr/sbin` },
    };
  },
  async prepare({ nodes }) {
    // Requests fail until the servers have elected a leader, and it has heard from all of them.
    const deadline = Date.now() + SETUP_MS;
    for (;;) {
      try {
        return await createStreams(nodes);
      } catch (error) {
        if (Date.now() > deadline) throw error;
        await sleep(300);
      }
    }
  },
  version: async (node) => `NATS ${(await (await monitor(node, 'varz')).json()).version}`,
  async status(node) {
    const { account_details } = await (await monitor(node, 'jsz?streams=true')).json();
    // Each stream has its own leader, and a workload uses only one stream.
    const [used] = account_details[0].stream_detail.sort(
      (a, b) => b.state.last_seq - a.state.last_seq || b.name.localeCompare(a.name),
    );
    return { role: used.cluster?.leader === node.id ? 'leader' : 'follower' };
  },

  async client(node) {
    const { reads } = node.options;
    const connection = await open(node);
    const bucket = await new Kvm(connection).open('kv', { allow_direct: reads === 'direct' });
    const { streams } = await jetstreamManager(connection, { checkAPI: false });
    return {
      async read(key) {
        if (reads === 'after-write') await bucket.put('barrier', '');
        return (await bucket.get(key))?.json() ?? null;
      },
      write: (key, value) => bucket.put(key, JSON.stringify(value)),
      append: async (key, message) => (await jetstream(connection).publish(`log.${key}`, JSON.stringify(message))).seq,
      async poll(key, offset) {
        const messages = [];
        for (let seq = Math.max(1, offset); messages.length < POLLED_MAX;) {
          const message = await streams.getMessage('log', { seq, next_by_subj: `log.${key}` });
          if (message === null) break;
          messages.push([message.seq, message.json()]);
          seq = message.seq + 1;
        }
        return messages;
      },
      close: () => connection.close(),
    };
  },
});

async function createStreams(nodes) {
  const connection = await open(nodes[0]);
  try {
    const manager = await jetstreamManager(connection, { timeout: 1000 });
    await manager.streams.add({ name: 'log', subjects: ['log.>'], num_replicas: nodes.length });
    await new Kvm(manager.jetstream()).create('kv', { replicas: nodes.length });
  } finally {
    await connection.close();
  }
}
