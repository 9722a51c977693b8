/** What applications promise: jobs and leases. Late and lost jobs are in absence.test.ts. */

import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { judge } from '../../checker/judge.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { addFile, ownSpec } from '../own-definitions.ts';

const system = fileURLToPath(new URL('stores/leases.mjs', import.meta.url));
await addFile('system', system);

it.each([
  [{}, 'pass'],
  [{ refusal: 'not-done' }, 'pass'],
  [{ flaw: 'forgets-tokens' }, 'token-not-higher'],
  [{ flaw: 'stops-granting' }, 'no-progress'],
])('leases with %j: %s', async (options, expected) => {
  const load = { clients: 12, keys: 1, timeMs: 1500, faults: [], holdMs: 20 };
  const { verdict } = await simulateTrial(
    ownSpec({ seed: 1, world: 'simulator', system, workload: 'lease', options, ...load }),
  );
  expect(verdict.anomalies[0]?.shape ?? verdict.outcome).toBe(expected);
});

type Step = readonly [f: string, value: Json, result: Json, from: number, to: number, outcome?: 'info' | 'fail'];

const historyOf = (steps: readonly Step[]): Operation[] =>
  steps
    .toSorted((a, b) => a[3] - b[3])
    .map(([f, value, result, invokedAt, completedAt, outcome = 'ok' as const], index): Operation => {
      return {
        index,
        process: index,
        f,
        key: null,
        value,
        result,
        invokedAt,
        completedAt,
        outcome,
        error: null,
        node: null,
      };
    });

it('grants are rejected exactly if two of them share a token, or a later one has a lower token', () =>
  fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(12), fc.nat(20), fc.nat(8)), { maxLength: 5 }), async (drawn) => {
      const grants = historyOf(
        drawn.map(([token, from, length], at) => ['acquire', `o${at}`, token, from, from + length]),
      );
      const conflict = (a: Operation, b: Operation): boolean =>
        a !== b &&
        (a.result === b.result || (Number(a.completedAt) < b.invokedAt && Number(a.result) > Number(b.result)));
      const { outcome } = await judge(grants, { model: 'lease' });
      expect(outcome === 'violation').toBe(grants.some((a) => grants.some((b) => conflict(a, b))));
    }),
    { numRuns: 300 },
  ));

it('tokens beyond 2^53 are compared exactly', async () => {
  const outcomeOf = async (...tokens: string[]) =>
    (
      await judge(historyOf(tokens.map((token, at) => ['acquire', `o${at}`, token, 2 * at, 2 * at + 1])), {
        model: 'lease',
      })
    ).outcome;
  expect(await outcomeOf('9', '9007199254740992', '9007199254740993')).toBe('pass');
  expect(await outcomeOf('10', '9')).toBe('violation');
});

const submits: Step[] = [1, 2, 3].map((job) => ['submit', job, null, 0, 1]);
const reads = (...results: number[][]): Step[] =>
  results.map((done, at) => ['read', null, done, 10 * (at + 1), 10 * (at + 1) + 1]);

it.each<[string, Step[], string, boolean?]>([
  ['done twice, which at-least-once allows', reads([1, 2, 2, 3]), 'pass'],
  ['done twice', reads([1, 2, 2, 3]), 'job-done-twice', true],
  ['submitted twice', [['submit', 2, null, 2, 3, 'info'], ...reads([1, 2, 2, 3])], 'pass', true],
  ['of unknown outcome, and never done', [['submit', 4, null, 2, 3, 'info'], ...reads([1, 2, 3])], 'pass'],
  ['refused, but done', [['submit', 4, null, 2, 3, 'fail'], ...reads([1, 2, 3, 4])], 'failed-add-seen'],
  ['still being worked off', reads([], [1], [1, 2]), 'unknown'],
  ['left over once the workers are idle', reads([], [1, 2], [1, 2]), 'job-never-done'],
  ['never read', [], 'unknown'],
])('a job that is %s', async (_, steps, expected, isOnce) => {
  const verdict = await judge(historyOf([...submits, ...steps]), {
    model: 'jobs',
    ...(isOnce && { expect: ['exactly-once'] }),
  });
  expect(verdict.anomalies[0]?.shape ?? verdict.outcome).toBe(expected);
});
