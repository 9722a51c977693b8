import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import BetterSqlite from 'better-sqlite3';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { openStore } from '../../history/store/store.ts';
import { bornOf } from '../../history/store/writer-identity.ts';
import { JobTable } from '../../service/queue/jobs.ts';
import { openServiceDatabase } from '../../service/queue/service-database.ts';
import { keepHistory } from '../../trial/imported/keep-history.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { judgeRecord } from '../../trial/verdict/judge-record.ts';
import { newTrial } from '../history/sample.ts';
import { ENDLESS_SPEC, type Job, LONG_SPEC, QUICK_SPEC, runService, scratchStore } from './running.ts';

let directory = '';
beforeEach(() => {
  directory = scratchStore();
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** Simulates the database left by a killed service; `work` fills it. */
function leave<T>(work: (jobs: JobTable) => T): T {
  openStore(directory, 'write').close();
  const db = openServiceDatabase(directory);
  try {
    return work(new JobTable(db));
  } finally {
    db.close();
  }
}

const task = { kind: 'trial' as const, spec: parseSpec(QUICK_SPEC) };
/** A long job, queued behind the one under test. */
const endless = { kind: 'trial' as const, spec: parseSpec(LONG_SPEC) };
const GONE = { pid: 2 ** 22 + 1, born: 'another boot' };

describe('a service that starts after another one was killed', () => {
  it('marks the running job as interrupted, finds its trial, and allows judging and restarting', async () => {
    const store = openStore(directory, 'write');
    const queuedAt = Date.now() - 1000;
    const provenance = { job: `1@${queuedAt}` };
    const trial = store.createTrial(newTrial({ provenance, startedAt: Date.now(), spec: QUICK_SPEC }));
    store.close();
    leave((jobs) => {
      jobs.add(task, queuedAt);
      jobs.began(1, GONE, queuedAt + 500);
    });
    const service = await runService(directory, { graceMs: 0 });
    const { json: job } = await service.api<Job>('GET', '/queue/1');
    expect(job).toMatchObject({ state: 'interrupted', trial });
    const again = await service.api<Job>('POST', '/queue/1/again');
    expect(again).toMatchObject({ status: 202 });
    await service.stop();
  });

  it('counts a trial as done if its verdict was stored but not yet reported', async () => {
    const store = openStore(directory, 'write');
    const trial = store.createTrial(newTrial());
    store.saveVerdict(trial, 'pass', {});
    store.finishTrial(trial, { durationNs: 1, outcome: 'pass' });
    store.close();
    leave((jobs) => {
      jobs.add(task, Date.now());
      jobs.began(1, GONE, Date.now());
      jobs.trialKnown(1, trial);
    });
    const service = await runService(directory);
    expect((await service.api<Job>('GET', '/queue/1')).json).toMatchObject({ state: 'done', outcome: 'pass' });
    // With ?follow, a finished job's page redirects to its trial; without it, the job is shown.
    const followed = await service.ask('/queue/1?follow', { redirect: 'manual' });
    expect([followed.status, followed.headers.get('location')]).toEqual([302, `/trials/${trial}`]);
    expect(await (await service.ask('/queue/1')).text()).toContain('<h1>Job 1');
    await service.stop();
  });

  it('kills a leftover child and removes orphaned uploads', async () => {
    const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { detached: true, stdio: 'ignore' });
    const pid = child.pid ?? 0;
    mkdirSync(join(directory, 'uploads'));
    const [wanted, forgotten] = ['a'.repeat(32), 'b'.repeat(32)];
    for (const name of [wanted, forgotten]) writeFileSync(join(directory, 'uploads', name), 'x');
    leave((jobs) => {
      jobs.add(task, Date.now());
      jobs.began(1, { pid, born: bornOf(pid) }, Date.now());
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
    leave((jobs) => {
      jobs.add(task, Date.now());
      jobs.began(1, { pid: child.pid ?? 0, born: 'another moment' }, Date.now());
    });
    const service = await runService(directory);
    expect((await service.api<Job>('GET', '/queue/1')).json.state).toBe('interrupted');
    expect(child.exitCode ?? child.signalCode).toBeNull();
    child.kill('SIGKILL');
    await service.stop();
  });

  it('is refused while the other one is alive', async () => {
    leave(() => {});
    const db = openServiceDatabase(directory);
    db.prepare('UPDATE owner SET pid = ?, born = ?').run(process.ppid, bornOf(process.ppid));
    db.close();
    await expect(runService(directory)).rejects.toThrow(/another service/);
  });
});

describe('an uploaded history that was partly stored or later changed', () => {
  it('is never judged on the remaining data', async () => {
    const store = openStore(directory, 'write');
    const path = join(directory, 'upload');
    // The first half lacks the write of 2, so on its own it would be a violation.
    const line = (process: number, f: string, value: number, from: number, to: number): string =>
      JSON.stringify({ process, f, value, result: value, outcome: 'ok', invokedAt: from, completedAt: to });
    writeFileSync(path, [line(0, 'write', 1, 0, 1), line(1, 'read', 2, 2, 9), line(2, 'write', 2, 3, 4)].join('\n'));
    const trial = await keepHistory(store, path, { name: 'mine', model: 'auto', format: 'auto' }, '1');
    expect((await judgeRecord(store, trial)).valid).toBe(true);
    const cut = store.createTrial(trial);
    store.writeOperations(cut, [...store.readOperations(trial.id)].slice(0, 2));
    await expect(judgeRecord(store, store.getTrial(cut))).rejects.toThrow(/^mine: only 2 of its 3 operations/);
    const db = new BetterSqlite(store.file);
    db.exec('UPDATE operations SET completed_at = completed_at + 1');
    db.close();
    await expect(judgeRecord(store, store.getTrial(trial.id))).rejects.toThrow('is not the one that was recorded');
    store.close();
  });
});

describe('a service that stops', () => {
  it('interrupts running jobs, keeps waiting ones, and accepts no new ones', async () => {
    const service = await runService(directory, { graceMs: 600_000 });
    const first = (await service.api<Job>('POST', '/trials', { spec: ENDLESS_SPEC })).json;
    const second = (await service.api<Job>('POST', '/trials', { spec: QUICK_SPEC })).json;
    const trial = await service.trialOf(first.job);
    await service.stop();
    leave((jobs) => {
      expect(jobs.get(first.job)).toMatchObject({ state: 'interrupted', trial, outcome: 'unknown' });
      expect(jobs.get(second.job)).toMatchObject({ state: 'waiting' });
    });
    const store = openStore(directory, 'read');
    expect(store.getTrial(trial)).toMatchObject({ state: 'finished', outcome: 'unknown' });
    store.close();
    expect(existsSync(join(directory, 'reports', `${trial}.html`))).toBe(true);
  });

  it('does not wait long for a simulated trial, which can be rerun identically', async () => {
    const service = await runService(directory, { graceMs: 600_000 });
    const { job } = (await service.api<Job>('POST', '/trials', { spec: LONG_SPEC })).json;
    await service.trialOf(job);
    leave((jobs) => process.kill(jobs.processOf(job)?.pid as number, 'SIGSTOP'));
    await service.stop();
    leave((jobs) => expect(jobs.get(job)).toMatchObject({ state: 'interrupted', outcome: null }));
  });
});

describe('a child that fails', () => {
  it('has its last output recorded in the job, and the next job runs', async () => {
    const service = await runService(directory, { graceMs: 100 });
    const doomed = leave((jobs) => jobs.add(endless, Date.now())).number;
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
