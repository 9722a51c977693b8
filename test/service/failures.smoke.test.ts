import { expect, it, onTestFinished, vi } from 'vitest';
import { openNightlyRunLog } from '../../history/store/nightly-run-log.ts';
import { openConnection, openResultsDatabase, ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import type { Failure } from '../../series/failure/failure.ts';
import { FailureList } from '../../series/failure/list.ts';
import { saveTrialFailure } from '../../series/failure/stored.ts';
import { planPrune } from '../../series/prune.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { buildItem, buildNightlyRun, titled } from '../series/nightly/records.ts';
import { until } from '../until.ts';
import { runService } from './running.ts';
import { addTrial } from './stored-trials.ts';

const id = '1'.repeat(12);
const fingerprint = { id, outcome: 'violation' as const, ...titled('Lost write') };
const FAILURE: Failure = {
  fingerprint,
  symptoms: [{ fingerprint, oracle: { violation: 'linearizability', invariant: null } }],
  finding: { name: 'Lost write', headline: 'The write of k1 was lost.' },
  code: { commit: null },
  stages: ['record'],
};
const noonOf = (day: number): number => Date.UTC(2026, 10, day, 12);

async function openFolder() {
  const store = openResultsDatabase(scratchDirectory(), 'write');
  const nights = openNightlyRunLog(store.directory, 'write');
  const service = await runService(store.directory);
  onTestFinished(async () => {
    await service.stop();
    nights.close();
    store.close();
  });
  const list = new FailureList(store);
  const addFailedTrial = (day: number, { isByHand = false, bugs = [] as string[], system = 'raft' } = {}): string => {
    const spec = { system, bugs };
    const trial = addTrial(store, 'violation', '', { startedAt: noonOf(day), system, spec });
    store.saveAnomaly(trial, 'Lost write');
    const source = { ownerOf: () => (isByHand ? null : { config: '.' }) };
    list.add({ failure: FAILURE, spec, trial, provenance: {}, at: noonOf(day) }, source);
    saveTrialFailure(store, trial, FAILURE);
    store.failures.markTrialListed(trial);
    return trial;
  };
  const page = async (path: string): Promise<string> => (await service.ask(path)).text();
  const get = async (path: string) => (await service.api<{ groups: object[]; complete: boolean }>('GET', path)).json;
  const listGroups = () =>
    until(async () => {
      const { groups, complete } = await get('/failures');
      return complete && groups;
    }, 'all trials to be grouped');
  return { store, nights, list, service, addFailedTrial, page, get, listGroups };
}

it('trials without a label are grouped in the background, most recent group first, and anew after a new verdict', async () => {
  const { store, listGroups } = await openFolder();
  const add = (day: number, outcome: TrialOutcome, reason: string, bugs: string[] = []) =>
    addTrial(store, outcome, reason, { startedAt: noonOf(day), seed: day, spec: { bugs } });
  const noDisk = add(9, 'broken', 'no disk');
  const vacuous = add(8, 'vacuous', 'no fault');
  const [first = ''] = [1, 2, 3, 4, 5, 6, 7].map((day) => add(day, 'broken', 'no port', day < 3 ? ['no-dedupe'] : []));
  add(10, 'pass', '');
  const trials = [7, 6, 5, 4, 3].map((seed) => ({ seed }));
  expect(await listGroups()).toMatchObject([
    { last: { id: noDisk }, state: 'not tracked' },
    { last: { id: vacuous } },
    { count: 7, planted: 2, first: { id: first }, message: expect.stringMatching(/no port/i), trials },
  ]);
  store.saveVerdict(noDisk, 'broken', store.getTrial(first).verdict as object);
  expect(await listGroups()).toMatchObject([{ count: 8 }, { count: 1 }]);
});

it('neither the lists nor prune load the history of a trial that has its record', async () => {
  const { store, addFailedTrial, page } = await openFolder();
  const trial = addFailedTrial(1);
  const reading = vi.spyOn(ResultsDatabase.prototype, 'readOperations');
  onTestFinished(() => reading.mockRestore());
  expect(await page('/failures')).toContain(FAILURE.finding.headline);
  expect(planPrune(store, { olderThanMs: 0 }, noonOf(2)).kept).toMatchObject([{ trial }]);
  expect(reading).not.toHaveBeenCalled();
});

it('deleting the last trial of an open failure warns first, and leaves the failure listed', async () => {
  const { service, addFailedTrial, page, listGroups } = await openFolder();
  const [first, second] = [addFailedTrial(1), addFailedTrial(2)];
  const isWarned = async (trial: string) => (await page(`/trials/${trial}/manage`)).includes('last trial of the open');
  expect(await isWarned(second)).toBe(false);
  await service.api('DELETE', `/trials/${second}`);
  expect(await isWarned(first)).toBe(true);
  await service.api('DELETE', `/trials/${first}`);
  expect(await listGroups()).toMatchObject([{ fingerprint, state: 'open', count: 0, first: null }]);
  expect(await page('/failures')).toMatch(/>open<.*No trial is stored/s);
  expect(await page('/')).toContain('A failure is open: Lost write (raft).');
});

it('every page gives a failure the state that the list has today', async () => {
  const { nights, list, addFailedTrial, page, get } = await openFolder();
  const trial = addFailedTrial(1);
  const replay = { failure: id, isGone: true, cleanRuns: 9, sentence: '' };
  nights.save(buildNightlyRun(1, [buildItem({ outcome: 'violation', fingerprint, trial })]));
  nights.save(buildNightlyRun(2, [buildItem()], { replays: [replay] }));
  const expectState = async (state: string): Promise<void> => {
    for (const path of ['/', '/failures', '/trials', '/nights', '/nights/2026-11-01']) {
      const states = new Set((await page(path)).match(/(?<=class="failure-state [^>]*>)[^<]+/g));
      expect({ path, states }).toEqual({ path, states: new Set([state]) });
    }
    for (const path of ['/failures', '/nights/2026-11-01']) expect((await get(path)).groups).toMatchObject([{ state }]);
    expect((await page('/')).includes('Fixed:')).toBe(state === 'closed');
  };
  list.setExpected({ scope: '', id }, '9999-01-01');
  await expectState('expected');
  list.addReplay(replay, { commit: 'abc' });
  await expectState('closed');
  addFailedTrial(100_000);
  await expectState('open');
});

it.each([
  { day: 3, settings: {}, outcome: 'violation' },
  { day: 1, settings: {}, outcome: 'unknown' },
  { day: 3, settings: { system: 'etcd' }, outcome: 'violation' },
  { day: 3, settings: { isByHand: true }, outcome: 'pass' },
  { day: 3, settings: { bugs: ['no-dedupe'] }, outcome: 'pass' },
  { day: 3, settings: {}, expectedUntil: '9999-01-01', outcome: 'pass' },
])('only an open failure keeps a good night from passing: %j', async ({ day, settings, expectedUntil, outcome }) => {
  const { nights, list, addFailedTrial, page, get } = await openFolder();
  nights.save(buildNightlyRun(2, [buildItem()]));
  addFailedTrial(day, settings);
  list.setExpected({ scope: '', id }, expectedUntil);
  expect(await get('/standing')).toMatchObject({ outcome });
  expect(await page('/api/v1/badge.svg')).toContain(`ordeal: ${outcome}`);
  expect(await page('/')).toContain(`<header class="verdict ${outcome}">`);
});

it('a pass that is stored later but ran earlier leaves the standing as it is', async () => {
  const { store, addFailedTrial, get } = await openFolder();
  const name = addFailedTrial(2, { isByHand: true });
  addTrial(store, 'pass', '', { startedAt: noonOf(1), system: 'raft' });
  expect(await get('/standing')).toMatchObject({ what: 'trial', outcome: 'violation', name });
});

it.each([
  { state: 'running', text: /is running: 0 of 1 item done/ },
  { state: 'interrupted', text: /Interrupted nightly run/ },
])('a night without an end is shown as $state, with its open failure', async ({ state, text }) => {
  const { store, nights, addFailedTrial, page, get } = await openFolder();
  addFailedTrial(1);
  const carried = buildItem({ kind: 'replay', outcome: 'violation', fingerprint, lastSeen: '2026-11-01' });
  nights.save(buildNightlyRun(2, [carried, buildItem({ state: 'running', outcome: null })], { endedAt: null }));
  const db = openConnection(store.file, 'write');
  if (state === 'interrupted') db.exec("UPDATE nights SET writer_host = 'elsewhere', heartbeat_at = 0");
  db.close();
  expect(await get('/nights')).toMatchObject({ nights: [{ state, failures: 1 }] });
  for (const path of ['/', '/nights/2026-11-02']) {
    expect(await page(path)).toMatch(text);
    expect(await page(path)).toMatch(/Lost write.*>open</s);
    expect(await page(path)).not.toMatch(/Unfinished|Raise --budget/);
  }
  expect((await page('/')).includes('Nothing is running')).toBe(state === 'interrupted');
});
