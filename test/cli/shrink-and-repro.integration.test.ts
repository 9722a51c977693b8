import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { Json } from '../../history/operation.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { readRecordedFailure } from '../../series/failure/stored.ts';
import { shrinkInBothWorlds } from '../../series/shrink/both-worlds.ts';
import { Tally } from '../../series/tally.ts';
import { runTrial } from '../../trial/run.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { nodeNames, parseSpec } from '../../trial/spec/spec.ts';
import { createScriptedRunner } from '../series/scripted-results.ts';
import type { CommandResult } from './command.ts';
import { ordealInProcess } from './in-process.ts';

const directory = mkdtempSync(join(tmpdir(), 'ordeal-shrink-'));
const store = join(directory, 'store');
const inStore = ['--store', store, '--threads', '1', '--quiet', '--json'];
const fields = {
  seed: 1,
  bugs: ['ack-at-append'],
  nodes: 3,
  timeMs: 1500,
  ratePerSecond: 150,
  check: { invariants: false },
};
const ordeal = (...args: string[]) => ordealInProcess(directory, ...args);
let recorded: string;

function json<T>({ out }: CommandResult): T {
  return JSON.parse(out) as T;
}

beforeAll(async () => {
  // Uses the simulator to fake the record of a trial on processes quickly.
  const { verdict, batch, virtualNs } = await simulateTrial(parseSpec({ ...fields, world: 'simulator' }));
  const spec = parseSpec({ ...fields, world: 'processes' });
  const made = openResultsDatabase(store, 'write');
  recorded = made.createTrial({
    spec: spec as unknown as Json,
    seed: 1,
    system: 'raft',
    world: 'processes',
    workload: 'register',
    nodes: nodeNames(fields.nodes),
    startedAt: 0,
    provenance: { commit: 'c0ffee' },
  });
  made.writeBatch(recorded, batch());
  made.saveVerdict(recorded, verdict.outcome, verdict);
  made.finishTrial(recorded, { durationNs: virtualNs, outcome: verdict.outcome });
  made.close();
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

it('a failure that stays larger in the simulator is shrunk on processes', async ({ onTestFinished }) => {
  const database = openResultsDatabase(store, 'write');
  onTestFinished(() => database.close());
  const trial = database.getTrial(recorded);
  const { oracle, symptoms } = readRecordedFailure(database, trial);
  const runner = createScriptedRunner(({ world }) =>
    world === 'simulator' ? { outcome: 'violation', oracle, symptoms, mainOperations: 1e6 } : { outcome: 'pass' },
  );
  const faultFree = { ...trial, spec: { ...Object(trial.spec), faults: [], schedule: [] } };
  vi.spyOn(database, 'readFaults').mockReturnValue([]);
  const options = {
    store: database,
    runner,
    oracle,
    tally: new Tally(),
    signal: new AbortController().signal,
    hardEnd: new AbortController().signal,
    budgetMs: Infinity,
  };
  const { search, simulated, processes } = await shrinkInBothWorlds(faultFree, options);
  expect({ problem: search?.problem, simulated }).toEqual({
    problem: expect.stringContaining('larger'),
    simulated: null,
  });
  expect(processes?.tried).toBeGreaterThan(0);
});

describe('the next step after a violation', () => {
  const inOwnStore = ['--store', join(directory, 'steps'), '--quiet'];
  const lastCommand = ({ out }: CommandResult) => /npx ordeal (\w+) (\S+).*\n$/.exec(out)?.slice(1) ?? [];
  const readReport = ({ out }: CommandResult) => readFileSync(/ report +(.*)/.exec(out)?.[1] ?? '', 'utf8');

  it('leads from run to repro, shrink, repro and the logs, under one name', async () => {
    const file = join(directory, 'steps.json');
    writeFileSync(file, JSON.stringify({ ...fields, world: 'simulator' }));
    const results = [await ordeal('run', '--spec', file, ...inOwnStore)];
    for (const extra of [[], ['--threads', '1', '--budget', '1h'], []])
      results.push(await ordeal(...lastCommand(results.at(-1)!), ...extra, ...inOwnStore));
    expect(results.map((result) => lastCommand(result)[0])).toEqual(['repro', 'shrink', 'repro', 'logs']);
    for (const { out } of results) expect(out).toMatch(/^VIOLATION {2}/);
    const names = results.map((result) => /<span class="shape">([^<]+)/.exec(readReport(result))?.[1]);
    expect(names).toEqual(Array(4).fill(expect.stringContaining(names[0] ?? 'a name')));
    for (const result of [results[0]!, results[2]!])
      expect(/npx ordeal (\w+) (\S+)/.exec(readReport(result))?.slice(1)).toEqual(lastCommand(result));
  });

  it('is none after a fix, whose verdict comes first', async () => {
    const file = join(directory, 'fixed.json');
    const spec = parseSpec({ ...fields, bugs: [], timeMs: 500, faults: [], world: 'simulator' });
    writeFileSync(file, JSON.stringify({ spec, oracle: { violation: 'linearizability', invariant: null } }));
    const { code, out } = await ordeal('repro', file, ...inOwnStore);
    expect({ code, out }).toEqual({ code: 0, out: expect.stringMatching(/^PASS {2}No violation any more/) });
    expect(out).not.toMatch(/^ {2}(next|hint) /m);
  });
});

describe('shrink and repro', () => {
  it('reduce a trial on processes to a small history and a small, deterministic simulated trial', async () => {
    const shrunk = await ordeal('shrink', recorded, '--budget', '1h', ...inStore);
    expect(shrunk.err).toBe('');
    expect(shrunk.code).toBe(1);
    const result = json<{
      history: { before: number; after: number };
      search: { tried: number; how: string };
      simulated: { trial: string; traceHash: string; before: { operations: number }; after: { operations: number } };
    }>(shrunk);
    expect(result.history.before).toBeGreaterThan(100);
    expect(result.history.after).toBeLessThan(10);
    expect(result.simulated.after.operations).toBeLessThan(result.simulated.before.operations);

    const again = await ordeal('repro', result.simulated.trial, ...inStore);
    expect(again.code).toBe(1);
    expect(json(again)).toMatchObject({
      oracle: 'linearizability',
      record: 'violation',
      runs: [{ tries: 1, same: 1, sameTrace: true }],
    });
  });

  it('accept a history: recheck it, and write its core to a file that gets the same verdict', async () => {
    const file = join(directory, 'history.ndjson');
    writeFileSync(file, (await ordeal('export', recorded, '--store', store)).out);
    const core = join(directory, 'new', 'core.ndjson');
    const shrunk = await ordeal('shrink', file, '--core', core, ...inStore);
    expect(shrunk.code).toBe(1);
    expect(json<{ after: number }>(shrunk).after).toBe(readFileSync(core, 'utf8').trim().split('\n').length);
    const again = await ordeal('repro', core, ...inStore);
    expect(again.code).toBe(1);
    expect(json(again)).toMatchObject({ valid: false });
  });

  it('leave out the kill after the final reads too', async () => {
    const file = join(directory, 'restart.json');
    const restart = { faults: ['pause'], examineReplicas: { restart: true } };
    writeFileSync(file, JSON.stringify({ seed: 1, timeMs: 1500, ...restart, world: 'simulator' }));
    const own = join(directory, 'restart');
    const { code, err } = await ordeal('repro', file, '--without', 'kill', ...inStore, '--store', own);
    expect(code, err).toBe(0);
    const database = openResultsDatabase(own, 'read');
    const hasKill = database.listTrials().map(({ id }) => database.readFaults(id).some(({ kind }) => kind === 'kill'));
    database.close();
    expect(new Set(hasKill)).toEqual(new Set([true, false]));
  });

  it('accept a spec: run it, and run it once more to compare', async () => {
    const file = join(directory, 'spec.json');
    writeFileSync(file, JSON.stringify({ ...fields, world: 'simulator' }));
    const { code, out } = await ordeal('repro', file, '--without', 'each', ...inStore);
    expect(code).toBe(1);
    const { runs } = JSON.parse(out) as { runs: { without: string[]; sameTrace: boolean | null }[] };
    expect(runs[0]).toMatchObject({ without: [], sameTrace: true });
    expect(runs.slice(1).map(({ without }) => without.join())).toEqual(['clock', 'kill', 'partition', 'pause']);
    writeFileSync(file, JSON.stringify({ ...fields, timeMs: 1 }));
    const wrong = await ordeal('shrink', file, ...inStore);
    expect(wrong.code).toBe(64);
    expect(wrong.err).toContain('spec.json: the trial');
  });

  it('warn if a record now gets a different verdict, and run nothing', async () => {
    const made = openResultsDatabase(store, 'write');
    const { spec, verdict, ...trial } = made.getTrial(recorded);
    const forged = made.createTrial({ ...trial, spec });
    made.writeOperations(forged, []);
    made.saveVerdict(forged, 'violation', verdict as never);
    made.finishTrial(forged, { durationNs: 1, outcome: 'violation' });
    made.close();
    const { code, err, out } = await ordeal('repro', forged, ...inStore);
    expect(code).toBe(4);
    expect(out).toBe('');
    expect(err).toMatch(/JUDGED DIFFERENTLY: violation then/);
  });

  it('warn if a simulated trial that was recorded as a pass now fails', async () => {
    const made = openResultsDatabase(store, 'write');
    const spec = parseSpec({ seed: 1, world: 'simulator', bugs: ['term-volatile'], timeMs: 500, nodes: 3 });
    const { id, verdict } = await runTrial(spec, { store: made });
    expect(verdict.outcome).toBe('violation');
    made.saveVerdict(id, 'pass', { ...verdict, outcome: 'pass', valid: true, anomalies: [] });
    made.close();
    const { code, err } = await ordeal('repro', id, ...inStore);
    expect(err).toMatch(/THE SAME TRIAL, EVENT BY EVENT, IS JUDGED DIFFERENTLY: no failure then, [A-Z].* now/);
    expect(code).toBe(4);
  });
});
