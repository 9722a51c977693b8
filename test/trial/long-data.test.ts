import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { MS } from '../../history/time-units.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { addFile, ownSpec } from '../own-definitions.ts';

const system = fileURLToPath(new URL('stores/long-data.mjs', import.meta.url));
await addFile('system', system);

const pause = { kind: 'pause', at: 300 * MS, durationNs: 100 * MS, asked: { target: 'one', order: ['n3'] } };
const BASE = { seed: 1, world: 'simulator', system, clients: 6, keys: 2, ratePerSecond: 100, bursts: true };
const SHORT = { timeMs: 1500, recoveryMs: 3000, deletes: true, schedule: [pause] };

const judge = async (flaw: string, fields: object) =>
  (await simulateTrial(ownSpec({ ...BASE, ...SHORT, options: { flaw }, ...fields }))).verdict;

const BULK = { shapes: { bulkKeys: 100, bulkKeyBytes: [128, 255] } };
const LONG_SCANS = { workload: 'scan', shapes: { keyPrefixBytes: 300 } };

it.each([[BULK], [LONG_SCANS]])('a correct store takes %j', async (fields) => {
  const { outcome, coverage } = await judge('none', fields);
  expect({ outcome, noLargeValues: coverage?.noLargeValues }).toEqual({ outcome: 'pass', noLargeValues: undefined });
});

it('a store may refuse a scan whose two keys are too long for one request', async () => {
  expect(await judge('limits-requests', LONG_SCANS)).toMatchObject({
    outcome: 'pass',
    coverage: { noLargeValues: expect.stringContaining('no keys over 155 bytes'), largeValuesRefused: true },
  });
});

it('a store that takes such long requests must scan with long keys', async () => {
  expect((await judge('fails-long-scans', LONG_SCANS)).outcome).toBe('violation');
});

it.each([
  [300, 'unknown', 'answer-too-large'],
  [500, 'violation', 'unreadable'],
])('a store whose scans answer 400 bytes at most, with values of %i bytes, is %s', async (bytes, outcome, code) => {
  const verdict = await judge('limits-answers', { workload: 'scan', shapes: { valueBytes: [bytes] } });
  const found = verdict.anomalies[0]?.shape ?? verdict.codedReasons?.[0]?.code;
  expect({ outcome: verdict.outcome, code: found }).toEqual({ outcome, code });
});

it('each replica must read the bulk keys', async () => {
  const { anomalies } = await judge('n2-fails-long-keys', BULK);
  expect(anomalies).toMatchObject([{ shape: 'unreadable', facts: { nodes: ['n2'] } }]);
});

it.each(['hangs-on-long-deletes', 'stalls-once'])('a store that %s in the bulk load does not pass', async (flaw) => {
  expect(await judge(flaw, BULK)).toMatchObject({ outcome: 'unknown', codedReasons: [{ code: 'bulk-failed' }] });
});

it('a stall within the recovery time is allowed', async () => {
  expect((await judge('stalls-once', { ...BULK, recoveryMs: 30_000 })).outcome).toBe('pass');
});
