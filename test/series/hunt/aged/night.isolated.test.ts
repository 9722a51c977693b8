import { afterEach, expect, it, vi } from 'vitest';
import { withScratchDatabase } from '../../../../series/executors/stored-run.ts';
import type { SeedExecutor } from '../../../../series/hunt/seed-executor.ts';
import type { SeedBatch } from '../../../../series/hunt/seed-spec.ts';
import { runHuntItem } from '../../../../series/nightly/execute/hunt.ts';
import { planNightlyRun } from '../../../../series/nightly/plan.ts';
import type { HuntItem } from '../../../../series/nightly/plan-item.ts';
import { parseConfig } from '../../../../trial/project/config-file.ts';
import { FIRST_NIGHT } from '../../failure/records.ts';
import { buildSummary, scriptRunner } from '../../summaries.ts';
import { type HUNT, passJob } from './scripted-store.ts';

const CONFIG = 'budget: 10m\nsystem: etcd\nworkload: register\nhunt: { world: simulator, faults: [kill] }';
const JOBS = 100;

afterEach(() => vi.useRealTimers());

it('a night hunts with branches, says how many changes they crashed at, and does not count them as seeds', async () => {
  const { items } = planNightlyRun(parseConfig(CONFIG, 'a test'), { date: '2026-11-20', bugs: [] });
  const jobs: SeedBatch[] = [];
  vi.useFakeTimers({ toFake: ['performance'] });
  const createExecutor = (hunt: unknown): SeedExecutor => ({
    seedsPerJob: 1,
    capacity: () => (jobs.length < JOBS ? 1 : 0),
    async run(job) {
      jobs.push(job);
      vi.advanceTimersByTime(5000);
      return [passJob(job, hunt as typeof HUNT)];
    },
  });
  const [result] = await withScratchDatabase((store) =>
    runHuntItem(items.at(-1) as HuntItem, {
      store,
      runner: scriptRunner(() => buildSummary('pass', { traceHash: 'the same', ok: 100 })),
      createExecutor,
      ...FIRST_NIGHT,
      paths: { store: store.directory, out: store.directory },
      budgetMs: 600_000,
      limitMs: 600_000,
      signal: new AbortController().signal,
      onProgress() {},
    }),
  );
  const seeds = jobs.filter(({ branch }) => branch === undefined).length;
  expect(result).toMatchObject({ outcome: 'pass', measures: { seeds } });
  expect(result?.sentence).toContain(`${seeds} seeds and ${JOBS - seeds} branches`);
  expect(result?.sentence).toMatch(/crashed at [1-5] of the 5 distinct changes/);
});
