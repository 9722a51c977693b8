import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Fingerprint } from '../../../history/store/nightly-run.ts';
import { stateOf } from '../../../series/failure/list.ts';
import { isConfigured, subjectSchema } from '../../../series/failure/source.ts';
import { parseConfig } from '../../../trial/project/config-file.ts';
import { buildFailure, buildFingerprint, expecting, openList, splitSymptoms } from './records.ts';

const [stale, older, invented] = ['stale', 'older', 'invented'].map((name) => buildFingerprint(name)) as [
  Fingerprint,
  Fingerprint,
  Fingerprint,
];
const crash = buildFingerprint('crash', { code: 'node-exited', standsAlone: true });
const someSymptoms = fc.shuffledSubarray([stale, older, invented], { minLength: 1 });
const FIXED = { commit: 'bb', sources: 'fixed' };
const closing = (id: string) => ({ failure: id, isGone: true, cleanRuns: 30, sentence: '' });

describe('the symptoms of a trial', () => {
  it('stay one failure, whatever its replays show', async () => {
    await fc.assert(
      fc.property(fc.array(someSymptoms, { minLength: 2, maxLength: 4 }), ([first = [], ...later]) => {
        const { see, listIds } = openList();
        const fingerprint = first[0] as Fingerprint;
        see(buildFailure(first));
        for (const symptoms of later) see(buildFailure(symptoms, { fingerprint }));
        for (const symptom of [first, ...later].flat()) see(buildFailure([symptom]));
        expect(listIds()).toEqual([fingerprint.id]);
      }),
      { numRuns: 20 },
    );
  });

  it('leave a crash a failure of its own, with its own sentence', () => {
    expect(splitSymptoms([stale, crash, older]).map(({ failure }) => failure)).toMatchObject([
      { fingerprint: stale, symptoms: [{ fingerprint: stale }, { fingerprint: older }] },
      { fingerprint: crash, finding: { headline: expect.stringContaining('beside another failure') } },
    ]);
  });

  it('stay with a loss if shrinking or a replay shows it only as a missed write', () => {
    const loss = buildFingerprint('loss', { standsAlone: true });
    const shrunk = buildFailure([loss, stale]);
    const symptoms = shrunk.symptoms.map((symptom, rank) => ({ ...symptom, isShrunk: rank === 1 }));
    const { see, listIds } = openList();
    see({ ...shrunk, symptoms });
    see(buildFailure([older], { fingerprint: loss }));
    expect(listIds()).toEqual([loss.id]);
  });

  it('are excused only by their own ids, also in the replay of an expected failure', async () => {
    await fc.assert(
      fc.property(someSymptoms, fc.boolean(), (symptoms, isReplay) => {
        const { see } = openList();
        see(buildFailure([stale, older]));
        const listings = see(buildFailure(symptoms, isReplay ? { fingerprint: stale } : {}), expecting(stale.id));
        expect(listings.every(({ isExpected }) => isExpected)).toBe(symptoms.every((one) => one === stale));
      }),
      { numRuns: 30 },
    );
  });

  it('join an open failure with a possible cause, unless that is expected or closed', () => {
    const atKill = buildFingerprint('loss at a kill', { standsAlone: true });
    const atCut = buildFingerprint('loss at a cut', { standsAlone: true, possibleIds: [atKill.id] });
    const joined = (['open', 'expected', 'closed'] as const).map((state) => {
      const { see, list } = openList();
      see(buildFailure([atKill]));
      if (state === 'closed') list.addReplay(closing(atKill.id), FIXED);
      return see(buildFailure([atCut]), state === 'expected' ? expecting(atKill.id) : expecting())[0]?.listed.id;
    });
    expect(joined).toEqual([atKill.id, atCut.id, atCut.id]);
  });
});

describe('a listed failure', () => {
  it('takes the place of what was known of its trial before', () => {
    const { see, list, listIds } = openList();
    see(buildFailure([older]));
    const [before] = list.list();
    const guessed = see(buildFailure([older, crash], { code: FIXED }));
    see(buildFailure([stale]), expecting(), {}, guessed);
    expect(listIds()).toEqual([older.id, stale.id]);
    expect(list.list()[0]).toEqual(before);
  });

  it('opens again when it shows after its closing, but not for a trial from before', () => {
    const { see, list } = openList();
    see(buildFailure([stale]));
    list.addReplay(closing(stale.id), FIXED);
    const states = [{ at: 1 }, {}].map((change) => {
      see(buildFailure([stale]), expecting(), change);
      return list.list().map((listed) => stateOf(listed));
    });
    expect(states).toEqual([['closed'], ['open']]);
  });

  it('loses its clean replays when it shows, and its rate with its example', () => {
    const { see, list } = openList();
    see(buildFailure([stale], { rate: { same: 9, tries: 9 } }));
    list.addReplay({ ...closing(stale.id), isGone: false }, FIXED);
    see(buildFailure([stale], { code: FIXED }), expecting(), { spec: { seed: 2 } });
    const [listed] = list.list();
    expect({ cleanRuns: listed?.cleanRuns, rate: listed?.rate, spec: list.readSpec(listed!) }).toEqual({
      cleanRuns: 0,
      rate: undefined,
      spec: { seed: 2 },
    });
  });

  it('keeps its shrunk example if the same code fails again', () => {
    const { see } = openList();
    see(buildFailure([stale], { stages: ['record', 'shrink'] }));
    expect(see(buildFailure([stale]))).toMatchObject([{ isExample: false }]);
  });

  it('is kept apart from one that needs a setting given by hand, or a planted bug', () => {
    const { see, list } = openList();
    see(buildFailure([stale]), { ownerOf: () => null });
    see(buildFailure([stale]), expecting(), { spec: { bugs: ['no-dedupe'] } });
    see(buildFailure([stale]));
    expect(list.list().map((listed) => stateOf(listed))).toEqual(['by hand', 'open']);
  });

  it('that cannot be read is an error', () => {
    const { store, list } = openList();
    store.failures.save({ scope: '', id: stale.id, record: '{' });
    expect(() => list.list()).toThrow(/cannot be read, and may be open/);
  });
});

it.each([
  ['the same options', { options: { reads: 'serializable' } }, true],
  ['other options', {}, false],
  ['another system', { system: 'redis' }, false],
  ['a stronger promise', { options: { reads: 'serializable' }, expect: 'sequential' }, false],
  ['a workload of the user’s that it does not name', { options: { reads: 'serializable' }, workload: './a.js' }, false],
  ['a deadline given by hand', { options: { reads: 'serializable' }, hasOwnDeadline: true }, false],
])('a configuration is asked whether it tests %s', (_, fields, isTested) => {
  const config = parseConfig('system: etcd\nset: { reads: serializable }', 'a test');
  const subject = subjectSchema.parse({ system: 'etcd', workload: 'register', ...fields });
  expect(isConfigured(subject, config, {})).toBe(isTested);
});
