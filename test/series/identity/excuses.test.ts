/** Which histories an expected failure excuses, if faults and compare-and-sets are in play. */

import { expect, it } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import type { Operation } from '../../../history/operation.ts';
import { NO_FAULT_DETAILS, type NodeEvent } from '../../../history/trial-records.ts';
import { trialOfHistory } from '../../../reports/trial/trial-data.ts';
import { listAllFingerprints } from '../../../series/identity/examine.ts';
import { identifyAnomalies, listSymptoms } from '../../../series/identity/identify.ts';
import { formatIdentity, parseIdentity } from '../../../series/identity/text.ts';
import { oracleOf } from '../../../trial/verdict/oracle.ts';
import { areExcused } from '../failure/records.ts';

const NO_STATUS = { role: null, term: null, commitIndex: null, appliedIndex: null };
const FAULTS: { readonly [word: string]: string } = { POWER: 'power', KILL: 'kill', STOP: 'clean-stop' };

/**
 * "w1" writes 1, "r1" reads it, and "r" finds nothing. "c12" changes 1 to 2, and "x12" is refused that. "a1" adds 1 to
 * a counter. A comma begins another key, and "@2" sends a call to n2. Faults hit all nodes.
 */
function parseCall(word: string) {
  const [, f = '', digits = '', node = '1'] = /^(\w)(\d*)(?:@(\d))?$/.exec(word) ?? [];
  const values = [...digits].map(Number);
  const [value = null] = values;
  const call = {
    w: { f: 'write', value, result: null },
    a: { f: 'add', value, result: null },
    r: { f: 'read', value: null, result: value },
    c: { f: 'cas', value: values, result: true },
    x: { f: 'cas', value: values, result: false },
  }[f];
  return { ...call!, node: `n${node}` };
}

async function examine(script: string, needs?: string) {
  const steps = script
    .split(', ')
    .flatMap((ofKey, key) => ofKey.split(' ').map((word) => ({ word, key: `k${key}` })))
    .map((step, position) => ({ ...step, at: 10 * position }));
  const operations = steps
    .filter(({ word }) => !(word in FAULTS))
    .map(({ word, key, at }, index): Operation => {
      const times = { invokedAt: at, completedAt: at + 1 };
      return { ...parseCall(word), ...times, index, process: 0, key, outcome: 'ok', error: null };
    });
  const verdict = await judge(operations, { model: script.startsWith('a') ? 'counter' : 'cas-register' });
  const blame = needs && { blame: { needs: [{ kind: FAULTS[needs]! }], runs: 1 } };
  const trial = trialOfHistory('', operations, { ...verdict, ...blame }, { storeKey: 's' }, []);
  const faults = steps
    .filter(({ word }) => word in FAULTS)
    .map(({ word, at }, index) => {
      const times = { startedAt: at, endedAt: at + 1 };
      return {
        ...NO_FAULT_DETAILS,
        ...times,
        index,
        kind: FAULTS[word]!,
        targets: trial.trial.nodes,
        tookEffect: true,
      };
    });
  const nodeEvents = faults.flatMap(({ kind, targets, startedAt, endedAt }) =>
    targets.flatMap((node): NodeEvent[] => [
      { ...NO_STATUS, node, at: startedAt, kind: 'exited', detail: kind === 'clean-stop' ? { closed: true } : null },
      { ...NO_STATUS, node, at: endedAt, kind: 'started', detail: null },
    ]),
  );
  const data = { ...trial, faults, nodeEvents };
  const identified = identifyAnomalies(data);
  return {
    oracle: oracleOf(verdict),
    symptoms: listSymptoms(identified),
    fingerprints: listAllFingerprints({}, data),
  };
}

async function isExcusedBy(ids: string | string[], script: string, needs?: string): Promise<boolean> {
  const { fingerprints } = await examine(script, needs);
  expect(fingerprints).not.toEqual([]);
  return areExcused(fingerprints, [ids].flat());
}

const findId = async (script: string, needs?: string): Promise<string> =>
  (await examine(script, needs)).fingerprints[0]!.id;
const lossAt = (fault: string): string => `w1 w2 ${fault} r1 r1`;

it.each([
  ['a compare-and-set that is refused', 'w1 w2 POWER x23 w4 r4', true],
  ['two compare-and-sets from one value', 'w1 c12 POWER c13 r3', true],
  ['a lost increment', 'a1 a2 r3 POWER r1', true],
  ['a refusal without a restart', 'w1 POWER w2 x23 w4 r4', false],
  ['a refusal although the value is still there', 'w1 w2 POWER x23 r2', false],
  ['a refusal after the value was seen again', 'w1 w2 POWER r2 x23 w4', false],
  ['a refusal beside the loss', `${lossAt('POWER')}, w2 x23 w4`, false],
  ['an increment that is lost after the restart', 'a1 POWER r1 a2 r1', false],
  ['an increment that is applied twice', 'a1 POWER r2', false],
  ['a value that is seen late', 'w1 w2 POWER r1 r2', false],
  ['an invented value', 'w1 POWER r9', false],
  ['a loss in a kill', lossAt('KILL'), false],
  ['a refusal after a kill', 'w1 w2 KILL x23 w4 r4', false],
  ['an increment that a kill loses', 'a1 POWER r1 a2 KILL r1', false],
  ['a loss in a stop', lossAt('STOP'), false],
  ['a write that survives the power cut, and not the kill', 'w1 w2 POWER r2 KILL r1 r1', false],
])('an expected loss in a power cut is compared with %s', async (_, script, isExcused) => {
  expect(await isExcusedBy(await findId(lossAt('POWER')), script)).toBe(isExcused);
});

it.each([
  { expected: 'KILL', script: lossAt('STOP') },
  { expected: 'STOP', script: lossAt('KILL') },
  { expected: 'STOP', script: lossAt('POWER') },
  ...['KILL', 'STOP'].flatMap((expected) =>
    [undefined, expected].map((needs) => ({ expected, needs, script: `${lossAt('KILL')}, ${lossAt('STOP')}` })),
  ),
])('an expected loss at $expected does not excuse "$script", whatever an experiment shows', async (given) => {
  const { expected, script, needs } = { needs: undefined, ...given };
  expect(await isExcusedBy(await findId(lossAt(expected)), script, needs)).toBe(false);
});

it.each([
  { expected: 'POWER', needs: 'POWER', script: `${lossAt('POWER')}, w1 w2 r1 r1` },
  { expected: 'STOP', needs: 'STOP', script: `${lossAt('STOP')}, w1 w2 r1 r1` },
  { expected: 'STOP', needs: undefined, script: `${lossAt('KILL STOP')}, ${lossAt('POWER')}` },
  { expected: 'STOP', needs: undefined, script: `${lossAt('KILL')}, ${lossAt('KILL STOP')}` },
  { expected: 'STOP', needs: undefined, script: `${lossAt('KILL STOP')}, ${lossAt('KILL')}` },
])('an expected loss at $expected does not excuse the other loss in "$script"', async ({ expected, needs, script }) => {
  expect(await isExcusedBy(await findId(lossAt(expected)), script, needs)).toBe(false);
});

it('an expected loss in a kill does not excuse a loss in a power cut', async () => {
  expect(await isExcusedBy(await findId(lossAt('KILL')), lossAt('POWER'))).toBe(false);
});

it('losses whose fault came before their writes share the cause that an experiment proves', async () => {
  expect(await isExcusedBy(await findId(lossAt('POWER')), 'POWER w1 w2 r1 r1, w1 w2 r1 r1', 'POWER')).toBe(true);
});

it('the ids of wrong answers do not excuse a loss that gives the same answers', async () => {
  const refusal = await findId('w1 w2 x23 w4 r4');
  const double = (await examine('w1 c12 c13 r3')).fingerprints.map(({ id }) => id);
  const script = 'w1 w2 POWER x23 w4 r4, w1 c12 POWER c13 r3';
  expect(await isExcusedBy(refusal, script)).toBe(false);
  expect(await isExcusedBy(double, script)).toBe(false);
  expect(await isExcusedBy([refusal, ...double], script)).toBe(false);
  expect(await isExcusedBy(await findId(lossAt('POWER')), script)).toBe(true);
});

it('a loss at a stop is no other bug if a kill came first', async () => {
  expect(await isExcusedBy(await findId(lossAt('STOP')), `${lossAt('STOP')}, ${lossAt('KILL STOP')}`)).toBe(true);
});

it.each([
  ['is seen again', 'w1 w2 KILL r1@2 r1@3 r2', true],
  ['is overwritten', 'w1 w2 KILL r1@2 r1@3 w3 r3', true],
  ['is missed after a clean stop', 'w1 w2 STOP r1@2 r1@3 w3 r3', true],
  ['is missed by the primary too', 'w1 w2 KILL r1@2 r1@3 r1 w3 r3', false],
])('backups that lag after a restart are expected, and a write %s', async (_, script, isExcused) => {
  const id = await findId('w1 w2 KILL r1@2 r1@3 w3 r3', 'KILL');
  expect(await isExcusedBy(id, script, script.includes('STOP') ? 'STOP' : 'KILL')).toBe(isExcused);
});

it.each([
  'linearizability: no-order cas read',
  'invariant election safety: invariant',
  'crash: KeyError: # at store.py | load [messageDigest 5e0c] [functionDigest 1] [nativeDigest ffffffffffff]',
])('the stored symptom "%s" is stored again as it was', (text) => {
  expect(formatIdentity(parseIdentity(text))).toBe(text);
});
