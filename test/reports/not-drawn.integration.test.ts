import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { runTrial } from '../../trial/run.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { writeReport } from '../../trial/trial-report.ts';
import { ordeal } from '../cli/command.ts';
import { ordealInProcess } from '../cli/in-process.ts';
import { scratchDirectory } from '../history/scratch.ts';

test('a trial keeps its verdict and is stored even if its report cannot be rendered', async () => {
  const store = openResultsDatabase(scratchDirectory(), 'write');
  writeFileSync(join(store.directory, 'reports'), 'a file where the pages should go');
  const spec = parseSpec({ seed: 3, world: 'simulator', faults: [], timeMs: 300, clients: 3 });
  const { id, verdict } = await runTrial(spec, { store });
  const { reportPath, reportError } = writeReport(store, id);
  expect(reportPath).toBeNull();
  expect(reportError).toContain('reports');
  expect(store.getTrial(id)).toMatchObject({ state: 'finished', outcome: verdict.outcome });
  store.close();
});

test('a run whose report cannot be rendered prints a warning and advice, and keeps its outcome and exit code', async () => {
  const directory = scratchDirectory();
  writeFileSync(join(directory, 'reports'), 'a file where the pages should go');
  const args = [
    '--world',
    'simulator',
    '--seed',
    '3',
    '--faults',
    'none',
    '--time',
    '1s',
    '--store',
    directory,
    '--quiet',
  ];
  const { code, out, err } = await ordeal('run', ...args);
  expect(code).toBe(0);
  expect(out).toMatch(/^PASS .*NONE: it could not be rendered/s);
  expect(err).toMatch(/THE REPORT COULD NOT BE DRAWN: .*\n.*npx ordeal report \S+ --store /);
});

const LINES = [
  { index: 0, process: 1, f: 'write', key: 'k', value: 1, outcome: 'ok', result: null, invokedAt: 0, completedAt: 10 },
  { index: 1, process: 2, f: 'read', key: 'k', value: null, outcome: 'ok', result: 7, invokedAt: 20, completedAt: 30 },
];

test('each external history gets its own page, even with duplicate names, and a rendering failure does not change the exit code', async () => {
  const directory = scratchDirectory();
  const files = ['a', 'b'].map((name) => {
    mkdirSync(join(directory, name));
    const file = join(directory, name, 'history.ndjson');
    writeFileSync(file, LINES.map((line) => `${JSON.stringify({ ...line, error: null, node: null })}\n`).join(''));
    return file;
  });
  const pages = join(directory, 'pages');
  const good = await ordealInProcess(directory, 'check', '--out', pages, ...files);
  expect(good.code).toBe(1);
  for (const name of ['history.ndjson.html', 'history.ndjson-2.html'])
    expect(readFileSync(join(pages, name), 'utf8')).toContain('returned 7, but nobody ever wrote that value');
  const blocked = join(directory, 'blocked');
  mkdirSync(join(blocked, 'history.ndjson.html'), { recursive: true });
  const { code, err, out } = await ordealInProcess(directory, 'check', '--out', blocked, files[0] as string);
  expect(code).toBe(1);
  expect(out).toContain('Value never written');
  expect(err).toContain('could not be rendered');
});
