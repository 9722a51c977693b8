// dqlite's demo server, for simulated-servers.ts. Its log is written with native AIO, O_DIRECT and RWF_DSYNC.
//   apt-get install go-dqlite
// A node listens on the address that it advertises, so only the simulator or namespaces can partition it.

const NO_ROWS = 'Error: sql: no rows in result set';

export default {
  name: 'dqlite',
  ports: ['client', 'peer'],
  startOrder: 'one-by-one',
  failoverMs: 8000,
  command: ({ id, nodes, host, ports, directory, sharedAddress }) => [
    ...['dqlite-demo', '--verbose', '--dir', directory],
    ...['--api', `${host}:${ports.client}`, '--db', sharedAddress(id, 'peer')],
    ...(id === nodes[0] ? [] : ['--join', sharedAddress(nodes[0], 'peer')]),
  ],
  client({ host, port }) {
    async function request(key, options) {
      const text = (await (await fetch(`http://${host}:${port}/${key}`, options)).text()).trim();
      if (text === NO_ROWS) return 'null';
      if (text.startsWith('Error')) throw new Error(text);
      return text;
    }
    return {
      read: async (key) => JSON.parse(await request(key)),
      write: (key, value) => request(key, { method: 'PUT', body: JSON.stringify(value) }),
    };
  },
};
