/** The outcomes that depend on real processes, sockets or timers. outcomes.test.ts has the others. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { describeTrialVerdict } from '../../reports/trial/sentence/verdict.ts';
import { runTrial } from '../../trial/run.ts';
import type { SpecInput } from '../../trial/spec/schema.ts';
import { loadTrialData } from '../../trial/trial-report.ts';
import { ordealIn } from '../cli/command.ts';
import { ordealInProcess } from '../cli/in-process.ts';
import { lacks } from '../needs.ts';
import { addSystem, ownSpec } from '../own-definitions.ts';
import { saveProcessState } from '../process-state.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'ordeal-outcomes-'));
const store = openResultsDatabase(path.join(folder, 'store'), 'write');
afterAll(() => {
  store.close();
  rmSync(folder, { recursive: true, force: true });
});

const file = fileURLToPath(new URL('stores/system.mjs', import.meta.url));
const system = addSystem('flawed', (await import(file)).default, path.dirname(file), file);

/**
 * All nodes stay down until the clients stop, so only the recovery and the final reads can notice what the restart did.
 */
const killAll = [{ kind: 'kill', at: 1.4e9, durationNs: 1e9, asked: { target: 'all', order: ['n1', 'n2', 'n3'] } }];
const USUAL = {
  seed: 1,
  nodes: 1,
  clients: 6,
  keys: 1,
  ratePerSecond: 100,
  bursts: true,
  timeMs: 1500,
  schedule: killAll,
};

async function runWith(fields: Partial<SpecInput>) {
  const { id, verdict } = await runTrial(ownSpec({ ...USUAL, system, ...fields }), {
    store,
    storesOnlyFailure: true,
  });
  return `${verdict.outcome}: ${describeTrialVerdict(loadTrialData(store, id))}`;
}

describe.concurrent('a store', () => {
  it('whose follower never serves again is a violation', async () =>
    expect(await runWith({ options: { store: 'wedged' }, nodes: 2, recoveryMs: 200 })).toMatch(
      /^violation.*no read succeeded through n2/,
    ));

  it('whose server goes to the background is broken', async () =>
    expect(await runWith({ options: { launcher: 'background' }, recoveryMs: 200 })).toMatch(/^broken.*foreground/));

  it('whose nodes never meet is broken', async () =>
    expect(await runWith({ options: { store: 'never-meets' }, nodes: 2, schedule: [] })).toMatch(
      /^broken.*no peer connected/,
    ));

  it('that is started by a script passes', async () =>
    expect(await runWith({ options: { launcher: 'script' } })).toMatch(/^pass/));

  it.skipIf(lacks('linux'))('that is started in a new session passes', async () =>
    expect(await runWith({ options: { launcher: 'daemon' } })).toMatch(/^pass/),
  );
});

it('a fault that is due before the end still happens if Ordeal stalls past both', async () => {
  // The trial must end by its timer.
  onTestFinished(saveProcessState());
  delete process.env.ORDEAL_SLOW_MACHINE;
  const stall = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, USUAL.timeMs);
  const prepare = (): void => {
    setTimeout(stall, USUAL.timeMs - 100);
    // Node runs this timer in one batch with the trial's end, because both have the same duration.
    setTimeout(() => {}, USUAL.timeMs);
  };
  const stalling = { ...(await import(file)).default, prepare };
  const spec = {
    ...USUAL,
    system: addSystem('stalling', stalling, path.dirname(file), file),
    options: { store: 'amnesia' },
    schedule: killAll.map((kill) => ({ ...kill, at: 1.499e9 })),
  };
  const { id } = await runTrial(ownSpec(spec), { store, storesOnlyFailure: true });
  expect(describeTrialVerdict(loadTrialData(store, id))).toMatch(/found nothing/);
});

it('a store with a leader for each shard does not wait for a single one', async () => {
  const sharded = { ...(await import(file)).default, status: () => ({ role: 'leader' }) };
  const spec = { ...USUAL, system: addSystem('sharded', sharded, path.dirname(file), file), nodes: 2, schedule: [] };
  const { verdict, durationNs } = await runTrial(ownSpec({ ...spec, timeMs: 1000, recoveryMs: 120_000 }), {
    store,
    storesOnlyFailure: true,
  });
  expect(verdict.anomalies).toEqual([]);
  expect(durationNs < 120e9).toBe(true);
});

describe('on the command line', () => {
  const command = ['run', '--system', file, '--nodes', '1'];
  const run = (...flags: string[]) => ordealInProcess(folder, ...command, ...flags);

  it('a pass with a fixed schedule says what it covered, and its page names the version and the settings', async () => {
    writeFileSync(path.join(folder, 'spec.json'), JSON.stringify({ ...USUAL, nodes: undefined }));
    const { out } = await run('--spec', 'spec.json', '--set', 'store=404', '--verbose');
    expect(out).toMatch(/gaps {4}Untested faults: power.*Untested methods: add, cas \(the client lacks it\)\./s);
    expect(out).toMatch(/\n {2}covered 1 restart, .* keys read at the end\n/);
    const page = readFileSync(path.resolve(folder, /report {2}(.*)/.exec(out)?.[1] ?? ''), 'utf8');
    for (const text of ['1.2.3 on n1', 'store=404', 'unsynced data was not dropped']) expect(page).toContain(text);
  });

  it('a violation is told while the trial runs, and --fail-fast ends it there', async () => {
    const { code, err } = await run(
      '--set',
      'store=lags',
      '--faults',
      'none',
      '--time',
      '1h',
      '--rate',
      '60',
      '--seed',
      '1',
      '--fail-fast',
    );
    expect({ code, err }).toEqual({
      code: 1,
      err: expect.stringMatching(/violation at .* on key k\d+; ending the trial/),
    });
  });

  it('an unhandled rejection names its line in the system file', async () => {
    const { code, out } = await ordealIn(folder, ...command, '--set', 'client=stray', '--seed', '1');
    expect({ code, out }).toEqual({
      code: 4,
      out: expect.stringMatching(/system.mjs:\d+:\d+ left a rejected promise unhandled.*lost/),
    });
  });
});
