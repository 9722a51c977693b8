/** Nights whose items and replays are scripted, on a virtual clock. */

import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { NightlyRun } from '../../../history/store/nightly-run.ts';
import { buildFailureHistories } from '../../../reports/nightly/failure-history.ts';
import { runPlanItem } from '../../../series/nightly/execute/run-item.ts';
import { NO_MEMORY } from '../../../series/nightly/failures/memory.ts';
import { replayFailure } from '../../../series/nightly/failures/replay.ts';
import { buildBareResult } from '../../../series/nightly/item.ts';
import { readNightlyRun } from '../../../series/nightly/merge.ts';
import { planNightlyRun } from '../../../series/nightly/plan.ts';
import type { PlanItem } from '../../../series/nightly/plan-item.ts';
import { startPublisher } from '../../../series/nightly/publisher.ts';
import { executeNightlyRun, type NightlyRunOptions, type RemoteItemRunner } from '../../../series/nightly/run.ts';
import { parseConfig } from '../../../trial/project/config-file.ts';
import { scratchDirectory } from '../../history/scratch.ts';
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
    isSpare: id === 'spare',
    ...(id === 'hunt' && { share: 0.25 }),
  }) as PlanItem;

/** The night has 100 s, of which the hunt is due 25 s. Each item is planned with 10 s, and takes the given seconds. */
function runItems(seconds: Record<string, number>, options: Partial<NightlyRunOptions> = {}): Promise<NightlyRun> {
  vi.mocked(runPlanItem).mockImplementation(async (planned) => {
    vi.advanceTimersByTime(1000 * (seconds[planned.id] ?? 0));
    return [buildBareResult(planned, 'pass', 'fine')];
  });
  const out = scratchDirectory();
  return executeNightlyRun(
    { ...plan, budgetMs: 100_000, items: Object.keys(seconds).map(planItem) },
    {
      id: 'tonight',
      shard: null,
      config: null,
      paths: { store: out, out },
      signal: new AbortController().signal,
      onChange() {},
      onProgress() {},
      ...options,
    },
  );
}
const statesOf = ({ items }: NightlyRun) => Object.fromEntries(items.map(({ id, state }) => [id, state]));

it.each<[string, Record<string, number>, string | undefined]>([
  ['runs a trial that just fits', { canary: 90, trial: 0 }, 'done'],
  ['lists a trial that does not fit', { canary: 91, trial: 0 }, 'not-run'],
  ['runs a canary however late it is', { trial: 200, canary: 0 }, 'done'],
  ['runs a spare trial that leaves the hunt its share', { hunt: 65, spare: 0 }, 'done'],
  ['drops a spare trial that does not', { hunt: 66, spare: 0 }, undefined],
  ['drops a spare trial whose check has been slow', { trial: 51, spare: 0 }, undefined],
  ['makes up for a slow regression', { corpus: 150, trial: 0 }, 'done'],
  ['makes up for at most a minute', { corpus: 151, trial: 0 }, 'not-run'],
  ['makes up nothing for a spare trial', { corpus: 95, spare: 0 }, undefined],
  ['does not hunt for less than a second', { trial: 99.5, hunt: 0 }, 'not-run'],
])('a night %s', async (_, seconds, lastState) => {
  expect((await runItems(seconds)).items[1]?.state).toBe(lastState);
});

it('a shard hunts for the rest of its part of the budget', async () => {
  await runItems({ trial: 10, hunt: 0 }, { shard: { index: 1, count: 2 } });
  expect(vi.mocked(runPlanItem).mock.lastCall?.[1]).toMatchObject({ budgetMs: 40_000, limitMs: 55_000 });
});

it('an interrupted night begins nothing', async () => {
  expect(await runItems({ canary: 0 }, { signal: AbortSignal.abort() })).toMatchObject({
    interrupted: true,
    items: [{ state: 'not-run' }],
  });
});

it('replays share half of the night, and the hunt still gets its time', async () => {
  const open = buildFailureHistories([
    buildNightlyRun(1, [buildFailedItem('violation', 'stale'), buildFailedItem('violation', 'lost')]),
  ]);
  vi.mocked(replayFailure).mockImplementation(async () => {
    vi.advanceTimersByTime(20_000);
    return { isGone: true, cleanRuns: 1, sentence: 'passed' };
  });
  const { replays } = await runItems({ trial: 55, hunt: 0 }, { memory: { ...NO_MEMORY, open } });
  expect(replays).toMatchObject(open.map(({ fingerprint }) => ({ failure: fingerprint.id, isGone: true })));
  expect(vi.mocked(replayFailure).mock.calls.map(([, { budgetMs }]) => budgetMs)).toEqual([25_000, 30_000]);
  expect(vi.mocked(runPlanItem).mock.lastCall?.[1].budgetMs).toBe(25_000);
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

it.each([true, false])('a hunt is expected to fail only if all of its finds are (%s)', async (isExpected) => {
  const own = buildBareResult(planItem('hunt'), 'violation', 'two finds');
  const find = { ...own, fingerprint: buildFailedItem('violation', 'stale').fingerprint };
  vi.mocked(runPlanItem).mockResolvedValueOnce([
    own,
    { ...find, id: 'hunt/s1', isExpected: true },
    { ...find, id: 'hunt/s2', ...(isExpected && { isExpected }) },
  ]);
  const { items } = await runItems({ hunt: 0 });
  expect(items).toHaveLength(3);
  expect(items[0]?.isExpected ?? false).toBe(isExpected);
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
