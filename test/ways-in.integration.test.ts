/** The same history gets the same outcome from every way in, and so does every `check` command that Ordeal prints. */

import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { Verdict } from '../checker/verdict.ts';
import { main } from '../cli/main.ts';
import { writeNdjson } from '../history/formats/writers/ndjson.ts';
import { openResultsDatabase } from '../history/store/results-database.ts';
import { OUTCOMES } from '../history/trial-records.ts';
import { check, type Json, type Model, type Operation, type OrdealError } from '../index.ts';
import type { JudgeNames } from '../trial/imported/import-options.ts';
import { loadTarget } from '../trial/project/project.ts';
import { loadTrialData } from '../trial/trial-report.ts';
import { seriesLength } from './series-length.ts';
import { type Job, type RunningService, runService } from './service/running.ts';

type Call = readonly [f: string, value: Json, result?: Json];

/** One call after another, each by a client of its own. */
const inTurn = (...calls: Call[]): Operation[] =>
  calls.map(([f, value, result = null], index) => ({
    index,
    process: index,
    f,
    key: f === 'txn' ? null : 'x',
    value,
    outcome: 'ok',
    result,
    error: null,
    invokedAt: 100 * index,
    completedAt: 100 * index + 50,
    node: null,
  }));

const FINE = inTurn(['write', 1], ['write', 2], ['read', null, 2]);
const STALE = inTurn(['write', 1], ['write', 2], ['read', null, 1]);
/** The stale read finds what its own client wrote. */
const OWN_WRITE = STALE.map((one) => ({ ...one, process: one.index % 2 }));
const appendCall = (element: number): Call => ['txn', [['append', 'x', element]], [['append', 'x', element]]];
const readCall = (...list: number[]): Call => ['txn', [['r', 'x', null]], [['r', 'x', list]]];
const STALE_LIST = inTurn(appendCall(1), appendCall(2), readCall(1), readCall(1, 2));

/** A register that keeps its first value, so it accepts STALE and rejects FINE. */
const FIRST_WINS: Model<Json> = {
  init: () => null,
  step: (held, { f, value }, result) =>
    f === 'write' ? (held ?? value) : result === undefined || result === held ? held : undefined,
};
const FIRST_WINS_TEXT = `{ init: ${FIRST_WINS.init}, step: ${FIRST_WINS.step} }`;
const MODEL = './first-wins.mjs';
const WORKLOAD = './first-writes.mjs';

const TABLE: readonly [name: string, history: Operation[], flags: JudgeNames, project: JudgeNames, outcome: string][] =
  [
    ['a correct history', FINE, {}, {}, 'pass'],
    ['a stale read', STALE, {}, {}, 'violation'],
    ['writes alone', inTurn(['write', 1], ['write', 2]), {}, {}, 'vacuous'],
    ['a cas without a pair', inTurn(['write', 1], ['cas', 7, true]), {}, {}, 'broken'],
    ["what a user's model accepts", STALE, { model: MODEL }, {}, 'pass'],
    ["what a user's model rejects", FINE, { model: MODEL }, {}, 'violation'],
    ["writes alone under a user's model", inTurn(['write', 1]), { model: MODEL }, {}, 'vacuous'],
    ["what the project's workload rejects", FINE, {}, { workload: WORKLOAD }, 'violation'],
    ['a stale read under a weaker promise', OWN_WRITE, { expect: 'read-your-writes' }, {}, 'pass'],
    ["a stale list at the project's level", STALE_LIST, {}, { expect: 'serializable' }, 'pass'],
    [
      "a stale list at a flag's level",
      STALE_LIST,
      { expect: 'strict-serializable' },
      { expect: 'serializable' },
      'violation',
    ],
    ["a register that the project's level does not fit", STALE, {}, { expect: 'serializable' }, 'violation'],
    ["a register that a flag's level does not fit", STALE, { expect: 'serializable' }, {}, 'broken'],
  ];

/**
 * An upload costs a process. The service judges as `import` does, and other rows give it the same settings as these.
 */
const NOT_UPLOADED = seriesLength({
  suite: [
    'a correct history',
    'a stale read',
    "what a user's model rejects",
    "writes alone under a user's model",
    'a stale read under a weaker promise',
  ],
  nightly: [],
});

const here = process.cwd();
const folder = realpathSync(mkdtempSync(join(tmpdir(), 'ordeal-ways-in-')));
beforeAll(() => {
  process.chdir(folder);
  writeFileSync(MODEL, `export default ${FIRST_WINS_TEXT};`);
  writeFileSync(
    WORKLOAD,
    `export default { name: 'first', next: () => ({ f: 'read', key: 'x', value: null }), model: ${FIRST_WINS_TEXT} };`,
  );
});
afterAll(() => {
  process.chdir(here);
  rmSync(folder, { recursive: true, force: true });
});

const configure = (project: JudgeNames): void => writeFileSync('ordeal.yaml', JSON.stringify(project));

/** Runs a command in this process. Its outcome is that of its exit code. */
async function ordeal(...words: string[]): Promise<{ outcome: string; out: string; err: string }> {
  const spies = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, 'write').mockReturnValue(true));
  const code = await main(words);
  const [out = '', err = ''] = spies.map((spy) => spy.mock.calls.map(([text]) => text).join(''));
  for (const spy of spies) spy.mockRestore();
  return { outcome: OUTCOMES[code] ?? 'refused', out, err };
}

/** Pastes the `check` command in a text into a project that would judge otherwise. */
async function runPastedCommand(text: string): Promise<string> {
  const [, words = ''] = /npx ordeal (check [^<\n"]*)/.exec(/data-copy="(.*?)"/.exec(text)?.[1] ?? text) ?? [];
  configure({ model: 'cas-register', expect: 'monotonic-reads' });
  return (await ordeal(...words.split(' '))).outcome;
}

function checkCommandOf(id: string): string {
  const store = openResultsDatabase('ordeal-data', 'read');
  const command = loadTrialData(store, id).repeat.find(({ name }) => name === 'check')?.command ?? '';
  store.close();
  return command;
}

async function withService<T>(
  project: JudgeNames,
  use: (service: RunningService) => Promise<T>,
  files = { model: MODEL, workload: WORKLOAD } as JudgeNames,
): Promise<T> {
  const service = await runService(join(folder, 'ordeal-data'), {}, { project, definitions: await loadTarget(files) });
  return use(service).finally(() => service.stop());
}

const upload = (service: RunningService, query: object): Promise<Response> =>
  service.ask(`/api/v1/checks?${new URLSearchParams({ ...query })}`, {
    method: 'POST',
    body: readFileSync('h.ndjson'),
  });

it.each(TABLE)('%s gets one outcome', async (name, history, given, project, outcome) => {
  configure(project);
  writeFileSync('h.ndjson', [...writeNdjson(history)].join(''));
  const flags = [...Object.entries(given).flatMap(([flag, value = '']) => [`--${flag}`, value]), 'h.ndjson'];
  const imported = await ordeal('import', '--json', ...flags);
  const shrunk = await ordeal('shrink', ...flags);
  const isOwn = (given.model ?? project.workload) !== undefined;
  const level = given.expect ?? (history === STALE_LIST ? project.expect : undefined);
  const found = {
    check: (await ordeal('check', ...flags)).outcome,
    report: (await ordeal('check', '--out', 'pages', ...flags)).outcome,
    repro: (await ordeal('repro', ...flags)).outcome,
    // A store takes no malformed history.
    import: imported.outcome === 'refused' ? 'broken' : JSON.parse(imported.out).outcome,
    library: await check(history, isOwn ? FIRST_WINS : 'auto', {
      reports: 'pages',
      ...(level && { expect: level }),
    }).then(
      (verdict) => verdict.outcome,
      (error: OrdealError) => error.outcome,
    ),
    ...(!NOT_UPLOADED.includes(name) && {
      service: await withService(project, async (service) => {
        const job = await service.ended(((await (await upload(service, given)).json()) as Job).job);
        return job.error?.startsWith('uploaded: ') ? 'broken' : job.outcome;
      }),
    }),
  };
  expect(found).toEqual(Object.fromEntries(Object.keys(found).map((way) => [way, outcome])));
  expect(shrunk.outcome, shrunk.err).toBe(outcome === 'violation' ? outcome : 'refused');
  if (outcome === 'broken') return;
  const commands = [readFileSync('pages/h.ndjson.html', 'utf8'), checkCommandOf(JSON.parse(imported.out).trial)];
  for (const text of outcome === 'violation' ? [...commands, shrunk.out] : commands)
    expect(await runPastedCommand(text)).toBe(outcome);
});

it('a malformed line is broken for `check` and `repro` alike', async () => {
  writeFileSync('h.ndjson', `${[...writeNdjson(FINE)].join('')}{"index": oops}\n${[...writeNdjson(FINE)].join('')}`);
  for (const command of ['check', 'repro']) expect((await ordeal(command, 'h.ndjson')).outcome).toBe('broken');
});

it('--config names another project, and printed commands keep it', async () => {
  configure({});
  mkdirSync('other');
  writeFileSync('other/own.mjs', readFileSync(MODEL));
  writeFileSync('other/ordeal.yaml', 'model: ./own.mjs');
  writeFileSync('h.ndjson', [...writeNdjson(FINE)].join(''));
  const { outcome } = await ordeal('check', '--config', 'other/ordeal.yaml', '--out', 'pages', 'h.ndjson');
  // The flag chooses the project for the whole process.
  delete process.env.ORDEAL_PROJECT;
  const again = await runPastedCommand(readFileSync('pages/h.ndjson.html', 'utf8'));
  delete process.env.ORDEAL_PROJECT;
  expect({ outcome, again }).toEqual({ outcome: 'violation', again: 'violation' });
});

describe('a stored trial', () => {
  const run = async (...flags: string[]): Promise<{ outcome: string; trial: string }> => {
    configure({});
    const { out, err } = await ordeal(
      ...'run --world simulator --nodes 3 --time 1s --faults none --seed 1 --json'.split(' '),
      ...flags,
    );
    expect(out, err).not.toBe('');
    return JSON.parse(out);
  };

  it.each([
    ['--expect', 'read-your-writes'],
    ['--model', MODEL],
  ])('that was run with %s %s has that flag in its `check` command', async (flag, value) => {
    const { outcome, trial } = await run(flag, value);
    writeFileSync('history.ndjson', (await ordeal('export', trial)).out);
    expect(checkCommandOf(trial)).toContain(`${flag} ${value}`);
    expect(await runPastedCommand(checkCommandOf(trial))).toBe(outcome);
  });

  it('has its whole verdict served by the API', async () => {
    const { trial } = await run('--workload', 'list-append');
    const { verdict } = JSON.parse((await ordeal('show', trial, '--json')).out) as { verdict: Verdict };
    expect(verdict).toHaveProperty('isolation.holds');
    expect((await withService({}, (service) => service.api('GET', `/trials/${trial}/verdict`))).json).toEqual(verdict);
  });

  it("that a user's model judged is judged by no other, and neither a bundle nor an upload loads the model", async () => {
    configure({});
    writeFileSync('h.ndjson', [...writeNdjson(FINE)].join(''));
    const trial = (await ordeal('import', '--model', MODEL, 'h.ndjson')).out.trim();
    for (const command of ['shrink', 'repro']) expect((await ordeal(command, trial)).outcome).toBe('violation');
    await ordeal('export', trial, '--bundle', 'h.ordeal');
    expect((await ordeal('shrink', 'h.ordeal', '--store', 'elsewhere')).err).toContain('may not run code');
    expect((await ordeal('shrink', 'h.ordeal', '--store', 'elsewhere', '--model', MODEL)).outcome).toBe('violation');
    const withoutModel = async (service: RunningService): Promise<void> => {
      expect((await upload(service, { model: MODEL })).status).toBe(400);
      const { json } = await service.api<Job>('POST', `/trials/${trial}/judge`);
      expect(await service.ended(json.job)).toMatchObject({
        state: 'failed',
        error: expect.stringContaining('is not loaded'),
      });
    };
    await withService({}, withoutModel, {});
  });
});
