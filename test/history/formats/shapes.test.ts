/** One history, a stale read, in the many layouts that users have. Each must yield the same operations. */

import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import { readHistory } from '../../../history/files/read-history.ts';
import { parseColumns } from '../../../history/formats/dialect/columns.ts';
import { FORMATS } from '../../../history/formats/registry.ts';
import { readText } from './text.ts';

type Event = readonly [process: number, type: string, f: string, value: number | null];
const EVENTS: readonly Event[] = [
  [0, 'invoke', 'write', 1],
  [0, 'ok', 'write', 1],
  [0, 'invoke', 'write', 2],
  [0, 'ok', 'write', 2],
  [1, 'invoke', 'read', null],
  [1, 'ok', 'read', 1],
];
const lines = (line: (event: Event, at: number) => string): string => EVENTS.map(line).join('\n');
const TXT = lines(([process, type, f, value]) => `${process}\t:${type}\t:${f}\t${value ?? 'nil'}`);
const EDN = lines(
  ([process, type, f, value], at) =>
    `{:process ${process}, :type :${type}, :f :${f}, :value ${value ?? 'nil'}, :time ${at * 10}}`,
);
const LOG = TXT.replaceAll(/^/gm, '10:02:11.120 INFO  jepsen.util - ');
const json = ([process, type, f, value]: Event, time: number) => ({ process, type, f, value, time });
const OPERATIONS = [
  ['1', 'put', 'cart', 'one', 100, 200, ''],
  ['1', 'put', 'cart', 'two', 300, 400, ''],
  ['2', 'get', 'cart', '', 500, 600, 'one'],
];
const table = (names: string, separator = ','): string =>
  [names.split(','), ...OPERATIONS].map((row) => row.join(separator)).join('\n');

test.each<[string, string | Buffer]>([
  ['UTF-16 with a byte-order mark', Buffer.from(`\uFEFF${TXT}`, 'utf16le')],
  ['lines that end in CR', TXT.replaceAll('\n', '\r')],
  ['blanks for tabs', LOG.replaceAll('\t', '    ')],
  ['semicolons for tabs', TXT.replaceAll('\t', ';')],
  ['cells in quotes', TXT.replaceAll('\t', '","').replace(/^|$/gm, '"')],
  [
    'numbered lines',
    lines(([process, type, f, value], at) => `  ${at + 1}  ${process}  :${type}  :${f}  ${value ?? 'nil'}`),
  ],
  ['words without colons', lines(([process, type, f, value]) => `${process} ${type} ${f} ${value ?? 'nil'}`)],
  ['rows as vectors', lines(([process, type, f, value]) => `[${process} :${type} :${f} ${value ?? 'nil'}]`)],
  [
    'a title, a code fence and a report',
    `My run\n\`\`\`\n${TXT}\n\`\`\`\n{:valid? false,\n :op {:process 0, :type :ok, :f :read}}`,
  ],
  ['a report that prints events once more', `${LOG}\n\nNot linearizable. Linearizable prefix was:\n${TXT}`],
  ['JSON lines', lines((event, at) => JSON.stringify(json(event, at)))],
  ['a JSON array', JSON.stringify(EVENTS.map(json), null, 2)],
  ['an object with the list in it', JSON.stringify({ test: 'x', history: EVENTS.map(json) })],
  [
    'JSON with keywords as text',
    lines(([process, type, f, value]) =>
      JSON.stringify({ ':process': process, ':type': `:${type}`, ':f': `:${f}`, ':value': value }),
    ),
  ],
  ['maps in a log', EDN.replaceAll(/^/gm, 'INFO 10:02 test - ')],
  ['JSON in a log', lines((event, at) => `2024/01/02 10:00:00 event ${JSON.stringify(json(event, at))}`)],
  [
    'Porcupine, as Go writes it',
    JSON.stringify(
      OPERATIONS.map(([id, Op, Key, Value, Call, Return, found]) => ({
        ClientId: Number(id),
        Input: { Op, Key, ...(Op === 'put' ? { Value } : {}) },
        Call,
        Output: found === '' ? null : { Value: found },
        Return,
      })),
    ),
  ],
  ['a table', table('client,op,key,value,start_ns,end_ns,result')],
  ['a table with tabs', table('client,op,key,value,start,end,response', '\t')],
  [
    'a table between a title, units, empty rows and a sum',
    `Tuesday\n\n${table('client,op,key,value,start,end,result').replace('\n', '\n,,,,ms,ms,\n,,,,,,\n')}\nsum,3,,,,,`,
  ],
  ['a table for another locale', table('client,op,key,value,start,end,result', ';').replace(/;(\d)00/g, ';0,$1')],
  [
    'a table with local times',
    table('client,op,key,value,start,end,result').replace(/,(\d)00/g, ',3/4/2026 1:00:0$1 PM'),
  ],
  ['a table with durations', table('client,op,key,value,start_ms,latency,result').replace(/,(\d)00,\d00/g, ',$100,50')],
  ['a table with a note over two lines', `${table('client,op,key,value,start,end,result,note')},"slow,\n""why""?"`],
  [
    'a table with blanks between its columns',
    table('client,op,key,value,start,end,result', '\t')
      .replace(/\t(?=\t)/g, '\t-')
      .replace(/\t$/gm, '\t-')
      .replaceAll('\t', '   '),
  ],
  ['a table with quotes around all', table('client,op,key,value,start,end,result', '","').replace(/^|$/gm, '"')],
  [
    'a table of PostgreSQL',
    table('client_id,op,key,value,started_at,finished_at,result').replace(/,(\d)00/g, ',2026-03-04 10:00:0$1.5+00'),
  ],
  [
    'a table of times around midnight',
    table('client,op,key,value,start,end,result').replace(
      /,(\d)00/g,
      (_, at) => `,${at < 4 ? '23:59:5' : '00:00:0'}${at}.5`,
    ),
  ],
  [
    'calls with a list of arguments, as Python prints them',
    OPERATIONS.map(
      ([client, op, key, value, start, end, result]) =>
        `{'worker': ${client}, 'fn': '${op}', 'args': ['${key}'${value === '' ? '' : `, '${value}'`}], 't_start': ${start}, 't_end': ${end}, 'ret': ${result === '' ? 'None' : `'${result}'`}}`,
    ).join('\n'),
  ],
  [
    'whole operations as JSON in a log',
    OPERATIONS.map(
      ([client, op, key, value, start, end, result]) =>
        `10:00 INFO done ${JSON.stringify({ client, op, key, value: value || null, start, end, result: result || null })}`,
    ).join('\n'),
  ],
  [
    'a record as Java prints it',
    OPERATIONS.map(
      ([client, op, key, value, start, end, result]) =>
        `Call[client=${client}, op=${op}, key=${key}, value=${value || null}, start=${start}, end=${end}, result=${result || null}]`,
    ).join('\n'),
  ],
  [
    'a struct as Go prints it',
    OPERATIONS.map(
      ([client, op, key, value, start, end, result]) =>
        `{ClientID:${client} Op:${op} Key:${key} Value:${value || '<nil>'} Start:${start} End:${end} Result:${result || '<nil>'}}`,
    ).join('\n'),
  ],
  [
    'a table in Markdown',
    table('client,op,key,value,start,end,result', ' | ').replace(/^|$/gm, '|').replace('\n', '\n|---|---|\n'),
  ],
  ['a table whose lines end in CR', `${table('client,op,key,value,start,end,result').replaceAll('\n', '\r')}\r`],
  [
    'fields of a logger',
    OPERATIONS.map(
      ([client, op, key, value, start, end, result]) =>
        `INFO level=info client=${client} op=${op} key=${key} value="${value}" start=${start} end=${end} result=${result}`,
    ).join('\n'),
  ],
  [
    'fields behind a message of a logger',
    lines(
      ([client, type, op, value]) =>
        `10:00 INFO kv::test: ${type === 'ok' ? 'Return' : 'Invoke'} client=${client} op=${op} value=${value}`,
    ),
  ],
  [
    'messages of a logger, with others between them',
    lines(([client, type, op, value], ts) =>
      [
        { level: 'info', msg: 'connected', client },
        { level: 'info', ts, msg: type === 'ok' ? 'complete' : 'invoke', client, op, value },
      ]
        .map((line) => JSON.stringify(line))
        .join('\n'),
    ),
  ],
  [
    'events within the fields of a logger',
    lines((event, at) => JSON.stringify({ level: 'info', fields: json(event, at) })),
  ],
  [
    'lists by client',
    JSON.stringify({
      run: { id: 1 },
      a: EVENTS.slice(0, 4).map(json),
      b: EVENTS.slice(4).map((event) => json(event, 9)),
    }),
  ],
])('%s', async (_what, text) => {
  const { operations } = await readText(text);
  expect(operations.map(({ f, outcome }) => [f.replace('put', 'write').replace('get', 'read'), outcome])).toEqual([
    ['write', 'ok'],
    ['write', 'ok'],
    ['read', 'ok'],
  ]);
  expect((await judge(operations)).anomalies).toMatchObject([{ shape: 'stale-read', core: [0, 1, 2] }]);
});

const ROWS = 'client,op,value,start,end,result,status';
test.each([
  [
    'a time that a spreadsheet rounded',
    `${ROWS}\n0,write,1,1.77E+12,1.77E+12,,ok`,
    /"start" is "1.77E\+12"; expected all its digits/,
  ],
  [
    'a time without seconds',
    `${ROWS}\n0,write,1,10:01,10:02,,ok`,
    /"start" is "10:01"; expected a time with its seconds/,
  ],
  [
    'a comma that may separate thousands',
    `${ROWS}\n0,write,1,"1,000","1,500",,ok`,
    /expected a number without separators/,
  ],
  ['an uninformative status', `${ROWS}\n0,write,1,1,2,,blue`, /"status" is "blue"; expected "ok", "fail" or "info"/],
  [
    'a duration and a time of either end',
    'op,value,timestamp,latency\nwrite,1,5,1',
    /--columns start=timestamp or --columns end=timestamp/,
  ],
  ['a duration with a unit and a time without', 'op,value,start,latency_ms\nwrite,1,5,1', /like start_ms/],
  ['a table without names', '0,write,1,1,2\n0,write,2,3,4', /the table needs a header row/],
  ['a table without rows', ROWS, /a header row but no operations/],
  ['a list for each column', '{"op": ["read"], "start": [1], "end": [2]}', /one object per operation/],
  ['typographic quotes', '{“client”: 0, “op”: “write”}', /replace them with "/],
  ['typographic spaces', EDN.replaceAll(' ', '\u00a0'), /and plain spaces/],
  ['two values without brackets', '0 invoke write x 1\n0 ok write x 1', /"x 1" is more than one value/],
])('%s is rejected with a suggested fix', async (_what, text, message) => {
  await expect(readText(text)).rejects.toThrow(message);
});

test('an object that wraps lists can be read in chunks, at any nesting depth', async () => {
  const text = JSON.stringify({
    run: { at: 1 },
    data: { first: EVENTS.slice(0, 4).map(json), rest: EVENTS.slice(4).map(json) },
  });
  const pieces = Readable.from([...text].map((letter) => Buffer.from(letter)));
  expect((await readHistory(pieces)).operations).toHaveLength(3);
});

test('the suggested --columns can be pasted, whatever characters the names contain', async () => {
  const text = table('client,op,key,"Value, sent ($)",start,end,"Value: seen"');
  const [, columns = ''] = /pass --columns "([^"$`]*)"/.exec(String(await readText(text).catch(String))) ?? [];
  expect((await readText(text, { columns })).operations).toMatchObject([
    { value: 'one' },
    { value: 'two' },
    { result: 'one' },
  ]);
});

test('a word may signal an empty queue, unless that word was enqueued', async () => {
  const results = async (first: string) =>
    (await readText(`op,value,start,end,result\nenqueue,${first},1,2,\ndequeue,,3,4,EMPTY`)).operations[1]?.result;
  expect(await results('a')).toBe(null);
  expect(await results('EMPTY')).toBe('EMPTY');
});

test.each([
  ['the sum', [1, 2, 3], [1, 2, 2]],
  ['the previous value', [0, 1, 2], [0, 1, 1]],
])('an increment that returns %s is checked against that result', async (_what, right, wrong) => {
  const outcome = async (results: readonly number[]) => {
    const rows = results.map((result, at) => `incr,${at * 2},${at * 2 + 1},${result}`);
    return (await judge((await readText(`op,start,end,result\n${rows.join('\n')}`)).operations)).outcome;
  };
  expect(await outcome(right)).toBe('pass');
  expect(await outcome(wrong)).toBe('violation');
});

test('a refused lock may be indicated by a separate field', async () => {
  const rows = [true, false].map((acquired, worker) =>
    JSON.stringify({ worker, op: 'acquire', start: worker * 2, end: worker * 2 + 1, acquired }),
  );
  expect((await judge((await readText(rows.join('\n'))).operations)).outcome).toBe('pass');
  const both = rows.join('\n').replace('false', 'true');
  expect((await judge((await readText(both)).operations)).outcome).toBe('violation');
});

test('IDs shared by several operations look like keys', async () => {
  const rows = [7, 8, 7, 8].map((id, at) => `write,${id},${at},${at * 2},${at * 2 + 1}`);
  await expect(readText(`op,id,value,start,end\n${rows.join('\n')}`)).rejects.toThrow(/--columns key=id/);
});

test('an outcome field with an unusual name is not ignored', async () => {
  const rows = ['write,1,1,2,,done', 'write,2,3,4,,failed', 'read,,5,6,1,done'];
  const text = `op,value,start,end,result,state\n${rows.join('\n')}`;
  await expect(readText(text)).rejects.toThrow('--columns info=state:failed');
  const { operations } = await readText(text, { columns: 'outcome=state' });
  expect(operations.map(({ outcome }) => outcome)).toEqual(['ok', 'info', 'ok']);
});

test('a folder scan does not skip a table in an unknown language', async () => {
  const text = 'wer;was;womit;wann\n1;write;5;1\n1;read;5;2';
  await expect(readText(text)).rejects.toMatchObject({
    holds: 'like a history',
    message: /columns wer, was, womit, wann/,
  });
});

test.each([
  ['sentences', 'client 0 calls write(x, 1)\nclient 0 got ok\nclient 1 calls read(x)\nclient 1 got 1'],
  ['fields as Go prints them', '{ClientID:0 Op:write Value:1}\n{ClientID:1 Op:read Value:1}'],
  ['tables of locks', 'time,client,event\n1,a,acquire\n2,a,release'],
  ['YAML', '- client: 0\n  op: write\n  value: 1\n- client: 1\n  op: read\n  value: 1'],
])('a folder scan does not skip %s that mention writes and reads', async (_what, text) => {
  await expect(readText(text)).rejects.toMatchObject({ holds: 'like a history' });
});

test.each([
  [
    'a server',
    '10:00:01 client 3 connected\n10:00:02 worker 1: read error, connection reset\n10:00:03 worker 1: write error',
  ],
  [
    'a benchmark',
    'YCSB Client 0.17.0\n[READ], Operations, 4993\n[INSERT], Operations, 5007\n[INSERT], Return=OK, 5007',
  ],
])('the log of %s is not mistaken for a history', async (_what, text) => {
  await expect(readText(text)).rejects.toMatchObject({ holds: 'other' });
});

test.each<[string, object[], object]>([
  ['the type field holds the operation', [{ type: 'read', start: 1, end: 2, result: 5 }], { f: 'read', result: 5 }],
  ['the result is a status', [{ op: 'read', value: 5, start: 1, end: 2, result: 'OK' }], { outcome: 'ok', result: 5 }],
  ['a word stands for "no error"', [{ op: 'read', start: 1, end: 2, result: 5, error: 'none' }], { outcome: 'ok' }],
  ['the type field holds the outcome', [{ type: 'ok', f: 'read', start: 1, end: 2, result: 5 }], { outcome: 'ok' }],
  [
    'the result is an error',
    [{ op: 'write', value: 5, start: 1, end: 2, result: 'error: timeout' }],
    { outcome: 'info' },
  ],
  ['old and new value have fields', [{ op: 'cas', old: 1, new: 2, start: 1, end: 2 }], { value: [1, 2] }],
  ['answers have a version', [{ op: 'read', start: 1, end: 2, result: { value: 5, version: 3 } }], { result: 5 }],
])('%s', async (_what, rows, operation) => {
  const { operations } = await readText(rows.map((row) => JSON.stringify(row)).join('\n'));
  expect(operations).toMatchObject([operation]);
});

test('null placeholders in a table are read as null, and a set may have braces', async () => {
  const results = ['(nil)', 'None', '<nil>', '-', '"{1, 2}"'];
  const rows = results.map((result, at) => `read,${at},${at + 0.5},${result}`);
  const { operations } = await readText(`op,start,end,result\n${rows.join('\n')}`);
  expect(operations.map(({ result }) => result)).toEqual([null, null, null, null, [1, 2]]);
});

test('an HTTP status determines the outcome, and "not found" is a read of null', async () => {
  const rows = ['PUT,1,1,2,,201', 'GET,,3,4,,404', 'PUT,2,5,6,,409', 'PUT,3,7,8,,503'];
  const { operations } = await readText(`method,value,start,end,result,status\n${rows.join('\n')}`);
  expect(operations.map(({ outcome }) => outcome)).toEqual(['ok', 'ok', 'fail', 'info']);
  expect((await judge(operations)).outcome).toBe('violation');
});

test.each([
  [
    'a column of a table',
    'client,op,value,start,end,result,timeout\n0,write,1,1,2,,false\n0,write,2,3,4,,true\n1,read,,5,6,1,false',
  ],
  [
    'one of several columns',
    'op,value,start,end,result,timed_out,cancelled\nwrite,1,1,2,,no,no\nwrite,2,3,4,,no,yes\nread,,5,6,1,no,no',
  ],
  [
    'a field of an answer',
    EVENTS.map(([process, type, f, value], at) =>
      JSON.stringify({ process, event: type === 'ok' ? 'response' : 'request', f, value, timeout: at === 3 }),
    ).join('\n'),
  ],
  [
    'the status of an answer',
    EVENTS.map(([process, type, f, value], at) =>
      JSON.stringify({
        process,
        event: type === 'ok' ? 'end' : 'start',
        f,
        value,
        ...(type === 'ok' ? { status: at === 3 ? 504 : 200 } : {}),
      }),
    ).join('\n'),
  ],
])('a timeout may be indicated by %s', async (_what, text) => {
  const { operations } = await readText(text);
  expect(operations.map(({ outcome }) => outcome)).toEqual(['ok', 'info', 'ok']);
  expect((await judge(operations)).outcome).toBe('pass');
  expect(
    (await judge((await readText(text.replace(/true|yes/g, 'false').replace('504', '200'))).operations)).outcome,
  ).toBe('violation');
});

test('a column with the timeout setting does not mean that operations timed out', async () => {
  const { operations } = await readText('op,value,start,end,timeout\nwrite,1,1,2,5000\nwrite,2,3,4,1s');
  expect(operations.map(({ outcome }) => outcome)).toEqual(['ok', 'ok']);
});

test('uncertain column names are only suggested, and are used once given', async () => {
  const text = table('who,verb,item,qty,sent,received,reply');
  const columns = 'process=who,f=verb,key=item,value=qty,start=sent,end=received,result=reply';
  await expect(readText(text)).rejects.toThrow(`try: --columns ${columns}`);
  expect((await readText(text, { columns })).operations[2]).toMatchObject({
    f: 'get',
    key: 'cart',
    result: 'one',
  });
  expect(() => parseColumns('colour=red')).toThrow('"colour=red" names no column');
});

test.each([
  [':value', ':payload', /--columns value=payload/],
  [':key 1, :value', ':shelf 1, :value', null],
])('an event that has %s under another name, %s, is not judged without it', async (name, other, message) => {
  const events = EDN.replaceAll(':value', name).replaceAll(name, other);
  if (message === null) expect((await readText(events)).operations).toHaveLength(3);
  else await expect(readText(events)).rejects.toThrow(message);
  const found = table('client,op,key,value,start,end,seen');
  await expect(readText(found)).rejects.toThrow('--columns result=seen');
  expect((await readText(found, { columns: 'result=seen' })).operations[2]).toMatchObject({ result: 'one' });
  const keyed = EDN.replace(/:value 2/g, ':shelf "b", :value 2').replace(/:value (?=1|nil)/g, ':shelf "a", :value ');
  await expect(readText(keyed)).rejects.toThrow('--columns key=shelf');
});

test('a byte that is not UTF-8 matters within an event only', async () => {
  const bytes = (text: string): Buffer => Buffer.from(text, 'latin1');
  expect((await readText(bytes(`INFO café is up\n${LOG}`))).operations).toHaveLength(3);
  await expect(readText(bytes(`${TXT}\n2\t:invoke\t:write\t"café"`))).rejects.toThrow(
    /^line 7: .* is not valid UTF-8: save the file as UTF-8/,
  );
});

test('times may be strings, or epoch times in nanoseconds or fractional seconds', async () => {
  const timed = (...times: unknown[]): string =>
    times.map((start, process) => JSON.stringify({ process, op: 'read', start, end: start, result: null })).join('\n');
  const starts = async (text: string) => (await readText(text)).operations.map(({ invokedAt }) => invokedAt);
  expect(await starts(timed(0.5, 1, 1.25))).toEqual([5e8, 1e9, 1.25e9]);
  expect(await starts(timed('2024-01-02T10:00:00.000001Z', '2024-01-02T10:00:01Z'))).toEqual([0, 999_999_000]);
  expect(
    await starts(
      '{"process":0,"f":"read","invokedAt":1700000000000000001}\n{"process":1,"f":"read","invokedAt":1700000000000000009}',
    ),
  ).toEqual([0, 8]);
});

test('each example of docs/reference/history-formats.md is read as the same history', async () => {
  const page = readFileSync(new URL('../../../docs/reference/history-formats.md', import.meta.url), 'utf8');
  const [registers = ''] = page.split('## Fields');
  expect(FORMATS.filter(({ name }) => !registers.includes(`(\`${name}\`)`))).toEqual([]);
  const examples = [...registers.matchAll(/^```\w+\n([\s\S]*?)^```$/gm)].map(([, text = '']) => text);
  expect(examples).toHaveLength(4);
  for (const example of examples) {
    const { operations } = await readText(example);
    expect((await judge(operations)).anomalies).toMatchObject([{ shape: 'stale-read', core: [0, 1, 2] }]);
  }
});
