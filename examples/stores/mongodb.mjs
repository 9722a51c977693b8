// A MongoDB replica set, for the workloads register, set, list-append and rw-register.
//   micromamba install -c conda-forge mongodb
//   npm install --save-dev mongodb
//   npx ordeal run --system ./mongodb.mjs --workload set --faults partition --set w=1 --rate 60
import { setTimeout as sleep } from 'node:timers/promises';
import { MongoClient } from 'mongodb';
import { defineSystem, NotDone } from 'ordeal';

const NOT_PRIMARY = [10107, 13435, 13436];
const isRefusal = ({ name, code }) =>
  name === 'MongoServerSelectionError' || (name === 'MongoServerError' && NOT_PRIMARY.includes(code));

// No discovery: it would follow the members' addresses, which are for the links between nodes.
const SETTINGS = { directConnection: true, retryWrites: false, retryReads: false, minHeartbeatFrequencyMS: 50 };
const open = (url, serverSelectionTimeoutMS) =>
  new MongoClient(url.replace('http', 'mongodb'), { ...SETTINGS, serverSelectionTimeoutMS });

export default defineSystem({
  name: 'mongodb',
  options: {
    w: ['majority', '1'],
    reads: ['linearizable', 'majority', 'local'],
    // The server's own default is 10 s.
    'election-ms': 3000,
  },
  isolation: () => 'snapshot-isolation',
  failoverMs: (options) => 2 * options['election-ms'],
  startMs: 90_000,

  command: ({ host, port, directory }) => [
    ...['mongod', '--replSet', 'rs', '--bind_ip', host, '--port', port, '--dbpath', directory, '--nounixsocket'],
    ...['--oplogSize', 64, '--wiredTigerCacheSizeGB', 0.25, '--quiet'],
    ...['--setParameter', 'diagnosticDataCollectionEnabled=false'],
    // The transaction of a client that gave up keeps its locks this long. The default is a minute.
    ...['--setParameter', 'transactionLifetimeLimitSeconds=3'],
  ],
  async prepare({ nodes, options }) {
    const members = nodes.map((node, _id) => ({ _id, host: node.sharedAddress(node.id) }));
    const settings = { electionTimeoutMillis: options['election-ms'], heartbeatIntervalMillis: 500 };
    await admin(nodes[0], { replSetInitiate: { _id: 'rs', members, settings } });
    for (; ; await sleep(300)) {
      const answers = await Promise.all(nodes.map((node) => admin(node, { hello: 1 })));
      if (answers.every((one) => one.primary && (one.isWritablePrimary || one.secondary))) return;
    }
  },
  version: async (node) => `MongoDB ${(await admin(node, { buildInfo: 1 })).version}`,
  async status(node) {
    const { myState, term } = await admin(node, { replSetGetStatus: 1 });
    return { role: { 1: 'leader', 2: 'follower' }[myState] ?? `state ${myState}`, term };
  },

  client({ id, nodes, urls, turnsTo, options }) {
    const clients = urls.map((url) => open(url, 500));
    const writeConcern = { w: options.w === '1' ? 1 : 'majority' };
    const readConcern = { level: options.reads };
    let at = nodes.indexOf(id);
    let isClosed = false;

    // Moves on only after a definite refusal, so nothing is done twice.
    async function onPrimary(work) {
      for (const _ of nodes) {
        if (isClosed) break;
        turnsTo(nodes[at]);
        try {
          // Left to itself, the driver never connects again if its first attempt failed.
          await clients[at].connect();
          return await work(clients[at].db('test').collection('data'), clients[at]);
        } catch (error) {
          if (!isRefusal(error instanceof NotDone ? error.cause : error)) throw error;
          at = (at + 1) % nodes.length;
        }
      }
      throw new NotDone('no primary');
    }
    async function update(_id, change) {
      await onPrimary((data) => data.updateOne({ _id }, change, { upsert: true, writeConcern }));
    }

    return {
      read: async (_id) => (await onPrimary((data) => data.findOne({ _id }, { readConcern })))?.value ?? null,
      write: (_id, value) => update(_id, { $set: { value } }),
      add: (_id, value) => update(_id, { $push: { value } }),
      txn: (steps) =>
        onPrimary((data, client) => client.withSession((session) => transaction(data, session, steps, writeConcern))),
      close() {
        isClosed = true;
        return Promise.all(clients.map((client) => client.close()));
      },
    };
  },
});

async function transaction(data, session, steps, writeConcern) {
  session.startTransaction({ readConcern: { level: 'snapshot' }, writeConcern });
  const done = [];
  try {
    for (const [f, _id, value] of steps) {
      const change = { [f === 'w' ? '$set' : '$push']: { value } };
      if (f !== 'r') await data.updateOne({ _id }, change, { upsert: true, session });
      done.push([f, _id, f === 'r' ? ((await data.findOne({ _id }, { session }))?.value ?? null) : value]);
    }
  } catch (cause) {
    throw new NotDone('before commit', { cause });
  }
  // The driver repeats a commit by itself, so even "not primary" may follow a commit that succeeded.
  await session.commitTransaction().catch((cause) => Promise.reject(new Error('commit', { cause })));
  return done;
}

async function admin({ url }, command) {
  const client = open(url, 5000);
  try {
    return await client.db('admin').command(command);
  } finally {
    await client.close();
  }
}
