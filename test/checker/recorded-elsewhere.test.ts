/** Small histories as other tools and people write them, each with the answer that `ordeal check` must give. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, vi } from 'vitest';
import { createCheckCommand } from '../../cli/check/command.ts';
import { scratchDirectory } from '../history/scratch.ts';

const FOLDER = fileURLToPath(new URL('recorded-elsewhere', import.meta.url));

async function check(path: string, flags: string): Promise<string> {
  let said = '';
  const spies = [process.stdout, process.stderr].map((stream) =>
    vi.spyOn(stream, 'write').mockImplementation((text) => {
      said += text;
      return true;
    }),
  );
  try {
    await createCheckCommand(() => {}).parseAsync([path, ...flags.split(' ').filter(Boolean)], { from: 'user' });
    return said.replace(/\s+/g, ' ');
  } catch (error) {
    return String(error);
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}

it.each([
  ['both-read-then-append.edn', '--consistency-models cursor-stability', /^violation.*Lost update/],
  ['both-read-then-append.edn', '--expect read-committed', /^pass/],
  ['both-read-then-append.edn', '--expect monotonic-atomic-view', /^pass/],
  ['both-read-then-append.edn', '--initial 3', /^broken.*--initial has no meaning/],
  ['both-read-then-append.edn', '--expect sequential', /^broken.*cannot be decided/],
  ['half-a-transaction.edn', '--expect monotonic-atomic-view', /^unknown.*no check of its own/],
  ['gone-before-the-first-read.edn', '--initial {"0":30,"1":30}', /^violation.*found 53.*began with 60/],
  ['gone-before-the-first-read.edn', '--total 60', /^violation.*found 53/],
  ['first-read-is-wrong.edn', '', /^violation.*client 41.*line 3/],
  ['balances-in-a-list.edn', '', /^violation.*found 83/],
  ['account-vanished.edn', '', /^violation/],
  ['below-zero.edn', '', /^violation.*--negative-balances/],
  ['below-zero.edn', '--negative-balances', /^pass/],
  ['never-came-out.edn', '', /^pass.*job-c/],
  ['never-came-out.edn', '--model total-queue', /^violation.*job-c/],
  ['a-file-per-client', '', /^pass.*--join/],
  ['a-file-per-client', '--join', /^violation.*ann's read from 160 to 170 \(line 3 of ann.csv/],
  ['sum-arrives-late.edn', '', /^violation.*--model pn-counter/],
  ['sum-arrives-late.edn', '--model g-counter', /^pass/],
  ['sum-never-arrives.edn', '--model pn-counter', /^violation.*at most 26/],
  ['gossip-arrives.edn', '', /^pass/],
  ['gossip-lost.edn', '', /^violation.*without 701/],
  ['element-arrives-late.edn', '--model set-full', /^pass/],
  ['element-arrives-late.edn', '--workload g-set', /^pass/],
  ['element-arrives-late.edn', '--model set', /^violation/],
  ['said-back.edn', '', /^pass/],
  ['cents.edn', '', /^pass/],
  ['tenths.csv', '', /^pass/],
  ['exponent.csv', '', /^pass/],
  ['a-cent-missing.edn', '', /^violation.*30\.29/],
  ['two-replicas.edn.gz', '--expect read-atomic --budget 1ms', /^pass/],
  ['counter-timeouts.edn.gz', '', /^pass/],
  ['empty-lists.edn.gz', '--budget 1ms', /^violation/],
  ['empty-lists.edn.gz', '--budget 1ms --expect read-committed', /^vacuous.*no read ever saw/],
  ['ends-only.edn', '--expect serializable', /^violation.*Write skew/],
  ['ends-only.edn', '--expect snapshot-isolation', /^pass/],
  ['excerpt.edn', '', /^violation.*Stale read.*line 6/],
  ['unknown-outcome.edn', '', /^pass.*3 operations/],
  ['names.csv', '', /bob's read from 70 to 80 \(line 5\).*Kept: sequential.*stale by 10 time units/],
  ['names.csv', '--json', /"place":"line 5","client":"bob","start":"70"/],
  ['names.csv', '--expect sequential', /^pass/],
  ['names.csv', '--expect read-your-writes', /^vacuous.*no client read a key after writing/],
  ['names.csv', '--model register --expect serializable', /^InputError.*cannot be decided/],
  ['names.csv', '--columns key=item', /^broken.*no such column/],
  ['dates.csv', '', /web-2's read of door from 09:21:39/],
  ['epoch.csv', '', /from 1772615703500 .* 3\.1 s before/],
  ['no-times.edn', '', /acknowledged 1 event before/],
  ['overlap.csv', '', /^broken.*client ann/],
  ['backwards.csv', '', /^broken.*end \(10\) is before start \(30\)/],
  ['nil-after-a-write.edn', '', /^violation.*--nil-reads any/],
  ['writes-of-nothing.csv', '', /^broken.*add a column/],
  ['numbered-functions.json', '', /^broken.*"Op" is 1/],
  ['nested-requests.ndjson', '', /^violation.*etcd/],
  ['send-and-fetch.edn', '', /^pass.*kafka/],
])('%s %s', async (file, flags, answer) => {
  expect(await check(join(FOLDER, file), flags)).toMatch(answer);
});

const table = (rows: string): string => `client,op,value,result,start,end,node\n${rows.replaceAll(' ', '\n')}`;
const transactions = (...steps: string[]): string => steps.map((value) => `{:type :ok, :value [${value}]}`).join('\n');
const tableWithoutClients = (rows: string): string => table(rows).replace('client,', '');
const OWN_WRITES = 'a,write,1,,0,1, a,read,,1,2,3, a,write,2,,4,5,';
const OWN_WRITE_MISSED = table(`${OWN_WRITES} a,read,,1,6,7,`);
const tinyAdd = (sum: string, amount = '0.000000000000000001'): string =>
  table(`a,add,1,,0,1, a,add,${amount},,2,3, b,read,,${sum},4,5,`);
const WRITER_AND_READER = ['{"op":"write","qty":1,"start":0,"end":1}', '{"op":"read","got":1,"start":2,"end":3}'];
const ZONES = ['a,write,1,,10:00:00-01:30,10:00:01-01:30,', 'b,read,,7,13:30:02+02:00,13:30:03+02:00,'];
const FORK = ['[:w 1 1]', '[:w 2 1]', '[:r 1 1] [:r 2 nil]'];

it.each([
  ['only a nemesis', ['{:type :info, :process :nemesis, :f :start}'], '', /^vacuous.*nemesis/],
  ['a node without a final read', [table('a,add,1,,0,1,n1 b,read,,[1],2,3,n2')], '--model g-set', /^unknown.*of n1/],
  ['a set with initial elements', [table('a,add,1,,0,1, b,read,,[1],2,3,')], '--initial [7]', /^violation/],
  [
    'a set that lost one of four',
    [table('a,add,1,,0,1, a,add,2,,2,3, a,add,3,,4,5, a,add,4,,6,7, b,read,,"[1,3,4]",8,9,')],
    '--json',
    /a read of 3 elements without 2/,
  ],
  ['a floating-point sum', [table('a,add,0.1,,0,1, a,add,0.2,,2,3, b,read,,0.30000000000000004,4,5,')], '', /^pass/],
  [
    'repeated values',
    [table('a,write,1,,0,1, a,write,1,,2,3, a,read,,,4,5,')],
    '--expect sequential',
    /^violation.*its value, nothing, is older than 1/,
  ],
  ['a long fork', [transactions(...FORK, '[:r 1 nil] [:r 2 1]')], '--model long-fork', /^violation.*long fork/],
  ['no long fork', [transactions(...FORK, '[:r 1 1] [:r 2 1]')], '--model long-fork', /^pass/],
  ['no commit', ['{:type :fail, :value [[:w 1 1]]}'], '', /^vacuous(?!.*level)/],
  ['an excerpt with an earlier value', ['0 :ok :read 5\n1 :invoke :read nil\n1 :ok :read 5'], '', /^pass.*excerpt/],
  ['a line of other text', ['0 :invoke :write 5\noops\n0 :ok :write 5'], '', /ignored: 1, the first on line 2/],
  [
    'files in two time zones',
    [
      table('a,write,1,,2026-03-04T10:00:00+01:00,2026-03-04T10:00:01+01:00,'),
      table('b,read,,1,2026-03-04T09:00:02Z,2026-03-04T09:00:03Z,'),
    ],
    '--join',
    /^pass/,
  ],
  ['files with and without fractions', [table('a,write,1,,0.5,1.5,'), table('b,read,,1,2,3,')], '--join', /^pass/],
  ['a mapped field that no event has', [transactions(...FORK)], '--columns process=who', /^broken.*names who/],
  [
    'mapped fields that some files have',
    WRITER_AND_READER,
    '--join --columns value=qty --columns result=got,error=why',
    /^pass/,
  ],
  [
    'a mapped field that no file has',
    WRITER_AND_READER,
    '--join --columns value=qty,result=got,expected=was',
    /^broken.*names was/,
  ],
  [
    'a client in two files',
    [table(OWN_WRITES), table('a,read,,1,6,7,')],
    '--join --expect read-your-writes',
    /^violation.*client a's/,
  ],
  [
    'two clients of one name',
    [table(OWN_WRITES), table('a,read,,,0,7,')],
    '--join --expect sequential',
    /^pass.*separate sessions: a/,
  ],
  [
    'files that name no clients',
    [tableWithoutClients('read,,2,6,7,'), tableWithoutClients('write,1,,0,1, write,2,,2,3, read,,1,4,5,')],
    '--join --expect sequential',
    /^violation.*client 1's read/,
  ],
  ['a table without a header', [table(OWN_WRITES), 'b,read,,1,6,7,'], '', /broken.*1\.txt.*needs a header row/],
  ['an unrecognised file of a run', [table(OWN_WRITES), 'b saw 1'], '--join', /^broken.*name the files/],
  ['a repeated --expect', [OWN_WRITE_MISSED], '--expect read-your-writes --expect monotonic-reads', /^violation/],
  [
    'a repeated --consistency-models',
    [OWN_WRITE_MISSED],
    '--consistency-models sequential --consistency-models monotonic-reads',
    /^violation.*its value, 1, is older than 2/,
  ],
  [
    'long decimals that differ',
    [table('a,write,1.000000000000000001,,0,1, b,read,,1.000000000000000002,2,3,')],
    '',
    /^violation/,
  ],
  ['a count with too many digits', [tinyAdd('1.10000000000000000001', '0.1')], '', /^broken.*line 4.*too many digits/],
  ['a sum with too many digits', [tinyAdd('1')], '', /^broken.*line 3.*too many digits/],
  ['a tiny add that arrived', [tinyAdd('1.000000000000000001')], '--model pn-counter', /^pass/],
  ['a tiny add that was lost', [tinyAdd('1')], '--model pn-counter', /^violation.*1\.000000000000000001/],
  ['a sum that resembles a rounding error', [tinyAdd('1.00000000000001', '1e-14')], '--model pn-counter', /^pass/],
  ['a result without an end', [table(`${OWN_WRITES} b,read,,99,6,,`)], '', /^broken.*line 5.*99 but no end/],
  ['reads without an answer', [table(`${OWN_WRITES} b,read,,,6,, c,read,,timeout,6,,`)], '', /^pass/],
  [
    'repeated values that no writer reads',
    [table('a,write,1,,0,1, a,write,1,,2,3, b,read,,1,4,5,')],
    '--expect read-your-writes',
    /^vacuous/,
  ],
  [
    'repeated values that the writer reads',
    [table('a,write,1,,0,1, a,write,1,,2,3, a,read,,1,4,5,')],
    '--expect read-your-writes',
    /^pass/,
  ],
  [
    'a reader that never finds a value',
    [table('a,write,1,,0,1, b,read,,,2,3, b,read,,,4,5,')],
    '--expect sequential',
    /^vacuous.*finding a written value/,
  ],
  ['a time from another zone', [table(ZONES.join(' '))], '', /from 10:00:02-01:30/],
  ['a time from the zone of another file', ZONES.map(table), '--join', /from 10:00:02-01:30/],
  ['files without times', ['0 :invoke :write 5', '1 :invoke :write 6'], '--join', /^broken.*has no times/],
  [
    'a damaged file among those of a run',
    [table('a,write,1,,3,1,'), table('b,read,,1,4,5,')],
    '--join',
    /^broken(?!.*violation)/,
  ],
])('%s', async (_, texts, flags, answer) => {
  const folder = scratchDirectory();
  for (const [at, text] of texts.entries()) writeFileSync(join(folder, `${at}.txt`), text);
  expect(await check(folder, flags)).toMatch(answer);
});

it('joins a file once, however often it is named', async () => {
  const folder = scratchDirectory();
  writeFileSync(join(folder, 'a.csv'), tinyAdd('3', '2'));
  expect(await check(folder, `--join ${folder}/./a.csv`)).toMatch(/^pass.*3 operations/);
});
