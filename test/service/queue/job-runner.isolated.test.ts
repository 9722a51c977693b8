/** The queue's decisions, with scripted children in place of processes. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { openConnection, openResultsDatabase } from '../../../history/store/results-database.ts';
import { TrialListing } from '../../../history/store/trial-listing.ts';
import { readProcessStartTime } from '../../../history/store/writer-identity.ts';
import { killGroup } from '../../../runtime/process/task-process.ts';
import { toJobJson } from '../../../service/api/schemas.ts';
import { EventLog } from '../../../service/events/event-log.ts';
import { DEFAULT_SERVICE_LIMITS, type ServiceLimits } from '../../../service/options.ts';
import { renderJobPage } from '../../../service/pages/queue.ts';
import { startPruning } from '../../../service/pruning.ts';
import { JobRunner } from '../../../service/queue/job-runner.ts';
import { JobTable } from '../../../service/queue/jobs.ts';
import { openServiceDatabase } from '../../../service/queue/service-database.ts';
import { TrialService, type TrialServiceParts } from '../../../service/trial-service.ts';
import { receiveUpload, UPLOADS_FOLDER } from '../../../service/work/uploads.ts';
import { BUILT_IN_DEFINITIONS } from '../../../trial/spec/definitions.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { newTrial } from '../../history/sample.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { lacks } from '../../needs.ts';
import { addTrial } from '../stored-trials.ts';

interface ScriptedChild {
  readonly env: object;
  readonly graceMs: number | null;
  tell(event: object): void;
  end(end: object): void;
}

const children = vi.hoisted((): ScriptedChild[] => []);
vi.mock('../../../runtime/process/task-process.ts', async (original) => ({
  ...(await original<object>()),
  killGroup: vi.fn(),
  TaskProcess: class {
    readonly env: object;
    graceMs: number | null = null;
    constructor(_file: string, { env }: { env: object }) {
      this.env = env;
    }
    run(_task: object, _limitMs: number, tell: ScriptedChild['tell']) {
      return new Promise((end) => children.push(Object.assign(this, { tell, end })));
    }
    stop(graceMs: number) {
      this.graceMs = graceMs;
    }
    async close() {}
  },
}));

const SIMULATED = { kind: 'trial', spec: parseSpec({ seed: 1, world: 'simulator', faults: [] }) } as const;
const REAL = { kind: 'trial', spec: parseSpec({ seed: 1, world: 'processes', faults: [] }) } as const;
const JUDGE = { kind: 'judge', trial: 'some-trial' } as const;
const DEATH = { exitReason: 'SIGSEGV', stderrTail: 'first\nlast', wasKilled: false };
const result = (outcome: string | null, interrupted = false) => ({
  result: { trial: null, outcome, error: null, interrupted },
});

function openQueue(changes: Partial<ServiceLimits> = {}) {
  children.length = 0;
  const store = openResultsDatabase(scratchDirectory(), 'write');
  const reading = openConnection(store.file, 'read');
  const db = openServiceDatabase(store.directory);
  onTestFinished(async () => {
    await nextTurn();
    for (const opened of [db, reading, store]) opened.close();
  });
  const limits = { ...DEFAULT_SERVICE_LIMITS, ...changes };
  const parts = {
    database: store,
    limits,
    jobs: new JobTable(db),
    events: new EventLog(db),
    listing: new TrialListing(reading),
    definitions: BUILT_IN_DEFINITIONS,
  };
  const runner = new JobRunner({ ...parts, onEnded() {} });
  const service = new TrialService({ ...parts, jobRunner: runner, offers: [] } as unknown as TrialServiceParts);
  return { ...parts, store, db, runner, service };
}

describe('the queue', () => {
  it('runs the oldest jobs first, and limits each lane separately', async () => {
    const { runner, jobs } = openQueue({ trialsAtOnce: 2, waitingTrialsMax: 4, waitingChecksMax: 2 });
    for (const task of [REAL, REAL, REAL, REAL, JUDGE, JUDGE]) runner.add(task);
    for (const task of [REAL, JUDGE]) expect(() => runner.add(task)).toThrow('waiting already');
    await nextTurn();
    expect(jobs.listByState('running').map(({ number }) => number)).toEqual([1, 2, 5]);
    children[0]?.end(result('pass'));
    children[2]?.end(result('pass'));
    await nextTurn();
    expect(jobs.listByState('running').map(({ number }) => number)).toEqual([2, 3, 6]);
    expect(jobs.listEnded(9).map(({ number }) => number)).toEqual([5, 1]);
    expect(jobs.findByTrial(JUDGE.trial)?.number).toBe(6);
  });

  it('shows the progress and the violation of a job on its own page only', async () => {
    const { runner, service, events } = openQueue();
    runner.add(REAL);
    runner.add(REAL);
    await nextTurn();
    children[0]?.tell({
      progress: { phase: 'ordeal', elapsedNs: 2e9, ok: 7, fail: 0, info: 0, leader: 'n2', faults: [], roles: {} },
    });
    events.append('violation', 1, null, { text: 'Stale read' });
    expect(toJobJson(service.getJob(1)).progress).toMatchObject({ elapsedMs: 2000 });
    expect(renderJobPage(service, 1).body.markup).toMatch(/data-after="0".*Stale read.*"ok">7<.*>End</s);
    expect(renderJobPage(service, 2).body.markup).toMatch(/data-after="1".*"violation"><.*>Cancel</s);
  });

  it('keeps the token from its children', async () => {
    vi.stubEnv('ORDEAL_TOKEN', 'secret');
    onTestFinished(() => void vi.unstubAllEnvs());
    openQueue().runner.add(JUDGE);
    await nextTurn();
    expect(Object.keys(children[0]!.env)).not.toContain('ORDEAL_TOKEN');
  });

  it.each([
    { what: 'gives no outcome', end: result(null), job: { state: 'failed' } },
    { what: 'finishes despite a cancellation', cancels: true, end: result('pass'), job: { state: 'done' } },
    { what: 'stops without an outcome', cancels: true, end: result(null), job: { state: 'cancelled' } },
    { what: 'dies', end: DEATH, job: { state: 'failed', error: 'its process ended (SIGSEGV): last' } },
    { what: 'hangs', end: { ...DEATH, wasKilled: true }, job: { error: expect.stringContaining('its limit') } },
    {
      what: 'runs out of memory',
      end: { ...DEATH, stderrTail: 'heap limit' },
      job: { error: expect.stringContaining('more memory') },
    },
    {
      what: 'dies after its verdict',
      isJudged: true,
      end: DEATH,
      job: { state: 'done', outcome: 'pass', error: null },
    },
    {
      what: 'dies while judging again',
      task: JUDGE,
      isJudged: true,
      end: DEATH,
      job: { state: 'failed', outcome: null },
    },
    { what: 'dies on processes', task: REAL, end: DEATH, job: { state: 'done', outcome: 'broken' } },
    { what: 'dies when cancelled', task: REAL, cancels: true, end: DEATH, job: { state: 'cancelled', outcome: null } },
  ])('records a child that $what', async ({ task = SIMULATED, isJudged, cancels, end, job }) => {
    const { runner, service, store } = openQueue();
    runner.add(task);
    await nextTurn();
    children[0]?.tell({ began: isJudged ? addTrial(store, 'pass') : store.createTrial(newTrial()) });
    if (cancels) service.cancelJob(1);
    children[0]?.end(end);
    await nextTurn();
    expect(service.getJob(1)).toMatchObject(job);
  });

  it('stops once all children have ended, hurries simulated ones, and keeps waiting jobs', async () => {
    const { runner, service } = openQueue({ trialsAtOnce: 2 });
    for (const task of [SIMULATED, REAL, REAL]) runner.add(task);
    await nextTurn();
    service.cancelJob(2);
    const stopped = vi.fn();
    void runner.stop().then(stopped);
    expect(() => runner.add(JUDGE)).toThrow('stopping');
    expect(children.map(({ graceMs }) => graceMs)).toEqual([8000, 15_000]);
    for (const child of children) {
      expect(stopped).not.toHaveBeenCalled();
      child.end(result('unknown', true));
      await nextTurn();
    }
    expect(stopped).toHaveBeenCalled();
    expect([1, 2, 3].map((number) => service.getJob(number).state)).toEqual(['interrupted', 'cancelled', 'waiting']);
  });

  it.skipIf(lacks('linux')).each([
    { born: readProcessStartTime(process.pid), kills: 1 },
    { born: 'another moment', kills: 0 },
  ])('finds the trial of a leftover job, and kills only its own child: $kills', ({ born, kills }) => {
    vi.mocked(killGroup).mockClear();
    const { runner, jobs, store } = openQueue();
    const trial = store.createTrial(newTrial({ provenance: { job: '1@5' } }));
    jobs.markRunning(jobs.add(REAL, 5).number, { pid: process.pid, born }, 6);
    runner.start();
    expect(jobs.get(1)).toMatchObject({ state: 'interrupted', trial });
    expect(killGroup).toHaveBeenCalledTimes(kills);
  });

  it('limits the total size of uploads, and keeps each only while a job needs it', async () => {
    const { runner, jobs, store, limits, service } = openQueue({ waitingBytesMax: 5 });
    const receive = (text: string) => receiveUpload(store.directory, Readable.from([...text]), null, limits);
    const upload = await receive('abc');
    await expect(receive('abc')).rejects.toMatchObject({ status: 413 });
    await receive('ab');
    await expect(receive('a')).rejects.toMatchObject({ status: 503 });
    jobs.add({ kind: 'import', upload, name: 'mine' }, 0);
    runner.start();
    expect(readdirSync(join(store.directory, UPLOADS_FOLDER))).toEqual([upload]);
    children[0]?.end(result('pass'));
    await nextTurn();
    expect(readdirSync(join(store.directory, UPLOADS_FOLDER))).toEqual([]);
    expect(() => service.requeueJob(1)).toThrow('upload it again');
  });

  it.each([
    { what: 'is killed', end: { ...DEATH, exitReason: 'signal SIGKILL' }, starts: 5 },
    { what: 'lacks room', end: { result: { ...result(null).result, lackedRoom: true } }, starts: 5 },
    { what: 'crashes', end: DEATH, starts: 1 },
  ])('starts an upload whose process $what $starts times', async ({ end, starts }) => {
    const { runner, jobs } = openQueue();
    runner.add({ kind: 'import', upload: 'file', name: 'mine' });
    await nextTurn();
    for (const child of children) {
      child.end(end);
      await nextTurn();
    }
    expect({ starts: children.length, state: jobs.get(1)?.state }).toEqual({ starts, state: 'failed' });
  });

  it('checks an upload again after a kill, without the part that was stored', async () => {
    const { runner, jobs, store, limits } = openQueue();
    const upload = await receiveUpload(store.directory, Readable.from(['abc']), null, limits);
    jobs.add({ kind: 'check', upload, name: 'mine', model: 'auto', format: 'auto' }, 5);
    jobs.markRunning(1, { pid: 0, born: null }, 6);
    store.createTrial(newTrial({ provenance: { job: '1@5' } }));
    runner.start();
    expect({ starts: children.length, trials: store.listTrials() }).toEqual({ starts: 1, trials: [] });
    expect(readdirSync(join(store.directory, UPLOADS_FOLDER))).toEqual([upload]);
  });

  it("records a job's end once its database takes writes again, and then goes on", async () => {
    const { runner, jobs, db } = openQueue();
    for (const task of [REAL, REAL]) runner.add(task);
    await nextTurn();
    vi.useFakeTimers({ toFake: ['setTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    db.pragma('query_only = ON');
    children[0]?.end(result('pass'));
    await vi.advanceTimersByTimeAsync(5000);
    expect(jobs.get(1)?.state).toBe('running');
    db.pragma('query_only = OFF');
    await vi.advanceTimersByTimeAsync(1000);
    expect([jobs.get(1), jobs.get(2)]).toMatchObject([{ state: 'done', outcome: 'pass' }, { state: 'running' }]);
  });

  it('forgets old events and old finished jobs, but no waiting one', () => {
    const { jobs, events, db } = openQueue();
    jobs.add(JUDGE, 0);
    for (let count = 0; count < 2; count++) jobs.markEnded(jobs.add(JUDGE, 0).number, 'done', null, null, 0);
    db.exec("UPDATE sqlite_sequence SET seq = 5001 WHERE name = 'jobs'");
    jobs.add(JUDGE, 0);
    expect([1, 2, 3].filter((number) => jobs.get(number))).toEqual([1, 3]);
    db.exec(
      "INSERT INTO events (id, at, kind, data) VALUES (500, 0, 'ended', 0), (501, 0, 'ended', 0), (10499, 0, 'ended', 0)",
    );
    events.append('deleted', null, 'mine', {});
    expect(events.getIdRange()).toEqual({ oldest: 501, newest: 10_500 });
    expect(events.listAfter(0, { trial: 'mine' }, 9)).toHaveLength(1);
  });

  it('neither deletes nor queues again a trial whose job waits or runs', async () => {
    const { service, store } = openQueue();
    const trial = addTrial(store, 'pass');
    for (const state of ['waiting', 'running']) {
      service.judge(trial);
      expect(service.judge(trial)).toMatchObject({ number: 1, state });
      expect(() => service.requeueJob(1)).toThrow('has not ended');
      await expect(service.delete(trial)).rejects.toMatchObject({ status: 409 });
      await nextTurn();
    }
    await expect(service.delete(store.createTrial(newTrial()))).rejects.toMatchObject({ status: 409 });
  });

  it('repeats a job with its seed and its wish to fail fast', () => {
    const { service } = openQueue();
    service.cancelJob(service.startTrial({ seed: 7 }, true).number);
    expect(service.requeueJob(1).task).toMatchObject({ failFast: true, spec: { seed: 7 } });
  });
});

it('pruning spares trials with an active job, and repeats every hour until it is stopped', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const old = Array.from({ length: 45 }, (_, at) => `t${at}`);
  const discarded: string[] = [];
  const service = {
    parts: { background: { planPrune: async () => ({ deleted: old.map((trial) => ({ trial })) }) } },
    findActiveJob: (trial: string) => (trial === 't0' ? {} : null),
    discard: async (trials: string[]) => discarded.push(...trials),
  } as unknown as TrialService;
  const stop = startPruning(service, { olderThanMs: 1 });
  await vi.advanceTimersByTimeAsync(3_600_000);
  await stop();
  await startPruning(service, { olderThanMs: 1 })();
  expect(discarded).toEqual([...old.slice(1), ...old.slice(1)]);
  expect(vi.getTimerCount()).toBe(0);
});
