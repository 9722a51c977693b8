import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { readHistory } from '../../../history/files/read-history.ts';
import { describeLocation } from '../../../history/formats/file-history.ts';
import { ordealInProcess } from '../../cli/in-process.ts';
import { scratchDirectory } from '../scratch.ts';
import { readText } from './text.ts';

const [A, B, C] = ['write', 'write', 'read'].map((f, at) =>
  JSON.stringify({ process: at, f, value: 1 + (at % 2), start: 10 * at, end: 10 * at + 5 }),
);

it.each([
  [`[${A},${B}, ${C}]`, ['record 1', 'record 2', 'record 3'], [1, 1, 1]],
  [`[${A},\n${B},${C}]`, ['line 1', 'record 1 of line 2', 'record 2 of line 2'], [1, 2, 2]],
  [`[${A}, ${B}, ${C}]`.replaceAll('}', '\n}'), ['line 1', 'line 2', 'line 3'], [1, 2, 3]],
])('records are numbered only if they share a line, however the bytes arrive (%#)', async (text, places, lines) => {
  for (const chunks of [[text], [...text]]) {
    const history = await readHistory(Readable.from(chunks.map((chunk) => Buffer.from(chunk))));
    expect([0, 1, 2].map((index) => describeLocation(index, history))).toEqual(places);
    expect([0, 1, 2].map(history.lineOf)).toEqual(lines);
  }
});

it.each(['{"process":0,"f":"read","start":9,"end":8}', '{"process":]'])('a refusal names the record %s', (record) =>
  expect(readText(`[${A},${B},${record}]`)).rejects.toMatchObject({
    line: 1,
    message: expect.stringMatching(/^record 3: /),
  }),
);

it('a verdict names the records of joined files', async () => {
  const folder = scratchDirectory();
  writeFileSync(join(folder, 'a.json'), `[${A},${C}]`);
  writeFileSync(join(folder, 'b.json'), `[${B}]`);
  const { out } = await ordealInProcess(folder, 'check', '--join', 'a.json', 'b.json');
  expect(out).toMatch(/record 2 of a.json.*line 1 of b.json/);
});

it('a model that throws is told the record and its arguments, even if an earlier operation is alike', async () => {
  const folder = scratchDirectory();
  const ticks = [0, 2, 4].map((start) => ({ process: 0, f: 'tick', result: 7, start, end: start + 1 }));
  writeFileSync(join(folder, 'a.json'), JSON.stringify(ticks));
  const step = 'step(set) { if (set.size) throw new Error("full"); return new Set([1]); }';
  writeFileSync(join(folder, 'm.mjs'), `export default { init: () => new Set(), ${step} };`);
  const { out } = await ordealInProcess(folder, 'check', '--model', './m.mjs', 'a.json');
  expect(out).toContain('a.json: record 2: step of');
  expect(out).toContain(
    "full; it got the state Set(1) { 1 }, the operation { f: 'tick', key: null, value: null } and the result 7",
  );
});
