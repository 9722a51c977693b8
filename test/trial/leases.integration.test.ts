/** Trials and hunts of leases with a hold time. The model itself is in checker/lease.test.ts. */

import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { applyExportedJudging, buildExportedJudging } from '../../checker/files/exported-judging.ts';
import { judge } from '../../checker/judge.ts';
import type { JudgeOptions } from '../../checker/judge-options.ts';
import type { Judging } from '../../checker/verdict.ts';
import { parseFault } from '../../history/fault-record.ts';
import { trial } from '../../library/trial.ts';
import { chooseClaimedWorkloads } from '../../series/hunt/workloads.ts';
import { defineSystem } from '../../systems/define/system.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import type { SpecInput } from '../../trial/spec/schema.ts';
import { clockFaultsOf } from '../../trial/verdict/clock-faults.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { addFile, ownSpec } from '../own-definitions.ts';

const system = fileURLToPath(new URL('stores/leases.mjs', import.meta.url));
await addFile('system', system);

const USUAL = { seed: 1, world: 'simulator', system, workload: 'lease', keys: 1, timeMs: 1000 } as const;
const simulate = (fields: Partial<SpecInput>) => simulateTrial(ownSpec({ ...USUAL, faults: [], ...fields }));

it.each<[Partial<SpecInput>, string, string]>([
  [{}, 'vacuous', 'hold-time-unstated'],
  [{ holdMs: 20 }, 'pass', '"holdMs":20'],
  [{ options: { flaw: 'grants-all' } }, 'vacuous', 'hold-time-unstated'],
  [{ options: { flaw: 'grants-all' }, holdMs: 20 }, 'violation', 'lease-held-twice'],
  [{ options: { flaw: 'expires-early' }, holdMs: 20 }, 'violation', 'lease-held-twice'],
  [{ options: { tokens: false } }, 'vacuous', '--hold-time'],
  [{ options: { tokens: false }, holdMs: 20 }, 'pass', '"holdMs":20'],
  [{ workload: 'lock-or-lease' }, 'unknown', 'holdMs: 0 or use --workload lock'],
  [{ workload: 'lock-or-lease', options: { flaw: 'grants-all' } }, 'violation', 'lease-held-twice'],
])('a lease of 20 ms with %j is %s', async (fields, outcome, told) => {
  const { verdict } = await simulate(fields);
  expect(verdict.outcome).toBe(outcome);
  expect(JSON.stringify(verdict)).toContain(told);
});

it('a fast clock excuses an early expiry while it lasts, in the trial and in its export', async () => {
  const asked = { target: 'one', order: ['n1'], offsetNs: 0, ratePpm: 1_000_000 };
  const fields = { holdMs: 20, schedule: [{ kind: 'clock', at: 1e8, durationNs: 4e8, asked }] };
  const { verdict, recording } = await simulate(fields);
  const { operations } = recording;
  const exported = await applyExportedJudging({}, buildExportedJudging(verdict.judging as Judging, operations));
  expect(verdict.outcome).toBe('pass');
  expect((await judge(operations, exported as JudgeOptions)).outcome).toBe('pass');
  expect((await judge(operations, { model: 'lease', holdMs: 20 })).outcome).toBe('violation');
  expect((await simulate({ ...fields, options: { flaw: 'expires-early' } })).verdict.outcome).toBe('violation');
});

it('a jump of a wall clock excuses only as much as its size', () => {
  const spec = ownSpec({ seed: 1, system: 'redis', workload: 'lease', faults: ['clock'] });
  const asked = { drawn: { pattern: 'jump', offsetMs: -300 } };
  const jump = parseFault({
    index: 0,
    kind: 'clock',
    targets: ['n1'],
    startedAt: 5,
    endedAt: null,
    asked,
    effect: null,
    bit: true,
  });
  expect(clockFaultsOf(spec, [jump])).toEqual({ clockFaults: [{ from: 5, gainMs: 300 }] });
});

it.each<[Partial<SpecInput>, string]>([
  [{ system }, 'lock-or-lease'],
  [{ system, holdMs: 20 }, 'lease'],
  [{ system, holdMs: 0 }, 'lock'],
  [{ system: 'etcd' }, 'lease'],
  [{ system: 'etcd', workload: 'lock' }, 'lock'],
  [{ system: 'redis' }, 'lock'],
  [{ system: 'redis', options: { 'lock-expiry-ms': 500 } }, 'lease'],
])('a hunt chooses between lock and lease by the hold time: %#', (fields, workload) => {
  const spec = ownSpec({ seed: 1, workload: 'lease', faults: [], ...fields });
  expect(chooseClaimedWorkloads(spec, new Set(['acquire', 'release']))).toEqual([workload]);
});

it('a lock of a session is not blamed for letting it in again, or for ending with it', async () => {
  const holders = new Map<string, object>();
  let calls = 0;
  const sessions = defineSystem({
    name: 'sessions',
    nodes: 1,
    holdMs: 0,
    command: ({ host, port }) => ['node', '-e', 'net.createServer().listen(...process.argv.slice(1))', port, host],
    client() {
      const session = {};
      const release = (key: string) => holders.get(key) === session && holders.delete(key);
      const acquire = (key: string): boolean => {
        if (++calls % 20 === 0) throw new Error('timed out');
        if (!holders.has(key)) holders.set(key, session);
        return holders.get(key) === session;
      };
      return { acquire, release, close: () => [...holders.keys()].map(release) };
    },
  });
  const options = {
    system: sessions,
    faults: 'none',
    time: '1s',
    clients: 3,
    seed: 1,
    store: scratchDirectory(),
  } as const;
  expect((await trial({ ...options, workload: 'lease' })).verdict.judging?.holdMs).toBe(0);
  await expect(trial({ ...options, workload: 'lock', holdTime: '1s' })).rejects.toThrow('needs the workload lease');
});
