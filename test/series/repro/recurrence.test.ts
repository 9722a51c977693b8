import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseIdentity } from '../../../series/identity/text.ts';
import { decideRecurrence, type RecurrenceOptions } from '../../../series/repro/recurrence.ts';
import type { TrialSummary } from '../../../series/summary.ts';
import { buildOriginalSpec, withOriginal } from '../../../trial/spec/original.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { createScriptedRunner } from '../scripted-results.ts';

const oracle = { violation: 'linearizability', invariant: null } as const;
const RESULTS = {
  clean: { outcome: 'pass', methods: { offered: [], succeeded: ['read', 'delete'] } },
  refusing: { outcome: 'pass', methods: { offered: [], succeeded: ['read'] } },
  vacuous: { outcome: 'vacuous' },
  broken: { outcome: 'broken' },
  same: {
    outcome: 'violation',
    oracle,
    symptoms: ['linearizability: invented', 'linearizability: stale'].map(parseIdentity),
  },
  other: { outcome: 'violation', oracle, symptoms: [parseIdentity('linearizability: invented')] },
} satisfies Record<string, Partial<TrialSummary>>;
type Result = keyof typeof RESULTS;

const ORIGINAL_SEED = 1_000_000;
const KINDS = ['recorded', 'original', 'near recorded', 'near original'] as const;

function kindOf({ seed }: CompleteSpec): (typeof KINDS)[number] {
  if (seed < ORIGINAL_SEED) return seed === 1 ? 'recorded' : 'near recorded';
  return seed === ORIGINAL_SEED ? 'original' : 'near original';
}

describe.each(['simulator', 'processes'] as const)('a shrunk failure in the world %s', (world) => {
  const shrunk = parseSpec({ world, seed: 1, faults: [], timeMs: 100 });
  const withItsOriginal = withOriginal(shrunk, parseSpec({ world, seed: ORIGINAL_SEED, faults: [] }));

  async function decide(
    resultOf: (spec: CompleteSpec) => Result,
    plan: Partial<RecurrenceOptions> = {},
    spec = withItsOriginal,
  ) {
    const runs: CompleteSpec[] = [];
    const runner = createScriptedRunner((run) => {
      runs.push(run);
      return RESULTS[resultOf(run)];
    });
    const failure = { spec, oracle, symptoms: [parseIdentity('linearizability: stale')], methods: ['delete'] };
    return { runs, ...(await decideRecurrence(failure, { runner, tries: 6, nearbyTries: 2, ...plan })) };
  }

  it('is gone after its recorded trial, its original, and neighbours of both', async () => {
    const { answer, cleanTries, runs } = await decide(() => 'clean');
    expect({ answer, cleanTries, order: [...new Set(runs.map(kindOf))] }).toEqual({
      answer: 'gone',
      cleanTries: 6,
      order: KINDS,
    });
  });

  it.each(Object.keys(RESULTS) as Result[])(
    'is never gone if the code is unchanged, and its runs are %s',
    async (result) => {
      const { answer, outcome } = await decide(() => result, { isCodeUnchanged: true });
      expect(answer).toBe(result === 'same' ? 'recurs' : 'undecided');
      expect(outcome).not.toBe('pass');
    },
  );

  it.each([
    ['gone', {}],
    ['undecided', { tested: [] }],
    ['undecided', { ok: 1 }],
  ])('is %s after ignored violations with %j', async (answer, change) => {
    const runner = createScriptedRunner(() => ({
      ...RESULTS.other,
      operations: 9,
      ok: 9,
      tested: ['kill'],
      ...change,
    }));
    const failure = {
      spec: withItsOriginal,
      oracle,
      symptoms: [parseIdentity('crash: crash')],
      ignored: { matches: () => true, faults: ['kill'] },
    };
    expect(await decideRecurrence(failure, { runner, tries: 6, nearbyTries: 2 })).toMatchObject({ answer });
  });

  it('announces every try', async () => {
    const lines = new Set<string>();
    const { runs } = await decide(() => 'clean', { onProgress: (text) => lines.add(text) });
    expect(lines.size).toBe(runs.length);
  });

  it.each(KINDS)('recurs if only the %s trial shows it', async (kind) => {
    expect(await decide((run) => (kindOf(run) === kind ? 'same' : 'clean'))).toMatchObject({ answer: 'recurs' });
  });

  it.each([
    { small: 'vacuous', original: 'clean', answer: 'gone', outcome: 'pass' },
    { small: 'clean', original: 'vacuous', answer: 'undecided', outcome: 'vacuous' },
    { small: 'refusing', original: 'refusing', answer: 'undecided', outcome: 'vacuous' },
    { small: 'clean', original: 'other', answer: 'undecided', outcome: 'violation' },
    { small: 'clean', original: 'broken', answer: 'undecided', outcome: 'broken' },
  ] as const)(
    'is $answer if the small trials are $small and the large ones $original',
    async ({ small, original, ...expected }) => {
      expect(await decide(({ seed }) => (seed < ORIGINAL_SEED ? small : original))).toMatchObject(expected);
    },
  );

  it('runs the recorded trial and the original, whichever tries have their turn', async () => {
    for (let from = 0; from < 6; from++)
      for (const plan of [{ part: { from, count: 1 } }, { cleanBefore: from + 1 }]) {
        const { answer, runs } = await decide(() => 'clean', plan);
        expect({ answer, first: [...new Set(runs.map(kindOf))].slice(0, 2) }).toEqual({
          answer: 'gone',
          first: ['recorded', 'original'],
        });
      }
  });

  it('is gone only if no run failed and enough could have, with or without an original', () => {
    const results = fc.oneof(
      { weight: 30, arbitrary: fc.constantFrom<Result>('clean', 'clean', 'vacuous', 'refusing') },
      fc.constantFrom<Result>('same', 'other', 'broken'),
    );
    return fc.assert(
      fc.property(
        fc.iterator(results, { minLength: Number.POSITIVE_INFINITY }),
        fc.constantFrom(shrunk, withItsOriginal),
        async (stream, spec) => {
          const seen: Result[] = [];
          const drawResult = (): Result => {
            const result = stream.next().value as Result;
            seen.push(result);
            return result;
          };
          const { answer, outcome } = await decide(drawResult, {}, spec);
          expect(outcome === 'violation').toBe(seen.includes('same') || seen.includes('other'));
          expect(answer === 'recurs').toBe(seen.includes('same'));
          if (answer !== 'gone') return;
          expect(seen).not.toContain('broken');
          expect(seen.filter((result) => result === 'clean').length).toBeGreaterThanOrEqual(6);
        },
      ),
    );
  });

  it('replaces inconclusive runs, and counts no neighbour on two dates', async () => {
    const isClean = ({ seed }: CompleteSpec) => seed % 2 === 1;
    const seeds: number[] = [];
    for (const from of [4, 5]) {
      const { answer, runs } = await decide(
        (run) => (isClean(run) ? 'clean' : 'vacuous'),
        { part: { from, count: 1 } },
        shrunk,
      );
      expect(answer).toBe('gone');
      seeds.push(...runs.slice(1).map(({ seed }) => seed));
    }
    expect(seeds).toEqual([...new Set(seeds)]);
  });
});

it('an original gives only its scenario, and survives a second shrinking', () => {
  const original = { seed: 9, system: './other.js', model: './model.js', bugs: ['follower-read'] };
  const twice = withOriginal(parseSpec({ seed: 2 }), parseSpec({ seed: 1, original }));
  expect(buildOriginalSpec(twice)).toEqual(parseSpec({ seed: 9, original }));
});
