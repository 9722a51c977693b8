import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { checkFiles } from '../../../checker/files/check-files.ts';
import type { CheckedFile, FileCheckOptions } from '../../../checker/files/checked-file.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { describeTrialVerdict } from '../../../reports/trial/sentence/verdict.ts';
import { shrinkHistory } from '../../../series/shrink/shrink-history.ts';
import { describeStoredVerdict } from '../../../service/work/describe-verdict.ts';
import { formatCheckCommand } from '../../../trial/imported/check-command-line.ts';
import { importHistory } from '../../../trial/imported/import-history.ts';
import { parseStoredSpec } from '../../../trial/stored.ts';
import { loadTrialData } from '../../../trial/trial-report.ts';
import { judgeRecord } from '../../../trial/verdict/judge-record.ts';
import { rejudge } from '../../../trial/verdict/rejudge.ts';
import { ednHistory } from '../../history/edn-history.ts';
import { scratchDirectory } from '../../history/scratch.ts';

/** The result of `ordeal check` for a file. */
async function checkOneFile(path: string, options: FileCheckOptions): Promise<CheckedFile> {
  for await (const one of checkFiles([path], options)) return one;
  throw new Error('no file was checked');
}

/** A Porcupine log, whose format implies the initial value of a key. */
function kvLog(...operations: readonly [f: string, asked: string, answered: string][]): string {
  return operations
    .flatMap(([f, asked, answered], process) => [
      `{:process ${process}, :type :invoke, :f :${f}, :key "0", :value ${asked}}`,
      `{:process ${process}, :type :ok, :f :${f}, :key "0", :value ${answered}}`,
    ])
    .join('\n');
}

const HISTORIES: readonly [name: string, text: string, expected: readonly string[]][] = [
  ['nil after a write', ednHistory(['write', '1', '1'], ['read', 'nil', 'nil']), ['pass', 'violation']],
  ['0 at first', ednHistory(['read', 'nil', '0'], ['write', '1', '1'], ['read', 'nil', 'nil']), ['pass', 'violation']],
  [
    'tuples',
    ednHistory(['write', '[:x 1]', '[:x 1]'], ['write', '[:y 2]', '[:y 2]'], ['read', '[:x nil]', '[:x 1]']),
    ['pass', 'violation'],
  ],
  ['tuples or pairs', ednHistory(['cas', '[[1 2] [nil 4]]', '[[1 2] [nil 4]]']), ['pass', 'violation']],
  ['an empty string at first', kvLog(['get', 'nil', '""'], ['put', '"1"', '"1"'], ['get', 'nil', '"1"']), ['pass']],
  ['an empty string after a put', kvLog(['put', '"1"', '"1"'], ['get', 'nil', '""']), ['violation']],
];

it('an upload that its model rejects gets the same error and line as from `ordeal check`, and is not stored', async () => {
  const directory = scratchDirectory();
  const path = join(directory, 'upload');
  const store = openResultsDatabase(directory, 'write');
  onTestFinished(() => store.close());
  const refused: readonly [model: string, text: string, line: number | null][] = [
    ['register', ednHistory(['write', '1', '1'], ['cas', '[1 2]', '[1 2]']), 3],
    ['semaphore', ednHistory(['acquire', 'nil', 'nil']), null],
    ['auto', ednHistory(['inc', '1', '1'], ['inc', '"x"', '"x"']), 3],
  ];
  for (const [model, text, line] of refused) {
    writeFileSync(path, text);
    const { error } = await checkOneFile(path, { model });
    const upload = { name: 'odd.edn', model, format: 'auto' };
    await expect(importHistory(store, path, upload, '1')).rejects.toThrow(error?.replace(path, 'odd.edn') ?? 'nothing');
    if (line !== null) expect(error).toContain(`: line ${line}: operation `);
  }
  expect([...store.listTrials()]).toEqual([]);
});

it("an upload's initial value applies to the first check, to rechecks, and to the command on its page", async () => {
  const directory = scratchDirectory();
  const path = join(directory, 'upload');
  writeFileSync(path, ednHistory(['read', 'nil', '7'], ['write', '1', '1'], ['read', 'nil', '7']));
  const store = openResultsDatabase(directory, 'write');
  onTestFinished(() => store.close());
  const outcomes = new Map([
    [7, 'late'],
    [8, 'at once'],
  ]);
  for (const initial of outcomes.keys()) {
    const options = { initial, nilReads: 'value' as const };
    const { verdict } = await checkOneFile(path, { model: 'register', ...options });
    const { id } = await importHistory(
      store,
      path,
      { name: 'h.edn', model: 'register', format: 'auto', ...options },
      '1',
    );
    const judged = await judgeRecord(store, store.getTrial(id));
    expect(judged.anomalies.map(({ core }) => core)).toEqual(verdict?.anomalies.map(({ core }) => core));
    outcomes.set(initial, String(judged.anomalies[0]?.core));
    expect(await rejudge(store, store.getTrial(id), true)).toMatchObject({ agrees: true });
    const core = store.getTrial((await shrinkHistory(store, store.getTrial(id)))?.id ?? 'none');
    expect(await rejudge(store, core, true)).toMatchObject({ agrees: true });
    expect(loadTrialData(store, id).repeat[0]?.command).toContain(` --initial ${initial} --nil-reads value `);
  }
  // 7 was read both before it was written and after it was overwritten, so check which read is blamed.
  expect(new Set(outcomes.values()).size).toBe(2);
});

it.each(HISTORIES)(
  'a history with %s honours the nil and tuple options as `ordeal check` does, including on a recheck',
  async (name, text, expected) => {
    const directory = scratchDirectory();
    const path = join(directory, 'upload');
    writeFileSync(path, text);
    const store = openResultsDatabase(directory, 'write');
    onTestFinished(() => store.close());
    const seen = new Set<string>();
    for (const nilReads of [undefined, 'value', 'any'] as const)
      for (const tuples of [undefined, true, false]) {
        const options = { ...(nilReads && { nilReads }), ...(tuples !== undefined && { tuples }) };
        const { error, outcome, verdict, model, format } = await checkOneFile(path, options);
        const kept = importHistory(store, path, { name, model: 'auto', format: 'auto', ...options }, '1');
        if (error !== null) {
          await expect(kept).rejects.toThrow(error.slice(path.length));
          continue;
        }
        const { id } = await kept;
        const judged = await judgeRecord(store, store.getTrial(id));
        expect({ said: options, outcome: judged.outcome, reasons: judged.reasons }).toEqual({
          said: options,
          outcome,
          // A stored history has no lines.
          reasons: verdict?.reasons.map((reason) => reason.replace(/, line \d+\)/, ')')),
        });
        seen.add(outcome);
        const trial = store.getTrial(id);
        expect([options, await rejudge(store, trial)]).toMatchObject([options, { agrees: true }]);
        expect(() => parseStoredSpec(trial)).toThrow('is a history without a spec');
        if (outcome === 'violation') {
          const core = store.getTrial((await shrinkHistory(store, trial))?.id ?? 'none');
          expect([options, await rejudge(store, core, true)]).toMatchObject([options, { agrees: true }]);
          expect({ said: options, outcome: (await judgeRecord(store, core)).outcome }).toEqual({
            said: options,
            outcome,
          });
        }
        const told = describeTrialVerdict(loadTrialData(store, id));
        expect(describeStoredVerdict(store, trial, [...store.readOperations(id)], [])?.whole).toBe(told);
        // A file without times has events, but no nanoseconds.
        expect(told).not.toMatch(/\d ns\b/);
        const command = formatCheckCommand(name, { model: model ?? 'auto', format: format ?? 'auto', ...options });
        expect(loadTrialData(store, id).repeat).toMatchObject([{ command }]);
      }
    expect([...seen].sort()).toEqual(expected);
  },
);
