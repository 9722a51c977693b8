// A map on zmq-raft, as in the first scenario of its README. A POST of [operation, ...arguments] becomes a log entry, and
// is answered when this node applies it. A GET returns the role and term.
const { randomBytes } = require('node:crypto');
const { createServer } = require('node:http');
const raft = require('zmq-raft');

const UPDATE_TIMEOUT_MS = 1000;
const [id, host, port, path, peersAsJson] = process.argv.slice(2);
const peers = JSON.parse(peersAsJson);
const values = new Map();
const waitingResponses = new Map();

const operations = {
  read: (key) => values.get(key) ?? null,
  write: (key, value) => void values.set(key, value),
  cas(key, expected, value) {
    const matches = operations.read(key) === expected;
    if (matches) values.set(key, value);
    return matches;
  },
};

function answer(tag, status, result = null) {
  waitingResponses.get(tag)?.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(result));
  waitingResponses.delete(tag);
}

class MapStateMachine extends raft.api.StateMachineBase {
  constructor() {
    super();
    this[Symbol.for('setReady')]();
  }

  applyEntries(entries, nextIndex, ...rest) {
    for (const [offset, bytes] of entries.entries()) {
      const entry = raft.common.LogEntry.bufferToLogEntry(bytes, nextIndex + offset);
      if (!entry.isStateEntry) continue;
      const [tag, operation, ...args] = JSON.parse(entry.readEntryData());
      answer(tag, 200, operations[operation](...args));
    }
    return super.applyEntries(entries, nextIndex, ...rest);
  }
}

function exitWith(error) {
  console.error(error);
  process.exit(1);
}

function serve(peer) {
  const client = new raft.client.ZmqRaftClient({ peers, lazy: true });
  createServer(async (request, response) => {
    if (request.method === 'GET') {
      return response.end(JSON.stringify({ role: peer.state.description.toLowerCase(), term: peer.currentTerm }));
    }
    const tag = randomBytes(8).toString('hex');
    waitingResponses.set(tag, response);
    try {
      let body = '';
      for await (const chunk of request) body += chunk;
      const entry = Buffer.from(JSON.stringify([tag, ...JSON.parse(body)]));
      await client.requestUpdate(raft.utils.id.genIdent(), entry, UPDATE_TIMEOUT_MS);
    } catch (error) {
      answer(tag, 500, String(error));
    }
  }).listen(Number(port), host);
}

raft.server.builder
  .build({ id, peers, data: { path }, factory: { state: () => new MapStateMachine() }, listeners: { error: exitWith } })
  .then(serve, exitWith);
