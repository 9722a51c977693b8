// Shows the findings (docs/findings/dqlite.md) without Ordeal, on loopback. Needs `dqlite-demo` and strace.
//   node by-hand.mjs lost-commit | stall | truncation | failed-write [control]
// With DEMO=cowsql-demo, it runs that fork instead. Only the fork has the bug of failed-write (docs/findings/cowsql.md).
// A control has the same steps, but lets the node finish with its files before it is killed, or lets its write succeed.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { withConnection } from './connection.mjs';

const DEMO = process.env.DEMO ?? 'dqlite-demo';
const HOST = '127.0.9.1';
const FIRST_PORT = 9001;
/** A leader takes a snapshot after each 1,024 entries, and keeps the 8,192 entries before it. */
const WRITES_FOR_SNAPSHOT = 9500;
const RETRY_SECONDS = 60;
const [script, control] = process.argv.slice(2);
const directory = mkdtempSync(`${tmpdir()}/dqlite-`);

/** Fails if a port is taken. They lie below the ephemeral ones, so that no connection takes one from a killed node. */
async function createNode(id, index) {
  const ports = [FIRST_PORT + 2 * index, FIRST_PORT + 2 * index + 1];
  for (const port of ports) {
    const server = createServer().listen(port, HOST);
    await once(server, 'listening');
    server.close();
  }
  const [api, address] = ports.map((port) => `${HOST}:${port}`);
  return { id, api, address, folder: `${directory}/${address}` };
}

const nodes = await Promise.all(['n1', 'n2', 'n3'].map(createNode));
const [n1, n2, n3] = nodes;
const isRunning = ({ process }) => process?.exitCode === null && process.signalCode === null;
const listSegments = ({ folder }) => readdirSync(folder).filter((name) => /^\d+-\d+$/.test(name));

function describeFiles(node) {
  const snapshots = readdirSync(node.folder).filter((name) => /^snapshot-[\d-]+$/.test(name));
  return [...listSegments(node), ...snapshots].map((name) => name.replace(/\b0+/g, '')).join(', ');
}

function start(node, wrapper = []) {
  const flags = ['--dir', directory, '--api', node.api, '--db', node.address];
  const joining = node === n1 ? [] : ['--join', n1.address];
  const [program, ...args] = [...wrapper, `${import.meta.dirname}/demo.sh`, DEMO, ...flags, ...joining];
  node.process = spawn(program, args, { stdio: ['ignore', 'ignore', 'pipe'], detached: true });
  node.errors = '';
  node.process.stderr.on('data', (text) => {
    node.errors += text;
  });
}

async function kill(node) {
  if (!isRunning(node)) return;
  process.kill(-node.process.pid, 'SIGKILL');
  await once(node.process, 'exit');
}

async function retry(action) {
  for (const deadline = Date.now() + RETRY_SECONDS * 1000; ; await sleep(200)) {
    try {
      return await action();
    } catch (error) {
      if (Date.now() > deadline) throw error;
    }
  }
}

async function request({ api }, key, options) {
  const response = await fetch(`http://${api}/${key}`, { ...options, signal: AbortSignal.timeout(2000) });
  if (!response.ok) throw new Error(await response.text());
  return (await response.text()).trim();
}

const put = (node, key, body) => request(node, key, { method: 'PUT', body });

/** The demo exits if the database is locked when it starts, as it often is if two start together. */
const serve = (...group) =>
  retry(async () => {
    for (const node of group) if (!isRunning(node)) start(node);
    for (const node of group) await put(node, 'probe', String(Date.now()));
  });

async function formCluster() {
  for (const node of nodes) await serve(node);
  await retry(async () => {
    const members = await withConnection(n1.address, (connection) => connection.listMembers());
    if (members.filter(({ isVoter }) => isVoter).length < nodes.length) throw new Error('a node is no voter');
  });
  await put(n1, 'x', 'old');
  await sleep(1000);
}

/** A start closes the open segments, so that their final names are known. */
async function stopWithClosedSegments(node) {
  await kill(node);
  start(node);
  await retry(() => withConnection(node.address, (connection) => connection.findLeader()));
  await kill(node);
}

/** Starts the node, and kills it just before it removes one of the closed segments that `names` lists. */
async function killAtRemoval(node, names) {
  const paths = names.flatMap((name) => ['-P', `${node.folder}/${name}`]);
  const calls = ['-e', 'trace=unlink,unlinkat', '-e', 'signal=none', '-e', 'inject=unlink,unlinkat:signal=KILL'];
  const tracer = ['strace', '-f', '-qq', ...paths, ...calls];
  if (control) {
    await serve(node);
    await retry(() => {
      if (listSegments(node).some((name) => names.includes(name))) throw new Error('the segment is still there');
    });
    await sleep(2000);
    await kill(node);
  } else {
    start(node, tracer);
    await retry(() => {
      if (node.errors.includes('unlink') && !isRunning(node)) return;
      if (!isRunning(node)) start(node, tracer);
      throw new Error(`${node.id} removes no segment`);
    });
  }
  console.log(`${node.id} is killed ${control ? 'after' : 'just before'} it removes a segment: ${describeFiles(node)}`);
}

/** Kills n3 while it installs a snapshot, and restarts it. Then kills n2, so that the quorum needs n3. */
async function killDuringInstall() {
  await stopWithClosedSegments(n3);
  await withConnection(n1.address, async ({ openDatabase, execute }) => {
    await openDatabase('demo');
    for (let count = 0; count < WRITES_FOR_SNAPSHOT; count++)
      await execute(`INSERT OR REPLACE INTO model VALUES ('filler', ${count})`);
  });
  // For a moment, the leader still has old messages for n3, which hold the entries that it lacks.
  await sleep(5000);
  await killAtRemoval(n3, listSegments(n3));
  // Let the leader notice that n3 is down.
  await sleep(2000);
  await serve(n3);
  await kill(n2);
  console.log('n3 restarts, and n2 is killed');
}

const scripts = {
  async 'failed-write'() {
    await kill(n3);
    // A write beyond the limit would otherwise end the process with this signal.
    start(n3, ['env', '--ignore-signal=XFSZ']);
    await serve(n3);
    const pids = String(execFileSync('pgrep', ['-g', n3.process.pid])).match(/\d+/g);
    if (!control) for (const pid of pids) execFileSync('prlimit', ['--pid', pid, '--fsize=1']);
    await put(n1, 'x', 'new');
    console.log(`n1 commits x = new, and the follower n3 ${control ? 'writes' : 'fails to write'} it`);
    await sleep(15_000);
    console.log(isRunning(n3) ? 'n3 runs' : `n3 has ended with ${n3.process.signalCode ?? n3.process.exitCode}`);
  },

  async truncation() {
    await Promise.all([n2, n3].map(kill));
    await put(n1, 'x', 'uncommitted').catch(() => {});
    await stopWithClosedSegments(n1);
    console.log(`n1 has an entry that no other node has: ${describeFiles(n1)}`);
    await serve(n2, n3);
    await killAtRemoval(n1, listSegments(n1).slice(-1));
    for (let starts = 0; starts < 2; starts++) {
      start(n1);
      await sleep(3000);
      console.log(isRunning(n1) ? 'n1 starts' : `n1 does not start: ${n1.errors.split('\n')[0]}`);
      await kill(n1);
    }
  },

  async stall() {
    await killDuringInstall();
    const outcome = await serve(n1).then(
      () => 'commit',
      ({ message }) => `commit nothing for ${RETRY_SECONDS} s: ${message.trim()}`,
    );
    console.log(`n1 and n3 ${outcome}`);
    const leader = await withConnection(n3.address, (connection) => connection.findLeader());
    console.log(`n3 runs, and follows ${nodes.find(({ address }) => address === leader)?.id ?? 'nobody'}`);
  },

  async 'lost-commit'() {
    await killDuringInstall();
    // An election ends the stall.
    await kill(n1);
    await serve(n1);
    await retry(() => put(n1, 'x', 'new'));
    console.log('n1 restarts; n1 and n3 commit x = new');
    await Promise.all([n1, n3].map(kill));
    for (const node of [n2, n3]) start(node);
    // Either shows that their leader has committed an entry. No restart follows, because n3 would forget again.
    await retry(() => [n2, n3].some(({ errors }) => errors.includes('is locked')) || request(n2, 'x'));
    console.log(`n1 and n3 are killed; n2 and n3 start and elect a leader. n3 has ${describeFiles(n3)}`);
    await kill(n3);
    await serve(n1, n2);
    for (const node of [n1, n2]) console.log(`${node.id} reads x = ${await retry(() => request(node, 'x'))}`);
  },
};

try {
  if (!Object.hasOwn(scripts, script)) throw new Error(`name a script: ${Object.keys(scripts).join(', ')}`);
  await formCluster();
  await scripts[script]();
} catch (error) {
  for (const { id, errors } of nodes) if (errors) console.error(`${id}: ${errors}`);
  throw error;
} finally {
  await Promise.all(nodes.map(kill));
  rmSync(directory, { recursive: true });
}
