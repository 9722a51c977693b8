import { expect, it, vi } from 'vitest';
import { TrialProcessPool } from '../../series/executors/children.ts';
import { withScratchDatabase } from '../../series/executors/stored-run.ts';
import { type RunnerTrialOptions, withRunner } from '../../series/runner.ts';
import type { TrialSummary } from '../../series/summary.ts';
import { Tally } from '../../series/tally.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { storeScriptedTrial } from './scripted-trial.ts';
import { buildSummary } from './summaries.ts';

vi.mock('../../series/machine-load.ts', async (original) => ({
  ...(await original<object>()),
  watchLoad: () => () => {},
}));

/** Starts one trial for each entry, with its position as the seed. The log has "+0" for a start and "-0" for an end. */
async function runTogether(max: number, entries: Partial<RunnerTrialOptions>[], ...results: TrialSummary[]) {
  const log: string[] = [];
  vi.spyOn(TrialProcessPool.prototype, 'run').mockImplementation(async ({ seed }, _limitMs, { onEvent }) => {
    const result = results.shift() ?? buildSummary('pass');
    log.push(`+${seed}`);
    onEvent?.({ began: String(seed) });
    await new Promise(setImmediate);
    log.push(`-${seed}`);
    return result;
  });
  const tally = new Tally();
  await withRunner({ max }, (runner) =>
    Promise.all(
      entries.map((entry, seed) => runner.run(parseSpec({ seed, faults: [] }), { purpose: 'seed', tally, ...entry })),
    ),
  );
  return { log: log.join(' '), trials: tally.trials, outcome: tally.outcome };
}

it('waiting trials begin by rank, within the limit, unless they were called off', async () => {
  const off = AbortSignal.abort();
  expect(await runTogether(1, [{}, { rank: 2 }, { rank: 1 }, { closing: off }, { signal: off }])).toMatchObject({
    log: '+0 -0 +2 -2 +1 -1',
    trials: 3,
  });
});

it('a trial that did not start beside others runs again first, alone, and counts once', async () => {
  expect(await runTogether(2, [{}, {}, {}], buildSummary('broken'))).toEqual({
    log: '+0 +1 -0 -1 +0 -0 +2 -2',
    trials: 3,
    outcome: 'pass',
  });
});

it('a trial that did not start alone stays broken', async () => {
  expect(await runTogether(2, [{}], buildSummary('broken'))).toEqual({ log: '+0 -0', trials: 1, outcome: 'broken' });
});

it.each([
  { trial: buildSummary('pass'), outcome: 'vacuous' },
  { trial: buildSummary('broken'), outcome: 'vacuous' },
  { trial: buildSummary('broken', { ok: 1 }), outcome: 'broken' },
  { trial: buildSummary('violation'), outcome: 'violation' },
  { trial: buildSummary('violation', { doubt: 'crashed', operations: 1 }), outcome: 'unknown' },
])('a stopped trial counts only for what it has proved (%#)', async ({ trial, outcome }) => {
  const stop = new AbortController();
  const ended = runTogether(1, [{ signal: stop.signal }], trial);
  stop.abort();
  expect(await ended).toMatchObject({ log: '+0 -0', outcome });
});

it('a crash in a rerun that was stopped does not confirm the first one', async () => {
  const stop = new AbortController();
  const crash = buildSummary('violation', { doubt: 'killed', operations: 1 });
  let starts = 0;
  const onEvent = (): void => void (++starts === 2 && stop.abort());
  const ended = await runTogether(2, [{ signal: stop.signal, onEvent }, {}], crash, buildSummary('pass'), crash);
  expect(ended).toMatchObject({ log: '+0 +1 -0 -1 +0 -0', outcome: 'unknown' });
});

it('a recording whose process was killed after its signal leaves nothing', () =>
  withScratchDatabase(async (store) => {
    const stop = new AbortController();
    vi.spyOn(TrialProcessPool.prototype, 'run').mockImplementation(async (spec, _limitMs, { onEvent }) => {
      onEvent?.({ began: (await storeScriptedTrial(spec, 'wrong', { store })).stored.id });
      stop.abort();
      return buildSummary('broken');
    });
    const options = { purpose: 'recording', tally: new Tally(), store, signal: stop.signal } as const;
    await expect(withRunner({}, (runner) => runner.record(parseSpec({ seed: 1 }), options))).rejects.toThrow(
      'interrupted',
    );
    expect(store.listTrials()).toEqual([]);
  }));
