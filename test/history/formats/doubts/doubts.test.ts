/** Which unread fields are suspected, and which `--columns` each suspicion offers. */

import { expect, test } from 'vitest';
import { suspectDataField } from '../../../../history/formats/doubts/data-field.ts';
import type { Suspicion } from '../../../../history/formats/doubts/doubt.ts';
import { toMarkWord } from '../../../../history/formats/doubts/marks.ts';
import { suspectFailures, suspectSuccesses } from '../../../../history/formats/doubts/outcome-words.ts';
import { isRequestField } from '../../../../history/formats/doubts/unread-fields.ts';
import type { Json, Operation } from '../../../../history/operation.ts';
import { operation, readText } from '../text.ts';

const OPERATIONS: Record<string, Partial<Operation>> = {
  put: { f: 'put', value: 7 },
  putOther: { f: 'put', key: 'other', value: 7 },
  hit: { f: 'get', result: 7 },
  miss: { f: 'get' },
  cas: { f: 'cas', value: 7 },
  inc: { f: 'inc' },
  id: { f: 'generate', result: 42 },
  noId: { f: 'generate', result: 0 },
};
const isData = (value: Json): boolean => value === 7;
const flagsOf = (suspicion: Suspicion | null) => suspicion?.choices.map(({ columns }) => columns).join(' ') ?? null;

/**
 * Each word of `script` is an operation with its value in the unread field. "?" marks an unknown outcome, "!" a
 * failure.
 */
function parseScript(script: string, name = 'x') {
  const rows = script.split(' ').map((row) => /(\w+)([?!]?)=(.+)/.exec(row) ?? []);
  const operations = rows.map(([, kind = '', mark]) =>
    operation({ ...OPERATIONS[kind], outcome: mark === '?' ? 'info' : mark === '!' ? 'fail' : 'ok' }),
  );
  const answered = rows.map((row): Json => JSON.parse(`${row[3]}`));
  const dropped = new Map(
    operations.flatMap(({ outcome, result }, at) => (outcome === 'ok' ? [] : [[at, result !== null] as const])),
  );
  return { field: { name, atInvocation: answered, atCompletion: answered }, operations, dropped };
}

test.each([
  ['rev', 'put=1 put=0', 'info=rev:0'],
  ['seq', 'put=0 put=-1', 'info=seq:-1'],
  ['rev', 'put=1 put=0 putOther=0 miss=0', 'info=rev:0@put'],
  ['seq', 'put=1 put=0', null],
  ['rev', 'put=0 put=1', null],
  ['rev', 'put=1 putOther=0', null],
  ['rev', 'put=1 put=0 hit=0', null],
  ['rev', 'put=1 put?=0', null],
])('a %s that falls back may mean no answer: %s gives %s', (name, script, flags) => {
  const { field, operations } = parseScript(script, name);
  expect(flagsOf(suspectSuccesses(field, operations))).toBe(flags);
});

test.each([
  ['cas=3 put=null', 'expected=x'],
  ['cas=true', null],
  ['cas=3 put=3', null],
  ['miss=7 miss=8', 'result=x'],
  ['miss=8', null],
  ['miss?=7', null],
  ['miss=7 hit=null', null],
  ['inc=3', 'result=x'],
  ['inc=3 hit=null', ''],
])('a field may hold what its operations lack: %s gives %j', (script, flags) => {
  const { field, operations } = parseScript(script);
  expect(flagsOf(suspectDataField(field, operations, isData, 'result'))).toBe(flags);
});

test.each([
  ['miss?="zorp" hit=null', 'absent=x:zorp'],
  ['hit?="zorp" miss?="zorp"', 'ok=x:zorp'],
  ['miss?="zorp" cas?="zorp"', 'absent=x:zorp@get'],
  ['miss?="zorp" put?="zorp"', null],
  ['miss?="zorp" hit="zorp"', null],
  ['miss?=3 hit=1 hit=2', null],
  ['miss?="n2"', null],
  ['miss?="timeout"', null],
  ['cas?="zorp"', 'refused=x:zorp info=x:zorp'],
  ['cas!="zorp" cas?="zorp"', 'refused=x:zorp'],
  ['put?="rejected"', 'fail=x:rejected info=x:rejected'],
  ['put!="rejected"', null],
  ['cas?="zorp" put?="zorp"', null],
  ['cas?="zorp" cas="zorp"', null],
  ['cas?=3 cas=1 cas=2', null],
  ['cas?="timeout"', null],
])('a word on failed operations may be an answer: %s gives %s', (script, flags) => {
  const { field, operations, dropped } = parseScript(script);
  const suspicion = suspectFailures(field, { operations, failures: [], unexplainedFailures: dropped });
  expect(flagsOf(suspicion)).toBe(flags);
});

test.each([
  ['x', 'hit=true put=true put=false', 'info=x:false fail=x:false'],
  ['x', 'id=[1] id=[2] id=null id=null', null],
  ['x', 'id=false id=false noId=true', 'info=x:true fail=x:true'],
  ['size', 'hit=1 put=1 put=0', null],
  ['level', 'hit="aa" put="aa" put="bb"', 'info=level:bb'],
  ['tag', 'hit="aa" put="aa" put="bb"', null],
  ['x', 'hit=true miss=false', 'absent=x:false info=x:false'],
  ['x', 'hit="n1" put="n1" put="n2"', null],
  ['x', 'hit=1 put=1 put=2 put=3', null],
  ['x', 'hit=true hit=false hit=false', null],
  ['x', 'hit=true put=true put?=false', null],
])('a word in "%s" that answered reads lack may be an outcome: %s gives %j', (name, script, flags) => {
  const { field, operations } = parseScript(script, name);
  expect(flagsOf(suspectSuccesses(field, operations))).toBe(flags);
});

const ON_WHOLE_OPERATIONS = [true, false];

test.each([
  ['x', [true, false], [true, false], true],
  ['x', [true, true], [true, undefined], true],
  ['x', [true, false], [true, true], false],
  ['x', [false, undefined], [false, undefined], false],
  ['x', ON_WHOLE_OPERATIONS, ON_WHOLE_OPERATIONS, false],
  ['Input.x', ON_WHOLE_OPERATIONS, ON_WHOLE_OPERATIONS, true],
])('"%s", invoked with %j and completed with %j, is of the request: %s', (name, atInvocation, atCompletion, is) => {
  expect(isRequestField({ name, atInvocation, atCompletion })).toBe(is);
});

test('a sentence loses its key and serial numbers, but keeps a short code', () => {
  expect(toMarkWord('Code 503 for apple, request 12 of 4567', 'apple')).toBe('code-503-for-request-of');
});

test.each([
  ['info=x', ['info', 'ok', 'info']],
  ['fail=x:3@put', ['fail', 'ok', 'ok']],
  ['fail=x:3@get,info=x', ['info', 'ok', 'fail']],
])('with %s, the first matching mark decides', async (columns, outcomes) => {
  const { operations } = await readText(
    'client,op,key,value,start,end,x\n1,put,k,1,1,2,3\n2,put,k,2,3,4,0\n3,get,k,2,5,6,3',
    { columns },
  );
  expect(operations.map(({ outcome }) => outcome)).toEqual(outcomes);
});
