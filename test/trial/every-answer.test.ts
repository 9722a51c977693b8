/** Every answer that a client got is judged, in whichever phase, and none accuses a store unfairly. */

import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { because, hasReason } from '../../history/reasons/reason.ts';
import { MemoryRecorder } from '../../history/store/memory-recorder.ts';
import { selectPreflightFields } from '../../series/profile/preflight.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { startSystem } from '../../trial/start-system.ts';
import { TrialRun } from '../../trial/trial-run.ts';
import { findViolationBeforeExit } from '../../trial/verdict/abrupt-end.ts';
import { type ModelSubject, playMoves, SUBJECTS } from '../checker/played-histories.ts';
import { addFile, ownSpec } from '../own-definitions.ts';

const system = fileURLToPath(new URL('stores/odd-once.mjs', import.meta.url));
await addFile('system', system);

const USUAL = { system, seed: 1, world: 'simulator', faults: [], keys: 2, ratePerSecond: 1000, timeMs: 300 };
const specOf = (flaw: string, workload = 'kv') => ownSpec({ ...USUAL, workload, options: { flaw } });
const preflightOf = (flaw: string) => ownSpec(selectPreflightFields(specOf(flaw))!);

it('the store passes without a flaw', async () => {
  expect((await simulateTrial(specOf('none'))).verdict.outcome).toBe('pass');
});

it('a malformed answer does not end the wait for a store that is late', async () => {
  const { verdict } = await simulateTrial(specOf('garbage-and-late', 'g-set'));
  expect(verdict.outcome).toBe('broken');
  expect(hasReason(verdict, 'answer-malformed')).toBe(true);
});

it('a stale read in the simulated preflight is a violation, with the record that shows it', async () => {
  const { verdict, recording, drive } = await simulateTrial(preflightOf('preflight'));
  expect({ outcome: verdict.outcome, performed: drive?.performed }).toEqual({ outcome: 'violation', performed: [] });
  expect(recording.operations[Number(verdict.anomalies[0]?.culprit)]).toMatchObject({ f: 'get', result: null });
});

it('a wrong answer to a probe after the final reads is a violation', async () => {
  const { verdict } = await simulateTrial(specOf('last-append'));
  expect(verdict.anomalies.map(({ facts }) => facts.invariant)).toEqual(['right answers after the final reads']);
});

it('a trial that is stopped while the preflight waits for a mistaken client accuses nobody', async () => {
  const recorder = new MemoryRecorder();
  const running = new TrialRun(preflightOf('reads-nothing'), recorder);
  const run = await startSystem(running.spec, '', running.observer);
  const stop = new AbortController();
  run.system.world.clock.after(2e9, () => stop.abort());
  await running.drive(run, { signal: stop.signal });
  await run.stop();
  const verdict = await running.conclude(recorder.recording().operations, true);
  expect(verdict.outcome).toBe('unknown');
  expect(hasReason(verdict, 'contradiction-untrusted')).toBe(true);
});

it("a client's exit leaves a contradiction standing, unless it came in the preflight", () => {
  const exit = because('code-exited', { code: 1, place: 'system.mjs:1' });
  const spec = specOf('none');
  const store = SUBJECTS.kv as ModelSubject;
  expect(findViolationBeforeExit(spec, playMoves(store, ['look', 'forget']), exit)?.outcome).toBe('violation');
  expect(findViolationBeforeExit(spec, playMoves(store, ['look']), exit)).toBeNull();
  expect(findViolationBeforeExit(spec, playMoves(store, ['forget']), exit)).toBeNull();
});
