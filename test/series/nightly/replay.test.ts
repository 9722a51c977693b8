import { expect, it, onTestFinished } from 'vitest';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { buildFailureHistories } from '../../../reports/nightly/failure-history.ts';
import { type ReplayContext, replayFailure } from '../../../series/nightly/failures/replay.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { type ScriptedResult, storeScriptedTrial } from '../scripted-trial.ts';
import { scriptRunner } from '../summaries.ts';
import { buildFailedItem, buildNightlyRun } from './records.ts';

/** Replays a failure of one trial on processes, after `earlierRuns` clean runs on another night. */
async function replayAs(result: ScriptedResult, change: Partial<ReplayContext> = {}, earlierRuns = 0) {
  const out = scratchDirectory();
  const store = openResultsDatabase(out, 'write');
  onTestFinished(() => store.close());
  const { stored } = await storeScriptedTrial(parseSpec({ seed: 1, faults: [], timeMs: 1000 }), 'wrong', { store });
  const [history] = buildFailureHistories([
    buildNightlyRun(1, [buildFailedItem('violation', 'stale', { trial: stored.id })], { commit: 'aa' }),
  ]);
  const runner = scriptRunner((spec) => storeScriptedTrial(spec, result, { store }));
  const replayed = await replayFailure(
    { ...history!, cleanRuns: { unchanged: 0, changed: earlierRuns } },
    {
      store,
      runner,
      paths: { store: out, out },
      budgetMs: 600_000,
      limitMs: 600_000,
      commit: 'bb',
      config: undefined,
      signal: new AbortController().signal,
      isStillTested: () => true,
      onProgress() {},
      ...change,
    },
  );
  return { ...replayed, storedTrials: store.listTrials().length };
}

it('a failure that was seen once is gone after 22 clean runs, which add up over nights and are not kept', async () => {
  expect(await replayAs('pass', {}, 7)).toMatchObject({ isGone: true, cleanRuns: 15, storedTrials: 1 });
});

it.each<[string, ScriptedResult, Partial<ReplayContext>]>([
  ['still the one that failed', 'pass', { commit: 'aa' }],
  ['1 of the 22 runs needed', 'pass', { budgetMs: 0 }],
  ['too little time', 'pass', { limitMs: 1000 }],
  ['the configuration no longer has', 'pass', { isStillTested: () => false }],
  ['proved nothing', 'broken', {}],
])('a failure stays open, and says "%s"', async (words, result, change) => {
  expect(await replayAs(result, change)).toMatchObject({ isGone: false, sentence: expect.stringContaining(words) });
});

it('a replay that fails keeps its trial, with a bundle and a log', async () => {
  const { violation, ...rest } = await replayAs('wrong');
  expect(rest).toMatchObject({ isGone: false, cleanRuns: 0, storedTrials: 2 });
  expect(violation).toMatchObject({
    isSame: true,
    result: { again: expect.stringContaining('repro bundles/'), log: expect.stringContaining('log.txt') },
  });
});
