// Shows ZooKeeper's bugs without Ordeal: `node by-hand.mjs SCRIPT`, where SCRIPT is a key of SCRIPTS below.
// It runs three servers with the sample settings on the loopback address, and talks to them through ZooKeeper's shell.
// strace kills a server at one system call. Each script runs twice, the second time as a control.
// The scripts with a power cut need root, because s1 runs on an ext4 image.
import { execSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, openSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { JAVA } from './jars.mjs';

const HOST = '127.0.0.1';
const IDS = [1, 2, 3];
const [CLIENT_PORT, QUORUM_PORT, ELECTION_PORT] = [21810, 21820, 21830];
const WAIT_MS = 90_000;
const SERVER = [...JAVA, 'org.apache.zookeeper.server.quorum.QuorumPeerMain', 'zoo.cfg'];
// The last word of JAVA is the class path. The shell needs one more jar from the same folder.
const SHELL_PATH = `${join(dirname(JAVA.at(-1).split(delimiter)[0]), 'commons-cli.jar')}${delimiter}${JAVA.at(-1)}`;
const SHELL = [...JAVA.with(-1, SHELL_PATH), '-Dzookeeper.sasl.client=false', 'org.apache.zookeeper.ZooKeeperMain'];

const servers = new Map();
let root;

const pathOf = (id, ...names) => join(root, `s${id}`, ...names);
const readOutput = (id) => readFileSync(join(root, `s${id}.log`), 'utf8');
const runInRoot = (command) => execSync(command, { cwd: root });
const isRunning = (id) => servers.get(id).exitCode === null && servers.get(id).signalCode === null;

function configure(id) {
  const members = IDS.map((peer) => `server.${peer}=${HOST}:${QUORUM_PORT + peer}:${ELECTION_PORT + peer}`);
  const sample = ['tickTime=2000', 'initLimit=10', 'syncLimit=5', 'admin.enableServer=false'];
  const own = [`dataDir=${pathOf(id)}`, `clientPortAddress=${HOST}`, `clientPort=${CLIENT_PORT + id}`];
  writeFileSync(pathOf(id, 'zoo.cfg'), [...sample, ...own, ...members].join('\n'));
  writeFileSync(pathOf(id, 'myid'), String(id));
}

function start(id, wrapper = []) {
  const [program, ...args] = [...wrapper, ...SERVER];
  const output = openSync(join(root, `s${id}.log`), 'w');
  servers.set(id, spawn(program, args, { cwd: pathOf(id), stdio: ['ignore', output, output], detached: true }));
}

async function kill(...ids) {
  for (const id of ids.filter(isRunning)) {
    process.kill(-servers.get(id).pid, 'SIGKILL');
    await once(servers.get(id), 'exit');
  }
}

async function waitUntil(what, condition) {
  for (const deadline = Date.now() + WAIT_MS; !(await condition()); await sleep(200))
    if (Date.now() > deadline) throw new Error(`timed out waiting until ${what}`);
}

/** Starts a server that gets SIGKILL just before one of its calls on this file. Returns a wait for that. */
function startDoomed(id, call, file, count = 1) {
  const injection = `inject=${call}:signal=KILL:when=${count}`;
  const filter = ['-P', pathOf(id, 'version-2', file), '-e', `trace=${call}`, '-e', injection];
  start(id, ['strace', '-f', '-o', '/dev/null', ...filter]);
  return async () => {
    await waitUntil(`s${id} is killed`, () => !isRunning(id));
    console.log(`s${id} is killed before ${call} number ${count} of ${file}`);
  };
}

const runUntil = (id, call, file) => startDoomed(id, call, file)();

async function findRole(id) {
  const socket = connect({ host: HOST, port: CLIENT_PORT + id });
  socket.write('srvr');
  return /Mode: (\w+)/.exec(await text(socket).catch(() => ''))?.[1];
}

/** Starts those that are down. Returns once each serves or has exited. */
async function serve(...ids) {
  for (const id of ids) if (!servers.has(id) || !isRunning(id)) start(id);
  for (const id of ids) {
    await waitUntil(`s${id} serves`, async () => !isRunning(id) || (await findRole(id)));
    if (isRunning(id)) console.log(`s${id} serves as ${await findRole(id)}`);
    else console.log(`s${id} has exited: ${/^java\.\S+Exception.*/m.exec(readOutput(id))}`);
  }
}

/** Each command has a session of its own. To open it is a write, so a `get` is not stale. */
function run(id, command) {
  const [program, ...args] = [...SHELL, '-server', `${HOST}:${CLIENT_PORT + id}`, ...command.split(' ')];
  const { stdout, stderr } = spawnSync(program, args, { encoding: 'utf8', timeout: WAIT_MS });
  const answer = /^(Created .*|Node does not exist.*|acknowledged)$/m.exec(stdout + stderr)?.[0];
  console.log(`s${id}: ${command} -> ${answer ?? stdout + stderr}`);
}

const listSnapshots = (id) => readdirSync(pathOf(id, 'version-2')).filter((name) => name.startsWith('snapshot.'));

const showCatchUp = (id) => console.log(`s${id} has logged: ${/Getting a .*/.exec(readOutput(id))}`);

/** The control syncs s1's log after the kill, as a start could. */
async function cutPowerAfterKill(isControl, changesEpoch) {
  const waitForKill = startDoomed(1, 'fdatasync', 'log.100000001', 2);
  await serve(1, 2, 3);
  // A new server does not sync its first snapshot, which is not the subject here.
  runInRoot('sync --file-system s1');
  run(2, 'create /x acknowledged');
  await waitForKill();
  if (isControl) runInRoot('sync s1/version-2/log.100000001');
  if (changesEpoch) {
    await kill(2, 3);
    console.log('s2 and s3 restart, and begin a new epoch');
    await serve(2, 3);
  }
  run(2, 'create /y acknowledged');
  await serve(1);
  showCatchUp(1);
  run(1, 'get /x');
  await kill(1);
  // A copy of a mounted image holds only what ext4 has sent to the device.
  runInRoot('cp s1.img s1.cut && umount s1 && mount -o loop s1.cut s1');
  console.log('s1 loses power, and restarts');
  await serve(1);
  for (const id of [1, 2].filter(isRunning)) run(id, 'get /x');
}

/** In the control, the kill comes once `currentEpoch.tmp` is written. */
async function killInCatchUp(isControl, call) {
  await serve(1, 2, 3);
  run(1, 'create /x acknowledged');
  await kill(1, 2, 3);
  console.log('all are killed, and the others begin a new epoch without s1');
  await serve(2, 3);
  run(2, 'create /y acknowledged');
  await runUntil(1, isControl ? 'rename' : call, 'currentEpoch.tmp');
  showCatchUp(1);
  await serve(1);
  await serve(1);
}

const SCRIPTS = {
  'power-gap': (isControl) => cutPowerAfterKill(isControl, false),
  'power-loss': (isControl) => cutPowerAfterKill(isControl, true),
  epoch: (isControl) => killInCatchUp(isControl, 'openat'),
  'empty-epoch': (isControl) => killInCatchUp(isControl, 'write'),

  /** In the control, the kill comes just after the snapshot. */
  async snapshot(isControl) {
    await serve(1, 2);
    run(1, 'create /x acknowledged');
    await kill(1);
    console.log('s1 is killed, and s3 starts');
    await serve(2, 3);
    const received = listSnapshots(3).find((name) => name !== 'snapshot.0');
    const showSize = () => console.log(`s3 has ${received}: ${statSync(pathOf(3, 'version-2', received)).size} bytes`);
    showSize();
    await kill(2, 3);
    console.log('s2 and s3 restart, and elect s3');
    start(2);
    await (isControl ? runUntil(3, 'openat', 'acceptedEpoch.tmp') : runUntil(3, 'write', received));
    showSize();
    await kill(2);
    console.log('s2 is killed, and s1 and s3 restart');
    await serve(1, 3);
    run(3, 'get /x');
    await serve(2);
    for (const id of [1, 2].filter(isRunning)) run(id, 'get /x');
  },
};

const script = SCRIPTS[process.argv[2]];
if (script === undefined) throw new Error(`name one of these scripts: ${Object.keys(SCRIPTS).join(', ')}`);
const needsImage = process.argv[2].startsWith('power');
for (const isControl of [false, true]) {
  console.log(isControl ? '\ncontrol:' : 'script:');
  root = mkdtempSync(join(tmpdir(), 'zookeeper-'));
  for (const id of IDS) mkdirSync(pathOf(id));
  if (needsImage) runInRoot('mkfs.ext4 -q -b 4096 s1.img 32M && mount -o loop s1.img s1');
  try {
    IDS.forEach(configure);
    await script(isControl);
  } finally {
    await kill(...servers.keys());
    servers.clear();
    if (needsImage) runInRoot('umount s1');
    rmSync(root, { recursive: true });
  }
}
