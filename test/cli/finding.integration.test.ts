import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CommandFinds } from '../../cli/hunt/finds.ts';
import {
  formatAllBugsSummary,
  formatBugRow,
  formatHuntResult,
  type HuntFlags,
  type HuntResult,
} from '../../cli/hunt/output.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { readCorpus } from '../../series/corpus/corpus.ts';
import { HuntTally } from '../../series/hunt/hunt-tally.ts';
import { createHostedHunt } from '../../series/hunt/planning/hosted.ts';
import { sharedRunner } from '../series/shared-runner.ts';
import { ordealInProcess } from './in-process.ts';

const { huntHosted, runner } = sharedRunner();
const directory = mkdtempSync(join(tmpdir(), 'ordeal-finding-'));
const file = join(directory, 'file');
writeFileSync(file, '');
const ordeal = (...args: string[]) => ordealInProcess(directory, ...args);
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const TIME_MS = 500;
const flags: HuntFlags = { seed: 1, typedArgs: [], time: TIME_MS, shrink: false, store: join(directory, 'store') };

let result: HuntResult;
beforeAll(async () => {
  const bugs = ['ack-at-append'];
  const hunt = { bugs, timeMs: TIME_MS };
  const tally = await huntHosted(hunt, { seedsMax: 30 });
  result = {
    main: createHostedHunt({}, bugs, TIME_MS),
    tally,
    effort: tally.effort,
    finds: [...tally.finds.keys()],
    brokenOrUnknown: [],
    groups: [],
    kept: [],
    unrecorded: [],
    next: null,
  };
});

describe('a hunt', () => {
  it('does not start if the store is not writable', async () => {
    const { code, out, err } = await ordeal('hunt', '--store', join(file, 'store'), '--threads', '1');
    expect({ code, out }).toEqual({ code: 64, out: '' });
    expect(err).toMatch(/^ordeal: finds could not be stored: .*\n$/);
  });

  it('prints the seed, oracle and repro command of a failure that could not be stored', () => {
    const [find] = result.finds;
    const again = `npx ordeal hunt --system raft --world simulator --time 500ms --bug ack-at-append --seed ${find?.seed} --seeds 1`;
    expect(formatHuntResult(result, flags)).toContain(`  seed ${find?.seed}: ${find?.title}`);
    for (const output of [formatHuntResult(result, flags), formatBugRow(result, flags)])
      expect(output).toContain(again);
  });

  it("describes a failure with its trial's summary sentence", async () => {
    using store = openResultsDatabase(flags.store, 'write');
    const signal = new AbortController().signal;
    const context = {
      flags: { ...flags, shrink: false },
      runner,
      signal,
      cutoff: signal,
      tally: result.tally,
      senders: [],
    };
    const { kept } = await new CommandFinds(result, store, context).finish();
    const [first] = kept;
    expect(first?.sentence).toMatch(/^[A-Z].*\.$/s);
    expect(formatHuntResult({ ...result, kept }, { ...flags, verbose: true })).toContain(
      `  seed ${first?.run.seed}: ${first?.sentence}\n`,
    );
  });

  it('for all bugs reports an interruption, and lists the bugs not tried', () => {
    const tally = Object.assign(new HuntTally(), { interrupted: true });
    const none = { ...result, main: { ...result.main, bugs: ['no-dedupe'] }, tally, finds: [] };
    const results = [result, none];
    const asked = [['ack-at-append'], ['no-dedupe'], ['direct-swap'], ['follower-read']];
    expect(formatAllBugsSummary(results, asked).trim().split('\n')).toEqual([
      'INTERRUPTED: 1 of 1 bug found in the built-in cluster',
      'interrupted while hunting: no-dedupe',
      'not tried: direct-swap, follower-read',
    ]);
    expect(formatBugRow(none, flags)).toContain('interrupted before anything was found');
    expect(formatAllBugsSummary(results.slice(0, 1), asked.slice(0, 1))).toBe(
      '\n1 of 1 bug found in the built-in cluster\n',
    );
  });
});

describe('a corpus', () => {
  it('without an entry is vacuous, and says so', async () => {
    const empty = join(directory, 'empty');
    mkdirSync(empty);
    const { code, out } = await ordeal('corpus', 'run', '--corpus', empty);
    expect({ code, out }).toEqual({
      code: 3,
      out: `VACUOUS  there is no entry to run in ${empty}: nothing was checked\n`,
    });
  });

  it('that is missing or has an invalid entry gives a one-line error', () => {
    expect(() => readCorpus(join(directory, 'missing'))).toThrow(
      /^cannot read the corpus in .*missing \(ENOENT\): .*$/,
    );
    const wrong = join(directory, 'wrong');
    mkdirSync(wrong);
    for (const text of ['{"name": 3}', '{bad', '[]']) {
      writeFileSync(join(wrong, 'entry.json'), text);
      expect(() => readCorpus(wrong)).toThrow(/^.*entry\.json is not a corpus entry: [^\n]+$/);
    }
  });
});

it('looking up a trial does not create a store', async () => {
  const store = join(directory, 'none');
  const { code, err } = await ordeal('repro', 'latest', '--store', store);
  expect(code).toBe(64);
  expect(err).toMatch(/^ordeal: there is no results folder at /);
  expect(existsSync(store)).toBe(false);
});

it('no store is created for a history file, an invalid spec or a damaged bundle', async () => {
  const store = join(directory, 'none');
  const files = {
    'history.ndjson':
      '{"process":0,"f":"write","value":1,"outcome":"ok","invokedAt":1,"completedAt":5}\n' +
      '{"process":1,"f":"read","result":1,"outcome":"ok","invokedAt":6,"completedAt":9}',
    'wrong.json': '{"timeMs":1}',
    'cut.ordeal': 'ordeal-bundle 1 sha256 0',
  };
  const codes: Record<string, number | null> = {};
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(join(directory, name), text);
    codes[name] = (await ordeal('repro', name, '--store', store)).code;
  }
  expect(codes).toEqual({ 'history.ndjson': 0, 'wrong.json': 64, 'cut.ordeal': 64 });
  expect(existsSync(store)).toBe(false);
});

it('a wrong bundle path is reported as a missing file', async () => {
  const { code, err } = await ordeal('repro', 'bundles/none.ordeal', '--store', join(directory, 'none'));
  expect(code).toBe(64);
  expect(err).toContain('bundles/none.ordeal: there is no such file');
});
