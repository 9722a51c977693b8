// Hooks for a cluster that already runs in Docker; docs/guides/your-store.md sets it up. The client fits store.mjs.
// Tested with local processes and a stand-in for the docker command, not with Docker itself.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { defineSystem } from 'ordeal';

const docker = (...words) => promisify(execFile)('docker', words);

/** Replaces a node's firewall rules in one step. */
function dropFrom(senders, id) {
  const rules = senders.map((sender) => `-A INPUT -s net-${sender} -j DROP\n`);
  const done = docker('exec', '-i', `net-${id}`, 'iptables-restore');
  // If docker ends without reading, its exit code tells why.
  done.child.stdin.on('error', () => {}).end(`*filter\n${rules.join('')}COMMIT\n`);
  return done;
}

export default defineSystem({
  name: 'in-containers',
  urls: ['http://127.0.0.1:8001', 'http://127.0.0.1:8002', 'http://127.0.0.1:8003'],
  ready: ({ url }) => fetch(`${url}/ready`),
  kill: ({ id }) => docker('kill', `store-${id}`),
  restart: ({ id }) => docker('start', `store-${id}`),
  pause: ({ id }) => docker('pause', `store-${id}`),
  resume: ({ id }) => docker('unpause', `store-${id}`),
  async cut(links) {
    for (const id of ['n1', 'n2', 'n3']) {
      const senders = links.filter(({ to }) => to.id === id).map(({ from }) => from.id);
      await dropFrom(senders, id);
    }
  },
  reaches: ({ from, to }) => docker('exec', `net-${from.id}`, 'ping', '-c1', '-W1', `net-${to.id}`),
  client: ({ url }) => ({
    read: (key) => fetch(`${url}/${key}`),
    write: (key, value) => fetch(`${url}/${key}`, { method: 'PUT', body: JSON.stringify({ value }) }),
  }),
});
