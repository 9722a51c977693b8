import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { RecordMap } from '../../../history/formats/format.ts';
import { buildStarterMap } from '../../../history/formats/map/starter.ts';
import { ordealInProcess } from '../../cli/in-process.ts';
import { scratchDirectory } from '../scratch.ts';
import { readText } from './text.ts';

const toLines = (...records: object[]): string => records.map((record) => `${JSON.stringify(record)}\n`).join('');
const RECORDS = [
  { c: 0, q: 'write/7', a: 0, z: 10 },
  { c: 1, q: 'read/7', a: 20, z: 30 },
];
const JSON_LINES = toLines(...RECORDS);
const EDN = '{:c 0 :q "write/7" :a 0 :z 10}\n{:c 1 :q "read/7" :a 20 :z 30}\n';
const map: RecordMap = ({ c, q, a, z }) => ({
  process: c,
  f: q.split('/')[0],
  value: Number(q.split('/')[1]),
  start: a,
  end: z,
});

describe('a map', () => {
  it.each([
    ['JSON lines', JSON_LINES],
    ['a JSON list', JSON.stringify(RECORDS, null, 2)],
    ['a wrapped list', JSON.stringify({ history: RECORDS })],
    ['records that look like wrappers', toLines(...RECORDS.map((record) => ({ ...record, ops: [{ n: 1 }] })))],
    ['JSON in a log', JSON_LINES.replaceAll('{', 'INFO {')],
    ['EDN', EDN],
    ['EDN in a log', EDN.replaceAll('{', 'INFO {')],
    ['a table', 'c,q,a,z\n0,write/7,0,10\n1,read/7,20,30\n'],
    ['name=value', 'c=0 q=write/7 a=0 z=10\nc=1 q=read/7 a=20 z=30\n'],
  ])('reads %s without one known name', async (_, text) => {
    expect((await readText(text, { map })).operations).toMatchObject([
      { process: 0, f: 'write', value: 7, outcome: 'ok' },
      { process: 1, f: 'read', result: 7, outcome: 'ok' },
    ]);
  });

  it("reads Jepsen's rows as events", async () => {
    const text = '0\t:invoke\t:w\t1\n:nemesis\t:info\t:start\tnil\n0\t:ok\t:w\t1\n';
    const { operations } = await readText(text, { map: (row) => ({ ...row, f: 'write' }) });
    expect(operations).toMatchObject([{ f: 'write', value: 1, outcome: 'ok' }]);
  });

  it('drops no record or field in silence', async () => {
    const text = toLines(...RECORDS, { c: 2, late: true });
    const { notes } = await readText(text, { map: (record) => (record.q ? map(record) : null) });
    expect(notes.join('\n')).toMatch(/skipped.*: 1, the first on line 3\n.*did not read are not judged: late/);
    await expect(readText(`${JSON_LINES}{"c":1,"q"}\n`, { map })).rejects.toThrow(/^line 3: /);
  });

  it.each<[RecordMap, RegExp]>([
    [(record) => record.missing.field, /the map failed: Cannot read/],
    [(record) => record.missing, /it returned undefined/],
    [async (record) => record.missing.field, /it returned a promise/],
    [() => ({}), /expected an operation/],
    [() => ({ process: 1, req: 0 }), /expected an operation .* start, end/],
    [(record) => ({ ...map(record), outcome: 'ok', end: record.zz }), /the map returned no "end"/],
    [(record) => ({ ...map(record), value: Number.NaN }), /NaN in "value"/],
    [(record) => ({ ...map(record), end: 1 }), /end \(1\) is before start/],
    [(record) => ({ ...map(record), key: record.kye }), /"key" is undefined for every record; it reads kye/],
  ])("has its mistake %# told with the record's line", async (mistake, message) => {
    const reading = readText(JSON_LINES, { map: (record) => (record.c === 0 ? map : mistake)(record) });
    await expect(reading).rejects.toMatchObject({ line: 2, message: expect.stringMatching(message) });
  });

  it.each([
    ['error', { error: 'i/o timeout' }],
    ['timed_out', { timed_out: true }],
    ['status', { status: 503 }],
    ['success', { success: false }],
    ['Output.Err', { Output: { Err: 'ErrMaybe' } }],
  ])('is refused if it leaves out the failure in %s', async (path, fields) => {
    const text = toLines({ ...RECORDS[0], ...fields });
    await expect(readText(text, { map })).rejects.toThrow(new RegExp(`^line 1: "${path}" is .* never reads it`));
    const readsIt: RecordMap = (record) => ({ ...map(record), error: String(record.Output?.Err ?? record[path]) });
    const knowsOtherwise: RecordMap = (record) => ({ ...map(record), outcome: 'info' });
    for (const map of [readsIt, knowsOtherwise]) expect((await readText(text, { map })).operations).toHaveLength(1);
  });

  it('is refused for a misspelt name inside an object', async () => {
    const text = toLines(...RECORDS.map((record) => ({ ...record, reply: { body: 7 } })));
    const reading = readText(text, { map: (record) => ({ ...map(record), result: record.reply.bdy }) });
    await expect(reading).rejects.toThrow(/"result" is undefined for every record; .* inside reply/);
  });

  it('is offered by a refusal, and stays in the commands that reports suggest', async () => {
    const folder = scratchDirectory();
    writeFileSync(join(folder, 'h.jsonl'), JSON_LINES);
    writeFileSync(join(folder, 'map.mjs'), `export default ${map}`);
    expect((await ordealInProcess(folder, 'check', 'h.jsonl')).out).toMatch(/^broken.*--map.*q: record\.q/s);
    expect((await ordealInProcess(folder, 'check', '--map', 'map.mjs', '--out', '.', 'h.jsonl')).code).toBe(0);
    const { out } = await ordealInProcess(folder, 'import', '--json', '--store', folder, '--map', 'map.mjs', 'h.jsonl');
    for (const report of [join(folder, 'h.jsonl.html'), JSON.parse(out).report])
      expect(readFileSync(report, 'utf8').includes('--map map.mjs')).toBe(true);
  });

  it('is not offered for a table in UTF-16 without a byte order mark', async () => {
    const folder = scratchDirectory();
    writeFileSync(join(folder, 'h.csv'), 'op,value,start,end\nwrite,1,2,3\n', 'utf16le');
    const { out } = await ordealInProcess(folder, 'check', 'h.csv');
    expect(out).toContain('without a byte order mark');
    expect(out).not.toContain('--map');
  });

  it('lets shrink write a core that needs no map', async () => {
    const folder = scratchDirectory();
    writeFileSync(join(folder, 'h.jsonl'), toLines(...RECORDS, { c: 1, q: 'read/8', a: 40, z: 50 }));
    writeFileSync(join(folder, 'map.mjs'), `export default ${map}`);
    expect((await ordealInProcess(folder, 'shrink', '--map', 'map.mjs', '--core', 'core.ndjson', 'h.jsonl')).code).toBe(
      1,
    );
    expect((await ordealInProcess(folder, 'check', 'core.ndjson')).out).toMatch(/^violation.*returned 8/s);
  });

  it('is refused for a stored trial, which shrink would read without it', async () => {
    const folder = scratchDirectory();
    const { code, err } = await ordealInProcess(folder, 'shrink', '--store', folder, '--map', 'map.mjs', 'latest');
    expect(code).toBe(64);
    expect(err).toContain('--map is for a history file, which latest is not');
  });
});

it('a starter map runs and keeps every field, whatever its name and value', async () => {
  const texts = ['a b', '__proto__', '"]; throw 1', '\nthrow 1', '\u2028throw 1', '*/`\\'];
  const odd = Object.fromEntries(texts.map((text) => [text, text]));
  const record = { client: 1, ...odd };
  const source = await buildStarterMap((options) => readText(toLines(record), options), {});
  const starter = new Function(String(source).replace('export default', 'return'))();
  expect(Object.entries(starter(record))).toEqual(Object.entries({ process: 1, ...odd }));
});

it.each([
  ['keys in the text', 'client,op,input,output,start,end\n0,put,x=red,,0,1\n0,get,x,red,2,3\n'],
  ['new values in a field of their own', 'client,op,value,old,to,start,end\n0,write,1,,,0,1\n0,cas,,1,2,2,3\n'],
])('a file with %s is refused for want of a map', async (_, text) => {
  await expect(readText(text)).rejects.toThrow('--map');
});

it("DEL needs no map, and keeps its name for a user's model", async () => {
  const text = 'client,op,key,value,start,end\n0,SET,x,1,0,1\n0,DEL,x,,2,3\n0,GET,x,,4,5\n';
  expect((await readText(text)).operations.map(({ f }) => f)).toEqual(['put', 'delete', 'get']);
  const withUserModel = { format: 'auto', model: {} };
  expect((await readText(text, withUserModel)).operations[1]?.f).toBe('DEL');
});

it("a field of any name counts as unjudged with a user's model", async () => {
  const text = 'client,op,value,fee,host,start,end\n0,write,1,5,a,0,1\n0,read,1,,b,2,3\n';
  const withUserModel = { format: 'auto', model: {} };
  expect((await readText(text, withUserModel)).notation?.traits?.unjudgedFields).toBe('fee');
  expect((await readText(text)).notation?.traits?.unjudgedFields).toBeUndefined();
});

it.each(['operations', 'events'])("the starter for Porcupine's %s gives a built-in model bare values", async (kind) => {
  const calls = [
    [
      { Op: 'put', Key: 'k', Value: 'a' },
      { Value: '', Err: 'timeout' },
    ],
    [
      { Op: 'get', Key: 'k', Value: '' },
      { Value: 'a', Err: '' },
    ],
  ];
  const records = calls.flatMap(([Input, Output], Id): object[] =>
    kind === 'events'
      ? [
          { Kind: false, Value: Input, Id },
          { Kind: true, Value: Output, Id },
        ]
      : [{ Input, Call: 2 * Id, Output, Return: 2 * Id + 1 }],
  );
  const text = JSON.stringify(records);
  const source = await buildStarterMap((options) => readText(text, options), {});
  const starter = new Function(String(source).replace('export default', 'return'))();
  expect((await readText(text, { map: starter })).operations).toMatchObject([
    { f: 'put', key: 'k', value: 'a', outcome: 'info' },
    { f: 'get', key: 'k', result: 'a', outcome: 'ok' },
  ]);
});
