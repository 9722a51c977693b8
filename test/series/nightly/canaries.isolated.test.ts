import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Verdict } from '../../../checker/verdict.ts';
import { simulate } from '../../../series/executors/thread-main.ts';
import { runPlanItem } from '../../../series/nightly/execute/run-item.ts';
import type { ItemResult } from '../../../series/nightly/item.ts';
import { planNightlyRun } from '../../../series/nightly/plan.ts';
import type { CanaryItem } from '../../../series/nightly/plan-item.ts';
import { Runner, type RunnerTrialOptions } from '../../../series/runner.ts';
import { parseConfig } from '../../../trial/project/config-file.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { FIRST_NIGHT } from '../failure/records.ts';

const sabotage = vi.hoisted(() => ({ on: false }));

/** The real checker, or a sabotaged one that passes everything. */
vi.mock('../../../checker/judge.ts', async (original) => {
  const real = await original<typeof import('../../../checker/judge.ts')>();
  const judge: typeof real.judge = async (...given) => {
    const verdict: Verdict = await real.judge(...given);
    return sabotage.on ? { ...verdict, outcome: 'pass', valid: true, reasons: [], anomalies: [], keys: [] } : verdict;
  };
  return { ...real, judge };
});

afterEach(() => {
  sabotage.on = false;
});

const config = parseConfig('corpus: null\nbudget: 2h\n', 'the defaults');
const canaries = planNightlyRun(config, { date: '2026-11-21', bugs: [] }).items.filter(
  (item): item is CanaryItem => item.kind === 'canary' && item.canary.world === 'simulator',
);

/** Runs a canary in this thread, where the sabotage applies. */
async function tryCanary(item: CanaryItem, tries: number): Promise<ItemResult> {
  const directory = scratchDirectory();
  const run = async (spec: CompleteSpec, { purpose, tally }: RunnerTrialOptions) =>
    tally.add({ ...(await simulate({ spec: JSON.stringify(spec), files: [], withExecution: false })), purpose });
  const runner = Object.assign(new Runner(), { run, capacity: () => 1 });
  const limits = { budgetMs: 0, limitMs: 600_000, signal: new AbortController().signal };
  const [result] = await runPlanItem(
    { ...item, tries },
    { ...limits, ...FIRST_NIGHT, paths: { store: directory, out: directory }, runner, onProgress() {} },
  );
  return result as ItemResult;
}

const byHistory = canaries.filter(({ canary }) => canary.by === 'linearizability');

describe('the default canaries', () => {
  it('cover the history, invariant and liveness checks', () => {
    expect(new Set(canaries.map(({ canary }) => canary.by))).toEqual(
      new Set(['linearizability', 'invariant', 'liveness']),
    );
  });

  it.each(canaries.map((item) => [item.id, item] as const))(
    '%s is caught, and the time to detection is measured',
    async (_, item) => {
      const result = await tryCanary(item, 12);
      expect(result).toMatchObject({ outcome: 'pass', fingerprint: null });
      expect(result.measures.detectedMs).toBeGreaterThan(0);
    },
  );

  it.each(byHistory.map((item) => [item.id, item] as const))(
    '%s is missed if the checker passes everything, which makes the night broken',
    async (_, item) => {
      // These seeds are enough for the real checker.
      const { seeds } = (await tryCanary(item, 12)).measures;
      sabotage.on = true;
      const result = await tryCanary(item, Number(seeds));
      expect(result).toMatchObject({ outcome: 'broken', measures: { detectedMs: null, seeds } });
      expect(result.sentence).toContain(`NOT caught by linearizability in ${seeds} seed`);
    },
  );
});
