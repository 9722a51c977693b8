/** The files beside a history name its workload. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { checkFiles } from '../../../checker/files/check-files.ts';
import type { CheckedFile, FileCheckOptions } from '../../../checker/files/checked-file.ts';
import { scratchDirectory } from '../../history/scratch.ts';

const inTurn = (...turns: (readonly [f: string, asked: string, answer: string])[]): string =>
  turns
    .map(
      ([f, asked, answer]) =>
        `{:process 0, :type :invoke, :f :${f}, :value ${asked}}\n{:process 0, :type :ok, :f :${f}, :value ${answer}}\n`,
    )
    .join('');
/** Each has one stale read. */
const COUNTER = inTurn(['add', '4', '4'], ['read', 'nil', '0'], ['read', 'nil', '4']);
const SET = inTurn(['add', '4', '4'], ['read', 'nil', '#{}'], ['read', 'nil', '#{4}']);
const LISTS = inTurn(
  ['txn', '[[:append 1 4]]', '[[:append 1 4]]'],
  ['txn', '[[:r 1 nil]]', '[[:r 1 []]]'],
  ['txn', '[[:r 1 nil]]', '[[:r 1 [4]]]'],
);
const EXPORT = `{"process":0,"f":"add","value":4,"invokedAt":1,"completedAt":2,"outcome":"ok","ordeal/judging":{"model":"counter"}}
{"process":0,"f":"read","result":4,"invokedAt":3,"completedAt":4,"outcome":"ok"}`;
const RESULTS = {
  'results.edn': '{:stats {:count 3}, :workload {:valid? false, :final-reads (4), :acceptable ([4 4])}}',
};
const LOG = {
  'jepsen.log': `INFO jepsen.core: Running test:
{:db #object[a.b$c "0x1" "a.b$c@1"]
 :workload :txn-list-append
 :consistency-models (:read-committed)}

INFO jepsen.db: Setting up DB`,
};

async function check(history: string, files: object, options: FileCheckOptions = {}, under = 'run'): Promise<string> {
  const folder = join(scratchDirectory(), under);
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries({ ...files, 'history.edn': history }))
    writeFileSync(join(folder, name), text);
  const { outcome, model, notes }: CheckedFile = (await checkFiles([join(folder, 'history.edn')], options).next())
    .value;
  return [outcome, model, ...notes.filter((note) => note.includes('--model'))].join(' ');
}

it.each<[string, RegExp, ...Parameters<typeof check>]>([
  ['no description', /^violation counter$/, COUNTER, {}],
  ["a checker's fields, but not its verdict", /^pass pn-counter results.edn/, COUNTER, RESULTS],
  ['a test map', /^pass g-set test.edn/, SET, { 'test.edn': '{:name "g-set"}' }],
  ['the results of set-full', /^pass set-full/, SET, { 'results.edn': '{:stable-count 1, :lost-count 0}' }],
  [
    'a command line',
    /^pass pn-counter jepsen.log/,
    COUNTER,
    { 'jepsen.log': 'Command line:\nlein run test -w g-counter --rate 9\n' },
  ],
  ["the log's levels", /^pass list-append jepsen.log.*read-committed/, LISTS, LOG],
  ["the folder's name", /^pass pn-counter the folder/, COUNTER, {}, {}, 'store/g-counter/20250102T030405.678+0100'],
  ['no folder without a timestamp', /^violation counter$/, COUNTER, {}, {}, 'g-counter/old'],
  ['--model first', /^violation counter$/, COUNTER, RESULTS, { model: 'counter' }],
  ['--expect first', /^violation list-append/, LISTS, LOG, { expect: ['strict-serializable'] }],
  ["an export's own model first", /^pass counter$/, EXPORT, RESULTS],
  ['no other model than the one that the run names', /^broken/, SET, RESULTS],
  [
    'no levels if one is unknown',
    /^violation/,
    LISTS,
    { 'test.edn': '{:workload :append, :consistency-models [:read-committed :new]}' },
  ],
  ['no damaged file', /^violation counter$/, COUNTER, { 'results.edn': RESULTS['results.edn'].slice(0, -1) }],
])('follows %s', async (_name, expected, ...given) => expect(await check(...given)).toMatch(expected));
