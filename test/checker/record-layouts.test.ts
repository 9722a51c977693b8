import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, expect, it, vi } from 'vitest';
import { checkFiles } from '../../checker/files/check-files.ts';
import type { CheckedFile, CheckFilesOptions } from '../../checker/files/checked-file.ts';
import { withDoubts } from '../../checker/files/doubted-verdict.ts';
import type { Store } from '../../history/store/store.ts';
import { keepHistory } from '../../trial/imported/keep-history.ts';
import { laidOut } from './record-layouts.ts';

const folder = mkdtempSync(join(tmpdir(), 'ordeal-layouts-'));
afterAll(() => rmSync(folder, { recursive: true }));

function saved(text: string, name = 'run'): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

async function check(texts: string | readonly string[], options: CheckFilesOptions = {}): Promise<CheckedFile> {
  const paths = [texts].flat().map((text, at) => saved(text, `run-${at}`));
  return (await checkFiles(paths, options).next()).value;
}

const flagsIn = ({ error }: CheckedFile): string[] =>
  [...(error ?? '').matchAll(/--columns '?([^\s']*[^\s',;])/g)].map(([, columns]) => columns as string);

it('a history in a generated layout gets its verdict, or a refusal whose flag gives that verdict', async () => {
  for (let seed = 1; seed <= 250; seed++) {
    const { text, truth, mark } = laidOut(seed);
    const checked = await check(text);
    const told = `seed ${seed}: ${checked.error}\n${text}`;
    if (mark === null || checked.outcome !== 'broken') {
      expect(checked.outcome, told).toBe(truth);
      continue;
    }
    // The user knows what the word means. For a status, the refusal offers one meaning and lists the others.
    const offered = new RegExp(
      `${mark.field === 'status' ? '\\w+' : mark.meaning}(=[\\w.]*${mark.field}:${mark.word})`,
    );
    const columns = flagsIn(checked)
      .find((flag) => offered.test(flag))
      ?.replace(offered, `${mark.meaning}$1`);
    expect(columns, told).toBeDefined();
    expect((await check(text, { columns: `${columns}` })).outcome, told).toBe(truth);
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
const MARKED = linesOf(LATE, { limbo: [_, true] });

it.each([
  ['pass', LATE, { result: ['fine', 'dunno', 'fine', 'fine'] }],
  ['pass', LATE, { result: ['ok', 'dunno', 'ok', 'ok'] }],
  ['pass', LATE, { result: [_, 'dunno'] }],
  ['pass', LATE, { note: [_, 'Gave up on k after 1500ms'] }],
  ['pass', LATE, { troubles: [[], ['x'], [], []] }],
  ['pass', LATE, { key: [], reply: ['fine', 'limbo', 'fine', 'fine'] }],
  ['pass', LATE, { rc: ['E0', 'E4', 'E0', 'E0'] }],
  ['pass', 'put a,put b,get a,get', { limbo: [_, true], mute: [_, _, _, true] }],
  ['pass', 'put a,get,put b,get', { id: [1, 2, 3, 4], out: [_, 'a', _, 'b'] }],
  ['pass', 'put a,cas b,get b', { id: [1, 2, 3], before: [_, 'a'] }],
  ['pass', 'put a,get a', { client: [0, 0], return: [30, 40] }],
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
])('%j changes no verdict, even among three records', async (more) => {
  expect((await check(linesOf('put a,put b,get a', more))).outcome).toBe('violation');
  expect((await check(linesOf('put a,put b,get b', more))).outcome).toBe('pass');
});

it('the last flag says that the field means nothing, and keeps the flags that were given', async () => {
  const columns = `${flagsIn(await check(MARKED, { columns: 'f=op' })).at(-1)}`;
  expect(columns).toBe('f=op,ignore=limbo');
  expect((await check(MARKED, { columns })).outcome).toBe('violation');
});

it('a field that sets a record of the proof apart is named beside the violation', async () => {
  const { outcome, notes } = await check(linesOf(LATE, { cached: [_, _, true] }));
  expect([outcome, notes[0]]).toEqual(['violation', expect.stringMatching(/^"cached" is true .* line 3/)]);
});

it('values that stand only in completions, under an unknown name, are not taken as nil', async () => {
  const events = ['write 1', 'write 2', 'read 1'].map((call) => {
    const [f, value] = call.split(' ');
    return `{:process 0 :type :invoke :f :${f}}\n{:process 0 :type :ok :f :${f} :held ${value}}\n`;
  });
  const [columns = 'missing'] = flagsIn(await check(events.join('')));
  expect((await check(events.join(''), { columns })).outcome).toBe('violation');
});

it('advice that is not enough comes with the next refusal', async () => {
  const text = linesOf('put a,get', { client: [0, 0], return: [30, 40], out: [_, 'a'] });
  expect(flagsIn(await check(text)).slice(0, 2)).toEqual(['process=none', 'result=out']);
});

it('a verdict is unknown if the other readings could not be tried', async () => {
  const checked = await check(MARKED, { columns: 'ignore=limbo' });
  const choices = [{ condition: 'true means a timeout', columns: 'info=limbo:true' }];
  const doubts = [{ field: 'limbo', value: true, places: [{ line: 2 }], choices }];
  expect((await withDoubts(checked, doubts, async () => null, {})).outcome).toBe('unknown');
});

it('standard input, joined files and an import are refused like a file', async () => {
  const advice = '--columns info=limbo:true (pass)';
  const stdin = vi.spyOn(process, 'stdin', 'get').mockReturnValue(Readable.from([MARKED]) as never);
  const piped = await checkFiles(['-']).next();
  stdin.mockRestore();
  expect(piped.value.error).toContain(advice);
  expect((await check(MARKED.split('\n'), { join: true })).error).toContain(advice);
  const kept = keepHistory({} as Store, saved(MARKED), { name: 'run', model: 'auto' }, 'import');
  await expect(kept).rejects.toThrow(advice);
});
