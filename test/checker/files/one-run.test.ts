/** A run gets one verdict, however its records are divided among files and whichever command reads them. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { checkFiles } from '../../../checker/files/check-files.ts';
import type { FileCheckOptions } from '../../../checker/files/checked-file.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { importHistory } from '../../../trial/imported/import-history.ts';
import { scratchDirectory } from '../../history/scratch.ts';

type Files = { readonly [name: string]: string };

/** Each operation is "f value" or "f value > answer", and has a client of its own. */
const eventsOf = (operations: string): string[] =>
  operations.split('; ').map((operation, at) => {
    const [, f, asked, answered = asked] = /^(\S+) (.*?)(?: > (.*))?$/.exec(operation) ?? [];
    const event = (type: string, value = '', time = 0) =>
      `{:process ${at} :type :${type} :f :${f} :value ${value} :time ${time}}\n`;
    return event('invoke', asked, 10 * at) + event('ok', answered, 10 * at + 5);
  });
const whole = (operations: string): Files => ({ 'history.edn': eventsOf(operations).join('') });
const splitIntoFiles = (operations: string): Files =>
  Object.fromEntries(eventsOf(operations).map((text, at) => [`c${at}.edn`, text]));

function folderOf(files: Files): string {
  const folder = scratchDirectory();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

async function said(files: Files, options: FileCheckOptions = {}): Promise<string> {
  const results = [];
  for await (const { outcome, model, error, notes, verdict } of checkFiles([folderOf(files)], options))
    results.push(outcome, model, error, ...notes, ...(verdict?.reasons ?? []));
  return results.join(' ');
}

const SENT = 'assign ["k"]; send [[:send "k" 1]] > [[:send "k" [0 1]]]';

it.each([
  ['write 1; write 2; read nil > [1 2]', /^pass set/],
  ['write 1; write 2; read nil > [2]', /^violation set/],
  ['write "empty"; read nil > "empty"', /^pass/],
  ['write {"value" 1}; read nil > {"value" 1}', /^pass/],
  ['inc nil > 1; inc nil > 2; inc nil > 2; read nil > 3', /^violation/],
  ['enqueue 1; drain nil > [1]', /^pass/],
  [`${SENT}; poll [[:poll]] > [[:poll {"k" [[0 1]]}]]`, /^pass log/],
  [`${SENT}; poll [[:poll]] > [[:poll {"k" [[0 2]]}]]`, /^violation log/],
  [`${SENT}; pol [[:poll]] > [[:poll {"k" [[0 2]]}]]`, /^broken.*(history.edn: line 5|c2.edn: line 1): :pol/],
  [`${SENT}; send [[:send "k" 2]] > [[:send "k" [1 3]]]`, /^broken.*expected the invoked steps/],
  ['write nil; read nil > 1', /^broken.*no write says what it wrote/],
  ['add 1; read nil > 11', /^violation.*pass --initial/],
])('%s means the same in one file and in a file for each client', async (operations, expected) => {
  expect(await said(whole(operations))).toMatch(expected);
  expect(await said(splitIntoFiles(operations), { join: true })).toMatch(expected);
});

it('a description beside a history counts for check, --join and import', async () => {
  const late = whole('add 1; read nil > 0; read nil :final? true > 1');
  const described = { ...late, 'test.edn': '{:workload :g-counter}' };
  expect(await said(late)).toMatch(/^violation/);
  for (const join of [false, true]) expect(await said(described, { join })).toMatch(/^pass pn-counter/);
  const store = openResultsDatabase(scratchDirectory(), 'write');
  onTestFinished(() => store.close());
  const path = join(folderOf(described), 'history.edn');
  expect((await importHistory(store, path, { model: 'auto', name: 'run' }, 'import')).outcome).toBe('pass');
});

it('a register that was named as one does not pass as a set', async () => {
  const lists = whole('write 1; write 2; read nil > [1 2]');
  expect(await said(lists, { model: 'register' })).toMatch(/^violation register/);
  expect(await said({ ...lists, 'test.edn': '{:workload :lin-kv}' })).toMatch(/^violation cas-register/);
});

it('names the line or the file that keeps pairs from being tuples', async () => {
  const pairs = 'write [1 1]; write [2 2]; read nil > [1 1]';
  expect(await said(whole(pairs))).toMatch(/^violation.*tuples: the operation on line 6 has no key/);
  expect(await said(splitIntoFiles(pairs), { join: true })).toMatch(/^broken.*c2.edn do not/);
  expect(await said(whole('write [1 1]; write 7; read [1 nil]'))).toMatch(/^broken.*on line 3 has no key/);
});

it('does not take a file for one client if a column may name several', async () => {
  const head = 'actor,op,value,start,end\n';
  const files = { 'a.csv': `${head}a,write,1,0,1\na,write,2,2,3\nb,read,1,4,5`, 'b.csv': `${head}c,read,2,6,7` };
  expect(await said(files, { join: true, columns: 'key=none', expect: ['read-your-writes'] })).toMatch(
    /^unknown.*process=actor/,
  );
});

it.each([
  ...['TRUE', '1', 'yes'].map((mark) => [mark, /^violation/] as const),
  ...['FALSE', '0', 'no', ''].map((mark) => [mark, /^pass/] as const),
  ['perhaps', /^broken.*line 3: "final"/] as const,
])('reads "%s" in the column of final reads, or refuses it', async (mark, expected) => {
  const table = `client,op,value,final,start,end\na,add,3,,0,5\nb,read,0,${mark},20,25\na,read,3,true,40,45`;
  expect(await said({ 'run.csv': table }, { model: 'pn-counter' })).toMatch(expected);
});

it.each(['NaN', '#REF!', ''])('does not take a file with the damaged process "%s" for an excerpt', async (process) => {
  const rows = `${process}\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n`;
  expect(await said({ 'history.txt': rows })).toMatch(/^broken.*line 2: process 0 completes what .* on line 1/);
});

it('joined files are refused if they have the same key in two tables', async () => {
  const csv = (table: string, start: number) =>
    `table,process,f,key,value,start,end\n${table},${start},write,x,1,${start},${start + 1}\n`;
  const files = { 'a.csv': csv('users', 0), 'b.csv': csv('orders', 2) };
  expect(await said(files, { join: true })).toMatch(/^broken .*key "x" has the "table" "users", and also "orders"/);
});
