import { expect, it, onTestFinished } from 'vitest';
import type { Replay } from '../../../history/store/nightly-run.ts';
import { saveReproCount } from '../../../history/store/repro-counts.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import type { ListedFailure } from '../../../series/failure/list.ts';
import { readRecordedFailure } from '../../../series/failure/stored.ts';
import { investigate, reportFind } from '../../../series/investigation/investigate.ts';
import { type ReplayContext, replayFailure } from '../../../series/nightly/failures/replay.ts';
import { Tally } from '../../../series/tally.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { buildFingerprint, expecting, openList } from '../failure/records.ts';
import { type ScriptedResult, storeScriptedTrial } from '../scripted-trial.ts';
import { scriptRunner } from '../summaries.ts';

const CHANGED = { commit: 'bb' };

/** Replays a failure of one trial on processes, which was found at the commit aa. */
async function replayAs(
  result: ScriptedResult | ((run: number) => ScriptedResult),
  change: Partial<ReplayContext> = {},
  earlier: Partial<ListedFailure> = {},
  measuredAs?: ScriptedResult,
) {
  const { store, list } = openList();
  const spec = parseSpec({ seed: 1, faults: [], timeMs: 1000 });
  const common = { store, signal: new AbortController().signal, source: expecting(), onProgress() {} };
  const measuring = {
    ...common,
    tally: new Tally(),
    endsAt: Infinity,
    runner: scriptRunner((one) => storeScriptedTrial(one, measuredAs ?? 'pass', { store })),
  };
  const run = await storeScriptedTrial(spec, 'wrong', { store });
  await investigate(
    reportFind({ spec, run, repeats: { code: { commit: 'aa' } } }, measuring),
    measuredAs ? ['rate'] : [],
    measuring,
  );
  let runs = 0;
  const runner = scriptRunner((one) =>
    storeScriptedTrial(one, typeof result === 'string' ? result : result(runs++), { store }),
  );
  if (earlier.trial === null) store.deleteTrial(run.stored.id);
  const { replay, results } = await replayFailure(
    { ...list.list()[0]!, ...earlier },
    {
      ...common,
      runner,
      runStartedAt: 0,
      paths: { store: store.directory, out: store.directory },
      budgetMs: 600_000,
      limitMs: 600_000,
      code: CHANGED,
      config: undefined,
      ...change,
    },
  );
  return { ...replay, results, storedTrials: store.listTrials().length };
}

it('a failure without a rate is gone after 102 clean runs, which add up over nights and are not kept', async () => {
  expect(await replayAs('pass', {}, { cleanRuns: 87 })).toMatchObject({
    isGone: true,
    cleanRuns: 15,
    storedTrials: 1,
    sentence: '102 clean replays',
  });
});

it('a failure is replayed and closed without its trial', async () => {
  expect(await replayAs('pass', {}, { trial: null, cleanRuns: 99 })).toMatchObject({ isGone: true });
});

it.each<[string, ScriptedResult, Partial<ReplayContext>, Partial<Replay>]>([
  [
    'failed in 0 of 102 replays',
    'pass',
    { code: { commit: 'aa' } },
    { isFailedCode: true, rate: { same: 0, tries: 102 } },
  ],
  ['1 of the 102 clean replays', 'pass', { budgetMs: 0 }, { missingRuns: 101 }],
  ['raise --budget', 'pass', { limitMs: 1000 }, { missingRuns: 102 }],
  ['expectedFailures', 'broken', {}, { cleanRuns: 0 }],
])('a failure stays open, and says "%s"', async (words, result, change, fields) => {
  expect(await replayAs(result, change)).toMatchObject({
    ...fields,
    isGone: false,
    sentence: expect.stringContaining(words),
  });
});

it('a replay that fails keeps its trial, with a bundle and a log', async () => {
  const { results, failure, ...rest } = await replayAs('wrong');
  expect(rest).toMatchObject({ isGone: false, cleanRuns: 0, storedTrials: 2 });
  expect(results).toMatchObject([
    {
      fingerprint: { id: failure },
      again: expect.stringContaining('repro bundles/'),
      log: expect.stringContaining('log.txt'),
    },
  ]);
});

it('a replay tells the new id of a failure whose store has been renamed', async () => {
  const id = 'a'.repeat(12);
  const renamed = { id, fingerprint: buildFingerprint('stale', { id }), provenance: { storeKey: 'its old name' } };
  const { renamedTo, results } = await replayAs('wrong', {}, renamed);
  expect([renamedTo]).toEqual(results.map(({ fingerprint }) => fingerprint?.id));
});

it.each<[ScriptedResult, number]>([
  ['pass', 102],
  ['wrong', 6],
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

it('an expected failure that shows in a few replays leaves the clean ones counted', async () => {
  const { results } = await replayAs('late');
  const source = expecting(...results.map(({ fingerprint }) => fingerprint!.id));
  const replayed = await replayAs((run) => (run === 4 ? 'late' : 'pass'), { source }, { rate: { same: 1, tries: 1 } });
  expect(replayed).toMatchObject({ isGone: false, cleanRuns: 12, missingRuns: 3 });
});
