/** Nights whose items and replays are scripted, on a virtual clock. */

import * as fc from 'fast-check';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { NightlyRun } from '../../../history/store/nightly-run.ts';
import { nightlyOutcomeOf } from '../../../reports/nightly/outcome.ts';
import { formatNightlyHeadline } from '../../../reports/nightly/sentence.ts';
import { readNightlyRun } from '../../../series/night-result.ts';
import { runPlanItem } from '../../../series/nightly/execute/run-item.ts';
import { NO_MEMORY } from '../../../series/nightly/failures/memory.ts';
import { replayFailure } from '../../../series/nightly/failures/replay.ts';
import { buildBareResult } from '../../../series/nightly/item.ts';
import { mergeShards } from '../../../series/nightly/merge.ts';
import { type NightlyPlan, planNightlyRun, selectShard } from '../../../series/nightly/plan.ts';
import type { PlanItem } from '../../../series/nightly/plan-item.ts';
import { startPublisher } from '../../../series/nightly/publisher.ts';
import { executeNightlyRun, type NightlyRunOptions, type RemoteItemRunner } from '../../../series/nightly/run.ts';
import { parseConfig } from '../../../trial/project/config-file.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { addSystem, own } from '../../own-definitions.ts';
import { buildFailure, buildFingerprint, openList } from '../failure/records.ts';
import { buildFailedItem, buildNightlyRun } from './records.ts';

vi.mock('../../../series/nightly/execute/run-item.ts', () => ({ runPlanItem: vi.fn() }));
vi.mock('../../../series/nightly/failures/replay.ts', () => ({ replayFailure: vi.fn() }));
beforeEach(() => {
  vi.resetAllMocks();
  vi.useFakeTimers({ toFake: ['performance', 'setTimeout', 'clearTimeout'] });
});
afterEach(() => void vi.useRealTimers());

const plan = planNightlyRun(parseConfig('budget: 10m', 'a test'), { date: '2026-11-20', bugs: [] });
const planItem = (id: string) =>
  ({
    ...plan.items.find(({ kind }) => kind === id.replace('spare', 'trial')),
    id,
    estimateMs: 10_000,
    priority: id === 'spare' ? 'optional' : 'required',
    isSpare: id === 'spare',
    ...(id === 'hunt' && { share: 0.25, leastMs: 6000 }),
  }) as PlanItem;

/** The night has 100 s, of which the hunt is due 25 s. Each item is planned with 10 s, and takes the given seconds. */
function runItems(seconds: Record<string, number>, options: Partial<NightlyRunOptions> = {}): Promise<NightlyRun> {
  vi.mocked(runPlanItem).mockImplementation(async (planned) => {
    vi.advanceTimersByTime(1000 * (seconds[planned.id] ?? 0));
    return [buildBareResult(planned, 'pass', 'fine')];
  });
  return runPlan(
    { ...plan, systemsWithFaults: [], budgetMs: 100_000, items: Object.keys(seconds).map(planItem) },
    options,
  );
}

function runPlan(planned: NightlyPlan, options: Partial<NightlyRunOptions> = {}): Promise<NightlyRun> {
  const out = scratchDirectory();
  return executeNightlyRun(planned, {
    id: 'tonight',
    shard: null,
    config: null,
    paths: { store: out, out },
    signal: new AbortController().signal,
    onChange() {},
    onProgress() {},
    ...options,
  });
}
const statesOf = ({ items }: NightlyRun) => Object.fromEntries(items.map(({ id, state }) => [id, state]));

it.each<[string, Record<string, number>, string | undefined]>([
  ['runs a required trial after a slow regression', { corpus: 200, trial: 0 }, 'done'],
  ['runs a regression however late it is', { trial: 200, corpus: 0 }, 'done'],
  ['runs a canary however late it is', { trial: 200, canary: 0 }, 'done'],
  ['runs a spare trial that leaves the hunt its share', { hunt: 65, spare: 0 }, 'done'],
  ['drops a spare trial that does not', { hunt: 66, spare: 0 }, undefined],
  ['drops a spare trial after a slow one', { trial: 51, spare: 0 }, undefined],
  ['leaves out a hunt that has no time for a seed', { trial: 99.5, hunt: 0 }, undefined],
  ['hunts however late it is, if it has tested nothing', { canary: 200, hunt: 0 }, 'done'],
])('a night %s', async (_, seconds, lastState) => {
  expect((await runItems(seconds)).items[1]?.state).toBe(lastState);
});

addSystem('./budgeted.js', { name: 'budgeted', command: () => ['store'], client: () => ({}) }, '.');
const CONFIGS = [
  '',
  'system: ./budgeted.js',
  'system: ./budgeted.js\nmatrices: [{ faults: [[slow], [pause], [kill], [partition]], nodes: [3, 5] }]',
];
const planOf = (text: string, seconds: number, day = 1, shards = 1): NightlyPlan =>
  planNightlyRun(
    { ...parseConfig(text, 'a test'), ...own, budget: 1000 * seconds },
    { date: `2026-11-0${day}`, bugs: [], shards },
  );

/** Each item passes after `slowdown` times its estimate, and a hunt uses its time. Returns the items as they begin. */
function scriptMachine(slowdown: number): PlanItem[] {
  const begun: PlanItem[] = [];
  vi.mocked(runPlanItem).mockImplementation(async (item, { budgetMs, limitMs }) => {
    begun.push(item);
    const wallMs = item.kind === 'hunt' ? budgetMs : slowdown * item.estimateMs;
    vi.advanceTimersByTime(wallMs);
    return [buildBareResult(item, wallMs > limitMs ? 'unknown' : 'pass', 'scripted')];
  });
  return begun;
}
const between = (min: number, max: number) => fc.integer({ min, max });
const listIds = (items: readonly Pick<PlanItem, 'id' | 'kind'>[], ...kinds: string[]): string[] =>
  items.filter(({ kind }) => kinds.includes(kind)).map(({ id }) => id);

it('with any budget, speed and shards, a sound store passes a harsh trial, and the run says what it left out', () =>
  fc.assert(
    fc.property(
      fc.constantFrom(...CONFIGS),
      between(10, 400),
      between(5, 40),
      between(1, 9),
      between(1, 3),
      async (text, seconds, tenths, day, count) => {
        const whole = planOf(text, seconds, day, count);
        const begun = scriptMachine(tenths / 10);
        const results = [];
        for (let index = 1; index <= count; index++) {
          const shard = { index, count };
          results.push({ directory: '.', run: await runPlan(selectShard(whole, shard), { shard }) });
        }
        const merged = mergeShards({ results, damaged: [], count }, String, whole.date);
        expect(new Set([merged, ...results.map(({ run }) => run)].map(nightlyOutcomeOf))).toEqual(new Set(['pass']));
        expect(new Set(listIds(begun, 'corpus', 'canary'))).toEqual(new Set(listIds(whole.items, 'corpus', 'canary')));
        const trials = begun.filter((item) => item.kind === 'trial');
        expect(trials[0]?.spec.faults.join()).toMatch(/partition|kill/);
        const ran = new Set(trials.map(({ cell }) => cell)).size;
        const missing = merged.unplanned?.filter((name) => /\/\dn$/.test(name)) ?? [];
        expect(ran + missing.length).toBe(whole.combinations);
        expect(formatNightlyHeadline(merged)).toContain(missing.length === 0 ? `all ${ran} ` : `ran ${ran} of `);
        expect(merged.noHunt === undefined).toBe(begun.some(({ kind }) => kind === 'hunt'));
      },
    ),
    { numRuns: 30 },
  ));

it('from one minute on, a run partitions and kills before any mild fault, and ends within 10 % of its budget', () =>
  fc.assert(
    fc.property(
      fc.constantFrom(...CONFIGS.slice(1)),
      between(60, 600),
      between(5, 14),
      between(1, 9),
      async (text, seconds, tenths, day) => {
        const begun = scriptMachine(tenths / 10);
        const startedAt = performance.now();
        await runPlan(planOf(text, seconds, day));
        expect(Math.abs(performance.now() - startedAt - 1000 * seconds)).toBeLessThanOrEqual(100 * seconds);
        const faults = begun.slice(0, 2).flatMap((item) => (item.kind === 'trial' ? item.spec.faults : []));
        expect(faults).toEqual(expect.arrayContaining(['partition', 'kill']));
      },
    ),
    { numRuns: 40 },
  ));

it('a configuration that requires more seeds than its budget holds does not pass', async () => {
  scriptMachine(1);
  const run = await runPlan(planOf('system: ./budgeted.js\nmatrices: [{ seeds: 2 }]', 60));
  expect(nightlyOutcomeOf(run)).toBe('unknown');
});

const CALM = 'system: ./budgeted.js\nmatrices: [{ faults: [[]], seeds: 1 }, { name: kills, faults: [[kill]] }]';

it.each([
  { seconds: 25, slowdown: 1, outcome: 'vacuous' },
  { seconds: 100, slowdown: 4.5, outcome: 'vacuous' },
  { seconds: 100, slowdown: 1, outcome: 'pass' },
])('a night of $seconds s, $slowdown times as slow as planned, needs a fault: $outcome', async (night) => {
  scriptMachine(night.slowdown);
  expect(nightlyOutcomeOf(await runPlan(planOf(CALM, night.seconds)))).toBe(night.outcome);
});

it.each([
  ['is a gap beside a trial', '[{}]', 'pass'],
  ['never passes alone', '[]', 'vacuous'],
])('a hunt that was too short to conclude anything %s', async (_, matrices, outcome) => {
  vi.mocked(runPlanItem).mockImplementation(async (item) => [
    { ...buildBareResult(item, item.kind === 'hunt' ? 'vacuous' : 'pass', ''), isTooShort: item.kind === 'hunt' },
  ]);
  expect(nightlyOutcomeOf(await runPlan(planOf(`system: ./budgeted.js\nmatrices: ${matrices}`, 60)))).toBe(outcome);
});

it('a shard hunts for the rest of its part of the budget', async () => {
  await runItems({ trial: 10, hunt: 0 }, { shard: { index: 1, count: 2 } });
  expect(vi.mocked(runPlanItem).mock.lastCall?.[1]).toMatchObject({ budgetMs: 40_000, limitMs: 41_500 });
});

it('an interrupted night begins nothing', async () => {
  expect(await runItems({ canary: 0 }, { signal: AbortSignal.abort() })).toMatchObject({
    interrupted: true,
    items: [{ state: 'not-run' }],
  });
});

it('replays share half of the night, and the hunt gets the rest', async () => {
  const { see } = openList();
  const open = ['stale', 'lost'].map((name) => see(buildFailure([buildFingerprint(name)]))[0]!.listed);
  vi.mocked(replayFailure).mockImplementation(async ({ id }) => {
    vi.advanceTimersByTime(20_000);
    return { replay: { failure: id, isGone: true, cleanRuns: 1, sentence: 'passed' }, results: [] };
  });
  const { replays } = await runItems({ trial: 10, hunt: 0 }, { memory: { ...NO_MEMORY, open } });
  expect(replays).toMatchObject(open.map(({ fingerprint }) => ({ failure: fingerprint.id, isGone: true })));
  expect(vi.mocked(replayFailure).mock.calls.map(([, { budgetMs }]) => budgetMs)).toEqual([25_000, 30_000]);
  expect(vi.mocked(runPlanItem).mock.lastCall?.[1].budgetMs).toBe(50_000);
});

it('a queue gets the hunt last, and only spare trials may go undone without mention', async () => {
  const run = vi.fn<RemoteItemRunner['run']>(async () => 'no worker');
  const ended = await runItems({ hunt: 0, trial: 0, spare: 0 }, { remote: { run, runExclusively: async () => null } });
  expect(statesOf(ended)).toEqual({ hunt: 'not-run', trial: 'not-run' });
  expect(run.mock.calls.map(([{ id }, { budgetMs }]) => `${id} ${budgetMs}`)).toEqual([
    'trial 100000',
    'spare 65000',
    'hunt 100000',
  ]);
});

it('a night lists a find while its hunt still runs, and keeps it if the hunt then breaks', async () => {
  const states: string[] = [];
  const { fingerprint } = buildFailedItem('violation', 'stale');
  vi.mocked(runPlanItem).mockImplementationOnce(async (hunt, { onFound }) => {
    onFound?.('hunt/s1', [{ ...buildBareResult(hunt, 'violation', 'stale'), id: 'hunt/s1', fingerprint }]);
    return [buildBareResult(hunt, 'broken', 'no disk')];
  });
  const onChange = ({ items }: NightlyRun) => void states.push(items.map((item) => item.outcome ?? item.state).join());
  await runItems({ hunt: 0 }, { onChange });
  expect([...new Set(states)]).toEqual(['waiting', 'running', 'running,violation', 'broken,violation']);
});

it('a night writes its latest state once a second, and nothing after its end', () => {
  const out = scratchDirectory();
  const publisher = startPublisher({ out, earlier: [], lookbackRuns: 1, runLog: null });
  const stateAt = (id: string) => buildNightlyRun(1, [], { id });
  for (const id of ['first', 'second', 'third']) publisher.update(stateAt(id));
  expect(readNightlyRun(out)).toMatchObject({ id: 'first' });
  vi.advanceTimersByTime(1000);
  expect(readNightlyRun(out)).toMatchObject({ id: 'third' });
  publisher.update(stateAt('fourth'));
  vi.advanceTimersByTime(1000);
  expect(readNightlyRun(out)).toMatchObject({ id: 'fourth' });
  publisher.update(stateAt('fifth'));
  publisher.finish(stateAt('last'));
  vi.advanceTimersByTime(1000);
  expect(readNightlyRun(out)).toMatchObject({ id: 'last' });
});
