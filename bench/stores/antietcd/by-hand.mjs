// Shows the findings (docs/findings/antietcd.md) without Ordeal, on loopback. After `npm install`:
//   node by-hand.mjs SCRIPT
// The scripts are power-cut, half-transaction, stale-read, crash, compare, dirty-range, dirty-key, dirty-watch,
// refused-transaction, missed-delete, forgotten-term and candidate-write.
// power-cut needs root and loop devices: it gives each node an ext4 image.
import { execFileSync, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, watch as watchFolder } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import WebSocket from 'ws';

const HOST = '127.0.0.1';
const directory = mkdtempSync(`${tmpdir()}/antietcd-`);
const nodes = ['n1', 'n2', 'n3'].map((id) => ({ id, members: [], links: [], isCutOff: false, delayMs: 0 }));
const script = process.argv[2];

function runForEachNode(command) {
  for (const { id } of nodes) execFileSync('sh', ['-ec', command, id], { cwd: directory });
}

async function listen(server) {
  await once(server.listen(0, HOST), 'listening');
  return server.address().port;
}

/** A relay for the connections that `from` opens to `to`. It passes nothing on while either is cut off. */
const createLink = (from, to) =>
  createServer((caller) => {
    const forward = (source, sink) =>
      source
        .on(
          'data',
          (data) => from.isCutOff || to.isCutOff || setTimeout(() => sink.write(data), from.delayMs + to.delayMs),
        )
        .on('error', () => {})
        .on('close', () => from.isCutOff || to.isCutOff || sink.destroy());
    const callee = connect(to.port, HOST);
    for (const node of [from, to]) node.links.push(caller, callee);
    forward(caller, callee);
    forward(callee, caller);
  });

function start(node) {
  const args = [
    ...[`${import.meta.dirname}/node_modules/antietcd/antietcd-app.js`, '--ip', HOST, '--port', node.port],
    ...['--data', `${directory}/${node.id}/data.gz`, '--stale_read', 0],
    ...['--node_id', node.id, '--cluster_key', 'key', '--cluster', node.members.join()],
  ];
  node.process = spawn(process.execPath, args, { stdio: ['ignore', 'ignore', 'pipe'] });
  node.errors = '';
  node.process.stderr.on('data', (text) => {
    node.errors += text;
  });
}

async function kill(node) {
  if (node.process.kill('SIGKILL')) await once(node.process, 'exit');
}

async function post({ port }, path, request, timeoutMs = 1000) {
  const response = await fetch(`http://${HOST}:${port}/v3/${path}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(request),
    signal: AbortSignal.timeout(timeoutMs),
  });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

async function retry(action) {
  for (const deadline = Date.now() + 40_000; ; await sleep(100)) {
    try {
      return await action();
    } catch (error) {
      if (Date.now() > deadline) throw error;
    }
  }
}

const key = btoa('x');

async function put(node, value) {
  await retry(() => post(node, 'kv/put', { key, value: btoa(value) }));
  console.log(`${node.id} acknowledges x = ${value}`);
}

async function get(node) {
  const { kvs } = await post(node, 'kv/range', { key });
  console.log(`${node.id} reads x = ${kvs.length === 0 ? 'nothing' : atob(kvs[0].value)}`);
}

/** Starts all nodes, puts x = old, and runs the script. */
async function runScript() {
  nodes.forEach(start);
  // Each new connection starts an election, so wait until all are open.
  await sleep(5000);
  await put(nodes[0], 'old');
  const status = await post(nodes[0], 'maintenance/status', {});
  const leader = nodes.find(({ id }) => id === status.leader);
  const followers = nodes.filter((node) => node !== leader);
  await scripts[script](leader, followers);
}

let triesLeft = 5;

/** Some scripts depend on timing. They get a few tries, each with a new cluster. */
async function startOver(reason) {
  console.log(reason);
  if (--triesLeft === 0) return;
  console.log('the script starts over');
  await Promise.all(nodes.map(kill));
  for (const node of nodes) Object.assign(node, { isCutOff: false, delayMs: 0 });
  runForEachNode('rm -f $0/*');
  await runScript();
}

/** Prints each event of a watch on x. */
async function watch(node, start_revision) {
  const socket = new WebSocket(`ws://${HOST}:${node.port}`).on('error', () => {});
  await once(socket, 'open');
  socket.on('message', (message) => {
    const { created, canceled, events = [] } = JSON.parse(message).result;
    const changes = events.map(({ type, kv }) => `${type} ${atob(kv.key)} ${atob(kv.value ?? '')}`.trim());
    const prefix = created ? 'starts with' : canceled ? 'is refused with' : 'gets';
    console.log(`a watch on ${node.id} ${prefix} ${changes.join(', ') || 'no event'}`);
  });
  socket.send(JSON.stringify({ create_request: { key, start_revision } }));
  await once(socket, 'message');
}

/** Calls `observe` while a transaction waits on a leader that is cut off. The other nodes never get it. */
async function observeAbortedPuts(leader, follower, names, observe) {
  leader.isCutOff = true;
  console.log(`the leader ${leader.id} is cut off, and gets one transaction that sets ${names.join(', ')} to new`);
  const success = names.map((name) => ({ request_put: { key: btoa(name), value: btoa('new') } }));
  const answered = post(leader, 'kv/txn', { success }).catch(() => console.log('it is not acknowledged'));
  await sleep(200);
  await Promise.all([observe(), answered]);
  await Promise.all([leader, follower].map(kill));
  console.log(`${leader.id} is killed, and ${follower.id} restarts`);
  start(follower);
}

/** Reads a key, or a directory if the name ends with a slash. */
async function read(node, name) {
  const range_end = name.endsWith('/') ? btoa(`${name.slice(0, -1)}0`) : undefined;
  const { kvs } = await post(node, 'kv/range', { key: btoa(name), range_end });
  const pairs = kvs.map((pair) => `${atob(pair.key)} = ${atob(pair.value)}`);
  console.log(`${node.id} reads ${name} and finds ${pairs.join(', ') || 'nothing'}`);
}

const tryReads = (node, names) =>
  Promise.all(names.map((name) => read(node, name).catch(() => console.log(`a read of ${name} gets no value`))));

const scripts = {
  async 'candidate-write'(leader, [follower]) {
    // With this value, a node needs some milliseconds to store its state.
    await retry(() => post(leader, 'kv/put', { key: btoa('y'), value: btoa(randomBytes(500_000).toString('hex')) }));
    await kill(follower);
    await retry(() => post(leader, 'kv/range', { key }));
    console.log(`${follower.id} restarts behind a slow link, and gets a put of x = new`);
    follower.delayMs = 200;
    start(follower);
    const answered = retry(() => post(follower, 'kv/put', { key, value: btoa('new') }, 30_000));
    const folder = watchFolder(`${directory}/${follower.id}`);
    await once(folder, 'change');
    follower.process.kill('SIGSTOP');
    folder.close();
    follower.isCutOff = true;
    console.log(`${follower.id} is cut off and paused for 12 s, while it stores the leader's state`);
    await sleep(12_000);
    follower.process.kill('SIGCONT');
    if (!(await Promise.race([answered.catch(() => false), sleep(3000)])))
      return startOver('the put is not acknowledged');
    const { raftState } = await post(follower, 'maintenance/status', {});
    console.log(`${follower.id}, a ${raftState} that is cut off, acknowledges x = new`);
    await retry(() => get(leader));
    console.log(`${follower.id} rejoins`);
    Object.assign(follower, { isCutOff: false, delayMs: 0 });
    for (const socket of follower.links) socket.destroy();
    await sleep(3000);
    for (const node of nodes) await retry(() => get(node));
  },
  async 'forgotten-term'(leader, [forgetful, other]) {
    async function logTerm(node) {
      await retry(() => post(node, 'kv/range', { key }));
      console.log(`${node.id} serves in term ${(await post(node, 'maintenance/status', {})).raftTerm}`);
    }
    // Each request whose replication times out raises the leader's term by one.
    other.isCutOff = true;
    const grants = Array.from({ length: 20 }, () => post(leader, 'lease/grant', { TTL: 60 }).catch(() => {}));
    await sleep(500);
    await Promise.all([...grants, kill(forgetful), kill(other)]);
    await sleep(1000);
    console.log(`${other.id} is down, and ${forgetful.id} restarts`);
    start(forgetful);
    await logTerm(forgetful);
    await kill(forgetful);
    leader.isCutOff = true;
    other.isCutOff = false;
    console.log(`${leader.id} is cut off, and the others restart`);
    [forgetful, other].forEach(start);
    await logTerm(forgetful);
    await put(forgetful, 'new');
    await kill(other);
    console.log(`${other.id} is killed, and ${leader.id} rejoins`);
    leader.isCutOff = false;
    for (const socket of leader.links) socket.destroy();
    await sleep(3000);
    await retry(() => get(forgetful));
  },
  async 'dirty-range'(leader, [follower]) {
    await observeAbortedPuts(leader, follower, ['d/x'], () => tryReads(leader, ['d/', 'd/x']));
    await retry(() => read(follower, 'd/'));
  },
  async 'dirty-key'(leader, [follower]) {
    await observeAbortedPuts(leader, follower, ['a', 'b', 'c'], () => tryReads(leader, ['a', 'b', 'c']));
    await retry(() => read(follower, 'a'));
  },
  async 'dirty-watch'(leader, [follower]) {
    await watch(leader);
    await observeAbortedPuts(leader, follower, ['x'], () => tryReads(leader, ['x']));
    await retry(() => get(follower));
  },
  async 'refused-transaction'(leader, [follower]) {
    for (const [value, TTL] of [
      ['valid', 60],
      ['expired', 1],
    ]) {
      const { ID: lease } = await post(leader, 'lease/grant', { TTL });
      await sleep(2000);
      console.log(`one transaction: put x = ${value}, and put y with a lease that is ${value}`);
      const puts = [{ key }, { key: btoa('y'), lease }];
      const success = puts.map((put) => ({ request_put: { ...put, value: btoa(value) } }));
      await post(leader, 'kv/txn', { success }).catch(({ message }) => console.log(`it is refused: ${message.trim()}`));
      await get(leader);
      await get(follower);
    }
    await put(leader, 'expired');
    await get(follower);
  },
  async 'missed-delete'(leader, [follower]) {
    const { header } = await post(leader, 'kv/deleterange', { key });
    console.log(`x is deleted at revision ${header.revision}`);
    await watch(follower, header.revision);
    console.log(`${follower.id} restarts`);
    await kill(follower);
    start(follower);
    await sleep(5000);
    await retry(() => get(follower));
    await watch(follower, header.revision);
  },
  async 'power-cut'(leader) {
    runForEachNode('sync -f $0');
    await put(leader, 'new');
    await Promise.all(nodes.map(kill));
    // A copy of a mounted image holds only what ext4 has sent to the device.
    runForEachNode('cp $0.img $0.cut');
    runForEachNode('umount $0; mount -o loop $0.cut $0');
    console.log('all nodes lose power, and restart');
    nodes.forEach(start);
    await sleep(5000);
    await retry(() => get(leader));
  },
  async crash() {
    const [restarted, , distant] = nodes;
    distant.delayMs = 100;
    console.log(`messages to and from ${distant.id} take ${distant.delayMs} ms`);
    const findCrashed = () => nodes.find((node) => node.process.exitCode !== null);
    // The crash is a race, which most restarts miss.
    const deadline = Date.now() + 240_000;
    const goesOn = () => Date.now() < deadline && !findCrashed();
    const writers = [...nodes, ...nodes].map(async (node) => {
      while (goesOn()) await post(node, 'kv/put', { key, value: btoa(Math.random()) }).catch(() => sleep(5));
    });
    while (goesOn()) {
      console.log(`${restarted.id} restarts`);
      await kill(restarted);
      start(restarted);
      await sleep(500 + Math.random() * 600);
    }
    await Promise.all(writers);
    const crashed = findCrashed();
    console.log(crashed ? `${crashed.id} has exited:\n${crashed.errors.slice(-1500)}` : 'no node has exited');
  },
  async 'stale-read'(leader, [follower]) {
    leader.isCutOff = true;
    console.log(`the leader ${leader.id} is cut off, and ${follower.id} restarts`);
    await kill(follower);
    start(follower);
    await put(follower, 'new');
    await get(leader).catch(() => startOver(`${leader.id} has noticed the partition first`));
  },
  async 'half-transaction'(leader) {
    leader.isCutOff = true;
    console.log(`the leader ${leader.id} is cut off, and gets one transaction: delete x, put y = moved`);
    const success = [{ request_delete_range: { key } }, { request_put: { key: btoa('y'), value: btoa('moved') } }];
    await post(leader, 'kv/txn', { success }).catch(() => console.log('its outcome is unknown'));
    await Promise.all(nodes.map(kill));
    leader.isCutOff = false;
    console.log(`all nodes are killed; ${leader.id} and one other restart`);
    [leader, nodes.find((node) => node !== leader)].forEach(start);
    await sleep(5000);
    const reads = ['x', 'y'].map((name) => ({ request_range: { key: btoa(name) } }));
    const { responses } = await retry(() => post(leader, 'kv/txn', { success: reads }));
    const kvs = responses.flatMap((response) => response.response_range.kvs);
    console.log(`${leader.id} reads ${kvs.map((pair) => `${atob(pair.key)} = ${atob(pair.value)}`).join(', ')}`);
    if (kvs.length < 2) await startOver('the two states were not merged');
  },
  async compare(leader) {
    for (const value of [btoa('old'), 'old']) {
      const { succeeded } = await post(leader, 'kv/txn', { compare: [{ key, target: 'VALUE', value }] });
      console.log(`comparison with "${value}": ${succeeded}`);
    }
  },
};

const placeholders = nodes.map(() => createServer());
for (const [index, node] of nodes.entries()) node.port = await listen(placeholders[index]);
for (const from of nodes) {
  for (const to of nodes) from.members.push(`${to.id}=http://${HOST}:${await listen(createLink(from, to))}`);
}
for (const placeholder of placeholders) placeholder.close();
runForEachNode('mkdir $0');
if (script === 'power-cut') runForEachNode('mkfs.ext4 -q -b 4096 $0.img 16M; mount -o loop $0.img $0');
try {
  await runScript();
} finally {
  await Promise.all(nodes.map(kill));
  if (script === 'power-cut') runForEachNode('umount $0');
  rmSync(directory, { recursive: true });
}
process.exit();
