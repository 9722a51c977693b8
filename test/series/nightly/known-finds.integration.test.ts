import { expect, it } from 'vitest';
import { runPlanItem } from '../../../series/nightly/execute/run-item.ts';
import { planNightlyRun } from '../../../series/nightly/plan.ts';
import type { PlanItem } from '../../../series/nightly/plan-item.ts';
import { withRunner } from '../../../series/runner.ts';
import { parseConfig } from '../../../trial/project/config-file.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { expecting } from '../failure/records.ts';

it('known failures neither end a night’s hunt, nor are they all recorded', async () => {
  const config = parseConfig('workload: register\nmatrices: []\nhunt: { finds: 1, time: 300ms }', 'a test');
  const { items, definitions } = planNightlyRun(config, { date: '2026-11-20', bugs: ['follower-read'] });
  const out = scratchDirectory();
  const enough = new AbortController();
  const finds = new Set<string>();
  const [hunt] = await withRunner({ max: 1 }, (runner) =>
    runPlanItem(items.at(-1) as PlanItem, {
      runner,
      definitions,
      source: expecting(),
      runStartedAt: Infinity,
      onFound: (id, results) => (results.length > 0 ? finds.add(id) : finds.delete(id)),
      paths: { store: out, out },
      budgetMs: 500_000,
      limitMs: 0,
      signal: enough.signal,
      onProgress(text) {
        if (Number.parseInt(text, 10) >= 12) enough.abort();
      },
    }),
  );
  expect(hunt?.measures.seeds).toBeGreaterThanOrEqual(12);
  expect(Number(/(\d+) trials with a known failure/.exec(hunt?.sentence ?? '')?.[1])).toBeGreaterThan(finds.size);
});
