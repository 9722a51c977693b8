// As much of dqlite's wire protocol as system.mjs needs. Unlike Go's database/sql, it never retries a statement, and
// never changes the connection between two statements. Everything on the wire is padded to words of 8 bytes.
import { connect } from 'node:net';

const WORD = 8;
const PROTOCOL_VERSION = 1;
const REQUEST = { leader: 0, open: 3, exec: 8, query: 9 };
const FAILURE = 0;

function encodeField(field) {
  const isText = typeof field === 'string';
  const bytes = Buffer.alloc(isText ? Math.ceil((Buffer.byteLength(field) + 1) / WORD) * WORD : WORD);
  if (isText) bytes.write(field);
  else bytes.writeUInt32LE(field);
  return bytes;
}

const readText = (body, offset) => body.toString('utf8', offset, body.indexOf(0, offset));

/** Takes one request at a time. */
export function openConnection(address) {
  const [host, port] = address.split(':');
  const socket = connect({ host, port: Number(port), noDelay: true }).on('error', () => {});
  const chunks = socket[Symbol.asyncIterator]();
  socket.write(encodeField(PROTOCOL_VERSION));

  async function request(type, ...fields) {
    const message = Buffer.concat([0, ...fields].map(encodeField));
    message.writeUInt32LE(message.length / WORD - 1);
    message[4] = type;
    socket.write(message);
    let reply = Buffer.alloc(0);
    while (reply.length < WORD || reply.length < (reply.readUInt32LE() + 1) * WORD) {
      const { value, done } = await chunks.next();
      if (done) throw new Error('the connection is closed');
      reply = Buffer.concat([reply, value]);
    }
    const body = reply.subarray(WORD);
    if (reply[4] === FAILURE) throw Object.assign(new Error(readText(body, WORD)), { sqliteCode: body.readUInt32LE() });
    return body;
  }

  return {
    /** The leader's address, or '' if the node knows of none. */
    findLeader: async () => readText(await request(REQUEST.leader, 0), WORD),
    openDatabase: (name) => request(REQUEST.open, name, 0, 'volatile'),
    execute: (sql) => request(REQUEST.exec, 0, sql),
    /** The text comes after the number of columns, the column's name and its type. */
    selectText: async (expression) => readText(await request(REQUEST.query, 0, `SELECT ${expression} AS v`), 3 * WORD),
    close: () => void socket.destroy(),
  };
}
