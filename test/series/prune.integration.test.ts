import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { judge } from '../../checker/judge.ts';
import { openResultsDatabase, type ResultsDatabase } from '../../history/store/results-database.ts';
import type { NewTrial } from '../../history/store/stored-trial.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { type PruneRule, planPrune } from '../../series/prune.ts';
import { ordealInProcess } from '../cli/in-process.ts';
import { newTrial } from '../history/sample.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { runService } from '../service/running.ts';
import { until } from '../until.ts';

const DAY_MS = 86_400_000;
const NOW = Date.now();
const VERDICT = await judge([], {});

function newStore(): ResultsDatabase {
  const store = openResultsDatabase(scratchDirectory(), 'write');
  onTestFinished(() => store.close());
  return store;
}

/** A trial without an outcome is still running. Those with the same `reason` have the same fingerprint. */
function add(
  store: ResultsDatabase,
  days: number,
  outcome?: TrialOutcome,
  reason = 'no disk',
  more: Partial<NewTrial> = {},
): string {
  const id = store.createTrial(newTrial({ startedAt: NOW - days * DAY_MS, ...more }));
  if (outcome === undefined) return id;
  store.saveVerdict(id, outcome, { ...VERDICT, outcome, reasons: [reason], codedReasons: undefined });
  store.finishTrial(id, { durationNs: 1, outcome });
  return id;
}

function deletedBy(store: ResultsDatabase, rule: Partial<PruneRule> = {}): string[] {
  return planPrune(store, { olderThanMs: 30 * DAY_MS, ...rule }, NOW).deleted.map(({ trial }) => trial);
}

it('chooses by age and outcome, and never a running trial', () => {
  const store = newStore();
  add(store, 50);
  add(store, 29, 'pass');
  add(store, 1, 'broken');
  const passed = add(store, 31, 'pass');
  const broken = add(store, 32, 'broken');
  expect(deletedBy(store, { lastExamples: true })).toEqual([passed, broken]);
  expect(deletedBy(store, { outcomes: ['pass'] })).toEqual([passed]);
});

it('keeps the newest whole example of each failure, for which a planted bug is no substitute', () => {
  const store = newStore();
  const older = add(store, 50, 'broken');
  const newest = add(store, 40, 'broken');
  const other = add(store, 60, 'broken', 'no port');
  const excerpt = add(store, 35, 'broken', 'no disk', { provenance: { historyOf: newest } });
  add(store, 1, 'broken', 'no disk', { spec: { bugs: ['no-dedupe'] } });
  expect(deletedBy(store)).toEqual([excerpt, older]);
  expect(deletedBy(store, { lastExamples: true })).toEqual([excerpt, newest, older, other]);
});

it('stores the fingerprints that it derives', () => {
  const store = newStore();
  const trial = add(store, 50, 'broken');
  expect(store.failures.listTrialsToLabel()).toEqual([trial]);
  deletedBy(store);
  expect(store.failures.listTrialsToLabel()).toEqual([]);
});

it('frees the space of rows, reports and node files at once, while the store is open elsewhere; a dry run frees nothing', async () => {
  const store = newStore();
  const old = add(store, 40, 'pass');
  const failure = add(store, 41, 'broken');
  const operation = {
    process: 1,
    f: 'write',
    key: null,
    value: 'x'.repeat(1000),
    outcome: 'ok',
    result: null,
    error: null,
    node: null,
  } as const;
  store.writeOperations(
    old,
    Array.from({ length: 3000 }, (_, index) => ({ ...operation, index, invokedAt: index, completedAt: index })),
  );
  const files = [join(store.directory, 'reports', `${old}.html`), join(store.directory, 'nodes', old, 'log')];
  for (const file of files) {
    mkdirSync(join(file, '..'), { recursive: true });
    writeFileSync(file, Buffer.alloc(1e6));
  }
  const prune = (...flags: string[]) =>
    ordealInProcess(store.directory, 'prune', '--older-than', '30d', '--store', store.directory, ...flags);
  expect((await prune('--dry-run')).out).toMatch(
    new RegExp(`^would delete 1 trial.*${old}\\nkept ${failure}: the last example`, 's'),
  );
  const pruned = JSON.parse((await prune('--json')).out);
  expect(pruned).toMatchObject({ deleted: [{ trial: old }], kept: [{ trial: failure, why: 'last-example' }] });
  expect(pruned.bytesBefore).toBeGreaterThan(5e6);
  expect(pruned.bytesAfter).toBeLessThan(2e5);
  expect(files.filter(existsSync)).toEqual([]);
});

it('is a setting of the service', async () => {
  const store = newStore();
  const kept = [add(store, 50), add(store, 1, 'pass')];
  for (let days = 31; days < 60; days++) add(store, days, 'pass');
  const service = await runService(store.directory, {}, { prune: { olderThanMs: 30 * DAY_MS } });
  onTestFinished(() => service.stop());
  await until(() => store.listTrials().length <= kept.length, 'the service to prune');
  expect(store.listTrials().map(({ id }) => id)).toEqual(kept.toReversed());
});
