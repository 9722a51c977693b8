import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { readHistory } from '../../../../history/files/read-history.ts';
import { parseCell, splitCells } from '../../../../history/formats/syntax/cells.ts';
import { ValueReader } from '../../../../history/formats/syntax/value-reader.ts';
import { writeJepsenEdn } from '../../../../history/formats/writers/jepsen-edn.ts';
import { writeNdjson } from '../../../../history/formats/writers/ndjson.ts';
import { operation, readText } from '../text.ts';

const TABLE = 'op,value,start,end\r\nwrite,"😀\r\nb",1,2\r\nop,value,start,end\r\nwrite,2,3,4\r\n';

test.each([
  ['[#_ #_ 1 2 3]', [3]],
  ['#{2 1 2}', [1, 2]],
  ['#{9 10 -1 1.5 10}', [-1, 1.5, 10, 9]],
  ['#{9 10 -1 1.5 10 nil}', [-1, 1.5, 10, 9, null]],
  ['#:a{:b 1 :_/c 2 :d/e 3}', { ':a/b': 1, ':c': 2, ':d/e': 3 }],
  ['"\\101\\u0042\\t"', 'AB\t'],
  ['\\u0020', '\\space'],
  ['-0x1a', -26],
  ['-1/2', '-1/2'],
  ['[1 9007199254740993]', [1, '9007199254740993N']],
  ['-0.00123456789012345678900M', '-0.001234567890123456789M'],
])('the EDN %s is read as %j', (text, value) => {
  expect(ValueReader.of(text).value(0)).toEqual(value);
});

test.each(['[010]', '[#object[010] 010]', '1e999', '"\\q"'])('the EDN %s is refused', (text) => {
  expect(() => ValueReader.of(text).value(0)).toThrow(/not a number|unknown escape/);
});

test('a cell is a value only if all of it is one', () => {
  expect(splitCells('007,TRUE,[1] x,"a,""b""",-1.5,', ',')?.map(parseCell)).toEqual([
    '007',
    true,
    '[1] x',
    'a,"b"',
    -1.5,
    '',
  ]);
});

test.each([
  ['"a, b"  ', 'a, b'],
  ['"a,\nb" ', 'a,\nb'],
  ['"a" is gone', '"a" is gone'],
  ['"sorry, no key "a""', '"sorry, no key "a""'],
  ['5" disk', '5" disk'],
  ['"""a"', '"a'],
])('the cell %j is read as %j', async (cell, value) => {
  for (const text of [`op,value,start,end\nwrite,${cell},1,"2"\n`, `op,start,end,value\n"write",1,2,${cell}\n`])
    expect((await readText(text)).operations).toMatchObject([{ value }]);
});

test.each([
  TABLE,
  `历史\n${TABLE}`,
  '0 invoke read nil',
  '{"process":0,"type":"invoke","f":"read"}',
  '[{:process 0, :type :invoke, :f :read}]',
])('%j in UTF-16 without a byte order mark is refused with the command that converts it', async (text) => {
  const bytes = Buffer.from(text, 'utf16le');
  await expect(readText(bytes)).rejects.toThrow(/without a byte order mark.*iconv -f UTF-16LE/);
  await expect(readText(bytes.swap16())).rejects.toThrow(/without a byte order mark.*iconv -f UTF-16BE/);
});

test.each([
  ['UTF-8', Buffer.from(TABLE)],
  ['UTF-16LE', Buffer.from(`\uFEFF${TABLE}`, 'utf16le')],
  ['UTF-16BE', Buffer.from(`\uFEFF${TABLE}`, 'utf16le').swap16()],
])('a table in %s keeps its characters and line numbers when it arrives byte by byte', async (_, bytes) => {
  const pieces = [bytes.subarray(0, 4), ...[...bytes.subarray(4)].map((byte) => Buffer.of(byte))];
  const { operations, lineOf } = await readHistory(Readable.from(pieces));
  expect(operations.map(({ index, value }) => ({ value, line: lineOf(index) }))).toEqual([
    { value: '😀\nb', line: 2 },
    { value: 2, line: 5 },
  ]);
});

test.each([
  ['truncated', gzipSync(TABLE).subarray(0, -4)],
  ['a zip file', 'PK\x03\x04'],
  ['line 6: a quoted cell starts here and has no closing quote', `${TABLE}write,"3,5,6\nwrite,4,7,8`],
  ['no closing quote', `${TABLE}"write","3,"5","6"`],
  ['no closing quote', `${TABLE}write,"3`],
  ['line 1: a quoted cell starts here', 'f,"value,start,end\nwrite,3,5,6'],
  ['a closing quote may be missing', `${TABLE}write,"3,5,6\nwrite,4,7,8"`],
  ['no closing quote', `${TABLE}write,"a,5,6\nwrite,"b,7,8`],
  ['5 cells', `${TABLE}write,3,5,6,7`],
  ['2 cells', `${TABLE}write,3`],
])('a damaged file is refused with "%s"', async (message, text) => {
  await expect(readText(text)).rejects.toThrow(message);
});

test.each([writeNdjson, writeJepsenEdn])(
  'an export of several chunks has each operation and the judging once',
  async (write) => {
    const operations = [0, 1, 2].map((index) => operation({ index, process: index, result: 'x'.repeat(40_000) }));
    const text = [...write(operations, { model: 'kv' })].join('');
    expect(text.match(/ordeal\/judging/g)).toHaveLength(1);
    expect(await readText(text)).toMatchObject({ operations, judging: { model: 'kv' } });
  },
);
