// A worker that charges for an order and then sends the receipt: node worker.mjs HOST:PORT blindly|once
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'bullmq';
import { Redis } from 'ioredis';

const [address, how] = process.argv.slice(2);
const connect = () =>
  new Redis(`redis://${address}`, { maxRetriesPerRequest: null, retryStrategy: () => 100 }).on('error', () => {});
const redis = connect();

const CHARGE = {
  // The bug: BullMQ runs a job at least once. If its worker fails before the job has ended, another worker charges again.
  blindly: (order) => redis.rpush('charged', order),
  // The fix: note the order and charge for it in one step.
  once: (order) =>
    redis.eval(
      "if redis.call('SADD', KEYS[1], ARGV[1]) == 1 then redis.call('RPUSH', KEYS[2], ARGV[1]) end",
      ...[2, 'seen', 'charged', order],
    ),
};

async function work({ data: { order } }) {
  await CHARGE[how](order);
  console.log(`charged for order ${order}`);
  await sleep(100);
}

// By default, BullMQ waits 30 to 60 s before it takes a job away from a worker, and does so only once.
const takeOver = { lockDuration: 1000, stalledInterval: 500, maxStalledCount: 100 };
new Worker('orders', work, { connection: connect(), concurrency: 8, drainDelay: 1, ...takeOver }).on('error', () => {});
