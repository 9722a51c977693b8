import { expect, it } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import type { Operation } from '../../../history/operation.ts';
import { computeFailureId } from '../../../history/reasons/failure-id.ts';
import { NO_FAULT_DETAILS } from '../../../history/trial-records.ts';
import { describeUnusedExpectations } from '../../../reports/nightly/expected.ts';
import { trialOfHistory } from '../../../reports/trial/trial-data.ts';
import { isSameFailure } from '../../../series/identity/compare.ts';
import { listAllFingerprints } from '../../../series/identity/examine.ts';
import { identifyAnomalies, listSymptoms } from '../../../series/identity/identify.ts';
import { oracleOf } from '../../../trial/verdict/oracle.ts';
import { areExcused, buildFailure, expecting, openList } from '../failure/records.ts';
import { buildItem, buildNightlyRun } from '../nightly/records.ts';

const STALE = 'w1 w2 r1 r2';
const LOST = 'w3 w4 r3 r3';
const SYSTEM = './ordeal.yaml';

interface Circumstances {
  /** It strikes between the second and the third call. */
  readonly fault?: string | undefined;
  /** What an experiment has shown. */
  readonly needs?: readonly string[] | undefined;
}

/** "w1" writes 1, "r1" reads it, and "r" finds nothing. A comma begins another key. */
async function examine(calls: string, storeKey = 'one store', { fault, needs }: Circumstances = {}) {
  const operations = calls
    .split(', ')
    .flatMap((ofKey, key) => ofKey.split(' ').map((call) => ({ call, key: `k${key}` })))
    .map(({ call: [f, digit], key }, index): Operation => {
      const value = digit === undefined ? null : Number(digit);
      const call = f === 'w' ? { f: 'write', value, result: null } : { f: 'read', value: null, result: value };
      const times = { invokedAt: 2 * index, completedAt: 2 * index + 1 };
      return { ...call, ...times, index, process: 0, key, outcome: 'ok', error: null, node: 'n1' };
    });
  const verdict = await judge(operations, { model: 'cas-register' });
  const blame = needs && { blame: { needs: needs.map((kind) => ({ kind })), runs: 1 } };
  const struck = { ...NO_FAULT_DETAILS, index: 0, targets: ['n1'], startedAt: 3.2, endedAt: 3.8, tookEffect: true };
  const faults = fault ? [{ ...struck, kind: fault }] : [];
  const data = {
    ...trialOfHistory('', operations, { ...verdict, ...blame }, { storeKey }, []),
    faults,
  };
  const fingerprints = listAllFingerprints({}, { ...data, trial: { ...data.trial, system: SYSTEM } });
  const signature = { oracle: oracleOf(verdict), symptoms: listSymptoms(identifyAnomalies(data)) };
  return { ...signature, fingerprints, id: fingerprints[0]!.id };
}

it.each([
  ['another stale read', 'w1 r r1', true],
  ['a loss', LOST, false],
  ['a loss behind it', `${STALE} ${LOST}`, false],
  ['a loss behind many stale keys', `${`${STALE}, `.repeat(300)}w1 w2 r1 r2 ${LOST}`, false],
  ['a loss that is overwritten', `${STALE} r w3 r3`, false],
  ['an invented value beside it', `${STALE}, w1 r9`, false],
])('an expected stale read is compared with %s, which an earlier night saw', async (_, calls, isExpected) => {
  const { id } = await examine(STALE);
  const { fingerprints } = await examine(calls);
  const { see } = openList();
  see(buildFailure(fingerprints));
  expect(see(buildFailure(fingerprints), expecting(id)).every((listing) => listing.isExpected)).toBe(isExpected);
});

it('a loss does not recur as the stale read that was seen beside it', async () => {
  const both = await examine(`${STALE}, ${LOST}`);
  expect(isSameFailure(await examine(STALE), both)).toBe(false);
  expect(isSameFailure(await examine(LOST), both)).toBe(true);
});

it('two stores with one path share no id', async () => {
  expect((await examine(STALE, 'another store')).id).not.toBe((await examine(STALE)).id);
});

it.each([
  { expected: ['power'], fault: 'power', needs: ['power', 'kill'], isExpected: true },
  { expected: ['power'], fault: 'power', isExpected: true },
  { expected: ['power'], fault: 'power', needs: ['kill'] },
  { expected: ['power'], fault: 'kill' },
  { expected: ['kill'], fault: 'power' },
  { expected: ['kill'], fault: 'power', needs: ['power'] },
  { expected: ['kill'], fault: 'kill', needs: [] },
  { expected: ['kill'] },
  { expected: [], fault: 'kill' },
  { expected: ['partition'], fault: 'pause', needs: ['pause'], isExpected: true },
])('expecting a loss that needs $expected, one at $fault that needs $needs is excused: $isExpected', async (given) => {
  const { id } = await examine(LOST, undefined, { needs: given.expected });
  const { fingerprints } = await examine(LOST, undefined, given);
  expect(areExcused(fingerprints, [id])).toBe(given.isExpected ?? false);
});

it.each(['kill', 'power'])('the id without a cause excuses no loss that needs %s', async (kind) => {
  const { fingerprints } = await examine(LOST, undefined, { needs: [kind] });
  expect(
    areExcused(fingerprints, [computeFailureId('violation', 'one store', ['linearizability', 'write-lost'])]),
  ).toBe(false);
});

it('an expected id that matches nothing is told the ids that the run has', async () => {
  const { id, fingerprints } = await examine(STALE);
  const expected = [{ failure: '0123456789ab', reason: 'known', until: '2099-01-01', hasExpired: false }];
  const night = buildNightlyRun(1, [buildItem({ outcome: 'violation', fingerprint: fingerprints[0]! })], { expected });
  expect(describeUnusedExpectations(night)).toEqual([
    expect.stringMatching(`^0123456789ab .* replace it .* with ${id}`),
  ]);
});

it('a failure keeps its id once its cause is known, and another cause is another failure', async () => {
  const { see } = openList();
  const ids: unknown[] = [];
  for (const needs of [undefined, ['kill'], ['partition'], ['kill']])
    ids.push(see(buildFailure((await examine(STALE, undefined, { needs })).fingerprints))[0]?.listed.id);
  expect(ids.map((id) => ids.indexOf(id))).toEqual([0, 0, 2, 0]);
});
