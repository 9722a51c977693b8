import { describe, expect, it, vi } from 'vitest';
import { below, draws } from '../../../../runtime/draw.ts';
import { createCutoffSignal } from '../../../../series/hunt/budget.ts';
import type { Hunt } from '../../../../series/hunt/hunt.ts';
import { HuntTally } from '../../../../series/hunt/hunt-tally.ts';
import type { SeedExecutor } from '../../../../series/hunt/seed-executor.ts';
import type { SeedBatch } from '../../../../series/hunt/seed-spec.ts';
import { buildSeedSpec } from '../../../../series/hunt/seed-spec.ts';
import { type HuntLimits, runSeeds } from '../../../../series/hunt/seeds.ts';
import { computeSiteCoverage, describeAgeing } from '../../../../series/hunt/site-coverage.ts';
import { formatTrialName } from '../../../../series/purposes.ts';
import { batchJobSchema, parseBatchResult, runBatch } from '../../../../series/queue/hunt.ts';
import { encodePayload } from '../../../../series/queue/payload.ts';
import type { TrialSummary } from '../../../../series/summary.ts';
import { buildSummary, scriptRunner } from '../../summaries.ts';
import { useVirtualTime } from '../virtual-hunt.ts';
import { HUNT, passJob, SITES } from './scripted-store.ts';

const ALONE = { ...HUNT, scenario: 'aged' };

interface Script extends Partial<HuntLimits> {
  readonly threads?: number;
  readonly msOf?: (position: number) => number;
  readonly answer?: (job: SeedBatch) => readonly TrialSummary[] | Promise<readonly TrialSummary[]>;
}

const isCrashAtChange = ({ branch = [] }: SeedBatch): boolean => branch.some(({ point }) => point);

async function huntThrough(hunt: Hunt, { threads = 1, msOf = () => 100, answer, ...limits }: Script) {
  const jobs: SeedBatch[] = [];
  const startTimes: number[] = [];
  const began = performance.now();
  const run: SeedExecutor['run'] = (job, { signal }) =>
    new Promise((resolve) => {
      startTimes.push(performance.now() - began);
      const ms = msOf(jobs.push(job) - 1);
      setTimeout(() => resolve(answer?.(job) ?? [passJob(job, hunt)]), ms);
      signal.addEventListener('abort', () => resolve([]));
    });
  const tally = new HuntTally();
  const executor = { seedsPerJob: 1, capacity: () => threads, run };
  const ended = runSeeds(hunt, executor, { from: 1, seedsMax: null, tally, ...limits });
  await vi.runAllTimersAsync();
  await ended;
  return { tally, jobs, startTimes };
}

describe('a hunt with an aged store', () => {
  useVirtualTime();

  it('has the same branches in the same order on any number of threads', async () => {
    const listJobs = async (threads: number) => {
      const msOf = (position: number) => below(draws(threads, 'test')(position), 1000);
      return (await huntThrough(ALONE, { threads, seedsMax: 2, msOf })).jobs;
    };
    const jobs = await listJobs(1);
    expect(jobs.filter(isCrashAtChange).length).toBeGreaterThanOrEqual(SITES.length);
    for (const threads of [2, 16]) expect(await listJobs(threads)).toEqual(jobs);
  });

  it('counts its branches apart from its seeds, and crashes at each change', async () => {
    const { tally, jobs } = await huntThrough(ALONE, { seedsMax: 1 });
    expect(tally.describeCount()).toBe(`1 seed and ${jobs.length - 1} branches`);
    expect(tally.outcome).toBe('pass');
    expect(computeSiteCoverage(ALONE, tally)).toMatchObject({ seen: SITES.length, crashed: SITES.length });
    expect(describeAgeing(tally)).toMatch(/^crashed at 5 of the 5 distinct changes of files that were seen, after/);
  });

  it('ages the store by enough writes for a snapshot', async () => {
    const { tally } = await huntThrough(ALONE, { seedsMax: 1 });
    expect(tally.ageing?.writes).toBeGreaterThan(10_000);
  });

  it('does not count a change that its branch never came to', async () => {
    const answer = (job: SeedBatch) => [{ ...passJob(job, ALONE), ...(isCrashAtChange(job) && { changes: [] }) }];
    const { tally } = await huntThrough(ALONE, { seedsMax: 1, answer });
    expect(describeAgeing(tally)).toMatch(/^crashed at 0 of the 5 /);
  });

  it('begins no branch after its budget', async () => {
    const whole = await huntThrough(ALONE, { seedsMax: 1 });
    const { tally, jobs, startTimes } = await huntThrough(ALONE, { seedsMax: 1, budgetMs: 450 });
    expect(startTimes).toEqual([0, 100, 200, 300, 400]);
    expect(jobs.length).toBeLessThan(whole.jobs.length);
    expect({ outcome: tally.outcome, branches: tally.branches }).toEqual({ outcome: 'pass', branches: 4 });
  });

  it('comes only in a long hunt, after the first seeds, and changes none of the seeds', async () => {
    const limits = { budgetMs: 600_000, msOf: () => 5000 };
    const short = await huntThrough(HUNT, limits);
    const long = await huntThrough(HUNT, { ...limits, isLong: true });
    const seeds = long.jobs.filter(({ branch }) => branch === undefined);
    expect(long.startTimes[long.jobs.findIndex(({ branch }) => branch)]).toBe(150_000);
    expect(long.jobs.filter(isCrashAtChange).length).toBeGreaterThan(SITES.length);
    expect(short.jobs.filter(({ branch }) => branch)).toEqual([]);
    expect(seeds).toEqual(short.jobs.slice(0, seeds.length));
  });

  it('stops a long branch at the cutoff, without calling its seed stopped', async () => {
    const limits = { seedsMax: 1, budgetMs: 1000, cutoff: createCutoffSignal(1000) };
    const { tally, jobs } = await huntThrough(ALONE, { ...limits, msOf: (position) => (position < 3 ? 100 : 60_000) });
    expect(jobs).toHaveLength(4);
    expect(tally).toMatchObject({ outcome: 'pass', branches: 2, stopped: [], brokenOrUnknown: [] });
  });

  it('ends at the first branch that fails, and keeps the spec of that branch', async () => {
    const answer = (job: SeedBatch) => [
      isCrashAtChange(job) ? buildSummary('violation', { seed: job.from, world: 'simulator' }) : passJob(job),
    ];
    const { tally, jobs } = await huntThrough(HUNT, { budgetMs: 10_000, isLong: true, threads: 4, answer });
    const { from, branch } = jobs.find(isCrashAtChange)!;
    const finds = [...tally.finds.keys()];
    expect(finds.map(formatTrialName)).toEqual([`branch of seed ${from}`]);
    expect(finds[0]?.spec?.schedule).toEqual(buildSeedSpec(from, HUNT, undefined, branch).schedule);
  });

  it('has the same jobs if workers run them, and a worker runs only the trial that it was sent', async () => {
    const local = await huntThrough(ALONE, { seedsMax: 2 });
    async function answer(sent: SeedBatch) {
      const job = batchJobSchema.parse(JSON.parse(JSON.stringify(sent)));
      const schedules: unknown[] = [];
      const runner = scriptRunner(({ schedule }) => {
        schedules.push(schedule);
        return passJob(job, ALONE);
      });
      const result = await runBatch(ALONE, job, runner, new AbortController().signal);
      expect(schedules).toEqual([buildSeedSpec(sent.from, ALONE, sent.learned, sent.branch).schedule]);
      return parseBatchResult({ ...sent, world: 'simulator' }, encodePayload('result', result));
    }
    const remote = await huntThrough(ALONE, { seedsMax: 2, threads: 3, answer });
    expect(remote.tally.brokenOrUnknown.map(({ summary }) => summary)).toEqual([]);
    expect(remote.jobs.filter(isCrashAtChange)).not.toEqual([]);
    expect(remote.jobs).toEqual(local.jobs);
    expect(remote.tally.ageing).toEqual(local.tally.ageing);
  });
});
