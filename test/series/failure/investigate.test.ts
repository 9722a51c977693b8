import { expect, it } from 'vitest';
import { packBundle, readBundle } from '../../../history/bundle/bundle.ts';
import { stateOf } from '../../../series/failure/list.ts';
import { readRecordedFailure, readTrialFailure } from '../../../series/failure/stored.ts';
import { updateFailureList } from '../../../series/failure/update-list.ts';
import type { InvestigationOptions } from '../../../series/investigation/find.ts';
import { investigate, reportFind } from '../../../series/investigation/investigate.ts';
import { resolveInput } from '../../../series/resolve-input.ts';
import type { RunnerTrialOptions } from '../../../series/runner.ts';
import { createTryRun } from '../../../series/shrink/try-run.ts';
import { Tally } from '../../../series/tally.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { storeScriptedTrial } from '../scripted-trial.ts';
import { buildSummary, scriptRunner } from '../summaries.ts';
import { buildFingerprint, expecting, openList } from './records.ts';

const spec = parseSpec({ seed: 1, world: 'simulator', faults: [], timeMs: 1000 });
const run = buildSummary('violation', { world: 'simulator', traceHash: 'same', fingerprint: buildFingerprint('seen') });

function startInvestigation(change: Partial<InvestigationOptions> = {}, onRun = (_: RunnerTrialOptions) => {}) {
  const { store, list } = openList();
  const purposes: string[] = [];
  const runner = scriptRunner(async (one, options) => {
    purposes.push(options.purpose);
    onRun(options);
    return options.store
      ? { ...(await storeScriptedTrial(one, 'wrong', { store })), traceHash: 'same' }
      : buildSummary('pass');
  });
  const signal = new AbortController().signal;
  const options = { store, runner, signal, tally: new Tally(), source: expecting(), endsAt: Infinity, ...change };
  return { store, list, purposes, options, find: reportFind({ spec, run }, options) };
}

it('a failure is in the list, with its spec, before any stage has run', () => {
  const { list } = startInvestigation();
  const [listed] = list.list();
  expect(listed).toMatchObject({ id: run.fingerprint?.id, trial: null, stages: [] });
  expect(list.readSpec(listed!)).toMatchObject({ seed: 1, timeMs: 1000 });
});

it('the record replaces what the summary said, and no stage runs twice', async () => {
  const { list, store, find, options, purposes } = startInvestigation();
  const recorded = await investigate(await investigate(find, ['record'], options), ['record'], options);
  expect(purposes).toEqual(['recording']);
  expect(list.list()).toMatchObject([{ trial: recorded.trial?.id, stages: ['record'] }]);
  expect(readTrialFailure(store, store.getTrial('latest'))).toEqual(recorded.failure);
});

it('after an interruption a failure is still recorded, and nothing else runs', async () => {
  const { find, options, purposes } = startInvestigation({ signal: AbortSignal.abort() });
  expect((await investigate(find, ['record', 'blame', 'shrink', 'rate'], options)).stages).toEqual(['record']);
  expect(purposes).toEqual(['recording']);
});

it('a failure that the budget leaves unrecorded stays open, and can be run by its id', async () => {
  const { find, options, purposes, store } = startInvestigation({ endsAt: -Infinity });
  await investigate(find, ['record', 'blame'], options);
  expect(purposes).toEqual([]);
  expect(await resolveInput(run.fingerprint!.id, { store: store.directory })).toMatchObject({
    kind: 'spec',
    spec: { timeMs: 1000 },
  });
});

it('a stage that throws loses nothing', async () => {
  const { find, options, list } = startInvestigation({}, () => {
    throw new Error('no disk');
  });
  expect((await investigate(find, ['record'], options)).errors).toMatchObject([{ message: 'no disk' }]);
  expect(list.list()).toHaveLength(1);
});

it('a bundle carries the record of its failure', async () => {
  const { find, options, store } = startInvestigation();
  const { trial, failure } = await investigate(find, ['record'], options);
  const carried = { ...failure!, fingerprint: buildFingerprint('as listed'), rate: { same: 3, tries: 4 } };
  const other = openList().store;
  const id = readBundle({ name: 'a bundle', bytes: packBundle(store, trial!.id, carried) }, other);
  expect(readRecordedFailure(other, other.getTrial(id))).toMatchObject({
    id: carried.fingerprint.id,
    rate: carried.rate,
  });
});

it('a violation that a killed command had only stored is listed by the next', async () => {
  const { store, list } = openList();
  await storeScriptedTrial(spec, 'wrong', { store });
  await storeScriptedTrial(spec, 'pass', { store });
  updateFailureList(store, expecting());
  expect(list.list().map((listed) => stateOf(listed))).toEqual(['open']);
  expect(store.failures.listUnlistedTrials()).toEqual([]);
});

it('the variants of a failure run once each', async () => {
  const seeds: number[] = [];
  const tryRun = createTryRun(scriptRunner((one) => buildSummary('pass', { operations: seeds.push(one.seed) })));
  for (const seed of [1, 2, 1])
    await tryRun({ ...spec, seed }, { tally: new Tally(), signal: new AbortController().signal });
  expect(seeds).toEqual([1, 2]);
});
