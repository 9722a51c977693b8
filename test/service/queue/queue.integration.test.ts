import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { readProcessStartTime } from '../../../history/store/writer-identity.ts';
import { TaskProcess } from '../../../runtime/process/task-process.ts';
import { JobTable } from '../../../service/queue/jobs.ts';
import { openServiceDatabase } from '../../../service/queue/service-database.ts';
import type { JobRequest, TaskResult } from '../../../service/queue/tasks.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { newTrial } from '../../history/sample.ts';
import { withJobTable } from '../job-table.ts';
import { createScratchFolder, ENDLESS_SPEC, type Job, LONG_SPEC, QUICK_SPEC, runService } from '../running.ts';

let directory = '';
beforeEach(() => {
  directory = createScratchFolder();
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const task = { kind: 'trial' as const, spec: parseSpec(QUICK_SPEC) };
/** A long job, queued behind the one under test. */
const endless = { kind: 'trial' as const, spec: parseSpec(LONG_SPEC) };
const GONE = { pid: 2 ** 22 + 1, born: 'another boot' };

describe('a service that starts after another one was killed', () => {
  it('marks the running job as interrupted, finds its trial, and allows judging and restarting', async () => {
    const store = openResultsDatabase(directory, 'write');
    const queuedAt = Date.now() - 1000;
    const provenance = { job: `1@${queuedAt}` };
    const trial = store.createTrial(newTrial({ provenance, startedAt: Date.now(), spec: QUICK_SPEC }));
    store.close();
    withJobTable(directory, (jobs) => {
      jobs.add(task, queuedAt);
      jobs.markRunning(1, GONE, queuedAt + 500);
    });
    const service = await runService(directory, { graceMs: 0 });
    const { json: job } = await service.api<Job>('GET', '/queue/1');
    expect(job).toMatchObject({ state: 'interrupted', trial });
    const again = await service.api<Job>('POST', '/queue/1/again');
    expect(again).toMatchObject({ status: 202 });
    await service.stop();
  });

  it('kills a leftover child and removes orphaned uploads', async () => {
    const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { detached: true, stdio: 'ignore' });
    const pid = child.pid ?? 0;
    mkdirSync(join(directory, 'uploads'));
    const wanted = 'a'.repeat(32);
    const forgotten = 'b'.repeat(32);
    for (const name of [wanted, forgotten]) writeFileSync(join(directory, 'uploads', name), 'x');
    withJobTable(directory, (jobs) => {
      jobs.add(task, Date.now());
      jobs.markRunning(1, { pid, born: readProcessStartTime(pid) }, Date.now());
      // Runs first, so that the upload still waits.
      jobs.add({ kind: 'check', upload: 'c'.repeat(32), name: 'x', model: 'auto', format: 'auto' }, Date.now());
      jobs.add({ kind: 'check', upload: wanted, name: 'x', model: 'auto', format: 'auto' }, Date.now());
    });
    const ended = once(child, 'exit');
    const service = await runService(directory, { graceMs: 0 });
    expect(readdirSync(join(directory, 'uploads'))).toEqual([wanted]);
    expect((await ended)[1]).toBe('SIGKILL');
    await service.stop();
  });

  it("does not kill an unrelated process that reuses a child's PID", async () => {
    const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { detached: true, stdio: 'ignore' });
    withJobTable(directory, (jobs) => {
      jobs.add(task, Date.now());
      jobs.markRunning(1, { pid: child.pid ?? 0, born: 'another moment' }, Date.now());
    });
    const service = await runService(directory);
    expect((await service.api<Job>('GET', '/queue/1')).json.state).toBe('interrupted');
    expect(child.exitCode ?? child.signalCode).toBeNull();
    child.kill('SIGKILL');
    await service.stop();
  });
});

describe('a service that stops', () => {
  it('interrupts running jobs, keeps waiting ones, and accepts no new ones', async () => {
    const service = await runService(directory, { graceMs: 600_000 });
    const first = (await service.api<Job>('POST', '/trials', { spec: ENDLESS_SPEC })).json;
    const second = (await service.api<Job>('POST', '/trials', { spec: QUICK_SPEC })).json;
    const trial = await service.trialOf(first.job);
    await service.stop();
    withJobTable(directory, (jobs) => {
      expect(jobs.get(first.job)).toMatchObject({ state: 'interrupted', trial, outcome: 'unknown' });
      expect(jobs.get(second.job)).toMatchObject({ state: 'waiting' });
    });
    const store = openResultsDatabase(directory, 'read');
    expect(store.getTrial(trial)).toMatchObject({ state: 'finished', outcome: 'unknown' });
    store.close();
    expect(existsSync(join(directory, 'reports', `${trial}.html`))).toBe(true);
  });

  it('does not wait long for a simulated trial, which can be rerun identically', async () => {
    const service = await runService(directory, { graceMs: 600_000 });
    const { job } = (await service.api<Job>('POST', '/trials', { spec: LONG_SPEC })).json;
    await service.trialOf(job);
    withJobTable(directory, (jobs) => process.kill(jobs.processOf(job)?.pid as number, 'SIGSTOP'));
    await service.stop();
    withJobTable(directory, (jobs) => expect(jobs.get(job)).toMatchObject({ state: 'interrupted', outcome: null }));
  });
});

describe('a child that fails', () => {
  it('has its last output recorded in the job, and the next job runs', async () => {
    const service = await runService(directory, { graceMs: 100 });
    const doomed = withJobTable(directory, (jobs) => jobs.add(endless, Date.now())).number;
    const { json: job } = await service.api<Job>('POST', '/trials', { spec: QUICK_SPEC });
    // The endless job was inserted directly, so the next submission starts it.
    const trial = await service.trialOf(doomed);
    expect((await service.api('GET', '/queue')).json).toMatchObject({ running: [{ job: doomed, trial }] });
    const pid = leaveOpen((jobs) => jobs.processOf(doomed)?.pid ?? 0);
    process.kill(pid, 'SIGKILL');
    const failed = await service.ended(doomed);
    expect(failed).toMatchObject({ state: 'failed', error: expect.stringContaining('SIGKILL') });
    expect(await service.ended(job.job)).toMatchObject({ state: 'done' });
    const line = await service.api<{ state: string }>('GET', `/trials/${trial}`);
    expect(line.json).toMatchObject({ state: 'unfinished', outcome: null });
    await service.stop();
  });

  function leaveOpen<T>(work: (jobs: JobTable) => T): T {
    const db = openServiceDatabase(directory);
    try {
      return work(new JobTable(db));
    } finally {
      db.close();
    }
  }
});

it('an upload that is judged in spite of a stop is not interrupted', async () => {
  const upload = 'a'.repeat(32);
  mkdirSync(join(directory, 'uploads'));
  writeFileSync(
    join(directory, 'uploads', upload),
    'process,f,key,value,result,start,end\n0,write,k,1,,1,2\n1,read,k,,2,3,4\n',
  );
  const check = { kind: 'check', upload, name: 'x.csv', model: 'register', format: 'auto' } as const;
  const child = new TaskProcess<JobRequest, unknown, TaskResult>('service-job.mjs', {});
  const ended = child.run({ store: directory, jobTag: '1@1', task: check, files: [] }, Infinity, () => {});
  child.stop(3_600_000);
  const { result } = await ended.finally(() => child.close());
  expect(result).toMatchObject({ outcome: 'violation', interrupted: false });
});
