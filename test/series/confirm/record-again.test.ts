import { expect, it } from 'vitest';
import { recordAgain } from '../../../series/confirm/record-again.ts';
import { withScratchDatabase } from '../../../series/executors/stored-run.ts';
import { withRunner } from '../../../series/runner.ts';
import { Tally } from '../../../series/tally.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { storeScriptedTrial } from '../scripted-trial.ts';

it.each([
  { result: 'wrong', traceHash: 'same', isKept: true, isExact: true },
  { result: 'wrong', traceHash: 'other', isKept: true, isExact: false },
  { result: 'pass', traceHash: 'other', isKept: false, isExact: false },
] as const)(
  'a second run that is $result with the $traceHash trace is kept: $isKept',
  ({ result, traceHash, isKept, isExact }) =>
    withScratchDatabase((store) =>
      withRunner({}, async (runner) => {
        runner.record = async (spec) => ({ ...(await storeScriptedTrial(spec, result, { store })), traceHash });
        const { kept, inexact } = await recordAgain(parseSpec({ seed: 1 }), { traceHash: 'same' }, runner, {
          store,
          tally: new Tally(),
        });
        expect({ isKept: kept !== null, isExact: inexact === null }).toEqual({ isKept, isExact });
        expect(store.listTrials()).toHaveLength(Number(isKept));
      }),
    ),
);

it('a violation that differs from its earlier run stands, and is stored as unrepeatable', () =>
  withScratchDatabase((store) =>
    withRunner({ inProcess: true }, async (runner) => {
      const spec = parseSpec({
        seed: 4,
        keys: 1,
        world: 'simulator',
        bugs: ['follower-read'],
        faults: [],
        timeMs: 5000,
      });
      const { kept } = await recordAgain(spec, { traceHash: 'other' }, runner, { store, tally: new Tally() });
      expect(store.getTrial(kept?.stored.id ?? '').verdict).toMatchObject({
        outcome: 'violation',
        codedReasons: [{ code: 'program-unrepeatable' }],
      });
    }),
  ));
