import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import BetterSqlite from 'better-sqlite3';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { packBundle, readBundle } from '../../history/bundle/bundle.ts';
import { openNightlyRunLog } from '../../history/store/nightly-run-log.ts';
import { DATABASE_FILE, openResultsDatabase } from '../../history/store/results-database.ts';
import { WRITER_COLUMNS } from '../../history/store/stored-rows.ts';
import { buildShrinkLinks } from '../../trial/shrunk.ts';
import { loadTrialData } from '../../trial/trial-report.ts';
import { ordeal } from '../cli/command.ts';
import { ordealInProcess } from '../cli/in-process.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { buildFailedItem, buildItem, buildNightlyRun } from '../series/nightly/records.ts';
import { until } from '../until.ts';
import { createScratchFolder, type Job, type RunningService, runService, stopAndRemove } from './running.ts';

let service: RunningService;
let original: string;
let shrunk: string;

const page = async (path: string): Promise<string> => (await service.ask(path)).text();
const rowsOf = async (path: string): Promise<string[]> => (await page(path)).match(/<tr><td.*?<\/tr>/gs) ?? [];

beforeAll(async () => {
  const directory = createScratchFolder();
  await ordeal('hunt', '--bug', 'follower-read', '--time=1s', '--threads=1', '--budget=1h', '--store', directory);
  const store = openResultsDatabase(directory, 'read');
  [shrunk = '', original = ''] = store.listTrials().map(({ id }) => id);
  store.close();
  // The service gets the store as version 4 left it, without titles and records of failures.
  const db = new BetterSqlite(join(directory, DATABASE_FILE));
  for (const column of ['anomaly', 'failure', 'is_listed']) db.exec(`ALTER TABLE trials DROP COLUMN ${column}`);
  for (const column of ['is_listed', ...WRITER_COLUMNS.split(', ')])
    db.exec(`ALTER TABLE nights DROP COLUMN ${column}`);
  db.exec('DROP TABLE source_lines; DROP TABLE failures; PRAGMA user_version = 4');
  db.close();
  const nights = openNightlyRunLog(directory, 'write');
  const find = {
    id: 'hunt/s1',
    kind: 'hunt',
    trial: shrunk,
    bundle: 'bundles/a.ordeal',
    again: 'npx ordeal repro bundles/a.ordeal',
  } as const;
  nights.save(buildNightlyRun(19, [buildFailedItem('violation', 'found', find)]));
  nights.save(buildNightlyRun(20, [buildItem({ system: 'etcd' })]));
  nights.close();
  service = await runService(directory);
  await until(async () => (await service.api<{ complete: boolean }>('GET', '/failures')).json.complete, 'the records');
});
afterAll(() => stopAndRemove(service));

it('lists name the anomaly, filter by it, and give a trial and its shrunk version one row', async () => {
  const { anomaly } = (await service.api<{ anomaly: string }>('GET', `/trials/${original}`)).json;
  expect(readFileSync(join(service.directory, 'reports', `${original}.html`), 'utf8')).toContain(`>${anomaly}<`);
  const query = new URLSearchParams({ system: 'raft', anomaly: anomaly.toLowerCase() });
  for (const path of ['/trials', `/trials?${query}`])
    expect(await rowsOf(path)).toEqual([expect.stringMatching(`${anomaly}.*/trials/${original}".*/trials/${shrunk}"`)]);
  for (const other of ['system=etcd', 'anomaly=Crash']) expect(await rowsOf(`/trials?${other}`)).toEqual([]);
  expect((await service.api('GET', '/trials?system=raft')).json).toMatchObject({
    trials: [{ shrunkFrom: original }, { shrunkFrom: null }],
  });
  expect((await service.api('GET', '/failures')).json).toMatchObject({
    groups: [{ count: 1, fingerprint: { title: `${anomaly} (raft)` }, message: expect.stringContaining('read of') }],
  });
  const { out } = await ordealInProcess(service.directory, 'show', '--store', service.directory);
  expect(out).toMatch(new RegExp(`^violation +${original} .* ${anomaly}; shrunk to ${shrunk}\\n$`));
});

it('a trial and its shrunk version link to each other, and say if the anomaly changed', async () => {
  const store = openResultsDatabase(service.directory, 'read');
  const from = loadTrialData(store, shrunk);
  const to = loadTrialData(store, original);
  expect(from.related).toEqual([
    { text: expect.stringMatching(`^Shrunk from ${original}: \\d+ → \\d+ op`), href: `${original}.html` },
  ]);
  expect(to.related).toMatchObject([{ href: `${shrunk}.html` }]);
  expect(from.repeat.map(({ name }) => name)).not.toContain('shrink');
  const [changed] = buildShrinkLinks(store, { ...store.getTrial(shrunk), anomaly: 'Crash' });
  expect(changed?.text).toMatch(/shrinking changed the anomaly from “.+” to “Crash”$/);
  store.close();
  for (const base of [`/trials/${shrunk}`, `/api/v1/trials/${shrunk}/report`])
    expect((await fetch(new URL(`${original}.html`, service.url + base))).url).toBe(
      `${service.url}/trials/${original}`,
    );
});

it('nights are listed and filtered, and link with their trials both ways', async () => {
  const listed = async (query: string) =>
    (await service.api<{ nights: { night: string }[] }>('GET', `/nights?${query}`)).json.nights.map((one) => one.night);
  expect(await listed('')).toEqual(['2026-11-20', '2026-11-19']);
  expect(await listed('outcome=violation')).toEqual(['2026-11-19']);
  expect(await listed('system=etcd')).toEqual(['2026-11-20']);
  expect(await listed('anomaly=Crash')).toEqual([]);
  expect(await page('/nights/2026-11-19')).toMatch(
    new RegExp(`href="/trials/${shrunk}".*data-copy="npx ordeal repro ${shrunk}.ordeal"`, 's'),
  );
  for (const path of ['/', '/nights', `/trials/${shrunk}`, `/trials/${original}`])
    expect(await page(path)).toContain('href="/nights/2026-11-19"');
  expect(await page('/')).toContain('No canary tested the checker');
  expect((await service.ask('/nights/2026-11-18')).status).toBe(404);
});

it('an upload keeps its file’s name and line numbers, also in a bundle, and needs only that file to be checked again', async () => {
  const body = 'client,operation,value,result,start,end\nann,write,1,,0,20\n\nann,write,2,,50,60\nbob,read,,1,70,80\n';
  const init = { method: 'POST', body, headers: { 'content-type': 'application/octet-stream' } };
  const { job } = (await (await service.ask('/api/v1/checks?name=my%20orders.csv', init)).json()) as Job;
  const trial = (await service.ended(job)).trial ?? '';
  expect(trial).toMatch(/-my-orders$/);
  const report = await page(`/trials/${trial}`);
  for (const words of ['line 4', 'line 5', 'the folder that contains my orders.csv']) expect(report).toContain(words);
  const here = openResultsDatabase(service.directory, 'read');
  const there = openResultsDatabase(scratchDirectory(), 'write');
  const copy = readBundle({ name: 'bundle', bytes: packBundle(here, trial) }, there);
  expect(loadTrialData(there, copy).placeOf?.(2)).toBe('line 5');
  here.close();
  there.close();
});

it('a violation is told while its trial runs, and ends the trial if the form asks for that', async () => {
  const fields = {
    world: 'processes',
    workload: 'register',
    nodes: '3',
    seconds: '600',
    clients: '15',
    rate: '400',
    seed: '4',
  };
  const body = new URLSearchParams({ ...fields, bug: 'follower-read', faults: 'partition', failFast: 'on' });
  const started = await service.ask('/start', { method: 'POST', body, redirect: 'manual' });
  const job = Number(/\d+/.exec(started.headers.get('location') ?? ''));
  expect(await service.ended(job)).toMatchObject({ state: 'done', outcome: 'violation' });
  using store = openResultsDatabase(service.directory, 'read');
  expect(store.failures.list()).toMatchObject([{ scope: 'planted' }]);
  expect(store.failures.hasUnlabelledTrials()).toBe(false);
  let events = '';
  for await (const piece of (await service.ask(`/api/v1/events?job=${job}&after=0`)).body ?? []) {
    events += Buffer.from(piece).toString();
    if (events.includes('event: ended')) break;
  }
  expect(events).toMatch(/event: violation\ndata: .*"text":"Violation at [\d.]+ s/);
});
