import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { distinctFiles, listHistoryFiles, seemsPartOfRun } from '../../../history/files/history-files.ts';
import { findTestDescription } from '../../../history/files/test-description.ts';
import { scratchDirectory } from '../scratch.ts';

const BANK = '{:read-count 1, :first-error nil}';

test.each([
  [{ 'test.edn': '{:name "echo", :workload :kafka}', 'jepsen.log': 'Command line:\nrun -w echo' }, 'log'],
  [{ 'jepsen.log': 'Command line:\nrun -w echo --consistency-models serializable', 'results.edn': BANK }, 'echo'],
  [{ 'jepsen.log': 'Command line:\nrun -w echo\nRunning test: {:workload :bank}' }, 'bank'],
  [{ 'results.edn': '{:recovered-count 0, :unexpected-count 0, :duplicated-count 0}' }, 'total-queue'],
  [{ 'results.edn': '{:recovered-count 0, :unexpected-count 0}' }, 'set-full'],
  [{ 'results.edn': `{:a ${BANK}, :b ${BANK}}` }, 'bank'],
  [{ 'results.edn': `{:a ${BANK}, :b {:bad-error-types []}}` }, null],
])("%j gives the model %s, for the run's own history only", (files, model) => {
  const folder = scratchDirectory();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  expect(findTestDescription(join(folder, 'history.edn'))).toEqual(model && { model, source: Object.keys(files)[0] });
  expect(findTestDescription(join(folder, 'other.edn'))).toBeNull();
});

test('a file that is both named and found in a folder is read once, as a named file', () => {
  const folder = scratchDirectory();
  const path = join(folder, 'history.txt');
  writeFileSync(path, '');
  for (const paths of [
    [folder, path],
    [path, folder],
  ])
    expect(distinctFiles(listHistoryFiles(paths))).toEqual([{ path, named: true }]);
  expect(listHistoryFiles([folder])).toEqual([{ path, named: false }]);
  expect(() => listHistoryFiles(['-', '-'])).toThrow('named twice');
});

test("a rotated or compressed file belongs to a run of its type, but etcd's watches do not", () => {
  const run = [{ path: 'a.log' }, { path: 'a.json' }];
  expect(['b.LOG.1.gz', 'b.csv', 'c/watch.json'].filter((path) => seemsPartOfRun(path, run))).toEqual(['b.LOG.1.gz']);
});
