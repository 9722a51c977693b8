import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import BetterSqlite from 'better-sqlite3';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { readProcessStartTime } from '../../../history/store/writer-identity.ts';
import { openServiceDatabase } from '../../../service/queue/service-database.ts';
import { importHistory } from '../../../trial/imported/import-history.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { judgeRecord } from '../../../trial/verdict/judge-record.ts';
import { newTrial } from '../../history/sample.ts';
import { withJobTable } from '../job-table.ts';
import { createScratchFolder, type Job, QUICK_SPEC, runService } from '../running.ts';

let directory = '';
beforeEach(() => {
  directory = createScratchFolder();
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const task = { kind: 'trial' as const, spec: parseSpec(QUICK_SPEC) };
const GONE = { pid: 2 ** 22 + 1, born: 'another boot' };

describe('a service that starts after another one was killed', () => {
  it('counts a trial as done if its verdict was stored but not yet reported', async () => {
    const store = openResultsDatabase(directory, 'write');
    const trial = store.createTrial(newTrial());
    store.saveVerdict(trial, 'pass', {});
    store.finishTrial(trial, { durationNs: 1, outcome: 'pass' });
    store.close();
    withJobTable(directory, (jobs) => {
      jobs.add(task, Date.now());
      jobs.markRunning(1, GONE, Date.now());
      jobs.setTrial(1, trial);
    });
    const service = await runService(directory);
    expect((await service.api<Job>('GET', '/queue/1')).json).toMatchObject({ state: 'done', outcome: 'pass' });
    // With ?follow, a finished job's page redirects to its trial; without it, the job is shown.
    const followed = await service.ask('/queue/1?follow', { redirect: 'manual' });
    expect(followed.status).toBe(302);
    expect(followed.headers.get('location')).toEqual(`/trials/${trial}`);
    expect(await (await service.ask('/queue/1')).text()).toContain('<h1>Job 1');
    await service.stop();
  });

  it('is refused while the other one is alive', async () => {
    withJobTable(directory, () => {});
    const db = openServiceDatabase(directory);
    db.prepare('UPDATE owner SET pid = ?, born = ?').run(process.ppid, readProcessStartTime(process.ppid));
    db.close();
    await expect(runService(directory)).rejects.toThrow(/another service/);
  });
});

describe('an uploaded history that was partly stored or later changed', () => {
  it('is never judged on the remaining data', async () => {
    const store = openResultsDatabase(directory, 'write');
    const path = join(directory, 'upload');
    // The first half lacks the write of 2, so on its own it would be a violation.
    const line = (process: number, f: string, value: number, from: number, to: number): string =>
      JSON.stringify({ process, f, value, result: value, outcome: 'ok', invokedAt: from, completedAt: to });
    writeFileSync(path, [line(0, 'write', 1, 0, 1), line(1, 'read', 2, 2, 9), line(2, 'write', 2, 3, 4)].join('\n'));
    const trial = await importHistory(store, path, { name: 'mine', model: 'auto', format: 'auto' }, '1');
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
