// Shows the findings (docs/findings/nats.md) without Ordeal, on loopback. It needs `npm install`, and nats-server:
//   node by-hand.mjs refused-write | wildcard | slow-repair | partial-catch-up
// All but wildcard have a control, such as refused-write-control.
// refused-write needs strace, with which it delays the syncs of one server.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { jetstreamManager } from '@nats-io/jetstream';
import { Kvm } from '@nats-io/kv';
import { connect } from '@nats-io/transport-node';

const HOST = '127.0.0.1';
const directory = mkdtempSync(`${tmpdir()}/nats-`);
const nodes = ['n1', 'n2', 'n3'].map((id) => ({ id }));
const connections = [];
const tracers = [];

async function assignPorts() {
  const listeners = [];
  for (const node of nodes)
    for (const name of ['port', 'routePort']) {
      const listener = createServer().listen(0, HOST);
      await once(listener, 'listening');
      node[name] = listener.address().port;
      listeners.push(listener);
    }
  for (const listener of listeners) await once(listener.close(), 'close');
}

function start(node) {
  const routeOf = ({ routePort }) => `nats://${HOST}:${routePort}`;
  const args = [
    ...['-c', 'nats.conf', '-sd', node.id, '-n', node.id, '-a', HOST, '-p', node.port],
    ...['--cluster_name', 'test', '--cluster', routeOf(node), '--routes', nodes.map(routeOf).join()],
  ];
  node.process = spawn('nats-server', args, { cwd: directory, stdio: 'ignore' });
}

async function kill(node) {
  if (node.process?.kill('SIGKILL')) await once(node.process, 'exit');
}

async function retry(action) {
  for (const deadline = Date.now() + 60_000; ; await sleep(300)) {
    try {
      return await action();
    } catch (error) {
      if (Date.now() > deadline) throw error;
    }
  }
}

async function open(node) {
  const connection = await retry(() => connect({ servers: `${HOST}:${node.port}`, ignoreClusterUpdates: true }));
  connections.push(connection);
  return jetstreamManager(connection, { checkAPI: false, timeout: 2000 });
}

/** Returns a function that ends the stall. */
async function stallDisk(node) {
  const args = ['-f', '-o', '/dev/null', '-e', 'trace=fsync', '-e', 'inject=fsync:delay_enter=90s'];
  const tracer = spawn('strace', [...args, '-p', node.process.pid], { stdio: ['ignore', 'ignore', 'pipe'] });
  await once(tracer.stderr, 'data');
  tracers.push(tracer);
  await sleep(500);
  console.log(`the disk of the leader, ${node.id}, stalls`);
  return () => tracer.kill('SIGKILL');
}

const describe = (write) =>
  write.then(
    () => 'acknowledged',
    (error) => (error.code ? `refused with ${error.code}, "${error.message}"` : error.message),
  );

/**
 * Returns whether B was refused. The control kills the old leader before the conditional writes, so that only the new
 * one answers them.
 */
async function showRefusedWrite(first, name, isControl) {
  await retry(() => new Kvm(first.jetstream()).create(name, { replicas: 3 }));
  const findLeader = async (manager) => (await manager.streams.info(`KV_${name}`)).cluster.leader;
  const leaderId = await retry(() => findLeader(first));
  const leader = nodes.find(({ id }) => id === leaderId);
  const manager = await open(nodes.find((node) => node !== leader));
  const stream = manager.jetstream();
  const bucket = await new Kvm(stream).open(name);
  await retry(() => bucket.put('x', 'old'));

  const endStall = await stallDisk(leader);
  console.log(`create lock = A: ${await describe(bucket.create('lock', 'A'))}`);
  const lastSequence = await retry(() => bucket.put('x', 'new'));
  console.log('a new leader acknowledges x = new');
  if (isControl) {
    leader.process.kill('SIGKILL');
    endStall();
    console.log(`${leader.id} is killed`);
    await sleep(1000);
  }
  const append = stream.publish(`$KV.${name}.y`, 'appended', { expect: { lastSequence } });
  console.log(`put y = appended, if the stream ends at ${lastSequence}: ${await describe(append)}`);
  const answer = await describe(bucket.create('lock', 'B'));
  console.log(`create lock = B: ${answer}`);

  endStall();
  await sleep(3000);
  for (const key of ['y', 'lock']) console.log(`get ${key}: ${(await retry(() => bucket.get(key)))?.string()}`);
  return answer.startsWith('refused');
}

/** Two publishes to one subject each demand that the order has no event yet. At most one may succeed. */
async function showWildcard(manager) {
  const ORDERS = 20;
  const stream = manager.jetstream();
  for (const [name, replicas, second] of [
    ['wildcard', 3, '*'],
    ['literal', 3, 'created'],
    ['single', 1, '*'],
  ]) {
    await retry(() => manager.streams.add({ name, subjects: [`${name}.>`], num_replicas: replicas }));
    let twice = 0;
    for (let order = 0; order < ORDERS; order++) {
      const create = (last) =>
        stream.publish(`${name}.${order}.created`, '', {
          expect: { lastSubjectSequence: 0, lastSubjectSequenceSubject: `${name}.${order}.${last}` },
        });
      const answers = await Promise.allSettled([create('created'), create(second)]);
      if (answers.every(({ status }) => status === 'fulfilled')) twice++;
    }
    const { messages } = (await manager.streams.info(name)).state;
    console.log(`replicas: ${replicas}, second condition on ORDER.${second}`);
    console.log(`  ${twice} of ${ORDERS} orders were created twice; the stream has ${messages} messages`);
  }
}

const publish = (manager, timeout) => manager.jetstream().publish('log', '', { timeout });

async function findLogLeader(manager) {
  const { leader } = (await manager.streams.info('log')).cluster;
  return nodes.find(({ id }) => id === leader) ?? Promise.reject(new Error('no leader'));
}

async function createLog(manager) {
  await retry(() => manager.streams.add({ name: 'log', subjects: ['log'], num_replicas: 3 }));
  return retry(() => findLogLeader(manager));
}

async function measureStall(manager, limitMs) {
  const startedAt = Date.now();
  while ((await describe(publish(manager, 1000))) !== 'acknowledged' && Date.now() - startedAt < limitMs)
    await sleep(500);
  return `no publish succeeds for ${Math.round((Date.now() - startedAt) / 1000)} s`;
}

/** A former leader returns with uncommitted entries, and the majority then needs it. The control has no such entries. */
async function showSlowRepair(first, uncommitted) {
  const former = await createLog(first);
  const others = nodes.filter((node) => node !== former);
  const alone = await open(former);
  await retry(() => publish(alone, 1000));

  await Promise.all(others.map(kill));
  for (let count = 0; count < uncommitted; count++) await describe(publish(alone, 50));
  await kill(former);
  console.log(`${former.id} is killed, after ${uncommitted} publishes without a quorum`);

  others.forEach(start);
  const survivor = await open(others[0]);
  for (let count = 0; count < 100; count++) await retry(() => publish(survivor, 1000));
  const leader = await retry(() => findLogLeader(survivor));
  console.log(`${leader.id} leads, and has acknowledged 100 publishes`);

  const manager = await open(leader);
  start(former);
  await open(former);
  const follower = others.find((node) => node !== leader);
  await kill(follower);
  console.log(`${former.id} is back, and ${follower.id} is killed`);
  console.log(`two of three servers run, and ${await measureStall(manager, 200_000)}`);
}

/**
 * A follower confirms new entries while it still fetches old messages. The control lets it finish before the kills.
 * Returns whether the stream stalled until the leader was back.
 */
async function showPartialCatchUp(first, isControl) {
  const LIMIT_MS = 60_000;
  const leader = await createLog(first);
  const [behind, third] = nodes.filter((node) => node !== leader);
  const manager = await open(leader);
  await kill(behind);
  // More entries than the leader keeps in its Raft log. It compacts that log only every so often, hence the pauses.
  for (let batch = 0; batch < 100; batch++) {
    await Promise.all(
      Array.from({ length: 200 }, () => manager.jetstream().publish('log', Buffer.alloc(2000), { timeout: 20_000 })),
    );
    await sleep(300);
  }
  await sleep(3000);
  await kill(third);
  start(behind);
  const { seq } = await retry(() => publish(manager, 200));
  console.log(`${third.id} is killed; ${leader.id} and ${behind.id} acknowledge message ${seq}`);
  if (isControl) await sleep(30_000);
  await Promise.all([kill(leader), kill(behind)]);
  start(behind);
  start(third);
  const survivor = await open(third);
  const startedAt = Date.now();
  console.log(`${behind.id} and ${third.id} run, and ${await measureStall(survivor, LIMIT_MS)}`);
  const hasStalled = Date.now() - startedAt >= LIMIT_MS;
  start(leader);
  console.log(`${leader.id} is back, and ${await measureStall(survivor, LIMIT_MS)}`);
  return hasStalled;
}

const scripts = {
  // The old leader does not always answer first.
  async 'refused-write'(manager) {
    for (const name of ['a', 'b', 'c', 'd', 'e']) {
      console.log(`bucket ${name}`);
      if (await showRefusedWrite(manager, name, false)) return;
    }
  },
  'refused-write-control': (manager) => showRefusedWrite(manager, 'a', true),
  wildcard: showWildcard,
  'slow-repair': (manager) => showSlowRepair(manager, 30),
  'slow-repair-control': (manager) => showSlowRepair(manager, 0),
  // The follower may have all the messages before the kills.
  async 'partial-catch-up'() {
    for (let attempt = 1; attempt <= 3; attempt++) {
      console.log(`attempt ${attempt}`);
      if (await showPartialCatchUp(await open(nodes[0]), false)) return;
    }
  },
  'partial-catch-up-control': (manager) => showPartialCatchUp(manager, true),
};
try {
  writeFileSync(`${directory}/nats.conf`, 'jetstream { sync_interval: always }\n');
  await assignPorts();
  nodes.forEach(start);
  await scripts[process.argv[2]](await open(nodes[0]));
} finally {
  for (const tracer of tracers) tracer.kill('SIGKILL');
  for (const connection of connections) await connection.close();
  await Promise.all(nodes.map(kill));
  rmSync(directory, { recursive: true });
}
