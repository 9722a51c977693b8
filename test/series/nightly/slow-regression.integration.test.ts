import { expect, it, onTestFinished, vi } from 'vitest';
import { nightlyOutcomeOf } from '../../../reports/nightly/outcome.ts';
import { planNightlyRun } from '../../../series/nightly/plan.ts';
import { executeNightlyRun } from '../../../series/nightly/run.ts';
import { parseConfig } from '../../../trial/project/config-file.ts';
import { scratchDirectory } from '../../history/scratch.ts';

const CONFIG = `budget: 1h
canaries: []
matrices: [{ world: simulator, workloads: [register], faults: [[]], time: 1s, seeds: 1 }]
hunt: { share: 0 }`;
const BUDGET_MS = 50_000;

it('a regression that takes the whole budget keeps no planned trial from running', async () => {
  const plan = planNightlyRun(parseConfig(CONFIG, 'the test'), { date: '2026-11-20', bugs: [] });
  const items = ['corpus', 'trial'].flatMap((kind) => plan.items.find((item) => item.kind === kind) ?? []);
  const now = performance.now.bind(performance);
  let aheadMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => now() + aheadMs);
  onTestFinished(() => void vi.restoreAllMocks());
  const directory = scratchDirectory();
  const night = await executeNightlyRun(
    { ...plan, items, budgetMs: BUDGET_MS },
    {
      id: 'test',
      shard: null,
      config: null,
      signal: new AbortController().signal,
      paths: { store: directory, out: directory },
      onProgress() {},
      onChange({ items: [regression] }) {
        if (regression?.state === 'running') aheadMs = BUDGET_MS;
      },
    },
  );
  expect(aheadMs).toEqual(BUDGET_MS);
  expect(night.items.map(({ kind }) => kind)).toEqual(['corpus', 'trial']);
  expect(nightlyOutcomeOf(night)).toBe('pass');
});
