import { expect, it } from 'vitest';
import { runPlanItem } from '../../../series/nightly/execute/run-item.ts';
import { planNightlyRun } from '../../../series/nightly/plan.ts';
import type { PlanItem } from '../../../series/nightly/plan-item.ts';
import { withRunner } from '../../../series/runner.ts';
import { parseConfig } from '../../../trial/project/config-file.ts';
import { scratchDirectory } from '../../history/scratch.ts';

class AllKnown extends KnownFailures {
  override isKnown = (): boolean => true;
}

it('known failures neither end a night’s hunt, nor are they shrunk or all recorded', async () => {
  const config = parseConfig('workload: register\nmatrices: []\nhunt: { finds: 1, time: 300ms }', 'a test');
  const { items, definitions } = planNightlyRun(config, { date: '2026-11-20', bugs: ['follower-read'] });
  const out = scratchDirectory();
  const enough = new AbortController();
  const [hunt, ...finds] = await withRunner({ max: 1 }, (runner) =>
    runPlanItem(items.at(-1) as PlanItem, {
      runner,
      definitions,
      known: new AllKnown(),
      paths: { store: out, out },
      budgetMs: 500_000,
      limitMs: 500_000,
      signal: enough.signal,
      onProgress(text) {
        if (Number.parseInt(text, 10) >= 12) enough.abort();
      },
    }),
  );
  expect(hunt?.measures.seeds).toBeGreaterThanOrEqual(12);
  expect(Number(/(\d+) trials with a known failure/.exec(hunt?.sentence ?? '')?.[1])).toBeGreaterThan(finds.length);
  expect(new Set(finds.map(({ original }) => original))).toEqual(new Set([undefined]));
});
