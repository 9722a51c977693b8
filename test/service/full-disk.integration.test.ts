import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { verifyBundle } from '../../history/bundle/bundle.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { lacks } from '../needs.ts';
import { until } from '../until.ts';
import { file, json } from './api-client.ts';
import { serve } from './killing.ts';
import { ENDLESS_SPEC, type Job, QUICK_SPEC } from './running.ts';
import { mountSmallDisk } from './small-disk.ts';

/** Its trial takes more room than the reserve of 2 MiB. */
const LARGE_HISTORY = Array.from({ length: 6000 }, (_, at) => {
  const value = String(at >> 1).padStart(500, 'x');
  const call = at % 2 === 0 ? { f: 'write', value } : { f: 'read', result: value };
  return JSON.stringify({ process: 0, key: 'a', ...call, start: 2 * at, end: 2 * at + 1 });
}).join('\n');

async function serveOnSmallDisk() {
  const folder = scratchDirectory();
  const disk = await mountSmallDisk(folder, 16);
  onTestFinished(disk.unmount);
  const start = () => serve(join(folder, 'data'), disk.through);
  let service = await start();
  onTestFinished(() => void service.process.kill('SIGKILL'));
  const ask = (path: string, init?: RequestInit) => fetch(service.url + path, init);
  const api = async (method: string, path: string, init?: RequestInit) =>
    (await (await ask(`/api/v1${path}`, { method, ...init })).json()) as Job & { progress: object | null };
  const waitForEnd = (number: number) =>
    until(async () => {
      const job = await api('GET', `/queue/${number}?wait=30`);
      return !['waiting', 'running'].includes(job.state) && job;
    }, `job ${number} to end`);
  const restart = async (signal: NodeJS.Signals) => {
    service.process.kill(signal);
    await once(service.process, 'exit');
    disk.fill();
    service = await start();
  };
  return { disk, ask, api, waitForEnd, restart };
}

describe.skipIf(lacks('small-disk'))('the service on a full disk', () => {
  it('starts, says so, and lets a user download a trial and make room by deleting it', async () => {
    const { disk, ask, api, waitForEnd, restart } = await serveOnSmallDisk();
    await api('POST', '/checks', file(LARGE_HISTORY));
    const { trial, outcome } = await waitForEnd(1);
    expect(outcome).toBe('pass');
    // The first restart gains the room of the write-ahead log. The second has only the reserve.
    await restart('SIGTERM');
    await restart('SIGTERM');
    disk.fill();

    const refusal = { status: 503, code: 'disk-full' };
    expect(await (await ask('/ready')).json()).toMatchObject(refusal);
    expect(await api('POST', '/checks', file(LARGE_HISTORY))).toMatchObject(refusal);
    expect(await api('POST', '/trials', json({ spec: QUICK_SPEC }))).toMatchObject(refusal);
    expect(await (await ask('/')).text()).toContain('the disk of the results folder is full');
    const bundle = join(scratchDirectory(), 'bundle');
    writeFileSync(bundle, Buffer.from(await (await ask(`/api/v1/trials/${trial}/bundle`)).arrayBuffer()));
    verifyBundle(bundle);

    expect(disk.measureFreeBytes()).toBe(0);
    expect((await ask(`/api/v1/trials/${trial}`, { method: 'DELETE' })).status).toBe(204);
    expect(disk.measureFreeBytes()).toBeGreaterThan(3_000_000);
    expect((await ask('/ready')).status).toBe(200);
  });

  it('keeps an upload whose trial does not fit, until there is more room', async () => {
    const { disk, ask, api, waitForEnd } = await serveOnSmallDisk();
    const roomBytes = 1.5 * LARGE_HISTORY.length;
    writeFileSync(`${disk.fromOutside}/filler`, Buffer.alloc(Math.round(disk.measureFreeBytes() - roomBytes)));
    await api('POST', '/checks', file(LARGE_HISTORY));
    await until(async () => {
      await api('GET', '/queue/1?wait=0.5');
      return (await (await ask('/')).text()).includes('job 1 waits for room');
    }, 'the upload to wait');
    disk.free();
    expect(await waitForEnd(1)).toMatchObject({ state: 'done', outcome: 'pass' });
  });

  it('ends a running trial as broken, and keeps waiting jobs until there is room', async () => {
    const { disk, api, waitForEnd, restart } = await serveOnSmallDisk();
    for (const spec of [{ ...ENDLESS_SPEC, nodes: 1 }, QUICK_SPEC, QUICK_SPEC])
      await api('POST', '/trials', json({ spec }));
    await until(async () => (await api('GET', '/queue/1?wait=0.2')).progress, 'the trial to run');
    disk.fill();
    const { trial } = await waitForEnd(1);
    const verdict = await api('GET', `/trials/${trial}/verdict`);
    expect(verdict).toMatchObject({ outcome: 'broken', anomalies: [], reasons: [expect.stringContaining('no room')] });
    expect(await api('DELETE', '/queue/3')).toMatchObject({ state: 'cancelled' });
    await restart('SIGKILL');
    expect(await api('GET', '/queue/2')).toMatchObject({ state: 'waiting' });
    disk.free();
    expect(await waitForEnd(2)).toMatchObject({ state: 'done', error: null });
  });
});
