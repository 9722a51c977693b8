/** How verdicts and reports read the records of a trial. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { findMostCommonError } from '../../history/common-error.ts';
import { namesOfFault } from '../../history/fault-names.ts';
import { parseFault } from '../../history/fault-record.ts';
import type { Json } from '../../history/json.ts';
import { parseExactly, stringifyExactly } from '../../history/large-integers.ts';
import { type FileClock, formatFileTime } from '../../history/notation.ts';
import { worstOf } from '../../history/outcome.ts';
import { computeFailureId, maskVaryingParts, stablePartsOf } from '../../history/reasons/failure-id.ts';
import { sameJson } from '../../history/same-json.ts';
import { cutsLink } from '../../history/strikes.ts';
import { toStoredFault } from '../../history/trial-records.ts';
import { fault } from '../reports/records.ts';
import { operation } from './formats/text.ts';

test('the common error is the most frequent one that faults do not explain, if there is one', () => {
  const among = (...errors: (string | null)[]) => findMostCommonError(errors.map((error) => operation({ error })));
  expect(among('rare', 'timeout', 'timeout', 'timeout', 'denied', 'denied')).toEqual(['denied', 2]);
  expect(among(null, 'EPIPE', 'timeout', 'timeout')).toEqual(['timeout', 2]);
});

test('outcomes rank from pass to violation, and none at all is vacuous', () => {
  const rising = ['pass', 'vacuous', 'unknown', 'broken', 'violation'] as const;
  expect(rising.map((_, at) => worstOf(rising.slice(0, at + 1)))).toEqual(rising);
  expect(worstOf([])).toBe('vacuous');
});

test('a stored fault is written back unchanged, whatever it holds', async () => {
  const names = fc.constantFrom('drawn', 'summary', 'crashPoint', 'atBegin', 'whileItLasted', 'struck', 'constructor');
  const json = fc.oneof(fc.jsonValue(), fc.dictionary(names, fc.jsonValue())) as fc.Arbitrary<Json>;
  await fc.assert(
    fc.property(json, json, fc.boolean(), (asked, effect, bit) => {
      const stored = { index: 0, kind: 'kill', targets: [], startedAt: 0, endedAt: 1, asked, effect, bit };
      expect(JSON.stringify(toStoredFault(parseFault(stored)))).toBe(JSON.stringify(stored));
    }),
  );
});

test('an edited fault loses only its fields of a wrong type', () => {
  const asked = { summary: 7, leaders: ['n1'], drawn: { holdNs: 'long', own: 1 } };
  const effect = { atBegin: { blockedLinks: ['n1>n2'] }, whileItLasted: { struck: [null], dropped: 2 } };
  const { params, facts, evidence } = fault('kill', 0, 1, { asked, effect });
  expect({ params, facts, evidence }).toEqual({
    params: { own: 1 },
    facts: { leaders: ['n1'] },
    evidence: { blockedLinks: ['n1>n2'], dropped: 2 },
  });
});

test('a fault is also named with its aim, once', () => {
  const namesOf = (kind: string) => namesOfFault(fault(kind, 0, 1, { asked: { aim: 'cache' } }));
  expect(namesOf('kill')).toEqual(['kill', 'kill:cache']);
  expect(namesOf('kill:cache')).toEqual(['kill:cache']);
});

test.each([
  ['deafen', ['ca']],
  ['mute', ['ac']],
  ['narrow', ['ac', 'ca']],
  ['isolate', ['ac', 'ca', 'bc', 'cb']],
])('with b on the side of leader a, %s cuts %j', (strike, cut) => {
  const links = ['ab', 'ba', 'ac', 'ca', 'bc', 'cb', 'cd'];
  expect(links.filter((link) => cutsLink(strike, ['a', 'b'], link.charAt(0), link.charAt(1)))).toEqual(cut);
});

test.each([
  ['9007199254740991', 9007199254740991],
  ['-9007199254740993', '-9007199254740993N'],
  ['"9007199254740993"', '9007199254740993'],
  ['0.1234567890123456', 0.1234567890123456],
])('%s survives parsing and printing', (text, value) => {
  expect(parseExactly(text)).toBe(value);
  expect(stringifyExactly([value, '1N'])).toBe(`[${text},"1N"]`);
});

test('values are equal whatever the order of their keys, but a list differs from its prefix', () => {
  expect(sameJson([{ a: 1, b: 2 }], [{ b: 2, a: 1 }])).toBe(true);
  expect(sameJson([1], [1, 2])).toBe(false);
});

test.each<[string, Partial<FileClock>]>([
  ['1.05', {}],
  ['-0.95', { zero: '-2000' }],
  ['1050', { unitNs: null }],
  ['20:30:00.00000105-03:30', { style: 'time', zoneMinutes: -210, showsZone: true }],
  ['01:00:00.00000105', { style: 'time', zoneMinutes: 60 }],
])('a time is written as %s on the clock %j', (text, clock) => {
  expect(formatFileTime(1050, { style: 'number', zero: '0', unitNs: 1000, zoneMinutes: 0, ...clock })).toBe(text);
});

test("a failure's id depends on its outcome, system, code, name and cause, but not on paths or numbers", () => {
  const idOf = ({ outcome = 'broken', system = 'raft', code = 'c', name = 'n1', cause = 'port 1' }) =>
    computeFailureId(outcome, system, stablePartsOf({ code, data: { name, cause }, text: '' }));
  for (const field of ['outcome', 'system', 'code', 'name', 'cause']) expect(idOf({ [field]: 'x' })).not.toBe(idOf({}));
  expect(idOf({ name: 'n2', cause: 'port 22' })).toBe(idOf({}));
  expect(maskVaryingParts(' n12  /tmp/a/b 0xFF deadbeef 1,200.5')).toBe('n# … # # #');
});
