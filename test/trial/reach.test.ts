/** A pass reaches the point, or says that it did not. */

import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { textsOf } from '../../history/gaps/gap.ts';
import { listCoverageGaps } from '../../reports/trial/coverage.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { addFile, ownSpec } from '../own-definitions.ts';

const system = fileURLToPath(new URL('stores/cut-off.mjs', import.meta.url));
await addFile('system', system);

const USUAL = { seed: 1, world: 'simulator', system, faults: [], clients: 6, keys: 1, timeMs: 2000 };
const simulate = (flaw: string, more: object = {}) => simulateTrial(ownSpec({ ...USUAL, options: { flaw }, ...more }));

async function gapsOf(flaw: string, more?: object): Promise<string> {
  const { outcome, coverage, model } = (await simulate(flaw, more)).verdict;
  return `${outcome}: ${coverage && textsOf(listCoverageGaps(coverage, 3, model)).join('; ')}`;
}

async function readsOfCutOffNode(more: object): Promise<number> {
  const { recording, drive } = await simulate('cut-off', {
    timeMs: 3000,
    operationTimeoutMs: 500,
    recoveryMs: 3000,
    ...more,
  });
  const main = recording.operations.slice(0, drive?.performed.length);
  return main.filter(({ node, f, outcome, result }) => node === 'n3' && f === 'read' && outcome === 'ok' && !result)
    .length;
}

it('a node whose writes hang is still asked by its reader', async () => {
  expect(await readsOfCutOffNode({ readers: true })).toBeGreaterThan(100);
  expect(await readsOfCutOffNode({ readers: false })).toBeLessThan(15);
});

it('with too few clients for a reader, a client reads for a while after a write that hung', async () => {
  const some = await readsOfCutOffNode({ readers: true, clients: 3 });
  const none = await readsOfCutOffNode({ clients: 3 });
  expect(some).toBeGreaterThanOrEqual(Math.max(20, 2 * none));
});

it('every node keeps a client that writes', async () => {
  const { verdict, recording } = await simulate('none', { readers: true, clients: 7 });
  const writers = new Set(recording.operations.filter(({ f }) => f === 'write').map(({ process }) => process % 7));
  expect(verdict.outcome).toBe('pass');
  expect([...writers].sort()).toEqual([0, 1, 2, 6]);
});

it('a sound trial has no gaps of nodes, writes or rate', async () => {
  expect(await gapsOf('none')).toMatch(/^pass: untested faults: [^;]*; untested methods: [^;]*; no failover was seen$/);
});

it('the gaps name the nodes that never answered, and the rate that was reached', async () => {
  expect(await gapsOf('deaf', { clients: 12, ratePerSecond: 3000 })).toMatch(
    /^pass: .*no client was served through n2, n3 .*; the load was light, with [\d,]+ of 6,000 planned/,
  );
});

it('a vacuous trial first names the nodes that never answered', async () => {
  const { verdict } = await simulate('deaf', { clients: 3 });
  expect(verdict.outcome).toBe('vacuous');
  expect(verdict.reasons[0]).toBe('n2 and n3 never answered a client');
});

it('nodes that never replicate keep a weak promise, and the gaps say so', async () => {
  expect(await gapsOf('islands', { expect: 'read-your-writes', keys: 1, recoveryMs: 100 })).toMatch(
    /^pass: .*not seen between the nodes: a read of another node's write/,
  );
});

it('operations that were sent and failed are no gap', () => {
  const coverage = { leaderChanges: 1, restarts: 1, okDuringFaults: 1, keysRead: 1, unsyncedDropped: true };
  const load = { asked: 0, ran: 264, ok: 59 };
  expect(listCoverageGaps({ ...coverage, peersConnected: true, load }, 3, 'set')).toEqual([]);
});

it('echo has no leader, state or final read to miss', async () => {
  expect(await gapsOf('none', { workload: 'echo' })).toBe('pass: untested methods: read, write');
});
