// dqlite 1.18.7, in the demo server of go-dqlite 3.0.4 (Debian unstable). `dqlite-demo` must be on PATH.
// Promise (the FAQ at canonical.com/dqlite): "Once committed, a transaction is never cancelled or rolled back."
// Its consistency model says that "transactions can be serialized, however they cannot be linearized". It allows
// stale reads, so each read here follows a write on the same connection.
// Its page "Replication" says that "the remaining two nodes can continue to access the database and operate normally".
// Settings: the defaults.
import { setTimeout as sleep } from 'node:timers/promises';
import { NotDone } from 'ordeal';
import { openConnection, withConnection } from './connection.mjs';
import { createOperations } from './operations.mjs';

// In the demo's own database, the clients' locks would make each restarted demo exit again and again.
const DATABASE = 'test';
const VOTERS = 3;
const JOIN_POLLS_MAX = 120;
const JOIN_POLL_MS = 500;
// The demo exits with code 1 if its first statement fails, as it does while the database is locked. That is no fault
// of the library, so it starts again. An error from the start of the node itself is final.
const RESTART_LOOP = `while :; do
  output=$("$@" 2>&1); code=$?; echo "$output"
  case $code:$output in *'start node:'* | *'create node:'* | *.yaml*) exit $code;; 1:*) sleep 1;; *) exit $code;; esac
done`;

const addressOf = ({ host, port }) => `${host}:${port}`;
const findLeader = (address) => withConnection(address, (connection) => connection.findLeader());
const listMembers = (node) => withConnection(addressOf(node), (connection) => connection.listMembers());
const findMember = (members, node) => members.find(({ address }) => address === addressOf(node));
const nameOf = ({ nodes, sharedAddress }, address) => nodes.find((name) => sharedAddress(name) === address);

async function requireLeader(address) {
  const leader = await findLeader(address);
  if (leader === '') throw new Error('no leader is known');
  return leader;
}

async function connectToLeader(node) {
  const leader = await requireLeader(addressOf(node)).catch(async (error) => {
    const found = await Promise.any(node.urls.map((url) => requireLeader(new URL(url).host))).catch(() => {
      throw error;
    });
    // Only voters name the leader. A node that was demoted while it was cut off still takes itself for one.
    const members = await withConnection(found, (connection) => connection.listMembers());
    if (findMember(members, node)?.isVoter) throw error;
    return found;
  });
  node.turnsTo(nameOf(node, leader));
  const connection = openConnection(leader);
  await connection.openDatabase(DATABASE);
  return createOperations(connection, node.workload);
}

/** Looks for the leader again after each refusal. */
async function connectClient(node) {
  let operations = await connectToLeader(node);
  async function call(name, ...args) {
    operations ??= await connectToLeader(node).catch(({ message }) => Promise.reject(new NotDone(message)));
    try {
      return await operations[name](...args);
    } catch (error) {
      operations.close();
      operations = undefined;
      throw error;
    }
  }
  const methods = Object.keys(operations).map((name) => [name, (...args) => call(name, ...args)]);
  return { ...Object.fromEntries(methods), close: () => operations?.close() };
}

const askAboutMember = (node, subject, request) =>
  withConnection(addressOf(node), async (connection) => {
    const members = await connection.listMembers();
    const member = findMember(members, subject);
    if (!member) throw new Error(`${subject.id} is no member`);
    if (!members.some((other) => other.isVoter && other !== member)) throw new Error(`${subject.id} is the only voter`);
    await connection[request](member.id);
  });

/** A node joins by itself, and the demo then assigns the roles. */
async function awaitVoters(node, member) {
  for (let polls = 0; polls < JOIN_POLLS_MAX; polls++) {
    const members = await listMembers(member);
    const voters = members.filter(({ isVoter }) => isVoter);
    if (findMember(members, node) && (members.length < VOTERS || voters.length >= VOTERS)) return;
    await sleep(JOIN_POLL_MS);
  }
  throw new Error(`${node.id} has not joined`);
}

function listJoinFlags({ id, nodes, firstStart, joins, sharedAddress }) {
  const isFounder = id === nodes[0] && firstStart && !joins;
  const others = nodes.filter((other) => other !== id);
  return isFounder ? [] : ['--join', others.map((other) => sharedAddress(other)).join()];
}

export const describeDemo = (name) => ({
  name,
  // A node listens on the address that it advertises.
  network: 'namespaces',
  ports: { database: 9001, api: 8001 },
  startOrder: 'one-by-one',
  majorityServes: true,
  failoverMs: 8000,
  rangeSnapshots: true,
  unsupportedFaults: {
    flip: 'it does not promise to repair a damaged file',
    wipe: 'without its files, the first node would found a second cluster',
  },
  command: (node) => ({
    command: [
      ...['sh', '-c', RESTART_LOOP, 'loop', '../dqlite/demo.sh', `${name}-demo`, '--dir', node.directory],
      ...['--api', `${node.host}:${node.ports.api}`, '--db', addressOf(node), ...listJoinFlags(node)],
    ],
    // It replaces files by way of temporary ones, which power cuts should reach too.
    environment: { TMPDIR: node.directory },
  }),
  // The demo opens its API once it has joined the cluster and created the table. That needs a quorum.
  async ready(node) {
    const isForming = node.firstStart && !node.joins;
    await (isForming ? fetch(`http://${node.host}:${node.ports.api}/`) : findLeader(addressOf(node)));
    return true;
  },
  prepare: async ({ nodes: [first] }) =>
    withConnection(await requireLeader(addressOf(first)), async (connection) => {
      await connection.openDatabase(DATABASE);
      await connection.execute('CREATE TABLE IF NOT EXISTS model (key TEXT, value TEXT, UNIQUE(key))');
    }),
  joinStep: awaitVoters,
  status: (node) =>
    withConnection(addressOf(node), async (connection) => ({
      role: (await connection.findLeader()) === addressOf(node) ? 'leader' : 'follower',
      members: (await connection.listMembers()).map(({ address }) => nameOf(node, address)),
    })),
  admin: {
    startsEmpty: true,
    add() {},
    remove: (node, leaving) => askAboutMember(node, leaving, 'removeMember'),
    transfer: (node, to) => askAboutMember(node, to, 'transferLeadership'),
  },
  client: connectClient,
});

export default describeDemo('dqlite');
