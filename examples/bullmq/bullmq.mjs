// Two BullMQ workers that charge for orders, and the Redis that holds their queue. It needs redis-server installed.
//   npm install bullmq ioredis
//   npx ordeal hunt --system ./bullmq.mjs --world processes --workload jobs --expect exactly-once --set charge=blindly
//   npx ordeal hunt --system ./bullmq.mjs --world processes --workload jobs --expect exactly-once --set charge=once
import { Queue } from 'bullmq';
import { Redis } from 'ioredis';
import { defineSystem } from 'ordeal';

const DURABLE = ['--appendonly', 'yes', '--appendfsync', 'always', '--save', ''];

export default defineSystem({
  name: 'bullmq',
  options: { charge: ['blindly', 'once'] },
  // How long until another worker takes over the jobs of one that has failed; see worker.mjs.
  failoverMs: 2000,
  // Nothing takes over from Redis.
  majorityServes: false,
  roles: {
    redis: {
      clients: true,
      command: ({ host, port }) => ['redis-server', '--bind', host, '--port', port, ...DURABLE],
      ready: ({ output }) => output.includes('Ready to accept connections'),
    },
    worker: {
      count: 2,
      after: ['redis'],
      ports: [],
      disk: false,
      command: ({ addressOf, options }) => ['node', './worker.mjs', addressOf('redis'), options.charge],
    },
  },
  async client({ host, port }) {
    const redis = new Redis({ host, port, lazyConnect: true, retryStrategy: null }).on('error', () => {});
    await redis.connect();
    const queue = new Queue('orders', { connection: redis, skipVersionCheck: true }).on('error', () => {});
    return {
      submit: async (order) => void (await queue.add('charge', { order }, { attempts: 100 })),
      read: async () => (await redis.lrange('charged', 0, -1)).map(Number),
      close: () => redis.disconnect(),
    };
  },
});
