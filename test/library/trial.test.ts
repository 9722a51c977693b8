/** In the simulator. examples/my-store.test.ts runs trials on processes. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { OrdealError, type TrialOptions, trial, type Workload } from '../../index.ts';
import { scratchDirectory } from '../history/scratch.ts';

const SMALL = { world: 'simulator', nodes: 3, time: '1s', rate: 200, faults: 'none', seed: 1 } as const;

const run = (options: TrialOptions = {}) => trial({ ...SMALL, store: scratchDirectory(), ...options });

/** The trial as the store has it, whatever its outcome. */
async function runStoredTrial(options: object) {
  const directory = scratchDirectory();
  await run({ ...options, store: directory }).catch((error) => expect(error).toBeInstanceOf(OrdealError));
  const store = openResultsDatabase(directory, 'read');
  const trials = store.listTrials();
  store.close();
  expect(trials).toHaveLength(1);
  return trials[0]!;
}

it('a trial that passes resolves to its name, its seed, a sentence and a report', async () => {
  const { trial: name, seed, sentence, report, verdict } = await run({ seed: 7 });
  expect({ seed, outcome: verdict.outcome }).toEqual({ seed: 7, outcome: 'pass' });
  expect(name).toMatch(/-register-s7$/);
  expect(sentence).toMatch(new RegExp(`^Pass: .* ${verdict.statistics.operations} operations`));
  expect(readFileSync(String(report), 'utf8')).toContain(name);
});

it('the seed decides what happens', async () => {
  const counts = [];
  for (const seed of [1, 2, 1]) counts.push({ ...(await run({ seed })).verdict.statistics, ms: 0 });
  expect(counts[2]).toEqual(counts[0]);
  expect(counts[1]).not.toEqual(counts[0]);
});

it('a seed that is undefined is drawn anew', async () => {
  const brief = { seed: undefined, time: 100 };
  expect((await runStoredTrial(brief)).seed).not.toBe((await runStoredTrial(brief)).seed);
});

it.each([
  [
    { time: '500ms', rate: 50, clients: 4, workload: 'set' },
    { timeMs: 500, ratePerSecond: 50, clients: 4, workload: 'set', faults: [] },
  ],
  [
    { time: 700, faults: ['pause'], faultTime: '200ms' },
    { timeMs: 700, faults: ['pause'], faultTimeMs: [200, 200] },
  ],
  [{ faults: 'kill' }, { faults: ['kill'] }],
  [{ faults: 'all' }, { faults: expect.arrayContaining(['partition', 'kill', 'disk']) }],
])('the options %j reach the stored spec', async (options, spec) => {
  expect((await runStoredTrial(options)).spec).toMatchObject(spec);
});

describe("a user's objects", () => {
  it('judge only their own trial, even if several run at once', async () => {
    const ends = await Promise.allSettled(
      [undefined, 0].map((next) =>
        run({ model: { init: () => 0, step: (_state, _call, result) => (Number(result) < 0 ? undefined : next) } }),
      ),
    );
    expect(ends).toMatchObject([{ reason: { outcome: 'violation' } }, { value: { verdict: { outcome: 'pass' } } }]);
    const { reason } = ends[0] as PromiseRejectedResult;
    expect(reason).toBeInstanceOf(OrdealError);
    expect(reason.message.endsWith(`\nReport: ${reason.report}`)).toBe(true);
    expect(existsSync(reason.report)).toBe(true);
  });

  it("are not taken for a built-in workload of the same name, and their judge's words are told", async () => {
    const workload: Workload = {
      name: 'register',
      next: ({ unique }) => ({ f: 'write', key: 'a', value: unique('a') }),
      judge: (history) => [{ text: 'nobody reads', operations: history.slice(-1) }],
    };
    expect(await runStoredTrial({ workload })).toMatchObject({ workload: 'your register', outcome: 'violation' });
    await expect(run({ workload })).rejects.toThrow('nobody reads');
  });
});

it.each([
  [{ time: 'soon' }, /^time: "soon" is not a duration/],
  [{ faultTime: 'long' }, /^faultTime: "long" is not a duration/],
  [{ faults: ['kil'] }, /unknown fault "kil" \(did you mean "kill"/],
  [{ system: 'rft' }, /unknown system "rft" \(did you mean "raft"/],
  [{ system: './nowhere.js' }, /nowhere\.js: there is no such file/],
  [{ workload: 'regster' }, /unknown workload "regster"/],
  [{ options: { colour: 'red' } }, /unknown name "colour"/],
  [{ nodez: 3 }, /unknown name "nodez" \(did you mean "nodes"/],
  [{ nodes: 0 }, /nodes: too small/],
])('%j is refused before anything is stored', async (options, message) => {
  const store = scratchDirectory();
  await expect(run({ ...options, store })).rejects.toMatchObject({
    name: 'InputError',
    message: expect.stringMatching(message),
  });
  expect(readdirSync(store)).toEqual([]);
});
