import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, expect, it, vi } from 'vitest';
import { checkFiles } from '../../../checker/files/check-files.ts';
import type { CheckedFile, FileCheckOptions } from '../../../checker/files/checked-file.ts';
import type { ResultsDatabase } from '../../../history/store/results-database.ts';
import { importHistory } from '../../../trial/imported/import-history.ts';
import { seriesLength } from '../../series-length.ts';
import { drawRecordLayout } from './record-layouts.ts';

const folder = mkdtempSync(join(tmpdir(), 'ordeal-layouts-'));
afterAll(() => rmSync(folder, { recursive: true }));

function saveFile(text: string, name = 'run'): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

async function check(texts: string | readonly string[], options: FileCheckOptions = {}): Promise<CheckedFile> {
  const paths = [texts].flat().map((text, at) => saveFile(text, `run-${at}`));
  return (await checkFiles(paths, options).next()).value;
}

const flagsIn = ({ error }: CheckedFile): string[] =>
  [...(error ?? '').matchAll(/--columns '?([^\s']*[^\s',;])/g)].map(([, columns]) => columns as string);

it('a history in a generated layout gets its verdict, or a refusal whose flag gives that verdict', async () => {
  for (let seed = 1; seed <= seriesLength({ suite: 40, nightly: 250 }); seed++) {
    const { text, truth, mark } = drawRecordLayout(seed);
    // The user knows what the words mean, and answers each refusal with one of its flags.
    const given: string[] = [];
    let checked = await check(text);
    while (mark !== null && checked.outcome === 'broken' && given.length < 4) {
      const [, field, word, functions = ''] = /=(.*):([^@]*)(@.*)?/.exec(flagsIn(checked)[0] ?? '') ?? [];
      expect(field, `seed ${seed}: ${checked.error}`).toContain(mark.field);
      given.push(`${word === mark.word ? mark.meaning : 'ok'}=${field}:${word}${functions}`);
      checked = await check(text, { columns: given.join() });
    }
    expect(checked.outcome, `seed ${seed}, ${given}: ${checked.error}\n${text}`).toBe(truth);
  }
});

/** Calls such as "put a,get a" on one key, one after another. `more` has further fields, with a value for each call. */
function linesOf(calls: string, more: { readonly [field: string]: readonly unknown[] }): string {
  const lines = calls.split(',').map((call, at) => {
    const [op, value] = call.split(' ');
    const fields = Object.fromEntries(Object.entries(more).map(([name, values]) => [name, values[at]]));
    return JSON.stringify({ client: at, op, key: 'k', value, call: 10 * at, return: 10 * at + 5, ...fields });
  });
  return lines.join('\n');
}

const _ = undefined;
const LATE = 'put a,put b,get a,get b';
/** The last swap expects what the key holds. */
const SWAPS = 'put a,cas b,get b,cas c';
const expected = [_, 'a', _, 'b'];
const MARKED = linesOf(LATE, { limbo: [_, true] });

it.each([
  ['info=limbo:true', 'pass', LATE, { limbo: [_, true] }],
  ['fail=limbo:true', 'violation', LATE, { limbo: [_, true] }],
  ['ignore=limbo', 'violation', LATE, { limbo: [_, true] }],
  ['info=acked:null@put', 'pass', LATE, { acked: [true, _, true, true] }],
  ['info=result:dunno', 'pass', LATE, { result: ['ok', 'dunno', 'ok', 'ok'] }],
  ['info=acked:false@put', 'pass', 'put a,put b,get a', { acked: [true, false, false] }],
  ['info=message:request-timed-out', 'pass', LATE, { message: ['', 'request timed out', '', ''] }],
  ['key=queue', 'pass', 'enqueue a,enqueue b,dequeue b,dequeue a', { key: [], queue: ['A', 'B', 'B', 'A'] }],
  [
    'key=door',
    'pass',
    'acquire,acquire,release,release',
    { key: [], client: [0, 1, 0, 1], door: ['A', 'B', 'A', 'B'] },
  ],
  ['value=message', 'violation', 'enqueue,enqueue,dequeue', { message: ['a', 'b', 'b'] }],
  [
    'value=message,key=queue',
    'violation',
    'enqueue,enqueue,dequeue',
    { key: [], queue: ['A', 'B', 'A'], message: ['a', 'b', 'b'] },
  ],
  [
    'value=req.value,key=req.key',
    'violation',
    'put,put,put,get',
    {
      key: [],
      req: [{ key: 'j', value: '0' }, { key: 'k', value: '1' }, { key: 'k', value: '2' }, { key: 'k' }],
      response: [{}, {}, {}, { value: '1' }],
    },
  ],
  ['start=t0,end=t1', 'violation', LATE, { call: [], return: [], t0: [0, 2, 4, 6], t1: [1, 3, 5, 7] }],
  ['info=troubles:list', 'pass', LATE, { troubles: [[], ['x'], [], []] }],
  ['info=rc:e4', 'pass', LATE, { rc: ['E0', 'E4', 'E0', 'E0'] }],
  ['info=comment:timeout', 'pass', LATE, { comment: ['first', 'timeout'] }],
  ['info=msg:i-o-timeout', 'pass', LATE, { msg: [_, 'i/o timeout'] }],
  ['info=type:limbo', 'pass', LATE, { type: ['fine', 'limbo', 'fine', 'fine'] }],
  ['info=failed:unsure', 'pass', LATE, { failed: ['no', 'unsure', 'no', 'no'] }],
  ['info=why:deadline-5s', 'pass', LATE, { why: [_, 'deadline-5s'] }],
  ['info=code:504', 'pass', LATE, { code: [204, 504, 204, 204] }],
  ['info=rc:-1', 'pass', LATE, { rc: [1, -1, 1, 1] }],
  ['info=rc:2', 'pass', LATE, { rc: [1, 2, 1, 1] }],
  ['info=level:warn', 'pass', LATE, { level: ['debug', 'warn', 'debug', 'debug'] }],
  ['info=count:0@put', 'pass', LATE, { count: [1, 0, 1, 1] }],
  ['info=why:err42', 'pass', LATE, { why: [_, 'Err42'] }],
  ['info=comment:gave-up', 'pass', LATE, { comment: [_, 'gave up'] }],
  ['refused=won:false@cas', 'violation', 'put a,cas b,get b', { expected, won: [_, false] }],
  ['info=code:503', 'pass', LATE, { code: [200, 503, 200, 200] }],
  ['info=reply:limbo', 'pass', LATE, { reply: ['stored', 'limbo', 'hit', 'cached'] }],
  ['info=acks:0@put', 'pass', LATE, { acks: [3, 0, 2, 3] }],
  ['info=state:timeout', 'pass', 'get,put a,get,get a', { state: ['ok', 'timeout', 'ok', 'ok'] }],
  ['outcome=result', 'pass', 'put a,get a', { result: ['fine', 'fine'] }, 'ok=result:fine'],
  ['result=out', 'pass', 'put a,get,put b,get', { out: [_, 'a', _, 'b'] }],
  ['expected=before', 'pass', 'put a,cas b,get b', { before: [_, 'a'] }],
  ['process=none', 'pass', 'put a,get a', { client: [0, 0], return: [30, 40] }],
  ['refused=error:errversion', 'violation', SWAPS, { expected, error: [_, _, _, 'ErrVersion'] }],
  ['refused=clash:true', 'violation', SWAPS, { expected, clash: [_, false, _, true] }],
  ['absent=error:drained', 'violation', 'enqueue a,dequeue,dequeue a', { error: [_, 'Drained'] }],
  ['absent=error.code:5', 'violation', 'put a,get a,get', { error: [_, _, { code: 5 }] }],
  ['absent=error:void-req', 'violation', 'put a,get a,get,get', { error: [_, _, 'void (req 3)', 'void (req 4)'] }],
])('a refusal offers %s, which gives a %s', async (flag, outcome, calls, more, ...further) => {
  const text = linesOf(calls, more);
  expect(flagsIn(await check(text))).toContain(flag);
  expect(await check(text, { columns: [flag, ...further].join() })).toMatchObject({ outcome, error: null });
});

it('where several fields may hold the value, the refusal lists them and chooses none', async () => {
  const checked = await check(linesOf('enqueue,enqueue,dequeue', { moki: ['x', 'x', 'x'], zubo: ['a', 'b', 'b'] }));
  expect(checked.error).toContain('choose value=moki or value=zubo');
  expect(flagsIn(checked)).toEqual(['value=FIELD', 'value=none']);
});

it.each(['message_id', 'size', 'priority'])('%s is not taken for the key of a queue', async (name) => {
  const text = linesOf('enqueue a,enqueue b,dequeue b,dequeue a', { key: [], [name]: [1, 2, 2, 1] });
  expect((await check(text)).outcome).toBe('violation');
});

it('a mark settles its own word, and no other', async () => {
  const text = linesOf(`put x,${LATE}`, { reply: ['limbo', 'fine', 'bounced', 'fine', 'fine'] });
  expect(flagsIn(await check(text, { columns: 'info=reply:limbo' }))).toContain('info=reply:bounced');
});

it.each<[string, (op: string, at: number) => unknown]>([
  ['a constant', () => 'zuki'],
  ['a node', (_, at) => `n${at % 3}`],
  ['a node that is seldom used', (_, at) => (at === 4 ? 'n2' : 'n1')],
  ['an address', (_, at) => `10.0.0.${at % 5}:2379`],
  ['a region', (_, at) => ['east', 'west', 'north'][at % 3]],
  ['a serial number', (_, at) => at],
  ['a serial number of writes', (op, at) => (op === 'put' ? at + 1 : 0)],
  ['a term', (_, at) => 1 + (at >> 2)],
  ['a latency', (_, at) => 300 + ((at * 7919) % 900)],
  ['a fraction', (_, at) => Math.abs(Math.sin(at + 1))],
  ['a shard', (_, at) => at % 3],
  ['a trace', (_, at) => ({ zubo: `f3a${at}` })],
  ['a method', (op) => (op === 'put' ? 'post' : 'fetch')],
  ['a flag of all writes', (op) => op === 'put'],
  ['a flag of some reads', (op, at) => op === 'get' && at % 3 === 0],
  ['a sentence', (op, at) => `${op} took ${1000 + at} us`],
])('%s under an unknown name is harmless', async (_what, fill) => {
  for (const [last, outcome] of [
    ['get a', 'violation'],
    ['get b', 'pass'],
  ]) {
    const calls = `${'put c,get c,'.repeat(12)}put a,get a,put b,${last}`;
    const moki = calls.split(',').map((call, at) => fill(call.slice(0, 3), at));
    expect(await check(linesOf(calls, { moki }))).toMatchObject({ outcome, error: null });
  }
});

it.each([
  { via: ['n1', 'n2', 'n1'] },
  { term: [1, 2, 1] },
  { commit: [1, 2, 0] },
  { sync: [true, true, false] },
  { replaced: ['', 'a'] },
  { redelivered: [_, true] },
  { retried: [_, true] },
  { cached: [_, _, true] },
  { msg: ['call done', 'call done', 'call done'] },
  { notes: [_, 'checked by hand'] },
])('%j changes no verdict, even among three records', async (more) => {
  expect((await check(linesOf('put a,put b,get a', more))).outcome).toBe('violation');
  expect((await check(linesOf('put a,put b,get b', more))).outcome).toBe('pass');
});

it('an error that writes have too is no answer', async () => {
  expect((await check(linesOf('put a,get a,get,put c', { error: [_, _, 'mova', 'mova'] }))).outcome).toBe('pass');
});

it('values that stand only in completions, under an unknown name, are not taken as nil', async () => {
  const events = ['write 1', 'write 2', 'read 1'].map((call) => {
    const [f, value] = call.split(' ');
    return `{:process 0 :type :invoke :f :${f}}\n{:process 0 :type :ok :f :${f} :held ${value}}\n`;
  });
  const [columns = 'missing'] = flagsIn(await check(events.join('')));
  expect((await check(events.join(''), { columns })).outcome).toBe('violation');
});

it('standard input, joined files and an import are refused like a file', async () => {
  const advice = '--columns info=limbo:true';
  const stdin = vi.spyOn(process, 'stdin', 'get').mockReturnValue(Readable.from([MARKED]) as never);
  const piped = await checkFiles(['-']).next();
  stdin.mockRestore();
  expect(piped.value.error).toContain(advice);
  expect((await check(MARKED.split('\n'), { join: true })).error).toContain(advice);
  const kept = importHistory({} as ResultsDatabase, saveFile(MARKED), { name: 'run', model: 'auto' }, 'import');
  await expect(kept).rejects.toThrow(advice);
});

it.each([
  { error: [_, _, _, 'timeout'] },
  { comment: [_, 'the first swap'] },
  { expected: [_, 'a', _, 'z'], swapped: [_, true, _, false], durable: [true, true, false, true] },
])('%j is no refusal of a swap', async (more) => {
  expect((await check(linesOf(SWAPS, { expected, ...more }))).outcome).toBe('pass');
});

it('the flag that ignores an unknown status is enough', async () => {
  const text = linesOf(LATE, { status: ['ok', 'limbo', 'ok', 'ok'] });
  expect((await check(text, { columns: `${flagsIn(await check(text)).at(-1)}` })).outcome).toBe('violation');
});

it('a mark that matches no operation is named', async () => {
  const { notes } = await check(MARKED, { columns: 'info=limbo:true,fail=limbo:never' });
  expect(notes).toContain('--columns has fail=limbo:never, but no operation matches it');
});

it('a missing start is told in the words of the file', async () => {
  expect((await check(linesOf(LATE, { call: [_, 10, 20, 30] }))).error).toContain('"return" but no start time');
});

it('our own format is taken literally, with a note on failed reads of a missing key', async () => {
  const lines = [
    { f: 'write', value: 1, outcome: 'ok' },
    { f: 'read', result: 1, outcome: 'ok' },
    { f: 'read', error: 'key not found', outcome: 'fail' },
  ].map((one, at) => JSON.stringify({ process: 0, invokedAt: 2 * at, completedAt: 2 * at + 1, ...one }));
  const { outcome, notes } = await check(lines.join('\n'));
  expect(outcome).toBe('pass');
  expect(notes.join()).toEqual(expect.stringContaining('the key is missing, not judged'));
});
