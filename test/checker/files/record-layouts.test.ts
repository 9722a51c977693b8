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
    const checked = await check(text);
    const context = `seed ${seed}: ${checked.error}\n${text}`;
    if (mark === null || checked.outcome !== 'broken') {
      expect(checked.outcome, context).toBe(truth);
      continue;
    }
    // The user knows what the word means. For a status, the refusal offers one meaning and lists the others.
    const offered = new RegExp(
      `${mark.field === 'status' ? '\\w+' : mark.meaning}(=[\\w.]*${mark.field}:${mark.word})`,
    );
    const columns = flagsIn(checked)
      .find((flag) => offered.test(flag))
      ?.replace(offered, `${mark.meaning}$1`);
    expect(columns, context).toBeDefined();
    expect((await check(text, { columns: `${columns}` })).outcome, context).toBe(truth);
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
const LONGER = `put x,put y,${LATE}`;
/** The last swap expects what the key holds. */
const SWAPS = 'put a,cas b,get b,cas c';
const expected = [_, 'a', _, 'b'];
const MARKED = linesOf(LATE, { limbo: [_, true] });

it.each([
  ['pass', LATE, { result: ['fine', 'dunno', 'fine', 'fine'] }],
  ['pass', LATE, { result: ['ok', 'dunno', 'ok', 'ok'] }],
  ['pass', LATE, { result: [_, 'dunno'] }],
  ['pass', LATE, { note: [_, 'Gave up on k after 1500ms'] }],
  ['pass', LATE, { troubles: [[], ['x'], [], []] }],
  ['pass', LATE, { key: [], reply: ['fine', 'limbo', 'fine', 'fine'] }],
  ['pass', LATE, { rc: ['E0', 'E4', 'E0', 'E0'] }],
  ['pass', 'put a,get,put b,get', { id: [1, 2, 3, 4], out: [_, 'a', _, 'b'] }],
  ['pass', 'put a,cas b,get b', { id: [1, 2, 3], before: [_, 'a'] }],
  ['pass', 'put a,get a', { client: [0, 0], return: [30, 40] }],
  ['pass', LATE, { remark: [_, 'gave up after 502 ms'] }],
  ['pass', LATE, { level: ['INFO', 'WARN', 'INFO', 'INFO'] }],
  ['pass', LATE, { reply: ['stored', 'limbo', 'hit', 'cached'] }],
  ['pass', LATE, { acks: [3, 0, 2, 3] }],
  ['pass', LATE, { revision: [5, -1, 5, 6] }],
  ['pass', LONGER, { revision: [3, 4, 5, _, 5, 6] }],
  ['pass', LONGER, { tag: [_, _, _, 'limbo'] }],
  ['pass', LONGER, { acks: [3, 3, 3, 1, 2, 3] }],
  ['violation', SWAPS, { expected, error: [_, _, _, 'ErrVersion'] }],
  ['violation', SWAPS, { expected, status: [200, 200, 200, 412] }],
  ['violation', SWAPS, { expected, status: ['ok', 'ok', 'ok', 'clash'] }],
  ['violation', SWAPS, { expected, success: [true, true, true, false], why: [_, _, _, 'CLASH'] }],
  ['violation', `${SWAPS},get b,put d,get b`, { expected, clash: [_, false, _, true], hung: [_, _, _, _, _, true] }],
  ['violation', 'acquire,release,acquire', { client: [0, 0, 1], error: [_, _, 'ErrHeld'] }],
  ['violation', 'enqueue a,dequeue,dequeue a', { error: [_, 'Drained'] }],
  ['violation', 'put a,put b,get b', { status: ['ok', 'rejected', 'ok'] }],
  ['violation', 'put a,get a,get', { error: [_, _, { code: 5 }] }],
  ['violation', 'put a,get a,get', { status: ['ok', 'ok', 'error'], rc: [0, 0, 5] }],
  ['violation', 'put a,put b,get a', { error: [_, _, 'slow path'] }],
  ['violation', 'acquire,release,acquire', { client: [0, 0, 1], ticket: [5, _, 3] }],
])('the first flag of the refusal gives a %s for %s with %j', async (outcome, calls, more) => {
  const text = linesOf(calls, more);
  const [columns = 'missing'] = flagsIn(await check(text));
  expect(await check(text, { columns })).toMatchObject({ outcome, error: null });
});

it.each([
  { via: ['n1', 'n2', 'n1'] },
  { term: [1, 2, 1] },
  { commit: [1, 2, 0] },
  { sync: [true, true, false] },
  { replaced: ['', 'a'] },
  { retried: [_, true] },
  { cached: [_, _, true] },
])('%j changes no verdict, even among three records', async (more) => {
  expect((await check(linesOf('put a,put b,get a', more))).outcome).toBe('violation');
  expect((await check(linesOf('put a,put b,get b', more))).outcome).toBe('pass');
});

it('the last flag says that the field means nothing, and keeps the flags that were given', async () => {
  const columns = `${flagsIn(await check(MARKED, { columns: 'f=op' })).at(-1)}`;
  expect(columns).toBe('f=op,ignore=limbo');
  expect((await check(MARKED, { columns })).outcome).toBe('violation');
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
  const advice = '--columns info=limbo:true (pass)';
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

it('errors that differ only in a serial number share one flag', async () => {
  const text = linesOf('put a,get a,get,get', { error: [_, _, 'void (req 3)', 'void (req 4)'] });
  expect(flagsIn(await check(text))[0]).toBe('absent=error:void-req');
});

it('the flag that ignores an unknown status is enough', async () => {
  const text = linesOf(LATE, { status: ['ok', 'limbo', 'ok', 'ok'] });
  expect((await check(text, { columns: `${flagsIn(await check(text)).at(-1)}` })).outcome).toBe('violation');
});

it('a mark that matches no operation is named', async () => {
  const { notes } = await check(MARKED, { columns: 'info=limbo:true,fail=limbo:never' });
  expect(notes).toContain('--columns has fail=limbo:never, but no operation matches it');
});

it('a second field of results is named beside a pass', async () => {
  const { notes } = await check(linesOf('add,add,read', { value: [1, 1], result: [_, _, 2], after: [1, 1] }));
  expect(notes[0]).toMatch(/^"after" .* not judged/);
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
