// Two Express servers in front of PostgreSQL, with a Redis cache. It needs both servers installed.
//   npm install express pg ioredis
//   npx ordeal hunt --system ./shop.mjs --world processes --set caching=aside
//   npx ordeal hunt --system ./shop.mjs --world processes --set caching=versioned
import { defineSystem } from 'ordeal';

export default defineSystem({
  name: 'shop',
  options: { caching: ['aside', 'versioned'] },
  roles: {
    db: {
      command: ({ host, port }) => ['sh', './postgres.sh', host, port],
      ready: ({ output }) => output.includes('ready to accept connections'),
    },
    cache: { disk: false, command: ({ host, port }) => ['redis-server', '--bind', host, '--port', port, '--save', ''] },
    web: {
      count: 2,
      after: ['db', 'cache'],
      clients: true,
      disk: false,
      prepare: ({ urls }) => fetch(`${urls[0]}/setup`, { method: 'POST' }),
      command: ({ host, port, addressOf, options }) => ({
        command: ['node', './server.mjs', options.caching],
        environment: { HOST: host, PORT: port, DATABASE: addressOf('db'), CACHE: addressOf('cache') },
      }),
    },
  },
  client: ({ url }) => ({
    read: (key) => fetch(`${url}/items/${key}`),
    write: (key, value) => fetch(`${url}/items/${key}`, { method: 'PUT', body: JSON.stringify(value) }),
  }),
});
