/** The report for a history that does not come from a trial. */

import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import { readHistory } from '../../../history/files/read-history.ts';
import { renderReport } from '../../../reports/trial/report.ts';
import { trialOfHistory } from '../../../reports/trial/trial-data.ts';

async function pageOf(lines: readonly string[], model = 'auto'): Promise<string> {
  const { operations, notes, notation } = await readHistory(Readable.from([Buffer.from(lines.join('\n'))]));
  const verdict = await judge(operations, { model });
  return renderReport(trialOfHistory('history.ndjson', operations, verdict, {}, [], notes, notation));
}

const ms = (n: number): number => n * 1e6;
const line = (process: number, f: string, from: number, to: number, rest: string): string =>
  `{"process":${process},"f":"${f}","outcome":"ok","invokedAt":${ms(from)},"completedAt":${ms(to)}${rest}}`;
const visible = (page: string): string => page.slice(0, page.indexOf('id="page-record"'));

const PUT = line(0, 'enqueue', 0, 10, ',"value":"a"');

test('warns that the file may omit results, but only next to an empty result', async () => {
  const UNTOLD = 'Note on the file: operations with no &quot;result&quot; that says what was found, taken as null';
  const untold = await pageOf([PUT, line(1, 'dequeue', 20, 30, '')]);
  expect(untold.indexOf(UNTOLD)).toBeGreaterThan(untold.indexOf('<h1>'));
  expect(untold.indexOf(UNTOLD)).toBeLessThan(untold.indexOf('</header>'));
  expect(await pageOf([PUT, line(1, 'dequeue', 20, 30, ',"result":null')])).not.toContain('Note on the file:');
  // Here a different result causes the contradiction.
  const other = await pageOf([line(2, 'dequeue', -20, -10, ''), PUT, line(1, 'dequeue', 20, 30, ',"result":"b"')]);
  expect(other).toContain('nobody ever');
  expect(other).not.toContain('Note on the file:');
});

test('does not mention a trial', async () => {
  const text = visible(await pageOf([PUT, line(1, 'dequeue', 20, 30, ',"result":null')]));
  expect(text).toContain('Time is not to scale');
  expect(text.slice(0, text.indexOf('<script'))).not.toMatch(/>[^<]*\btrial\b/i);
});

test('labels a numeric key as a key', async () => {
  const page = await pageOf([
    line(0, 'write', 0, 10, ',"key":"0","value":3'),
    line(1, 'read', 20, 30, ',"key":"0","result":null'),
  ]);
  expect(page).toContain('read of key 0 from');
  expect(page).toContain('write of 3 had');
  expect(page).toContain('>key 0</span>');
  expect(page).not.toContain('key key');
});
