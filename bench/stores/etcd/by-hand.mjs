// Shows the finding (docs/findings/etcd.md) without Ordeal: `node by-hand.mjs`, as root, with `etcd` and strace on PATH.
// It runs three members with the default settings on the loopback address. The follower e3 is on an ext4 image.
// The script runs twice. The second time is a control, which syncs e3's log after the first kill, as a start could.
import { execSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const IDS = [1, 2, 3];
const LOG = 'e3/member/wal/0000000000000000-0000000000000000.wal';
const WAIT_MS = 30_000;
/** e3 must acknowledge the replayed entry before that reaches its disk, which is a race. */
const TRIES = 40;

const members = new Map();
let root;

const clientUrl = (id) => `http://127.0.0.1:${23790 + id}`;
const peerUrl = (id) => `http://127.0.0.1:${23800 + id}`;
const isRunning = (id) => members.get(id).exitCode === null && members.get(id).signalCode === null;
const runInRoot = (command) => execSync(command, { cwd: root });
const listKillFlags = () => ['-f', '-o', '/dev/null', '-P', join(root, LOG), '-e', 'inject=fdatasync:signal=KILL'];

function start(id, wrapper = []) {
  const [program, ...args] = [
    ...[...wrapper, 'etcd', '--name', `e${id}`, '--data-dir', `e${id}`],
    ...['--listen-client-urls', clientUrl(id), '--advertise-client-urls', clientUrl(id)],
    ...['--listen-peer-urls', peerUrl(id), '--initial-advertise-peer-urls', peerUrl(id)],
    ...['--initial-cluster', IDS.map((peer) => `e${peer}=${peerUrl(peer)}`).join()],
  ];
  const output = openSync(join(root, `e${id}.log`), 'w');
  members.set(id, spawn(program, args, { cwd: root, stdio: ['ignore', output, output], detached: true }));
}

async function kill(id) {
  if (!isRunning(id)) return;
  process.kill(-members.get(id).pid, 'SIGKILL');
  await once(members.get(id), 'exit');
}

async function waitUntil(what, condition) {
  for (const deadline = Date.now() + WAIT_MS; !(await condition()); await sleep(50))
    if (Date.now() > deadline) throw new Error(`timed out waiting until ${what}`);
}

/** Resolves to whether the write was acknowledged. */
function put(id, key) {
  const body = JSON.stringify({ key: btoa(key), value: btoa('value') });
  return fetch(`${clientUrl(id)}/v3/kv/put`, { method: 'POST', body, signal: AbortSignal.timeout(2000) }).then(
    ({ ok }) => ok,
    () => false,
  );
}

/** Resolves to null once e3 serves, or to the line with which it has exited. */
async function serveThird() {
  start(3);
  await waitUntil('e3 serves', async () => !isRunning(3) || (await put(3, 'probe')));
  return isRunning(3) ? null : String(/^panic: .*/m.exec(readFileSync(join(root, 'e3.log'), 'utf8')));
}

/** Kills e3 between the write of an entry and its sync. After the restart, cuts its power at the next sync. */
async function crashTwice(isControl) {
  const tracer = spawn('strace', [...listKillFlags(), '-p', String(members.get(3).pid)]);
  await once(tracer.stderr, 'data');
  await sleep(500);
  if (!(await put(1, 'x'))) console.log('the put of x is not acknowledged');
  await waitUntil('e3 is killed', () => !isRunning(3));
  if (isControl) runInRoot(`sync ${LOG}`);
  await sleep(500);
  start(3, ['strace', ...listKillFlags()]);
  await waitUntil('e3 is killed again', () => !isRunning(3));
  // A copy of a mounted image holds only what ext4 has sent to the device.
  runInRoot('cp e3.img e3.cut && umount e3 && mv e3.cut e3.img && mount -o loop e3.img e3');
}

async function runScript(isControl) {
  start(1);
  start(2);
  await waitUntil('e1 or e2 leads', () => put(1, 'probe'));
  await serveThird();
  for (let tries = 1; tries <= TRIES; tries++) {
    await crashTwice(isControl);
    const panic = await serveThird();
    if (panic === null) continue;
    console.log(`after a kill and a power cut in try ${tries}, e3 exits: ${panic}`);
    console.log(`its next start: ${(await serveThird()) ?? 'it serves'}`);
    await Promise.all([1, 2].map(kill));
    for (const id of [1, 2]) start(id);
    await waitUntil('e1 or e2 leads again', () => put(1, 'probe'));
    console.log(`its start after an election: ${(await serveThird()) ?? 'it serves'}`);
    return;
  }
  console.log(`e3 serves after each of ${TRIES} tries`);
}

for (const isControl of [false, true]) {
  console.log(isControl ? '\ncontrol:' : 'script:');
  root = mkdtempSync(join(tmpdir(), 'etcd-'));
  mkdirSync(join(root, 'e3'));
  runInRoot('mkfs.ext4 -q -b 4096 e3.img 256M && mount -o loop e3.img e3');
  try {
    await runScript(isControl);
  } finally {
    await Promise.all([...members.keys()].map(kill));
    members.clear();
    runInRoot('umount e3');
    rmSync(root, { recursive: true });
  }
}
