import { execFileSync } from 'node:child_process';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type NightlyItem, type NightlyRun, nightlyRunSchema } from '../../../history/store/nightly-run.ts';
import { openNightlyRunLog } from '../../../history/store/nightly-run-log.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { buildFailureHistories, type TestedCode } from '../../../reports/nightly/failure-history.ts';
import { renderJUnit } from '../../../reports/nightly/junit.ts';
import { nightlyOutcomeOf } from '../../../reports/nightly/outcome.ts';
import { buildNightlyPage } from '../../../reports/nightly/page-data.ts';
import { renderSummary } from '../../../reports/nightly/summary.ts';
import { hasFailedOn, isOpenOn, readTestedCode } from '../../../series/failure/tested-code.ts';
import { carryOpenFailures, carryUnreplayedFailures } from '../../../series/nightly/failures/open-failures.ts';
import { planPrune } from '../../../series/prune.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { storeScriptedTrial } from '../scripted-trial.ts';
import { buildFailedItem, buildItem, buildNightlyRun } from './records.ts';

const MEMORY_RUNS = 3;
const FAILED: TestedCode = { commit: 'aa', sources: 'flawed' };
const CHANGED: TestedCode = { commit: 'bb', sources: 'other' };

interface Night extends Partial<ReplayVerdict> {
  readonly code: TestedCode;
  readonly isExpected?: boolean;
  readonly other?: NightlyItem;
}

/** A night that finds a violation, and then nights whose replays end as given. */
async function playNights(nights: readonly Night[], failedCode = FAILED) {
  const folder = scratchDirectory();
  const paths = { store: folder, out: join(folder, 'out') };
  const store = openResultsDatabase(folder, 'write');
  onTestFinished(() => store.close());
  const storeFailure = async (seed: number) =>
    (await storeScriptedTrial(parseSpec({ seed, faults: [], timeMs: 1000 }), 'wrong', { store })).stored.id;
  const found = buildFailedItem('violation', 'stale', { trial: await storeFailure(1) });
  const runs = [buildNightlyRun(1, [found], failedCode)];
  for (const { code, isExpected, other = buildItem(), ...result } of nights) {
    const histories = buildFailureHistories(runs, MEMORY_RUNS);
    const open = histories.filter((history) => isOpenOn(history, code));
    const replays = open.map((history) => {
      const usual = { isGone: false, cleanRuns: 0, isFailedCode: hasFailedOn(history, code), sentence: 'as scripted' };
      return buildReplayRecord(history, { ...usual, ...result }, MEMORY_RUNS);
    });
    const entry = { failure: found.fingerprint?.id ?? '', reason: 'later', until: '2999-01-01', hasExpired: false };
    const expected = isExpected ? [entry] : [];
    const run = buildNightlyRun(runs.length + 1, [other], { ...code, replays, expected });
    const carried = carryOpenFailures(run, open, new KnownFailures(histories, expected), paths);
    runs.push(nightlyRunSchema.parse({ ...run, items: [...carried, other] }));
  }
  const page = buildNightlyPage(runs.at(-1) as NightlyRun, runs, MEMORY_RUNS);
  const outcomes = runs.slice(1).map(nightlyOutcomeOf).join(' ');
  return { runs, page, outcomes, paths, store, found, storeFailure };
}

const repeat = (count: number, night: Night): Night[] => Array.from({ length: count }, () => night);
const LOST: Night = { code: CHANGED, obstacle: 'unreplayable' };
const CLOSING: Night = { code: CHANGED, isGone: true, cleanRuns: 22 };

describe('an open violation', () => {
  it.each<[string, Night[], string]>([
    [
      'fails its own code for good',
      repeat(5, { ...LOST, code: FAILED }),
      'violation violation violation violation violation',
    ],
    [
      'leaves changed code unknown until it is closed',
      [{ code: CHANGED, cleanRuns: 3 }, CLOSING, CLOSING],
      'unknown pass pass',
    ],
    ['is not forgotten for lack of time', repeat(5, { code: CHANGED }), 'unknown unknown unknown unknown unknown'],
    ['is set aside if it cannot be replayed', repeat(5, LOST), 'unknown unknown unknown pass pass'],
    [
      'is set aside sooner if it left the configuration',
      repeat(2, { code: CHANGED, obstacle: 'unconfigured' }),
      'unknown pass',
    ],
    [
      'counts again once it can be replayed',
      [...repeat(4, LOST), { code: CHANGED, cleanRuns: 1 }, LOST],
      'unknown unknown unknown pass unknown unknown',
    ],
    [
      'is not set aside while other problems hide it',
      [...repeat(4, { ...LOST, other: buildFailedItem('broken', 'no start') }), LOST],
      'broken broken broken broken unknown',
    ],
    [
      'is green while it is expected, and no longer',
      [...repeat(4, { code: FAILED, isExpected: true }), { code: FAILED }],
      'pass pass pass pass violation',
    ],
    ['opens again on the commit that failed', [CLOSING, { code: FAILED }], 'pass violation'],
    [
      'opens again if its fix is reverted',
      [CLOSING, ...repeat(2, { code: { ...FAILED, commit: 'cc' } })],
      'pass violation violation',
    ],
    ['takes an empty commit for a change', repeat(2, { code: { ...FAILED, commit: 'cc' } }), 'unknown unknown'],
    ['takes an uncommitted edit for a change', [{ code: { ...CHANGED, commit: 'aa-dirty' } }], 'unknown'],
  ])('%s', async (_, nights, outcomes) => {
    expect((await playNights(nights)).outcomes).toBe(outcomes);
  });

  it('of uncommitted code fails the same files, also once they are committed', async () => {
    const dirty = { ...FAILED, commit: 'aa-dirty' };
    const codes = [dirty, { ...FAILED, commit: 'bb' }, { ...CHANGED, commit: 'aa-dirty' }];
    const { outcomes } = await playNights(
      codes.map((code) => ({ code })),
      dirty,
    );
    expect(outcomes).toBe('violation violation unknown');
  });

  it('has its card, report, bundle and command, and says how many replays are missing', async () => {
    const { page, paths } = await playNights([{ code: CHANGED, cleanRuns: 3, missingRuns: 19 }]);
    const [{ report, bundle, log } = buildItem()] = page.run.items;
    expect([report, bundle, log].filter((file) => !existsSync(join(paths.out, file ?? '?')))).toEqual([]);
    expect(renderSummary(page)).toMatch(
      /UNKNOWN.*19 clean replays still missing.*· open ·.*repro ordeal-nightly\/bundles\/open-/s,
    );
    expect(renderJUnit(page.run)).toMatch(/<error type="unknown".*again: npx ordeal repro/s);
    expect(page.failures).toMatchObject([{ recurrence: { seenOn: 1, last: '2026-11-01' } }]);
  });

  it('that is set aside is named', async () => {
    expect(renderSummary((await playNights(repeat(4, LOST))).page)).toMatch(/PASS.*Set aside:.*stale/s);
  });

  it('counts in a merged run even if no shard replayed it', async () => {
    const { runs, paths } = await playNights([]);
    const merge = (code: TestedCode) => carryUnreplayedFailures(buildNightlyRun(2, [buildItem()], code), runs, paths);
    expect([FAILED, CHANGED].map(merge).map(nightlyOutcomeOf)).toEqual(['violation', 'unknown']);
    expect(merge(FAILED).items[0]?.bundle).toMatch(/^bundles\/open-/);
  });

  it('has one item in a merged run, also if its shard was killed after the replay', async () => {
    const { runs, paths } = await playNights([{ code: FAILED }]);
    const whole = runs[1] as NightlyRun;
    for (const run of [whole, { ...whole, items: [buildItem()] }]) {
      const { items, replays } = carryUnreplayedFailures(run, runs.slice(0, 1), paths);
      expect(items).toMatchObject([{ outcome: 'violation', bundle: expect.any(String) }, { outcome: 'pass' }]);
      expect(replays).toHaveLength(1);
    }
  });

  it('that was set aside fails a merged run of the code that failed', async () => {
    const { runs, paths } = await playNights(repeat(4, LOST));
    const merge = (code: TestedCode) => carryUnreplayedFailures(buildNightlyRun(9, [buildItem()], code), runs, paths);
    expect([FAILED, CHANGED].map(merge).map(nightlyOutcomeOf)).toEqual(['violation', 'pass']);
  });

  it('is set aside if its replays keep failing under an expected id, whatever passes in between', async () => {
    const { outcomes } = await playNights(repeat(4, { ...LOST, cleanRuns: 2, failedRuns: 1 }));
    expect(outcomes).toBe('unknown unknown unknown pass');
  });

  it('outlives the record of the night that found it', async () => {
    const { runs } = await playNights([{ code: CHANGED }]);
    expect(buildFailureHistories(runs.slice(1))).toMatchObject([{ isGone: false, failedCode: [] }]);
  });

  it('keeps its trial from pruning, although a newer one has the same failure', async () => {
    const { runs, store, found, storeFailure } = await playNights([]);
    await storeFailure(2);
    const listDeleted = () => planPrune(store, { olderThanMs: 0 }, Infinity).deleted.map(({ trial }) => trial);
    expect(listDeleted()).toEqual([found.trial]);
    const runLog = openNightlyRunLog(store.directory, 'write');
    for (const run of runs) runLog.save(run);
    runLog.close();
    expect(listDeleted()).toEqual([]);
  });
});

it('only violations are announced as closed', () => {
  const earlier = [buildNightlyRun(1, [buildFailedItem('unknown', 'slow')])];
  expect(buildNightlyPage(buildNightlyRun(2, [buildItem()]), earlier)).toMatchObject({ gone: [{}], closed: [] });
});

it('the hash of the sources follows the files, whether or not they are committed', () => {
  const folder = scratchDirectory();
  const settings = ['user.name=test', 'user.email=test@example.invalid', 'commit.gpgSign=false'].flatMap((one) => [
    '-c',
    one,
  ]);
  const git = (...args: string[]) => execFileSync('git', [...settings, ...args], { cwd: folder, stdio: 'pipe' });
  const commit = () => {
    git('add', '--all');
    git('commit', '-m', 'Change');
    return readTestedCode(folder).sources;
  };
  git('init');
  for (const name of ['a b', 'c']) writeFileSync(join(folder, name), 'first');
  const first = commit();
  writeFileSync(join(folder, 'a b'), 'second');
  rmSync(join(folder, 'c'));
  const edited = readTestedCode(folder).sources;
  expect(edited).not.toBe(first);
  expect(commit()).toBe(edited);
});
