// Redlock: a lease over three Redis servers that know nothing of each other. It needs redis-server installed.
//   npx ordeal hunt --system ./redlock.mjs --world processes
//   npx ordeal hunt --system ./redlock.mjs --world processes --set quorum=any
//   npx ordeal hunt --system ./redlock.mjs --world processes --set servers=forgetful
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { defineSystem } from 'ordeal';

const STORAGE = {
  durable: ['--save', '', '--appendonly', 'yes', '--appendfsync', 'always'],
  forgetful: ['--save', ''],
};
const DELETE_IF_OWN = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";
/** A server that is silent for this long counts as one that refused. */
const TIMEOUT_MS = 100;

export default defineSystem({
  name: 'redlock',
  nodes: 3,
  options: { quorum: ['majority', 'any'], servers: ['durable', 'forgetful'], 'expiry-ms': 10_000 },
  holdMs: (options) => options['expiry-ms'],
  failoverMs: 0,
  syncsWithFsync: true,
  command: ({ host, port, options }) => ['redis-server', '--bind', host, '--port', port, ...STORAGE[options.servers]],
  ready: ({ output }) => output.includes('Ready to accept connections'),
  client({ urls, options }) {
    const servers = urls.map(serverAt);
    const quorum = options.quorum === 'any' ? 1 : Math.floor(servers.length / 2) + 1;
    const agree = async (expected, ...command) => {
      const replies = await Promise.all(servers.map(({ ask }) => ask(command)));
      return replies.filter((reply) => reply === expected).length >= quorum;
    };
    const release = (key, owner) => agree(':1', 'EVAL', DELETE_IF_OWN, 1, key, owner);
    return {
      async acquire(key, owner) {
        const expiresAt = performance.now() + options['expiry-ms'];
        const isGranted = await agree('+OK', 'SET', key, owner, 'NX', 'PX', options['expiry-ms']);
        if (isGranted && performance.now() < expiresAt) return true;
        await release(key, owner);
        return false;
      },
      release,
      close: () => servers.map(({ close }) => close()),
    };
  },
});

/** Just enough of a Redis client for replies of one line. `ask` gives null if there is none in time. */
function serverAt(url) {
  const { hostname, port } = new URL(url);
  let [socket, waiting, isClosed] = [null, [], false];
  function open() {
    const own = [];
    [socket, waiting] = [connect({ host: hostname, port, noDelay: true }), own];
    socket.on('error', () => {}).on('close', () => own.map((resolve) => resolve(null)));
    createInterface(socket)
      .on('error', () => {})
      .on('line', (line) => own.shift()?.(line));
  }
  return {
    ask(command) {
      if (isClosed) return null;
      if (!socket?.writable) open();
      const words = command.map((word) => `$${Buffer.byteLength(String(word))}\r\n${word}\r\n`);
      socket.write(`*${words.length}\r\n${words.join('')}`);
      return new Promise((resolve) => {
        waiting.push(resolve);
        setTimeout(resolve, TIMEOUT_MS, null);
      });
    },
    close() {
      isClosed = true;
      socket?.destroy();
    },
  };
}
