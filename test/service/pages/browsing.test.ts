/** What the pages and the API show of stored trials and nights. */

import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { openNightlyRunLog } from '../../../history/store/nightly-run-log.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { StoreError } from '../../../history/store/store-error.ts';
import { TrialListing } from '../../../history/store/trial-listing.ts';
import { labelTrial } from '../../../series/failure/label.ts';
import { formatAge } from '../../../service/badge.ts';
import { compareTrials } from '../../../service/compare.ts';
import { NightlyRunCache } from '../../../service/nightly-runs.ts';
import type { TrialService } from '../../../service/trial-service.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { buildFailedItem, buildItem, buildNightlyRun, titled } from '../../series/nightly/records.ts';
import { createScratchFolder, type RunningService, runService, stopAndRemove } from '../running.ts';
import { addTrial } from '../stored-trials.ts';

let service: RunningService;
let trial: string;
const page = async (path: string): Promise<string> => (await service.ask(path)).text();
const get = async (path: string): Promise<unknown> => (await service.api('GET', path)).json;

beforeAll(async () => {
  const store = openResultsDatabase(createScratchFolder(), 'write');
  for (let seed = 0; seed < 52; seed++)
    addTrial(store, 'vacuous', 'idle', {
      seed,
      startedAt: Date.UTC(2026, 0, 1 + seed),
      spec: { bugs: seed < 2 ? ['no-dedupe'] : [] },
    });
  trial = addTrial(store, 'broken', 'no port', { system: 'redis' });
  for (const id of store.failures.listUnlistedTrials()) store.failures.markTrialListed(id);
  for (const id of store.failures.listTrialsToLabel()) labelTrial(store, store.getTrial(id));
  store.close();
  const nights = openNightlyRunLog(store.directory, 'write');
  const fingerprint = { id: '0123456789ab', outcome: 'violation', ...titled('Stale read') } as const;
  const stale = buildFailedItem('violation', 'stale', { fingerprint, trial });
  nights.save(buildNightlyRun(18, []));
  nights.save(buildNightlyRun(19, [stale, buildItem({ system: 'etcd' })]));
  nights.save(buildNightlyRun(20, [buildItem()]));
  nights.save(buildNightlyRun(21, [stale], { endedAt: null }));
  nights.close();
  service = await runService(store.directory);
});
afterAll(() => stopAndRemove(service));

it('the table of trials has a column for a setting only if they differ in it', async () => {
  const columnsOf = async (path: string) => (await page(path)).match(/(?<=<th scope="col">)(system|planted bug)/g);
  expect(await columnsOf('/trials')).toEqual(['system']);
  expect(await columnsOf('/trials?before=5')).toEqual(['planted bug']);
});

describe('nights', () => {
  it.each([
    ['', [21, 20, 19, 18]],
    ['outcome=pass', [20]],
    ['system=etcd', [19]],
    ['system=etcd&outcome=pass', [19]],
    ['anomaly=stale+READ', [21, 19]],
    ['anomaly=Stale', []],
  ])('are filtered by "%s", newest first', async (query, days) => {
    const ids = days.map((day) => `2026-11-${day}`);
    expect(await get(`/nights?${query}`)).toMatchObject({ nights: ids.map((id) => ({ night: id })) });
    expect((await page(`/nights?${query}`)).match(/(?<=class="night"[^>]*>Nightly run of )[\d-]+/g) ?? []).toEqual(ids);
  });

  it('know which failures are new, and link with their trials', async () => {
    expect(await get('/nights/2026-11-19')).toMatchObject({ groups: [{ new: true }] });
    expect(await get('/nights/2026-11-21')).toMatchObject({ groups: [{ new: false }] });
    expect(await get('/nights/2026-11-22')).toMatchObject({ status: 404 });
    expect(await get(`/trials/${trial}`)).toMatchObject({ night: '2026-11-21', report: false });
    expect(await page('/nights/2026-11-19')).toContain(`href="/trials/${trial}"`);
  });

  it('give the trends of one system', async () => {
    expect(await get('/trends?system=etcd')).toHaveProperty('trends.0.points', [
      expect.objectContaining({ night: '2026-11-19' }),
    ]);
  });

  it('decide the standing once they have ended, ahead of single trials', async () => {
    expect(await get('/standing')).toMatchObject({
      outcome: 'pass',
      systems: [
        { system: 'raft', name: '2026-11-20' },
        { system: 'etcd', name: '2026-11-19' },
        { system: 'redis', name: trial },
      ],
    });
    expect(await get('/standing?system=redis')).toMatchObject({ outcome: 'broken' });
    const overview = await page('/');
    expect(overview).toContain('State of each system');
    expect(overview).toContain('All trials (53)');
  });

  it('are read again when another process continues or adds one', () => {
    const directory = scratchDirectory();
    const log = openNightlyRunLog(directory, 'write');
    const memory = new NightlyRunCache(directory);
    onTestFinished(() => {
      memory.close();
      log.close();
    });
    const versions = [
      buildNightlyRun(1, [], { endedAt: null }),
      buildNightlyRun(1, [buildItem()], { endedAt: null }),
      buildNightlyRun(1, [buildItem()]),
      buildNightlyRun(1, [buildItem()], { endedAt: 5 }),
      buildNightlyRun(2, []),
      // An earlier run may end after a later one.
      buildNightlyRun(1, [buildItem()], { endedAt: 6 }),
    ];
    for (const [at, latest] of versions.entries()) {
      log.save(latest);
      const now = vi.spyOn(performance, 'now').mockReturnValue(at * 3000);
      try {
        expect(memory.listRecent()).toEqual(log.list(9));
      } finally {
        now.mockRestore();
      }
    }
  });
});

describe('trials', () => {
  it('are paged with their filters, and empty fields are ignored', async () => {
    const first = await page('/trials?outcome=vacuous&world=');
    expect(first).toContain('1 to 50 of 52 that match');
    expect(first).toContain('<option selected>vacuous');
    expect(first).not.toContain('>newest<');
    const second = await page(/rel="next" href="(.*?)"/.exec(first)![1]!.replaceAll('&amp;', '&'));
    expect(second).toContain('51 to 52 of 52');
    expect(second).toContain('href="/trials?outcome=vacuous">newest');
    expect(second).not.toContain('rel="next"');
  });

  it('of one day exclude the next midnight', async () => {
    expect(await get('/trials?from=2026-01-02&to=2026-01-02')).toMatchObject({ trials: [{ seed: 1 }] });
  });

  it('are counted on the page of failures', async () => {
    expect(await page('/failures')).toMatch(
      /1 trial;.*52 trials, 2 of them with a planted bug; first <time datetime="2026-01-01.*and 47 more/s,
    );
  });

  it('without a report can be judged, downloaded and deleted', async () => {
    expect(await page(`/trials/${trial}`)).toMatch(/Judge what was recorded.*\/bundle".*\/delete"/s);
  });

  it.each([
    { schedule: [{ at: 1, recorded: {} }], sameSchedule: true },
    { schedule: [{ at: 2 }], sameSchedule: false },
  ])('are compared field by field, with the schedule apart: $sameSchedule', async ({ schedule, sameSchedule }) => {
    const a = { spec: { seed: 1, check: { timeMs: 1 }, schedule: [{ at: 1 }] }, marks: { vote: 1 } };
    const b = { spec: { seed: 1, check: { timeMs: 2 }, model: 'kv', schedule }, marks: { snapshot: 2 } };
    const trials = {
      getTrial: (id: string) => (id === 'a' ? a : b),
      describeVerdict: () => null,
      parts: {
        database: { readFaults: (id: string) => [{ tookEffect: true }, { tookEffect: id === 'b' }] },
        background: { computeTrialSeries: () => ({}) },
      },
    };
    expect(await compareTrials(trials as unknown as TrialService, 'a', 'b')).toMatchObject({
      sameSchedule,
      spec: [
        { field: 'check.timeMs', a: '1', b: '2' },
        { field: 'model', a: '–', b: 'kv' },
      ],
      marks: [
        { name: 'snapshot', a: null, b: 2 },
        { name: 'vote', a: 1, b: null },
      ],
      measures: expect.arrayContaining([{ name: 'faults that took effect', unit: 'count', a: 1, b: 2 }]),
    });
  });
});

it.each([
  [0.9, 'just now'],
  [1, '1 min ago'],
  [119, '119 min ago'],
  [120, '2 h ago'],
  [2879, '47 h ago'],
  [2880, '2 d ago'],
])('an age of %d minutes reads "%s"', (minutes, words) => {
  expect(formatAge(minutes * 60_000)).toBe(words);
});

it.each([
  ['model=register&workload=register', 'query.workload'],
  ['model=./mine.js', 'query.model'],
  ['workload=./mine.js', 'query.workload'],
  ['model=counter&initial=word', 'query.initial'],
  ['columns=nonsense', 'query.columns'],
  ['map=./map.mjs', 'query'],
])('an upload with %s is refused before its file is read', async (query, path) => {
  expect((await service.api('POST', `/checks?${query}`)).json).toMatchObject({ status: 400, errors: [{ path }] });
});

it('a second service cannot use the same results folder', async () => {
  await expect(runService(service.directory)).rejects.toThrow('another service');
});

it.each([
  { code: 'no-such-trial', status: 404, retryAfter: null },
  { code: 'busy', status: 503, retryAfter: '2' },
  { code: 'full', status: 503, retryAfter: '60' },
] as const)('the store error "$code" is answered with $status', async ({ code, ...expected }) => {
  const listing = vi.spyOn(TrialListing.prototype, 'findTrial').mockImplementation(() => {
    throw new StoreError(code, 'failed');
  });
  onTestFinished(() => listing.mockRestore());
  const { status, headers } = await service.api('GET', `/trials/${trial}`);
  expect({ status, retryAfter: headers.get('retry-after') }).toEqual(expected);
  expect((await service.ask('/ready')).status).toBe(503);
});
