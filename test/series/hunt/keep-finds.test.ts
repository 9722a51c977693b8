import { expect, it, vi } from 'vitest';
import { withScratchDatabase } from '../../../series/executors/stored-run.ts';
import { createHostedHunt } from '../../../series/hunt/hunt.ts';
import { type KeepOptions, type KeptFind, keepFinds } from '../../../series/hunt/keep-finds.ts';
import { NotRepeatable } from '../../../series/hunt/worlds.ts';
import type { TrialSummary } from '../../../series/summary.ts';
import { Tally } from '../../../series/tally.ts';
import { storeScriptedTrial } from '../scripted-trial.ts';
import { buildSummary, OUTAGE, scriptRunner } from '../summaries.ts';

/** Each seed fails with the trace "same" when it runs again. */
function keepAll(finds: Partial<TrialSummary>[], options: Partial<KeepOptions> = {}) {
  return withScratchDatabase(async (store) => {
    const runner = scriptRunner(async (spec) => ({
      ...(await storeScriptedTrial(spec, 'wrong', { store })),
      traceHash: 'same',
    }));
    const record = vi.spyOn(runner, 'record');
    const shouldShrink = vi.fn((_: KeptFind) => false);
    const { kept, error } = await keepFinds(
      finds.map((find, seed) => buildSummary('violation', { seed, world: 'simulator', traceHash: 'same', ...find })),
      {
        parts: { main: createHostedHunt({ workload: 'register' }, [], 100) },
        tally: new Tally(),
        store,
        runner,
        shrinkMs: 0,
        shouldShrink,
        signal: new AbortController().signal,
        ...options,
      },
    );
    return {
      kept: kept.map(({ find }) => find.seed),
      shrunk: shouldShrink.mock.calls.map(([{ find }]) => find.seed),
      withStacks: record.mock.calls.flatMap(([{ seed }, { stacksSignal }]) => (stacksSignal?.aborted ? [] : seed)),
      error,
    };
  });
}

it('lists seeds before other trials, and shrinks the first of each check', async () => {
  expect(await keepAll([{ purpose: 'probe' }, {}, {}, { oracle: OUTAGE }])).toEqual({
    kept: [1, 2, 3, 0],
    shrunk: [1, 3],
    withStacks: [0, 1, 2, 3],
    error: null,
  });
});

it('records only the first failure after the cutoff, with its stacks', async () => {
  expect(await keepAll([{}, {}], { cutoff: AbortSignal.abort() })).toMatchObject({ kept: [0], withStacks: [0] });
});

it('keeps the others if a seed does not repeat or has no record', async () => {
  expect(await keepAll([{ traceHash: 'other' }, { world: 'processes' }, {}])).toMatchObject({
    kept: [2],
    error: expect.any(NotRepeatable),
  });
});
