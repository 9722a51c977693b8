import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { openResultsDatabase } from '../../../../history/store/results-database.ts';
import { renderReport } from '../../../../reports/trial/report.ts';
import { describePowerLoss } from '../../../../reports/trial/sentence/power-loss.ts';
import { describeTrialVerdict } from '../../../../reports/trial/sentence/verdict.ts';
import type { System } from '../../../../systems/define/system.ts';
import { runTrial } from '../../../../trial/run.ts';
import { simulateTrial } from '../../../../trial/simulate.ts';
import { explainExcludedFaults } from '../../../../trial/spec/possible-faults.ts';
import type { SpecInput } from '../../../../trial/spec/schema.ts';
import { loadTrialData } from '../../../../trial/trial-report.ts';
import { lacks } from '../../../needs.ts';
import { addSystem, ownSpec } from '../../../own-definitions.ts';
import { journal } from './journal.ts';

// The trials mostly wait.
vi.setConfig({ maxConcurrency: 3 });
const folder = mkdtempSync(`${tmpdir()}/ordeal-machine-`);
const store = openResultsDatabase(folder, 'write');
afterAll(() => {
  store.close();
  rmSync(folder, { recursive: true });
});

/** A trial waits for the whole recovery time before it calls a message lost. */
const IMPATIENT = { recoveryMs: 2000 };
/** A fault that lasts for the whole trial meets as many operations on a slow machine as on a fast one. */
const THROUGHOUT = { at: 0, durationNs: 3600e9 };

/** Which of these shows a loss depends on the messages that later get the lost offsets. */
const LOSS = /^violation: (Lost message|Skipped message|Reordered message|Two messages at one offset)/;

function specOf(faults: string[], rest: Partial<SpecInput> = {}, changes: Partial<System> = {}) {
  const system = addSystem('journal', { ...journal, ...changes }, folder);
  const load = { timeMs: 2000, keys: 1, clients: 6, ratePerSecond: 80, bursts: true };
  return ownSpec({ seed: 1, system, workload: 'log', faults, ...load, ...rest });
}

async function run(...given: Parameters<typeof specOf>) {
  const { id } = await runTrial(specOf(...given), { store, storesOnlyFailure: true });
  const data = loadTrialData(store, id);
  if (process.platform === 'linux')
    expect(readFileSync('/proc/mounts', 'utf8')).not.toContain(`${basename(folder)}/nodes/${id}/`);
  return { data, told: `${data.trial.outcome}: ${describeTrialVerdict(data)}` };
}

describe.skipIf(lacks('mount')).concurrent('on a mounted disk', () => {
  it('a store that syncs passes power cuts', async () => {
    expect((await run(['power'], { timeMs: 4000 })).told).toMatch(/^pass/);
  });

  it('a store that never syncs loses data, and the report says which', async () => {
    const { told, data } = await run(['power'], { options: { sync: 'never' }, ...IMPATIENT });
    expect(told).toMatch(LOSS);
    expect(describePowerLoss(data)[0]).toMatch(/n1 lost \d+ (bytes|kB) of journal \(not synced/);
    expect(renderReport(data)).toMatch(/of journal \(not synced/);
  });

  it('a store that keeps its data elsewhere does not pass', async () => {
    const command: System['command'] = (node) => [
      ...['sh', '-c', 'echo $$ >pid; cd ..; exec "$@"', 'sh'],
      ...((journal as System).command!(node) as string[]),
    ];
    expect((await run(['power'], {}, { command })).told).toMatch(/^vacuous.*elsewhere/);
  });

  it('a store may stop at a disk error, and keeps its page cache', async () => {
    const { told, data } = await run(['disk'], { options: { sync: 'never' } });
    expect(told).toMatch(/^pass/);
    expect(data.faults[0]?.raw.effect).toMatchObject({ whileItLasted: { refused: [1] } });
  });
});

describe.skipIf(lacks('faketime')).concurrent('a shifted clock', () => {
  it('counts if the node tells the shifted time', async () => {
    const time: System['time'] = async ({ url }) => Number(await (await fetch(`${url}/time`)).json());
    expect((await run(['clock'], {}, { time })).told).toMatch(/^pass/);
  });

  it('does not count if the node keeps the true time', async () => {
    expect((await run(['clock'], {}, { time: Date.now })).told).toMatch(/^vacuous.*does not reach Go/);
  });

  it('passes a lock with a monotonic lease, and catches one with a lease on the wall clock', async () => {
    const server = `${folder}/lease-server`;
    execFileSync('cc', ['-o', server, fileURLToPath(new URL('lease-server.c', import.meta.url))]);
    const asked = { target: 'all', order: ['n1'], pattern: 'strobe', offsetMs: 200_000 };
    const schedule = [{ kind: 'clock', ...THROUGHOUT, asked }];
    const lockWith = (lease: string) =>
      run(
        ['clock'],
        { workload: 'lock', clients: 5, ratePerSecond: 200, timeMs: 1200, schedule },
        {
          command: ({ port }) => [server, port, lease],
          client: ({ url }) => ({
            acquire: (key, owner) => fetch(`${url}/acquire/${key}/${owner}`),
            release: (key, owner) => fetch(`${url}/release/${key}/${owner}`),
          }),
        },
      );
    expect((await lockWith('monotonic')).told).toMatch(/^pass/);
    expect((await lockWith('wall')).told).toMatch(/^violation: (Too many holders|Wrongly refused)/);
  });
});

describe.concurrent('faults between client and node', () => {
  it('pass a client that never retries', async () => {
    expect((await run(['lost-reply', 'late-request'])).told).toMatch(/^pass/);
  });

  it('catch a client that retries an append', async () => {
    const asked = { target: 'all', order: ['n1'], sharePpm: 500_000 };
    const schedule = [{ kind: 'lost-reply', ...THROUGHOUT, asked }];
    expect((await run(['lost-reply'], { options: { retry: true }, timeMs: 500, schedule })).told).toMatch(
      /^violation: Duplicate message/,
    );
  });
});

describe.concurrent("a fault of one's own", () => {
  it('passes a sound upgrade, and catches one that loses data', async () => {
    expect((await run(['upgrade'])).told).toMatch(/^pass/);
    expect((await run(['upgrade'], { options: { next: '2' }, ...IMPATIENT })).told).toMatch(LOSS);
  });

  it('breaks the trial if its code has a mistake', async () => {
    const faults = {
      typo: { inject: () => Promise.reject(new ReferenceError('x is not defined')), evidence: () => true },
    };
    expect((await run(['typo'], {}, { faults })).told).toMatch(/^broken.*"typo" has a mistake.*x is not defined/);
  });

  it('does not count without evidence', async () => {
    const faults = { idle: { inject() {}, evidence: () => false } };
    expect((await run(['idle'], {}, { faults })).told).toMatch(/^vacuous.*evidence\(\) returned false/);
  });
});

describe('the choice of faults', () => {
  it('keeps the defaults, and says what "all" leaves out', () => {
    const spec = specOf(['all'], {}, { unsupportedFaults: { disk: 'it is a toy' } });
    expect(spec.faults).toEqual(expect.arrayContaining(['kill', 'lost-reply', 'upgrade']));
    expect(Object.fromEntries(explainExcludedFaults(spec))).toMatchObject({
      disk: expect.stringContaining('it is a toy'),
      flip: 'needs at least 3 nodes',
      clock: expect.stringContaining('has "time"'),
    });
    expect(ownSpec({ seed: 1, system: 'redis' }).faults).toEqual(['partition', 'kill', 'pause']);
  });

  it('cuts the power of all nodes in every trial, also of the built-in cluster', async () => {
    for (let seed = 0; seed < 50; seed++)
      expect(specOf(['power'], { seed, nodes: 5 }).schedule[0]?.asked).toMatchObject({ target: 'all' });
    const spec = ownSpec({
      seed: 1,
      world: 'simulator',
      faults: ['power'],
      nodes: 3,
      ratePerSecond: 60,
      bursts: true,
      timeMs: 4000,
    });
    const { verdict } = await simulateTrial(spec);
    expect({ outcome: verdict.outcome, unsyncedDropped: verdict.coverage?.unsyncedDropped }).toEqual({
      outcome: 'pass',
      unsyncedDropped: true,
    });
  });
});
