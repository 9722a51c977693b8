import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { because } from '../../../history/reasons/reason.ts';
import type { CrashCounts } from '../../../nemesis/crash-sites/counts.ts';
import { below, draws } from '../../../runtime/draw.ts';
import { formatSeedRerun } from '../../../series/hunt/commands.ts';
import type { Hunt } from '../../../series/hunt/hunt.ts';
import { HuntTally } from '../../../series/hunt/hunt-tally.ts';
import type { Learned } from '../../../series/hunt/search/learned.ts';
import { learnFromTrial, NOTHING_LEARNED } from '../../../series/hunt/search/learned.ts';
import type { SeedExecutor } from '../../../series/hunt/seed-executor.ts';
import { buildSeedSpec } from '../../../series/hunt/seed-spec.ts';
import { runSeeds } from '../../../series/hunt/seeds.ts';
import { computeSiteCoverage, describeSiteCoverage } from '../../../series/hunt/site-coverage.ts';
import { batchJobSchema, runBatch } from '../../../series/queue/hunt.ts';
import { summarizeWithoutVerdict } from '../../../series/summary.ts';
import { scriptRunner } from '../summaries.ts';

const plan = { workloads: ['register'], sizes: [1], faults: ['kill'], timeMs: null, leftOut: {} };
const hunt: Hunt = { kind: 'servers', world: 'simulator', target: { system: 'etcd' }, bugs: [], plan };

const buildPass = (seed: number, counts: CrashCounts) => ({
  ...summarizeWithoutVerdict({ seed, world: 'simulator' }, 'pass', because('interrupted')),
  crashSites: { counts, schedule: [] },
});

/** The sites that each seed was told of, as a worker receives them. Trials take random times. */
async function listKnownSites(threads: number): Promise<string[][]> {
  const known: string[][] = [];
  const run: SeedExecutor['run'] = async (job) => {
    const { from, learned } = batchJobSchema.parse(JSON.parse(JSON.stringify(job)));
    known[from] = Object.keys(learned?.crashCounts ?? {});
    for (let turns = below(draws(threads, 'test')(from), 30); turns > 0; turns--) await nextTurn();
    return [buildPass(from, { [`write ${from}`]: {} })];
  };
  await runSeeds(
    hunt,
    { seedsPerJob: 1, capacity: () => threads, run },
    { from: 0, seedsMax: 60, tally: new HuntTally() },
  );
  return known;
}

it('each seed learns from the same earlier seeds, however many threads there are', async () => {
  const known = await listKnownSites(1);
  expect(known[10]).toEqual(['write 1', 'write 2']);
  expect(known).toHaveLength(60);
  for (const threads of [2, 5, 100]) expect(await listKnownSites(threads)).toEqual(known);
});

it('a site without a crash brings more seeds to the scenario that reached it', () => {
  const listPaddedSeeds = (learned: Learned) =>
    Array.from({ length: 45 }, (_, seed) => seed).filter((seed) => buildSeedSpec(seed, hunt, learned).valueBytes);
  const before = listPaddedSeeds(NOTHING_LEARNED);
  const learned = learnFromTrial(NOTHING_LEARNED, buildPass(1000, { 'rename snapshot': {} }), before[0]!);
  expect(listPaddedSeeds(learned).length).toBeGreaterThan(2 * before.length);
});

it("a worker's seed gets what the sender has learned", async () => {
  const learned = learnFromTrial(NOTHING_LEARNED, buildPass(1, { 'write log': { 'kill after': 2 } }), 1);
  const counts: unknown[] = [];
  const runner = scriptRunner(({ seed, crashCounts }) => {
    counts.push(crashCounts);
    return buildPass(seed, {});
  });
  await runBatch(hunt, { from: 20, count: 1, learned }, runner, new AbortController().signal);
  expect(counts).toEqual([learned.crashCounts]);
});

it('no seed stops early if a failure is expected', () => {
  expect(buildSeedSpec(1, hunt).stopsEarly).toBe(true);
  expect(buildSeedSpec(1, { ...hunt, examines: true }).stopsEarly).toBe(false);
});

it('the command for one seed includes the seeds that it learned from', () => {
  const tally = { serverSeeds: [108, 100, 101, 103, 104, 105, 106, 107, 109, 102] };
  expect(formatSeedRerun(hunt, tally, { seed: 103 })).toMatch(/--seed 103 --seeds 1$/);
  expect(formatSeedRerun(hunt, tally, { seed: 102 })).toMatch(/--seed 100 --seeds 10 --keep-going$/);
});

it.each([
  { site: 'sync log after write', onlyAppends: true },
  { site: 'truncate log in recovery', onlyAppends: true },
  { site: 'rename snapshot', onlyAppends: false },
  { site: 'overwrite log', onlyAppends: false },
])('a hunt counts its sites, and knows whether the store only appended: %j', ({ site, onlyAppends }) => {
  const tally = new HuntTally();
  tally.add(buildPass(1, { 'write log': { 'kill after': 2 } }));
  tally.add(buildPass(2, { 'write log': { 'kill before': 1 }, [site]: { missed: 1 } }));
  const coverage = computeSiteCoverage(hunt, tally)!;
  expect(coverage.onlyAppends).toBe(onlyAppends);
  expect(describeSiteCoverage(coverage)).toContain('crashed at 1 of 2 sites in the storage code, 3 times in all');
});
