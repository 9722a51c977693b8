/** What the system files of host.py share. It uses the distribution's Python, for which python3-lmdb is installed. */

import { connect } from 'node:net';
import { json } from 'node:stream/consumers';

/** The answer is in a list, so that one which a crash cuts short is not valid JSON. */
export async function call({ host, port }, ...request) {
  const [answer] = await json(connect(port, host).end(`${JSON.stringify(request)}\n`));
  return answer;
}

const HOST = ['/usr/bin/python3', './host.py'];

export const describeHost = (engine, modes) => ({
  name: engine,
  nodes: 1,
  failoverMs: 0,
  options: { mode: modes, syncs: ['on', 'off'] },
  unsupportedFaults: { flip: 'its pages have no checksums' },
  command: ({ host, port, options }) => [...HOST, host, port, engine, options.mode, options.syncs],
  client: (node) => ({
    read: (key) => call(node, 'read', key),
    write: (key, value) => call(node, 'write', key, value),
    delete: (key) => call(node, 'delete', key),
  }),
});
