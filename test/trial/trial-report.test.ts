import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import BetterSqlite from 'better-sqlite3';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { judge } from '../../checker/judge.ts';
import type { Anomaly, Verdict, ViolationKind } from '../../checker/verdict.ts';
import { readBundle, writeBundle } from '../../history/bundle/bundle.ts';
import type { Json } from '../../history/operation.ts';
import { type ReproCount, readReproCounts, saveReproCount } from '../../history/store/repro-counts.ts';
import { openResultsDatabase, type ResultsDatabase } from '../../history/store/results-database.ts';
import { renderReport } from '../../reports/trial/report.ts';
import { saveFailureRate } from '../../series/failure/stored.ts';
import type { TrialSummary } from '../../series/summary.ts';
import { formatCheckCommand } from '../../trial/imported/check-command-line.ts';
import { collectProvenance } from '../../trial/provenance.ts';
import { describeReproRate, sumReproRates } from '../../trial/repro-rate.ts';
import { describeExpectedRecheck, loadTrialData } from '../../trial/trial-report.ts';
import { UNDO_VERSION_8 } from '../history/scratch.ts';

const SEEN_OF_NODES: Anomaly = {
  violation: 'invariant',
  shape: 'invariant',
  key: null,
  core: [],
  confirmedBy: null,
  culprit: null,
  at: 0,
  argument: [],
  facts: { invariant: 'log matching' },
};

let directory: string;
let store: ResultsDatabase;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'ordeal-report-'));
  store = openResultsDatabase(join(directory, 'stores', 'nightly store'), 'write');
});

afterEach(() => {
  store.close();
  rmSync(directory, { recursive: true, force: true });
});

async function verdictWith(...kinds: ViolationKind[]): Promise<Verdict> {
  const anomalies = kinds.map((violation) => ({ ...SEEN_OF_NODES, violation }));
  // As from an earlier version, so that the commands come from the spec.
  const { judging: _, ...verdict } = await judge([], {});
  return { ...verdict, outcome: kinds.length === 0 ? 'pass' : 'violation', anomalies };
}

async function trialOf(of: { readonly workload: string | null; readonly spec: Json }): Promise<string> {
  const verdict = await verdictWith('invariant');
  const id = store.createTrial({
    ...of,
    seed: 1,
    system: 'raft',
    world: 'processes',
    nodes: ['n1'],
    startedAt: 0,
    provenance: { commit: 'c0ffee' },
  });
  store.saveVerdict(id, verdict.outcome, verdict);
  store.finishTrial(id, { durationNs: 1e9, outcome: verdict.outcome });
  return id;
}

describe('the reproduction rate of a trial', () => {
  const count: ReproCount = {
    at: Date.UTC(2026, 10, 21),
    commit: 'c0ffee',
    oracle: 'linearizability',
    tries: 20,
    same: 3,
    other: 0,
  };
  const toldOf = (of: ResultsDatabase, id: string): string => loadTrialData(of, id).repeat[0]?.expect ?? '';

  test('is stored with the trial, shown next to the command, and included in a bundle', async () => {
    const id = await trialOf({ workload: 'register', spec: {} });
    const another = await trialOf({ workload: 'register', spec: {} });
    saveReproCount(store.directory, id, count);
    expect(toldOf(store, id)).toBe(
      'failed again in 3 of 20 replays, 15 %, 95 % CI 5–36 % (at commit c0ffee, 2026-11-21)',
    );
    expect(renderReport(loadTrialData(store, id))).toContain('failed again in 3 of 20 replays');
    expect(toldOf(store, another)).toContain('not counted yet');

    const there = openResultsDatabase(join(directory, 'there'), 'write');
    writeBundle(store, id, join(directory, 'a.ordeal'));
    const copy = readBundle(join(directory, 'a.ordeal'), there);
    expect(readReproCounts(there.directory, copy)).toEqual([count]);
    expect(toldOf(there, copy)).toBe(toldOf(store, id));
    there.deleteTrial(copy);
    there.close();
    store.deleteTrial(id);
    expect(await trialOf({ workload: 'register', spec: {} })).toBe(id);
    expect(readReproCounts(store.directory, id)).toEqual([]);
  });

  test('is absent from an older store, which is upgraded on write', async () => {
    const id = await trialOf({ workload: 'register', spec: {} });
    const db = new BetterSqlite(store.file);
    db.exec('DROP TABLE repro_counts; ALTER TABLE trials DROP COLUMN history_digest');
    db.exec(UNDO_VERSION_8);
    db.exec('DROP TABLE source_lines; ALTER TABLE trials DROP COLUMN anomaly');
    db.pragma('user_version = 2');
    db.close();
    expect(toldOf(store, id)).toContain('not counted yet');
    saveReproCount(store.directory, id, count);
    expect(toldOf(store, id)).toContain('3 of 20');
  });

  test('is imported from a bundle only if it is valid', async () => {
    const id = await trialOf({ workload: 'register', spec: {} });
    const file = join(directory, 'b.ordeal');
    const there = openResultsDatabase(join(directory, 'there'), 'write');
    saveReproCount(store.directory, id, { ...count, same: 19, other: 2 });
    writeBundle(store, id, file);
    expect(() => readBundle(file, there)).toThrow(/a row of repro_counts/);
    there.close();
  });

  test('is accumulated only over runs of the same code', () => {
    const more = { ...count, tries: 30, same: 2, other: 1, at: count.at + 1 };
    expect(sumReproRates([count, more])).toEqual([{ ...more, tries: 50, same: 5 }]);
    const dirty = { ...count, commit: 'c0ffee-dirty' };
    const apart = [count, dirty, dirty, { ...count, commit: null }, { ...count, oracle: null }];
    expect(sumReproRates(apart)).toEqual(apart.toReversed());
    expect(apart.map(describeReproRate).at(-1)).toBe('no failure again in 3 of 20 replays, 15 %, 95 % CI 5–36 %');
    expect(describeReproRate(more)).toContain('; 1 failed differently');
  });

  test('is stored for unmodified reruns on processes, with the code version', async () => {
    const id = await trialOf({ workload: 'register', spec: {} });
    const oracle = { violation: 'linearizability', invariant: null } as const;
    const trials = [{ stored: { id } } as TrialSummary];
    const whole = { tries: 1, same: 1, other: 0, trials };
    const trial = store.getTrial(id);
    expect(saveFailureRate(store, trial, oracle, whole)).toMatchObject({
      commit: collectProvenance().commit,
      oracle: 'linearizability',
    });
    expect(saveFailureRate(store, trial, oracle, { ...whole, tries: 0, trials: [] })).toBeNull();
    expect(saveFailureRate(store, trial, oracle, { ...whole, tries: 0, same: 0 })).toBeNull();
    expect(readReproCounts(store.directory, id)).toHaveLength(1);
  });
});

describe('the commands shown with a trial', () => {
  test('are the same wherever the page is written, and say where to run them', async () => {
    const id = await trialOf({ workload: 'register', spec: { check: { timeMs: 60_000, memoryMb: 2000 } } });
    const here = process.cwd();
    const pages = [here, directory, dirname(here)].map((cwd) => {
      process.chdir(cwd);
      try {
        return renderReport(loadTrialData(store, id));
      } finally {
        process.chdir(here);
      }
    });
    expect(new Set(pages).size).toBe(1);
    const { repeat, repeatIn } = loadTrialData(store, id);
    expect(repeat.map(({ command }) => command)).toEqual([
      `npx ordeal repro ${id} --store 'nightly store'`,
      `npx ordeal shrink ${id} --store 'nightly store'`,
      `npx ordeal export ${id} --store 'nightly store' > history.ndjson; npx ordeal check --model ${loadTrialData(store, id).verdict.model} --memory 2000 history.ndjson`,
    ]);
    expect(repeatIn).toContain(basename(store.directory));
    expect(pages[0]).not.toContain(directory);
    expect(repeat[0]?.expect).toContain('not counted yet');
  });

  test('name the original file of an external history, because an export would lose information', async () => {
    const id = await trialOf({
      workload: null,
      spec: { history: 'c10.txt', format: 'porcupine-kv', model: 'auto', notes: [], operations: 1 },
    });
    expect(loadTrialData(store, id).trial.id).toBe('c10.txt');
    expect(loadTrialData(store, id).repeat.map(({ command }) => command)).toEqual([
      expect.stringMatching(/^npx ordeal check --model \S+ --format porcupine-kv c10\.txt$/),
    ]);
  });

  test('do not promise that `check` finds anomalies that a history cannot show', async () => {
    expect(describeExpectedRecheck(await verdictWith('linearizability'))).toContain('the same verdict');
    for (const kind of ['invariant', 'liveness', 'crash'] as const) {
      expect(describeExpectedRecheck(await verdictWith(kind))).toContain('may pass');
      expect(describeExpectedRecheck(await verdictWith(kind, 'linearizability'))).not.toContain('the same verdict');
    }
  });
});

test('a `check` command includes the original options, quoted for a shell', () => {
  expect(formatCheckCommand('h.edn', { model: 'auto', format: 'auto', timeMs: 60_000, memoryBytes: 1024e6 })).toBe(
    'npx ordeal check --model auto h.edn',
  );
  const all = { model: 'register', format: 'jepsen-edn', initial: "it's", timeMs: 1500, memoryBytes: 64e6 };
  expect(formatCheckCommand('-my file', all)).toBe(
    `npx ordeal check --model register --format jepsen-edn --initial '"it'\\''s"' --budget 1500ms --memory 64 './-my file'`,
  );
});
