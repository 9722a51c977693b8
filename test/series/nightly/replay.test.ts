import { expect, it, onTestFinished } from 'vitest';
import { saveReproCount } from '../../../history/store/repro-counts.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { buildFailureHistories, type FailureHistory } from '../../../reports/nightly/failure-history.ts';
import { readRecordedFailure } from '../../../series/failure/stored.ts';
import {
  type FailureReplayResult,
  type ReplayContext,
  replayFailure,
} from '../../../series/nightly/failures/replay.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { type ScriptedResult, storeScriptedTrial } from '../scripted-trial.ts';
import { scriptRunner } from '../summaries.ts';
import { buildFailedItem, buildNightlyRun } from './records.ts';

/** Replays a failure of one trial on processes, which was found at the commit aa. */
async function replayAs(
  result: ScriptedResult | ((run: number) => ScriptedResult),
  change: Partial<ReplayContext> = {},
  earlier: Partial<FailureHistory> = {},
  measuredAs?: ScriptedResult,
  faults: string[] = [],
) {
  const out = scratchDirectory();
  const store = openResultsDatabase(out, 'write');
  onTestFinished(() => store.close());
  const timeMs = faults.length === 0 ? 1000 : 10_000;
  const find = await storeScriptedTrial(parseSpec({ seed: 1, faults, timeMs }), 'wrong', { store });
  const { stored } = find;
  const signal = new AbortController().signal;
  if (measuredAs !== undefined) {
    const runner = scriptRunner((spec) => storeScriptedTrial(spec, measuredAs, { store }));
    await measureFind({ find, trial: stored, shrunk: null }, 600_000, { store, runner, signal, onProgress() {} });
  }
  const [history] = buildFailureHistories([
    buildNightlyRun(1, [buildFailedItem('violation', 'stale', { trial: stored.id })], {
      commit: 'aa',
      endedAt: Date.now(),
    }),
  ]);
  let runs = 0;
  const runner = scriptRunner((spec) =>
    storeScriptedTrial(spec, typeof result === 'string' ? result : result(runs++), { store }),
  );
  const replayed = await replayFailure(
    { ...history!, ...earlier },
    {
      store,
      runner,
      paths: { store: out, out },
      budgetMs: 600_000,
      limitMs: 600_000,
      code: { commit: 'bb' },
      config: undefined,
      signal,
      isStillTested: () => true,
      onProgress() {},
      ...change,
    },
  );
  return { ...replayed, storedTrials: store.listTrials().length };
}

it('a failure that was seen once is gone after 22 clean runs, which add up over nights and are not kept', async () => {
  expect(await replayAs('pass', {}, { cleanRuns: 7 })).toMatchObject({
    isGone: true,
    cleanRuns: 15,
    storedTrials: 1,
    sentence: '22 clean replays could have missed a bug that shows in fewer than 1 run of 7; it had failed only once',
  });
});

it('clean runs of the code that failed make closing take more runs', async () => {
  expect(await replayAs('pass', {}, { cleanRuns: 100, rate: { same: 2, tries: 33 } })).toMatchObject({
    isGone: true,
    sentence: expect.stringMatching(/^102 clean replays .* 1 run of 34; it failed in 2 of 33 runs/),
  });
});

it('without git or a visible change, a failure that was seen once needs the most runs', async () => {
  expect(await replayAs('pass', { code: { commit: null }, budgetMs: 0 })).toMatchObject({ missingRuns: 101 });
});

it.each<[string, ScriptedResult, Partial<ReplayContext>, Partial<FailureReplayResult>]>([
  ['failed in 1 of 23 runs', 'pass', { code: { commit: 'aa' } }, { isFailedCode: true, rate: { same: 1, tries: 23 } }],
  ['1 of the 22 clean replays', 'pass', { budgetMs: 0 }, { missingRuns: 21, obstacle: undefined }],
  ['raise --budget', 'pass', { limitMs: 1000 }, { missingRuns: 22, obstacle: undefined }],
  ['the configuration no longer has', 'pass', { isStillTested: () => false }, { obstacle: 'unconfigured' }],
  ['proved nothing', 'broken', {}, { obstacle: 'unreplayable' }],
])('a failure stays open, and says "%s"', async (words, result, change, fields) => {
  expect(await replayAs(result, change)).toMatchObject({
    ...fields,
    isGone: false,
    sentence: expect.stringContaining(words),
  });
});

it.each<[ScriptedResult, object]>([
  ['wrong', { violation: { isSame: true } }],
  ['pass', { isGone: false, obstacle: 'unconfigured', sentence: expect.stringContaining('no longer has pause') }],
])('a failure is replayed without a fault that has left the configuration: %s', async (result, expected) => {
  const isStillTested: ReplayContext['isStillTested'] = (_, { faults }) => !faults.includes('pause');
  expect(await replayAs(result, { isStillTested }, {}, undefined, ['kill', 'pause'])).toMatchObject(expected);
});

it('a replay that fails keeps its trial, with a bundle and a log', async () => {
  const { violation, ...rest } = await replayAs('wrong');
  expect(rest).toMatchObject({ isGone: false, cleanRuns: 0, storedTrials: 2 });
  expect(violation).toMatchObject({
    isSame: true,
    result: { again: expect.stringContaining('repro bundles/'), log: expect.stringContaining('log.txt') },
  });
});

it.each<[ScriptedResult, number]>([
  ['pass', 102],
  ['wrong', 9],
])('if the repeats in the night of the find end as "%s", closing takes %i runs', async (measuredAs, cleanRuns) => {
  expect(await replayAs('pass', {}, {}, measuredAs)).toMatchObject({ isGone: true, cleanRuns });
});

it('clean repeats of the commit that failed also give repro a rate', async () => {
  const store = openResultsDatabase(scratchDirectory(), 'write');
  onTestFinished(() => store.close());
  const { stored } = await storeScriptedTrial(parseSpec({ seed: 1, faults: [], timeMs: 1000 }), 'wrong', { store });
  store.addProvenance(stored.id, { projectCommit: 'aa' });
  for (const commit of ['aa', 'bb'])
    saveReproCount(store.directory, stored.id, { at: 0, commit, oracle: null, tries: 10, same: 0, other: 0 });
  expect(readRecordedFailure(store, store.getTrial(stored.id)).rate).toEqual({ same: 1, tries: 11 });
});

/** Expects the failure that a replay with this result shows. */
async function expectFailureOf(result: ScriptedResult): Promise<KnownFailures> {
  const symptoms = (await replayAs(result)).violation?.result.symptoms ?? [];
  const entry = { reason: 'later', until: '2999-01-01', hasExpired: false };
  return new KnownFailures(
    [],
    symptoms.map(({ id }) => ({ ...entry, failure: id })),
  );
}

it('an expected failure that shows in a few replays leaves the clean ones counted', async () => {
  const known = await expectFailureOf('late');
  const replayed = await replayAs((run) => (run === 4 ? 'late' : 'pass'), { known });
  expect(replayed).toMatchObject({ isGone: false, cleanRuns: 19, missingRuns: 3, obstacle: undefined });
});

it('a failure whose replays now show it under an expected id does not keep nights from passing for good', async () => {
  const known = await expectFailureOf('wrong');
  expect(await replayAs('wrong', { known })).toMatchObject({ violation: { isSame: true }, obstacle: 'unreplayable' });
});
