/** The experiment, on stand-ins for simulated stores in which any change of a trial moves every race. */

import { expect, it } from 'vitest';
import { MS } from '../../../history/time-units.ts';
import { crashPointOf } from '../../../nemesis/crash-point.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { chance, draws } from '../../../runtime/draw.ts';
import { parseIdentity } from '../../../series/identity/text.ts';
import type { StageContext } from '../../../series/investigation/find.ts';
import { createFind } from '../../../series/investigation/investigate.ts';
import { blame } from '../../../series/investigation/stages/blame.ts';
import { createTryRun } from '../../../series/shrink/try-run.ts';
import type { TrialSummary } from '../../../series/summary.ts';
import { Tally } from '../../../series/tally.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { expecting } from '../failure/records.ts';
import { createScriptedRunner } from '../scripted-results.ts';
import { buildSummary, WRONG_ANSWER } from '../summaries.ts';

const SITE = 'rename manifest';

function buildSpec(seed: number): CompleteSpec {
  const target = { target: 'one', order: ['n1'] };
  const schedule = [
    { kind: 'pause', asked: target },
    { kind: 'power', asked: { ...target, point: { sites: ['sync log'], when: 'before' } } },
    { kind: 'clean-stop', asked: target },
    { kind: 'power', asked: { ...target, point: { sites: [SITE], when: 'before' } } },
  ].map((fault, index) => ({ ...fault, at: (index + 1) * 1000 * MS, durationNs: 200 * MS }));
  const script = [{ at: MS, client: 0, node: 'n1', f: 'write', key: 'k1', value: 1 }];
  return parseSpec({ system: 'etcd', world: 'simulator', seed, schedule, script });
}

function fail({ schedule, script = [] }: CompleteSpec): Partial<TrialSummary> {
  const faults = schedule.map((fault, index) => ({ fault, index, struckNs: fault.at }));
  const calls = script.map((call) => ({ call, drawnAs: [0, 0] as const, endNs: call.at, mayHaveChanged: true }));
  const proofs = [{ positions: [0], keys: ['k1'], fromNs: 0, toNs: 5000 * MS }];
  return {
    outcome: 'violation',
    oracle: WRONG_ANSWER,
    symptoms: [parseIdentity('linearizability: wrong')],
    frozen: { calls, faults, proofs },
  };
}

async function findNeeds(
  fails: (spec: CompleteSpec) => boolean,
  { seed = 1, otherwise = { outcome: 'pass' } as Partial<TrialSummary>, signal = new AbortController().signal } = {},
) {
  const spec = buildSpec(seed);
  const runner = createScriptedRunner((candidate) => (fails(candidate) ? fail(candidate) : otherwise));
  const find = buildSummary('violation', fail(spec));
  const context = {
    runner,
    signal,
    tally: new Tally(),
    source: expecting(),
    tryRun: createTryRun(runner),
    report() {},
  };
  const result = await blame(createFind({ spec, run: find }), context as unknown as StageContext);
  return result.blame?.needs;
}

const has = (isHarmful: (fault: ScheduledFault) => boolean) => (spec: CompleteSpec) => spec.schedule.some(isHarmful);
const hasPowerCut = has(({ kind }) => kind === 'power');

it.each([
  { bug: 'needs no fault', fails: () => true, kinds: [] },
  { bug: 'skips a sync', fails: hasPowerCut, kinds: ['power'] },
  { bug: 'stores nothing', fails: has(({ kind }) => kind !== 'pause'), kinds: ['kill'] },
  { bug: 'needs any election', fails: has(() => true), kinds: ['pause'] },
  { bug: 'closes wrongly', fails: has(({ kind }) => kind === 'clean-stop'), kinds: ['clean-stop'] },
  {
    bug: 'recovers wrongly once',
    fails: ({ schedule }: CompleteSpec) => schedule.filter(({ kind }) => kind !== 'pause').length > 1,
    kinds: ['kill', 'clean-stop'],
  },
])('a bug that $bug is blamed on $kinds, without a site', async ({ fails, kinds }) => {
  expect((await findNeeds(fails))?.map(({ kind, site }) => site ?? kind)).toEqual(kinds);
});

it('names the one crash that matters, with its site, and a kill in place of its power cut', async () => {
  const needs = await findNeeds(has((fault) => crashPointOf(fault)?.sites?.[0] === SITE));
  expect(needs).toEqual([{ kind: 'kill', site: SITE, index: 3 }]);
});

it.each([20_000, 200_000, 400_000, 700_000])('hardly ever blames a fault for a race of %i ppm', async (ppm) => {
  const races = (spec: CompleteSpec): boolean => chance(draws(1, JSON.stringify(spec))(), ppm);
  const all = await Promise.all(Array.from({ length: 50 }, (_, at) => findNeeds(races, { seed: 100 * at })));
  expect(all.filter((needs) => needs?.length).length).toBeLessThanOrEqual(1);
});

it.each<Partial<TrialSummary>>([
  { outcome: 'broken' },
  { outcome: 'unknown' },
  { outcome: 'vacuous', reasons: [{ code: 'final-read-failed', data: {}, text: '' }] },
  {
    outcome: 'violation',
    oracle: { violation: 'crash', invariant: null },
    symptoms: [parseIdentity('crash: another')],
  },
  { outcome: 'violation', oracle: WRONG_ANSWER, symptoms: [parseIdentity('linearizability: another wrong answer')] },
])('blames no fault if the trial without it ends as $outcome', async (otherwise) => {
  expect(await findNeeds(hasPowerCut, { otherwise })).toBeUndefined();
});

it('blames no fault, or the right one, whenever its time is up', async () => {
  const results = new Set<string | undefined>();
  for (let runs = 1; runs < 30; runs++) {
    const stop = new AbortController();
    let left = runs;
    const fails = (spec: CompleteSpec): boolean => {
      if (--left === 0) stop.abort();
      return spec.schedule.some(({ kind }) => kind !== 'pause');
    };
    results.add((await findNeeds(fails, { signal: stop.signal }))?.map(({ kind }) => kind).join());
  }
  expect([...results]).toEqual([undefined, 'kill']);
});
