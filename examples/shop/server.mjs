// The shop's web server: node server.mjs aside|versioned
import express from 'express';
import { Redis } from 'ioredis';
import pg from 'pg';

const { HOST, PORT, DATABASE, CACHE } = process.env;
const ignore = () => {};
const timeouts = { connectionTimeoutMillis: 2000, query_timeout: 2000 };
const db = new pg.Pool({ connectionString: `postgres://shop@${DATABASE}/postgres`, ...timeouts });
db.on('error', ignore).on('connect', (client) => client.on('error', ignore));
const cache = new Redis(`redis://${CACHE}`, {
  commandTimeout: 200,
  retryStrategy: () => 100,
  enableOfflineQueue: false,
});
cache.on('error', ignore);

const select = async (columns, key) => (await db.query(`SELECT ${columns} FROM items WHERE key = $1`, [key])).rows[0];
const UPSERT =
  'INSERT INTO items VALUES ($1, $2, 1) ON CONFLICT (key) DO UPDATE SET value = $2, version = items.version + 1';

const CACHING = {
  // The bug: a reader loads the old value, a writer stores the new one and clears the cache, and then the reader fills it.
  aside: {
    async read(key) {
      const cached = await cache.get(key).catch(ignore);
      if (cached) return cached;
      const { value = 'null' } = (await select('value', key)) ?? {};
      await cache.set(key, value, 'EX', 60).catch(ignore);
      return value;
    },
    async write(key, value) {
      await db.query(UPSERT, [key, value]);
      await cache.del(key);
    },
  },
  // The fix: the database names the current version, and what is cached for a version never changes.
  versioned: {
    async read(key) {
      const current = await select('version', key);
      if (current === undefined) return 'null';
      const cached = await cache.get(`${key}@${current.version}`).catch(ignore);
      if (cached) return cached;
      const { value, version } = await select('value, version', key);
      await cache.set(`${key}@${version}`, value, 'EX', 60).catch(ignore);
      return value;
    },
    write: (key, value) => db.query(UPSERT, [key, value]),
  },
};
const items = CACHING[process.argv[2]];

express()
  .use(express.text())
  .post('/setup', async (_, response) => {
    await db.query('CREATE TABLE items (key text PRIMARY KEY, value text, version integer)');
    response.end();
  })
  .get('/items/:key', async ({ params }, response) => response.send(await items.read(params.key)))
  .put('/items/:key', async ({ params, body }, response) => {
    await items.write(params.key, body);
    response.end();
  })
  .use((error, _request, response, _next) => response.status(503).send(error.message))
  .listen(PORT, HOST);
