import { expect, it } from 'vitest';
import type { TrialOutcome } from '../../../history/trial-records.ts';
import { withScratchDatabase } from '../../../series/executors/stored-run.ts';
import type { SeedExecutor } from '../../../series/hunt/seed-executor.ts';
import { runHuntItem } from '../../../series/nightly/execute/hunt.ts';
import type { ItemContext, ItemResult } from '../../../series/nightly/item.ts';
import { planNightlyRun } from '../../../series/nightly/plan.ts';
import type { HuntItem } from '../../../series/nightly/plan-item.ts';
import { parseConfig } from '../../../trial/project/config-file.ts';
import { expecting, FIRST_NIGHT } from '../failure/records.ts';
import { storeScriptedTrial } from '../scripted-trial.ts';
import { buildSummary, OUTAGE, scriptRunner } from '../summaries.ts';

const plan = planNightlyRun(parseConfig('budget: 10m\nworkload: register\nhunt: { finds: 2 }', 'a test'), {
  date: '2026-11-20',
  bugs: [],
});
const planned = { ...(plan.items.at(-1) as HuntItem), seed: 0 };

/** The seeds have these outcomes, and then the hunters take no more. */
function huntThrough(outcomes: (TrialOutcome | 'outage')[], change: Partial<ItemContext> = {}, asked: string[] = []) {
  const outageSeed = outcomes.indexOf('outage');
  return withScratchDatabase(async (store) => {
    const found = new Map<string, readonly ItemResult[]>();
    const runner = scriptRunner(async (spec, { purpose }) =>
      purpose === 'recording'
        ? {
            ...(await storeScriptedTrial(spec, spec.seed === outageSeed ? 'late' : 'wrong', { store })),
            symptoms: undefined,
          }
        : buildSummary('pass'),
    );
    const hunters = (): SeedExecutor => ({
      seedsPerJob: 1,
      capacity: () => Math.min(1, outcomes.length),
      async run({ from }) {
        const outcome = outcomes.shift()!;
        const fields = { seed: from, world: 'simulator', operations: 10 } as const;
        return [
          outcome === 'outage'
            ? buildSummary('violation', { ...fields, oracle: OUTAGE })
            : buildSummary(outcome, fields),
        ];
      },
    });
    const results = await runHuntItem(
      { ...planned, asked },
      {
        store,
        runner,
        createExecutor: hunters,
        ...FIRST_NIGHT,
        onFound: (id, ofFind) => found.set(id, ofFind),
        ...change,
        paths: { store: store.directory, out: store.directory },
        budgetMs: 600_000,
        limitMs: 600_000,
        signal: new AbortController().signal,
        onProgress() {},
      },
    );
    return [...results, ...[...found.values()].flat()];
  });
}

it('a night’s hunt lists a failure once, ends after the configured number of different ones, and counts their operations once', async () => {
  expect(await huntThrough(['violation', 'violation', 'outage', 'violation'])).toMatchObject([
    {
      id: 'hunt',
      outcome: 'violation',
      fingerprint: null,
      again: expect.stringContaining('--seed 0 --seeds 3'),
      measures: { seeds: 3, operations: 30 },
    },
    { id: 'hunt/s0', measures: { seeds: 0, operations: 0 } },
    { id: 'hunt/s2' },
  ]);
});

it('a known failure is recorded once, does not end the hunt, and hides no fault that never worked', async () => {
  const known = { runStartedAt: Infinity };
  expect(await huntThrough(['violation', 'violation', 'violation', 'pass'], known, ['kill'])).toMatchObject([
    { outcome: 'vacuous', sentence: expect.stringContaining('3 trials with a known failure'), measures: { seeds: 4 } },
    { id: 'hunt/s0' },
  ]);
});

it('a hunt is expected to fail only if all of its finds are', async () => {
  const ids = (await huntThrough(['violation', 'outage'])).flatMap(({ fingerprint }) => fingerprint?.id ?? []);
  const isExpected = async (...expected: string[]) =>
    (await huntThrough(['violation', 'outage', 'pass'], { source: expecting(...expected) }))[0]?.isExpected;
  expect({ all: await isExpected(...ids), one: await isExpected(ids[0]!) }).toEqual({ all: true, one: undefined });
});

it('a broken seed outweighs an undecided one', async () => {
  expect(await huntThrough(['pass', 'unknown', 'broken'])).toMatchObject([
    { outcome: 'broken', sentence: expect.stringContaining('seed 2 ended broken') },
  ]);
});
