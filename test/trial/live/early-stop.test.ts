import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { MS } from '../../../history/time-units.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { addFile, ownSpec } from '../../own-definitions.ts';

const system = fileURLToPath(new URL('../stores/fragile.mjs', import.meta.url));
await addFile('system', system);

const kill = {
  kind: 'kill',
  durationNs: 10 * MS,
  awaitServiceNs: 40_000 * MS,
  asked: { target: 'all', order: ['n1'] },
};
const schedule = Array.from({ length: 10 }, (_, index) => ({ ...kill, at: (index + 1) * 1000 * MS }));
const USUAL = { seed: 1, world: 'simulator', clients: 4, ratePerSecond: 50, stopsEarly: true };
const simulate = (flaw: string, recoveryMs = 30_000) =>
  simulateTrial(
    ownSpec({ ...USUAL, system, schedule, recoveryMs, timeMs: 11_000, writeOnceKeys: true, options: { flaw } }),
  );

it('a trial stops after the first loss, still reads every key, and reproduces exactly', async () => {
  const { verdict, faults, drive, traceHash } = await simulate('forgets');
  expect({ outcome: verdict.outcome, faults: faults.length }).toEqual({ outcome: 'violation', faults: 1 });
  expect(drive?.finalReads?.keysRead).toBeGreaterThan(4);
  expect(verdict.judging?.cutShort).toBeUndefined();
  expect((await simulate('forgets')).traceHash).toBe(traceHash);
});

it('the same spec runs to its end once the store is fixed', async () => {
  const { verdict, faults } = await simulate('none');
  expect({ outcome: verdict.outcome, faults: faults.length }).toEqual({ outcome: 'pass', faults: 10 });
});

it('a store that a crash has corrupted gets no further fault, and few calls', async () => {
  const { verdict, faults, drive } = await simulate('corrupt');
  expect({ shape: verdict.anomalies[0]?.shape, faults: faults.length }).toEqual({ shape: 'no-progress', faults: 1 });
  expect(drive?.performed.length).toBeLessThan(400);
});

it('an outage between two faults gets no more than the recovery time', async () => {
  expect((await simulate('slow', 33_000)).verdict.anomalies).toMatchObject([{ shape: 'no-progress' }]);
});

it('a store that recovers just in time gets all its faults', async () => {
  const { verdict, faults } = await simulate('slow', 35_500);
  expect({ anomalies: verdict.anomalies, faults: faults.length }).toEqual({ anomalies: [], faults: 10 });
});

it('under a trickle of calls, one failure for each client is no outage', async () => {
  const trickle = { ratePerSecond: 0.05, timeMs: 900_000, schedule: [{ ...kill, at: 200_000 * MS }] };
  const { recording } = await simulateTrial(
    ownSpec({ ...USUAL, ...trickle, system, options: { flaw: 'disconnects' } }),
  );
  expect(recording.operations.at(-1)?.invokedAt).toBeGreaterThan(800_000 * MS);
});

it.each(['register', 'kv', 'set', 'queue', 'counter', 'lock', 'list-append'])(
  'a correct cluster gives the same %s history as without the field',
  async (workload) => {
    const fields = { ...USUAL, workload, nodes: 3, timeMs: 3000, faults: ['kill', 'partition'] };
    const watched = await simulateTrial(ownSpec(fields));
    const plain = await simulateTrial(ownSpec({ ...fields, stopsEarly: false }));
    expect(watched.recording.operations).toEqual(plain.recording.operations);
  },
);
