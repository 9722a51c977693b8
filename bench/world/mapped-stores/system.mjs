/** The system file of server.py. It uses the distribution's Python, for which python3-lmdb is installed. */

import { connect } from 'node:net';
import { json } from 'node:stream/consumers';

export default {
  name: 'mapped-store',
  nodes: 1,
  failoverMs: 0,
  options: { engine: ['lmdb', 'sqlite'], syncs: ['on', 'off'] },
  command: ({ host, port, options }) => ['/usr/bin/python3', './server.py', host, port, options.engine, options.syncs],
  client({ host, port }) {
    const ask = (...args) => json(connect(port, host).end(`${JSON.stringify(args)}\n`));
    return { read: (key) => ask(key), write: (key, value) => ask(key, value) };
  },
};
