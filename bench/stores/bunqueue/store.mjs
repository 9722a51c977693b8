// A queue and its worker, which records each job in a file before it completes.
import { appendFileSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Queue, Worker } from 'bunqueue/client';

const WORK_MS = 10;

export function open(directory) {
  const settings = { embedded: true, dataPath: `${directory}/queue.db` };
  const donePath = `${directory}/done`;
  appendFileSync(donePath, '');

  async function doJob({ data }) {
    await sleep(WORK_MS);
    appendFileSync(donePath, `${data.job}\n`);
  }

  const queue = new Queue('jobs', settings);
  queue.setStallConfig({ maxStalls: 1000 });
  new Worker('jobs', doJob, { ...settings, concurrency: 4 }).on('error', console.error);
  return {
    async submit(job) {
      await queue.add('job', { job }, { durable: true, attempts: 1000, backoff: { type: 'fixed', delay: 100 } });
    },
    read: () => readFileSync(donePath, 'utf8').split('\n').slice(0, -1).map(Number),
  };
}
