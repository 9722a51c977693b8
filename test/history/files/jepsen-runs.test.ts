/** The logs and folders that Jepsen and Maelstrom leave are read as they lie. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { listHistoryFiles } from '../../../history/files/history-files.ts';
import { readText } from '../formats/text.ts';
import { scratchDirectory } from '../scratch.ts';

const logLine = (logger: string, text: string): string =>
  `2026-05-06 07:08:09,010{GMT}\tINFO\t[main] ${logger}: ${text}\n`;
const OPTIONS = `Running test:
{:args []
 :method :post
 :start-time
 #object[org.joda.time.DateTime 0x1 "2026-05-06T07:08:09.000Z"]
 :latency {:mean 0}
 :lock #<Atom@1: 0>
 :client
 {:client nil, :op :read, :value 1}}`;
const RESULTS = `{:valid? true,
 :model #<Register 1>,
 :last-op
 {:process 0, :type :ok, :f :read, :value 1}}`;

test('only the rows of a log count, whatever its options and results look like', async () => {
  const rows = [':invoke\t:write\t1', ':ok\t:write\t1'].map((row) => logLine('jepsen.util', `0\t${row}`));
  const log = [logLine('jepsen.core', OPTIONS), ...rows, logLine('jepsen.core', RESULTS)];
  expect((await readText(log.join(''))).operations).toMatchObject([{ f: 'write', value: 1, outcome: 'ok' }]);
  await expect(readText(log.with(2, logLine('jepsen.util', '0\t:o')).join(''))).rejects.toThrow('line 11');
  await expect(readText(logLine('jepsen.core', OPTIONS))).rejects.toThrow('no event');
});

test('a log that ends in the middle of a row leaves its operation open', async () => {
  const rows = [':invoke\t:read\tnil', ':ok\t:read\t[0'].map((row) => logLine('jepsen.print', `0\t${row}`));
  const log = [logLine('jepsen.core', OPTIONS), ...rows].join('');
  const { operations, notes } = await readText(log.trimEnd());
  expect(operations).toMatchObject([{ f: 'read', outcome: 'info' }]);
  expect(notes).toContain('the log ends in the middle of line 11, which was ignored');
  await expect(readText(log)).rejects.toThrow('line 11');
});

test('a log that ends in a number or a word without a line break is refused, since that may be longer', async () => {
  const rows = [':invoke\t:read\tnil', ':ok\t:read\t12'].map((row) => logLine('jepsen.print', `0\t${row}`));
  const log = [logLine('jepsen.core', OPTIONS), ...rows].join('');
  expect((await readText(log)).operations).toMatchObject([{ outcome: 'ok', result: 12 }]);
  await expect(readText(log.slice(0, -2))).rejects.toThrow('line 11: the log ends in a value that may be cut off');
  await expect(readText(`${log.slice(0, -3)}ni`)).rejects.toThrow('may be cut off');
  expect((await readText(`${log.slice(0, -3)}nil`)).operations).toMatchObject([{ outcome: 'ok', result: null }]);
});

test('a record that is neither an event nor an operation is counted, and a damaged event refused', async () => {
  const event = '{"process":0,"type":"invoke","f":"read"}\n';
  const { operations, notes } = await readText(`{"type":"meta","client":"go 1.4"}\n${event}`);
  expect(operations).toHaveLength(1);
  expect(notes).toContain('lines that are not events were ignored: 1, the first on line 1');
  await expect(readText(event.replace('invoke', 'invok') + event)).rejects.toThrow('line 1');
});

test("Porcupine's page is refused with the way to its operations", async () => {
  await expect(readText('<!doctype html>\n<html></html>')).rejects.toThrow('docs/guides/histories.md');
});

test.each([
  [['history.edn'], ['history.txt', 'jepsen.log', 'elle/G2.txt', 'independent/0/history.edn']],
  [['history.txt'], ['jepsen.log', 'n1/server.log']],
  [['jepsen.log'], ['n1/server.log']],
  [['a/history.edn', 'b/history.edn.gz'], ['a/results.edn']],
  [['history.txt', 'other.txt'], []],
])('a folder stands for %j, and not for %j', (histories, others) => {
  const folder = scratchDirectory();
  for (const name of [...histories, ...others]) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), '');
  }
  expect(listHistoryFiles([folder]).map(({ path }) => relative(folder, path))).toEqual(histories);
});
