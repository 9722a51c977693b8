import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { MS } from '../../history/time-units.ts';
import { addFile, ownSpec } from '../own-definitions.ts';
import { simulateAfterPreflight } from './with-preflight.ts';

const system = fileURLToPath(new URL('stores/long-data.mjs', import.meta.url));
await addFile('system', system);

const pause = { kind: 'pause', at: 300 * MS, durationNs: 100 * MS, asked: { target: 'one', order: ['n3'] } };
const BASE = { seed: 1, world: 'simulator', system, clients: 6, keys: 2, ratePerSecond: 100, bursts: true };
const SHORT = { timeMs: 1500, recoveryMs: 3000, deletes: true, schedule: [pause] };

const judge = async (flaw: string, fields: object) =>
  (await simulateAfterPreflight(ownSpec({ ...BASE, ...SHORT, options: { flaw }, ...fields }))).verdict;

const BULK = { shapes: { bulkKeys: 100, bulkKeyBytes: [128, 255] } };
const LONG_SCANS = { workload: 'scan', shapes: { keyPrefixBytes: 300 } };

it.each([[BULK], [LONG_SCANS]])('a correct store takes %j', async (fields) => {
  const { outcome, coverage } = await judge('none', fields);
  expect({ outcome, noLargeValues: coverage?.noLargeValues }).toEqual({ outcome: 'pass', noLargeValues: undefined });
});

it('a store may refuse a scan whose two keys are too long for one request', async () => {
  expect(await judge('limits-requests', LONG_SCANS)).toMatchObject({
    outcome: 'pass',
    coverage: { noLargeValues: expect.stringContaining('keys over 128 bytes'), largeValuesRefused: true },
  });
});

it('one scan must return all bulk keys', async () => {
  const fields = { workload: 'scan', shapes: { keyPrefixBytes: 30, bulkKeys: 20 } };
  expect((await judge('none', fields)).outcome).toBe('pass');
  expect((await judge('scans-one-page', fields)).outcome).toBe('violation');
  expect((await judge('limits-answers', fields)).outcome).toBe('broken');
});

it('each replica must read the bulk keys', async () => {
  const { anomalies } = await judge('n2-fails-long-keys', BULK);
  expect(anomalies).toMatchObject([{ shape: 'unreadable', facts: { nodes: ['n2'] } }]);
});

it.each([
  ['hangs-on-long-deletes', 'broken'],
  ['stalls-once', 'violation'],
])('a store that %s in the bulk load is %s', async (flaw, outcome) => {
  const spec = ownSpec({ ...BASE, ...SHORT, options: { flaw }, ...BULK, simulation: null });
  expect((await simulateAfterPreflight(spec)).verdict.outcome).toBe(outcome);
});

it('a stall within the recovery time is allowed', async () => {
  expect((await judge('stalls-once', { ...BULK, recoveryMs: 30_000 })).outcome).toBe('pass');
});
