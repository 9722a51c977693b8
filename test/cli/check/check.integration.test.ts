import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, it } from 'vitest';
import { listHistoryFiles } from '../../../history/files/history-files.ts';
import { ednHistory } from '../../history/edn-history.ts';
import { COMMAND, type CommandResult, ordeal, ordealWithInput } from '../command.ts';

const directory = mkdtempSync(join(tmpdir(), 'ordeal-check-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const WROTE_1_READ_NIL = ednHistory(['write', '1', '1'], ['read', 'nil', 'nil']);
/** Nobody wrote 0, so it must be the initial value, and the register never held nil. */
const READ_0_AND_NIL = ednHistory(['read', 'nil', '0'], ['write', '1', '1'], ['read', 'nil', 'nil']);
/** Clearly tuples, because a plain read has no argument. Read as a single register, the last write would look lost. */
const BY_KEY = ednHistory(['write', '[:x 1]', '[:x 1]'], ['write', '[:y 2]', '[:y 2]'], ['read', '[:x nil]', '[:x 1]']);
/**
 * Ambiguous: either [key [expected new]], which passes, or a cas from one pair to another, which cannot have matched.
 */
const TUPLES_OR_PAIRS = ednHistory(['cas', '[[1 2] [nil 4]]', '[[1 2] [nil 4]]']);
const NOTHING_SUCCEEDED = '{"process":0,"f":"write","value":1,"outcome":"fail","invokedAt":0,"completedAt":1}';
/**
 * Any subset of thirty adds may have happened. The possible sums exceed the memory limit, and none can be ruled out.
 */
const TOO_HARD = [
  ...Array.from({ length: 30 }, (_, at) => ({ f: 'add', value: 1_000_003 + ((at * 7919) % 10_007) * 31, at })),
  { f: 'read', result: 15_000_001, outcome: 'ok', at: 30, completedAt: 40 },
]
  .map(({ at, ...told }) => JSON.stringify({ process: at, outcome: 'info', invokedAt: at, ...told }))
  .join('\n');

const pass = file('pass', ednHistory(['write', '1', '1'], ['read', 'nil', '1']));
const nilAfterWrite = file('nil-after-write', WROTE_1_READ_NIL);
const zeroAtFirst = file('zero-at-first', READ_0_AND_NIL);
const vacuous = file('vacuous', NOTHING_SUCCEEDED);
const unknown = file('unknown', TOO_HARD);
const broken = file('broken', '{"process":0,"f":"write"');

function file(name: string, text: string): string {
  const path = join(directory, name);
  writeFileSync(path, text);
  return path;
}

/** The outcome of each file, and the command's exit code. */
function outcomes({ code, out }: CommandResult): { readonly code: number | null; readonly files: readonly string[] } {
  const rows = out.trim() === '' ? [] : out.trim().split('\n');
  return { code, files: rows.map((row) => (JSON.parse(row) as { outcome: string }).outcome) };
}

it('exits with the code of the worst file: violation, then broken, unknown, vacuous, pass', async () => {
  const folder = join(directory, 'folder');
  mkdirSync(folder);
  writeFileSync(join(folder, 'README.md'), 'nothing to judge');
  const [one, four, two, three, zero] = await Promise.all([
    // Each flag flips one file's verdict. Without it, an initial 0 would be assumed to explain the nil …
    ordeal('check', '--json', '--memory', '1', '--nil-reads', 'value', pass, broken, zeroAtFirst, unknown, vacuous),
    ordealWithInput(gzipSync(BY_KEY), 'check', '--json', '--memory', '1', '-', unknown, broken, vacuous, folder),
    // … without it, nil would count as the value read …
    ordeal('check', '--json', '--memory', '1', '--nil-reads', 'any', vacuous, unknown, nilAfterWrite),
    // … and without it, the pair would be compared with the stored value.
    ordealWithInput(TUPLES_OR_PAIRS, 'check', '--json', '--tuples', vacuous, '-'),
    ordeal('check', '--json', pass),
  ]);
  expect(outcomes(one)).toEqual({ code: 1, files: ['pass', 'broken', 'violation', 'unknown', 'vacuous'] });
  expect(outcomes(four)).toEqual({ code: 4, files: ['pass', 'unknown', 'broken', 'vacuous'] });
  expect(four.err).toMatch(/^ordeal: 1 file was skipped: [^\n]*\n$/);
  expect(outcomes(two)).toEqual({ code: 2, files: ['vacuous', 'unknown', 'pass'] });
  expect(outcomes(three)).toEqual({ code: 3, files: ['vacuous', 'pass'] });
  expect(outcomes(zero)).toEqual({ code: 0, files: ['pass'] });
});

it('reads pairs as plain values with --no-tuples, in the report too', async () => {
  const { code, out } = await ordealWithInput(
    BY_KEY,
    'check',
    '--no-tuples',
    '--out',
    join(directory, 'new', 'dir'),
    '-',
  );
  expect(code).toBe(1);
  expect(out).toMatch(/^violation {2}- {2}\(3 operations, /);
  const page = readFileSync(join(directory, 'new', 'dir', 'standard-input.html'), 'utf8');
  expect(page).toContain('npx ordeal check --model cas-register --no-tuples -');
});

it('writes the report to the file that --out names, if that ends in .html', async () => {
  await ordealWithInput(BY_KEY, 'check', '--out', join(directory, 'named', 'page.html'), '-');
  expect(readFileSync(join(directory, 'named', 'page.html'), 'utf8')).toContain('npx ordeal check');
});

it('names a bad line and what was expected, and notes what it skipped', async () => {
  const misspelt = file('misspelt', `${NOTHING_SUCCEEDED}\n${NOTHING_SUCCEEDED.replace('outcome', 'outcom')}`);
  const answered5 = file('answered-5', ednHistory(['enqueue', '1', '5'], ['dequeue', 'nil', '1']));
  const { code, out } = await ordeal('check', misspelt, answered5);
  expect(code).toBe(4);
  expect(out).toMatch(/^broken .*misspelt: line 2: an unknown field "outcom"; expected only index, process, /);
  expect(out).toMatch(/\npass .*\n( +note: .*\n)* +note: not judged: one answer of enqueue, 5\n/);
});

it('lists the valid values of --nil-reads when given an invalid one', async () => {
  const { code, out, err } = await ordeal('check', '--nil-reads', 'zero', pass);
  expect({ code, out }).toEqual({ code: 64, out: '' });
  expect(err).toMatch(/--nil-reads .*Allowed choices are value, any/);
});

it('exits quietly when its output pipe is closed', async () => {
  const child = spawn(process.execPath, [COMMAND, 'check', pass], { stdio: ['ignore', 'pipe', 'pipe'] });
  let err = '';
  child.stderr.on('data', (text) => {
    err += text;
  });
  child.stdout.destroy();
  const [code] = (await once(child, 'close')) as [number | null];
  expect({ code, err }).toEqual({ code: 141, err: '' });
});

it('reads standard input once', () => {
  expect(listHistoryFiles(['-', pass]).map(({ path }) => path)).toEqual(['-', pass]);
  expect(() => listHistoryFiles(['-', pass, '-'])).toThrow('standard input ("-") is named twice');
});

it('--explain says how a file was read, also if it is refused, and its flag changes that', async () => {
  const path = join(directory, 'explained.csv');
  writeFileSync(path, 'user,op,value,result,start_ms,end_ms\nmia,write,1,,1,2\ntom,read,,1,3,4\ntotal,2,,,,\n');
  const { out } = await ordeal('check', '--explain', path);
  expect(out).toMatch(/client +none +--columns process=NAME\n/);
  expect(out).toMatch(
    /in milliseconds .*\n(.*\n)* +unused +"user"\n.*\n +read +2 records\n +ignored +rows .* line 4\npass /,
  );
  writeFileSync(path, 'user,op,value,result,start,end\nmia,write,1,,1,2\ntom,read,,1,5,3,4\n');
  const refused = await ordeal('check', '--explain', '--json', '--columns', 'process=user', path);
  expect(JSON.parse(refused.out)).toMatchObject({
    outcome: 'broken',
    reading: { fields: { process: ['user'] }, used: 1 },
  });
});
