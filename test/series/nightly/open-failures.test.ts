import { execFileSync } from 'node:child_process';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Replay } from '../../../history/store/nightly-run.ts';
import { type NightlyRun, nightlyRunSchema } from '../../../history/store/nightly-run.ts';
import type { TestedCode } from '../../../reports/nightly/failure-history.ts';
import { renderJUnit } from '../../../reports/nightly/junit.ts';
import { nightlyOutcomeOf } from '../../../reports/nightly/outcome.ts';
import { buildNightlyPage } from '../../../reports/nightly/page-data.ts';
import { renderSummary } from '../../../reports/nightly/summary.ts';
import { hasFailedOn, readTestedCode } from '../../../series/failure/tested-code.ts';
import { createNightlySource, recallFailures, rememberReplay } from '../../../series/nightly/failures/memory.ts';
import {
  carryOpenFailures,
  carryUnreplayedFailures,
  exportCarriedItems,
} from '../../../series/nightly/failures/open-failures.ts';
import type { Shard } from '../../../series/nightly/plan.ts';
import { planNightlyRun } from '../../../series/nightly/plan.ts';
import { planPrune } from '../../../series/prune.ts';
import { resolveInput } from '../../../series/resolve-input.ts';
import { parseConfig } from '../../../trial/project/config-file.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { buildFailure, buildFingerprint, openList } from '../failure/records.ts';
import { storeScriptedTrial } from '../scripted-trial.ts';
import { WRONG_ANSWER } from '../summaries.ts';
import { buildFailedItem, buildItem, buildNightlyRun } from './records.ts';

const FAILED: TestedCode = { commit: 'aa', sources: 'flawed' };
const CHANGED: TestedCode = { commit: 'bb', sources: 'other' };
const stale = buildFingerprint('stale');

interface Night extends Partial<Replay> {
  readonly code: TestedCode;
  /** Added to the configuration. */
  readonly yaml?: string;
}

/** A night that finds a violation, and then nights whose replays end as given. */
async function playNights(nights: readonly Night[], failedCode = FAILED, earlier: NightlyRun[] = []) {
  const { store, list, see } = openList();
  const paths = { store: store.directory, out: join(store.directory, 'out') };
  const storeFailure = async (seed: number) =>
    (await storeScriptedTrial(parseSpec({ seed, faults: [], timeMs: 1000 }), 'wrong', { store })).stored.id;
  const trial = await storeFailure(1);
  store.failures.markTrialListed(trial);
  see(buildFailure([stale], { code: failedCode }), createNightlySource(paths.store, { config: null }), { trial });
  const recall = (code: TestedCode, yaml = '', shard: Shard | null = null) => {
    const config = parseConfig(`corpus: null\ncanaries: []\nmatrices: []\n${yaml}`, 'a test');
    const plan = planNightlyRun(config, { date: '2026-11-01', bugs: [] });
    return recallFailures(plan, { store: paths.store, file: null, config, earlier, shard, code, today: '2026-11-30' });
  };
  const runs = [buildNightlyRun(1, [buildItem({ outcome: 'violation', fingerprint: stale, trial })], failedCode)];
  for (const { code, yaml, ...result } of nights) {
    const { open, expected } = recall(code, yaml);
    const replays = open.map((listed) => {
      const usual = { failure: listed.id, isGone: false, cleanRuns: 0, isFailedCode: hasFailedOn(listed, code) };
      const replay = { ...usual, sentence: 'as scripted', ...result };
      return rememberReplay(list, listed, replay, buildNightlyRun(1, [], code), earlier);
    });
    const run = buildNightlyRun(runs.length + 1, [buildItem()], { ...code, replays, expected });
    const carried = exportCarriedItems(carryOpenFailures(run, open), { store, paths });
    runs.push(nightlyRunSchema.parse({ ...run, items: [...carried, ...run.items] }));
  }
  const page = buildNightlyPage(runs.at(-1) as NightlyRun, runs);
  const outcomes = runs.slice(1).map(nightlyOutcomeOf).join(' ');
  return { runs, page, outcomes, paths, store, list, trial, storeFailure, recall };
}

const repeat = (count: number, night: Night): Night[] => Array.from({ length: count }, () => night);
const CLOSING: Night = { code: CHANGED, isGone: true, cleanRuns: 22 };
const expectUntil = (day: string): string =>
  `expectedFailures: [{ failure: "${stale.id}", reason: later, until: ${day} }]`;

describe('an open violation', () => {
  it.each<[string, Night[], string]>([
    ['fails its own code for good', repeat(3, { code: FAILED }), 'violation violation violation'],
    [
      'leaves changed code unknown until it is closed',
      [{ code: CHANGED, cleanRuns: 3 }, CLOSING, CLOSING],
      'unknown pass pass',
    ],
    ['is never forgotten', repeat(20, { code: CHANGED }), Array(20).fill('unknown').join(' ')],
    ['stays open whatever the configuration tests', [{ code: CHANGED, yaml: 'system: etcd' }], 'unknown'],
    [
      'is green while it is expected, and no longer',
      ['2026-11-30', '2026-11-29'].map((day) => ({ code: FAILED, yaml: expectUntil(day) })),
      'pass violation',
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
    expect(
      (
        await playNights(
          codes.map((code) => ({ code })),
          dirty,
        )
      ).outcomes,
    ).toBe('violation violation unknown');
  });

  it('that a rerun of an older commit has closed stays open on other code', async () => {
    const nights = [CLOSING, { code: { commit: 'cc' } }];
    expect((await playNights(nights, FAILED, [buildNightlyRun(1, [], { ...CHANGED, startedAt: 0 })])).outcomes).toBe(
      'pass unknown',
    );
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

  it('has a file for repro after its trial was deleted', async () => {
    const { store, paths, trial, recall } = await playNights([]);
    store.deleteTrial(trial);
    const carried = carryOpenFailures(buildNightlyRun(2, [], CHANGED), recall(CHANGED).open);
    const [item] = exportCarriedItems(carried, { store, paths });
    expect(await resolveInput(join(paths.out, item?.bundle ?? ''))).toMatchObject({
      kind: 'spec',
      oracle: WRONG_ANSWER,
    });
  });

  it('is replayed by one shard', async () => {
    const { recall } = await playNights([]);
    expect([1, 2, 3].flatMap((index) => recall(CHANGED, '', { index, count: 3 }).open)).toHaveLength(1);
  });

  it('counts in a merged run even if no shard replayed it', async () => {
    const { runs, paths } = await playNights([]);
    const merge = (code: TestedCode) =>
      carryUnreplayedFailures(
        buildNightlyRun(2, [buildItem()], { ...code, startedAt: Date.now() + 1000 }),
        runs,
        paths,
      );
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

  it('keeps its trial from pruning until it is closed, although a newer one has the same failure', async () => {
    const { store, list, trial, storeFailure } = await playNights([]);
    await storeFailure(2);
    const listDeleted = () => planPrune(store, { olderThanMs: 0 }, Infinity).deleted.map((one) => one.trial);
    expect(listDeleted()).toEqual([]);
    list.addReplay({ failure: stale.id, isGone: true, cleanRuns: 22, sentence: '' }, CHANGED);
    expect(listDeleted()).toEqual([trial]);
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
