/** The service from end to end: every operation of its API, with real jobs. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openNightlyRunLog } from '../../../history/store/nightly-run-log.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { buildFailedItem, buildItem, buildNightlyRun } from '../../series/nightly/records.ts';
import { type Call, connectToApi, file, HISTORY_WITH_UNWRITTEN_READ, json } from '../api-client.ts';
import { type Contract, operationsOf } from '../contract.ts';
import { type Event, has, readEvents } from '../event-stream.ts';
import {
  createScratchFolder,
  ENDLESS_SPEC,
  type Job,
  QUICK_SPEC,
  type RunningService,
  runService,
  stopAndRemove,
} from '../running.ts';

let service: RunningService;
let contract: Contract;
let call: Call;
let trial: string;
let events: Event[];

beforeAll(async () => {
  service = await runService(createScratchFolder(), { graceMs: 600_000 });
  ({ call, contract } = await connectToApi(service));
  const { json: job, status } = await call<Job>('startTrial', 'POST', '/trials', json({ spec: QUICK_SPEC }));
  expect(status).toBe(202);
  events = await readEvents(`${service.url}/api/v1/events?job=${job.job}&after=0`, has('ended'));
  const { json: ended } = await call<Job>('showJob', 'GET', `/queue/${job.job}`);
  expect(ended).toMatchObject({ state: 'done', error: null });
  trial = ended.trial ?? '';
});
afterAll(() => stopAndRemove(service));

describe('the API', () => {
  it('follows a trial from queued to ended, and gives its verdict and its report', async () => {
    const kinds = events.map(({ kind }) => kind);
    expect(kinds.slice(0, 3)).toEqual(['queued', 'began', 'trial']);
    expect(kinds.at(-1)).toBe('ended');
    expect((await call('showVerdict', 'GET', `/trials/${trial}/verdict`)).json).toMatchObject({ outcome: 'pass' });
    const { json: report } = await call<string>('showReport', 'GET', `/trials/${trial}/report`);
    expect(report).toContain(`ordeal repro ${trial}`);
  });

  it('shows a report in a sandbox, below the navigation bar', async () => {
    const response = await service.ask(`/trials/${trial}`);
    expect(response.headers.get('content-security-policy')).toMatch(/^sandbox allow-scripts allow-downloads;/);
    expect(await response.text()).toContain(`href="/trials/${trial}/manage"`);
    expect(await (await service.ask(`/trials/${trial}/manage`)).text()).toMatch(/Judge again.*>Replay</s);
  });

  it('lists, shows and paginates its trials', async () => {
    type Page = { trials: { id: string; outcome: string }[]; total: number; next: number | null };
    const { json: page } = await call<Page>('listTrials', 'GET', '/trials?world=simulator&workload=register&bug=none');
    expect(page).toMatchObject({ trials: [{ id: trial }], total: 1, next: null });
    expect((await call<Page>('listTrials', 'GET', '/trials?bug=no-dedupe')).json).toMatchObject({
      trials: [],
      total: 0,
    });
    expect((await call<Page>('listTrials', 'GET', '/trials?from=2100-01-01')).json.total).toBe(0);
    // Use the trial's start date, because midnight may have passed since.
    const { startedAt } = (await call<{ startedAt: string }>('showTrial', 'GET', `/trials/${trial}`)).json;
    const date = startedAt.slice(0, 10);
    expect((await call<Page>('listTrials', 'GET', `/trials?from=${date}&to=${date}`)).json.total).toBe(1);
    expect((await call<Page>('listTrials', 'GET', '/trials?state=unfinished')).json.total).toBe(0);
    const { json: shown } = await call<{ sentence: string; operations: number }>(
      'showTrial',
      'GET',
      `/trials/${trial}`,
    );
    expect(shown).toMatchObject({ id: trial, state: 'finished', report: true, uploaded: false });
    const { json: verdict } = await call<{ statistics: { operations: number } }>(
      'showVerdict',
      'GET',
      `/trials/${trial}/verdict`,
    );
    expect(verdict.statistics.operations).toBe(shown.operations);
  });

  it('gives operations by key and time, page by page, each once', async () => {
    type Operations = { operations: { index: number; key: string; invokedAt: number }[]; next: number | null };
    const all = (await call<Operations>('listOperations', 'GET', `/trials/${trial}/operations?limit=5000`)).json
      .operations;
    const key = all[0]?.key ?? '';
    const from = all[5]?.invokedAt ?? 0;
    const expected = all.filter((o) => o.key === key && o.invokedAt >= from).map(({ index }) => index);
    const found: number[] = [];
    for (let after: number | null = -1; after !== null;) {
      const path: string = `/trials/${trial}/operations?key=${encodeURIComponent(key)}&from=${from}&limit=7&after=${after}`;
      const { json: page }: { json: Operations } = await call<Operations>('listOperations', 'GET', path);
      found.push(...page.operations.map(({ index }) => index));
      after = page.next;
    }
    expect(expected.length).toBeGreaterThan(7);
    expect(found).toEqual(expected);
  });

  it('judges an uploaded history', async () => {
    const { json: good } = await call<Job>(
      'checkHistory',
      'POST',
      '/checks?name=mine.ndjson&model=register&nilReads=any&tuples=no',
      file(HISTORY_WITH_UNWRITTEN_READ),
    );
    const judged = await service.ended(good.job);
    expect(judged).toMatchObject({ state: 'done', outcome: 'violation' });
    const { json: shown } = await call<object>('showTrial', 'GET', `/trials/${judged.trial}`);
    expect(shown).toMatchObject({
      uploaded: true,
      sentence: expect.stringContaining('2'),
      spec: { history: 'mine.ndjson', model: 'register', nilReads: 'any', tuples: false },
    });
    const page = await (await service.ask(`/queue/${good.job}`)).text();
    expect(page).toContain('judge the upload mine.ndjson, model register, nil means unknown, no tuples');
  });

  it('exports a trial as a bundle, deletes it, and imports it again', async () => {
    const bundle = await (await service.ask(`/api/v1/trials/${trial}/bundle`)).arrayBuffer();
    await call('downloadBundle', 'GET', `/trials/${trial}/bundle`);
    const before = (await call<object>('showVerdict', 'GET', `/trials/${trial}/verdict`)).json;
    expect((await call('deleteTrial', 'DELETE', `/trials/${trial}`)).status).toBe(204);
    expect((await call('showTrial', 'GET', `/trials/${trial}`)).status).toBe(404);
    expect((await service.ask(`/trials/${trial}/report`)).status).toBe(404);
    const { json: job } = await call<Job>('importBundle', 'POST', '/bundles?name=b', file(bundle));
    const taken = await service.ended(job.job);
    expect(taken).toMatchObject({ state: 'done', error: null });
    expect((await call<object>('showVerdict', 'GET', `/trials/${taken.trial}/verdict`)).json).toEqual(before);
    trial = taken.trial ?? '';
  });

  it('rejudges, reruns and compares', async () => {
    const { json: judging } = await call<Job>('judgeTrial', 'POST', `/trials/${trial}/judge`);
    const { json: first } = await call<Job>('startTrialAgain', 'POST', `/trials/${trial}/again`);
    expect(await service.ended(judging.job)).toMatchObject({ state: 'done', trial });
    const other = (await service.ended(first.job)).trial;
    expect(other).not.toBe(trial);
    const { json: comparison } = await call<{ spec: unknown[]; sameSchedule: boolean }>(
      'compareTrials',
      'GET',
      `/compare?a=${trial}&b=${other}`,
    );
    expect(comparison).toMatchObject({ spec: [], sameSchedule: true });
  });

  it('cancels waiting jobs, stops a running trial early and judges the partial record', async () => {
    const spec = ENDLESS_SPEC;
    const { json: job } = await call<Job>('startTrial', 'POST', '/trials', json({ spec }));
    const name = await service.trialOf(job.job);
    // These jobs wait behind the endless one.
    const { json: second } = await call<Job>(
      'startTrial',
      'POST',
      '/trials',
      json({ spec: { ...QUICK_SPEC, seed: 12 } }),
    );
    expect((await call<Job>('cancelJob', 'DELETE', `/queue/${second.job}`)).json.state).toBe('cancelled');
    expect((await call('cancelJob', 'DELETE', `/queue/${second.job}`)).status).toBe(409);
    const { json: again } = await call<Job>('repeatJob', 'POST', `/queue/${second.job}/again`);
    expect((await call<Job>('cancelJob', 'DELETE', `/queue/${again.job}`)).status).toBe(202);
    expect((await call('deleteTrial', 'DELETE', `/trials/${name}`)).status).toBe(409);
    expect((await call('judgeTrial', 'POST', `/trials/${name}/judge`)).status).toBe(409);
    expect((await call('cancelTrial', 'POST', `/trials/${name}/cancel`)).status).toBe(202);
    expect(await service.ended(job.job)).toMatchObject({ state: 'cancelled', outcome: 'unknown' });
    expect((await call('cancelTrial', 'POST', `/trials/${name}/cancel`)).status).toBe(409);
    type Failures = { groups: { trials: { id: string }[] }[] };
    const { groups } = (await call<Failures>('listFailures', 'GET', '/failures')).json;
    expect(groups.flatMap(({ trials }) => trials.map(({ id }) => id))).not.toContain(name);
  });

  it('returns failures, trends, the latest outcome, and a badge with its age', async () => {
    const { json: failures } = await call<{ groups: { count: number }[] }>('listFailures', 'GET', '/failures');
    expect(failures.groups.length).toBeGreaterThan(0);
    expect((await call<{ trends: unknown[] }>('showTrends', 'GET', '/trends')).json.trends.length).toBeGreaterThan(5);
    const nights = openNightlyRunLog(service.directory, 'write');
    nights.save(buildNightlyRun(20, [buildItem({ trial }), buildFailedItem('violation', 'lost')]));
    nights.close();
    await call('listNights', 'GET', '/nights');
    expect((await call('showNight', 'GET', '/nights/2026-11-20')).json).toMatchObject({
      outcome: 'violation',
      groups: [{ new: true }],
      items: [{ trial }, { trial: null }],
    });
    await call('showStanding', 'GET', '/standing');
    expect((await call<string>('showBadge', 'GET', '/badge.svg')).json).toMatch(/ago|just now/);
    await call('showQueue', 'GET', '/queue');
    await call('showReport', 'GET', `/trials/${trial}/report`);
  });

  it('rejects an invalid request with an error that names the field', async () => {
    const asked: [string, string, string, RequestInit?][] = [
      ['listTrials', 'GET', '/trials?outcome=good'],
      ['listTrials', 'GET', '/trials?nonsense=1'],
      ['listTrials', 'GET', '/trials?limit=1&limit=2'],
      ['showTrial', 'GET', '/trials/%2e%2e%2fetc'],
      ['showJob', 'GET', '/queue/minus-one'],
      ['startTrial', 'POST', '/trials', json({ spec: { nodes: 100 } })],
      ['startTrial', 'POST', '/trials', json({ spec: { workload: 'registr' } })],
      ['startTrial', 'POST', '/trials', json([1])],
      ['startTrial', 'POST', '/trials', { body: '{"spec":', headers: { 'content-type': 'application/json' } }],
      ['checkHistory', 'POST', '/checks?name=a/b', file('x')],
      ['checkHistory', 'POST', '/checks?nilReads=zero', file('x')],
      ['checkHistory', 'POST', '/checks?tuples=perhaps', file('x')],
      ['checkHistory', 'POST', '/checks', file('')],
    ];
    for (const [id, method, path, init] of asked) {
      const { status, json: problem } = await call<{ detail: string }>(id, method, path, init);
      expect({ path, status }).toEqual({ path, status: 400 });
      expect(problem.detail.length).toBeGreaterThan(5);
    }
    expect(
      (await call('checkHistory', 'POST', '/checks', { body: 'x', headers: { 'content-type': 'image/png' } })).status,
    ).toBe(415);
    for (const [id, path] of [
      ['startTrial', '/trials'],
      ['importBundle', '/bundles'],
    ] as const) {
      const plain = { body: '{"spec":{}}', headers: { 'content-type': 'text/plain' } };
      expect({ path, status: (await call(id, 'POST', path, plain)).status }).toEqual({ path, status: 415 });
    }
    const deep = `{"spec":{"schedule":[{"kind":"kill","at":1,"durationNs":1,"asked":${'{"a":'.repeat(8000)}1${'}'.repeat(8000)}}]}}`;
    expect(await call('startTrial', 'POST', '/trials', { ...json(null), body: deep })).toMatchObject({
      status: 400,
      json: { detail: 'the body is nested deeper than 200 levels' },
    });
    expect(() => parseSpec({ seed: 1, ...JSON.parse(deep).spec })).toThrow(
      'its schedule is nested deeper than 200 levels',
    );
    const { json: misnamed } = await call<{ detail: string }>(
      'startTrial',
      'POST',
      '/trials',
      json({ spec: { rate: 5 } }),
    );
    expect(misnamed.detail).toContain('"rate" (did you mean "ratePerSecond"?)');
    expect((await service.api('PUT', '/trials')).status).toBe(405);
    expect((await service.api('GET', '/nothing')).status).toBe(404);
  });

  it('has had every documented operation tested, except the event stream', () => {
    const all = operationsOf(contract.document).map(({ operation }) => operation.operationId);
    expect(all.filter((id) => !contract.seen.has(id))).toEqual(['streamEvents']);
    expect(contract.document.openapi).toBe('3.1.0');
    expect(JSON.stringify(contract.document)).toContain('"maximum":3600000');
  });

  it('reports health, readiness and metrics', async () => {
    expect((await service.ask('/health')).status).toBe(200);
    expect((await service.ask('/ready')).status).toBe(200);
    const metrics = await (await service.ask('/metrics')).text();
    expect(metrics).toMatch(/^ordeal_trials\{outcome="\w+"\} \d+$/m);
    expect(metrics).toMatch(/^ordeal_jobs_ended_total\{kind="trial",state="done",outcome="\w+"\} \d+$/m);
    expect(metrics).toMatch(/^ordeal_store_bytes\{part="database"\} [1-9]\d+$/m);
    expect(metrics).toMatch(/route="\/api\/v1\/trials\/:trial"/);
  });
});
