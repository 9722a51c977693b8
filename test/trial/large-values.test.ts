import { fileURLToPath } from 'node:url';
import { deflateSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { MS } from '../../history/time-units.ts';
import { describeShapes } from '../../reports/trial/sentence/shapes.ts';
import { withScratchDatabase } from '../../series/executors/stored-run.ts';
import { createExcuseTest } from '../../series/failure/grouping.ts';
import { selectPreflightFields } from '../../series/profile/preflight.ts';
import { withRunner } from '../../series/runner.ts';
import { Tally } from '../../series/tally.ts';
import { DataEncoding, padValue } from '../../trial/shapes/encoding.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { addFile, ownSpec } from '../own-definitions.ts';
import { expecting } from '../series/failure/records.ts';
import { simulateAfterPreflight } from './with-preflight.ts';

const system = fileURLToPath(new URL('stores/fragile.mjs', import.meta.url));
await addFile('system', system);

const schedule = [{ kind: 'kill', at: 1500 * MS, durationNs: 10 * MS, asked: { target: 'all', order: ['n1'] } }];
const LOAD = { clients: 4, keys: 8, ratePerSecond: 50, timeMs: 2000, recoveryMs: 2000, valueBytes: 2000 };
const buildSpec = (flaw: string, reads = 'prompt', fields = {}) =>
  ownSpec({ seed: 1, world: 'simulator', system, schedule, ...LOAD, options: { flaw, reads }, ...fields });
const simulate = (...args: Parameters<typeof buildSpec>) => simulateAfterPreflight(buildSpec(...args));

it('a padded value has its size, hardly compresses, and is restored only if it is intact', () => {
  const padded = padValue('k1', 7, 1001);
  expect(padded).toHaveLength(1001);
  expect(deflateSync(padded).length).toBeGreaterThan(700);
  const encoding = new DataEncoding({ valueBytes: [1001] });
  expect(encoding.decodeValue('k1', padded)).toBe(7);
  const changed = [...padded].map((_, at) => `${padded.slice(0, at)}\0${padded.slice(at + 1)}`);
  for (const damaged of [...changed, padded.slice(0, -1), `${padded}x`, padValue('k2', 7, 1001), 7, '', [padded]])
    expect(encoding.decodeValue('k1', damaged)).toMatch(/damaged|cut off/);
});

it('a store that takes large values passes, and the history has small ones', async () => {
  const { verdict, recording } = await simulate('none');
  expect(verdict).toMatchObject({ outcome: 'pass', coverage: { valueBytes: 2000 } });
  expect(recording.operations.filter(({ value, result }) => typeof (value ?? result) === 'string')).toEqual([]);
});

it('a length that the client refuses is left out, and the pass says so', async () => {
  const { outcome, coverage } = (await simulate('refuses')).verdict;
  expect({ outcome, valueBytes: coverage?.valueBytes }).toEqual({ outcome: 'pass', valueBytes: 24 });
  expect(coverage?.allowedGaps?.join()).toContain('values over 24 bytes (the client said NotDone)');
});

it.each([
  ['parses', 'limits: { valueBytes: 0 }'],
  ['hangs', 'limits: { valueBytes: 24 }'],
])('a store that %s long values is broken, and is told the line %s', async (flaw, line) => {
  const { outcome, reasons } = (await simulate(flaw)).verdict;
  expect({ outcome, last: reasons.at(-1) }).toEqual({ outcome: 'broken', last: expect.stringContaining(line) });
});

it.each(['truncates', 'unsynced', 'drops', 'exits', 'overflows', 'sticks'])(
  'a violation that needs large values stands: %s',
  async (flaw) => {
    expect((await simulate(flaw)).verdict).toMatchObject({ outcome: 'violation', coverage: { valueBytes: 2000 } });
  },
);

it.each(['slow', 'flaky', 'flaky-if-large'])('reads that are %s excuse no loss', async (reads) => {
  for (const flaw of ['unsynced', 'drops']) expect((await simulate(flaw, reads)).verdict.outcome).toBe('violation');
});

async function runAsCommand(spec: CompleteSpec, tally: Tally) {
  const options = { purpose: 'single', tally, report: false, examines: true } as const;
  return withScratchDatabase((store) =>
    withRunner({ inProcess: true }, (runner) => runner.record(spec, { ...options, store })),
  );
}

it('a crash in the preflight is a trial of its own, even if the trial that was asked for is too short to meet it', async () => {
  const trial = await runAsCommand(buildSpec('exits-later', 'prompt', { keys: 1 }), new Tally());
  expect(trial).toMatchObject({ outcome: 'violation', spec: { onlyPreflight: true } });
});

it('the rerun of a failed preflight passes once the store is mended', async () => {
  const preflight = ownSpec(selectPreflightFields(buildSpec('none'))!);
  const { outcome } = await withScratchDatabase((store) =>
    withRunner({ inProcess: true }, (runner) =>
      runner.record(preflight, { purpose: 'repeat', tally: new Tally(), report: false, store }),
    ),
  );
  expect(outcome).toBe('pass');
});

it('an expected violation of the trial does not hide a crash in the preflight', async () => {
  const spec = buildSpec('exits-later', 'empty-after-restart', { keys: 1 });
  async function describeDoubts(ids: readonly string[]): Promise<string> {
    const tally = new Tally({ isExcused: createExcuseTest(expecting(...ids)) });
    await runAsCommand(spec, tally);
    return tally.doubts.map(({ summary }) => summary).join();
  }
  const ownIds = (await runAsCommand(spec, new Tally())).fingerprints?.map(({ id }) => id) ?? [];
  const doubt = await describeDoubts(ownIds);
  expect(doubt).toContain('the checkpoint failed');
  expect(await describeDoubts([...ownIds, ...(doubt.match(/[\da-f]{12}/g) ?? [])])).toBe('');
});

it('a violation names the key for limits, and without large values the store passes', async () => {
  expect(describeShapes((await simulate('exits')).verdict).join()).toContain('"limits"');
  expect((await simulate('exits', 'prompt', { largeValues: false })).verdict.outcome).toBe('pass');
});

it('a loss that needs no large values is still found', async () => {
  expect((await simulate('forgets')).verdict.outcome).toBe('violation');
});
