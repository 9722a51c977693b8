import { fileURLToPath } from 'node:url';
import { deflateSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { MS } from '../../history/time-units.ts';
import { describeShapes } from '../../reports/trial/sentence/shapes.ts';
import { whyInconclusive } from '../../series/evidence.ts';
import { runStored, withScratchDatabase } from '../../series/executors/stored-run.ts';
import { simulateUnrecorded } from '../../series/executors/unrecorded-run.ts';
import { KnownFailures } from '../../series/nightly/failures/known-failures.ts';
import { Tally } from '../../series/tally.ts';
import { DataEncoding, padValue } from '../../trial/shapes/encoding.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { addFile, ownSpec } from '../own-definitions.ts';

const system = fileURLToPath(new URL('stores/fragile.mjs', import.meta.url));
await addFile('system', system);

const schedule = [{ kind: 'kill', at: 1500 * MS, durationNs: 10 * MS, asked: { target: 'all', order: ['n1'] } }];
const LOAD = { clients: 4, keys: 8, ratePerSecond: 50, timeMs: 2000, recoveryMs: 2000, valueBytes: 2000 };
const buildSpec = (flaw: string, reads = 'prompt', fields = {}) =>
  ownSpec({ seed: 1, world: 'simulator', system, schedule, ...LOAD, options: { flaw, reads }, ...fields });
const simulate = (...args: Parameters<typeof buildSpec>) => simulateTrial(buildSpec(...args));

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

it.each(['parses', 'refuses'])('a store that %s passes with plain values, and the pass says so', async (flaw) => {
  const { outcome, coverage } = (await simulate(flaw)).verdict;
  expect({ outcome, valueBytes: coverage?.valueBytes }).toEqual({ outcome: 'pass', valueBytes: undefined });
  expect(coverage?.allowedGaps?.join()).toContain('no large values (with');
});

it('a store that never answers a large write has not refused it', async () => {
  const { verdict } = await simulate('hangs');
  expect(verdict).toMatchObject({ outcome: 'unknown', reasons: [expect.stringContaining('--no-large-values')] });
});

it.each([
  ['refuses', null],
  ['parses', expect.stringContaining('no large values')],
])('a rerun without its large values counts only if the store refused them: %s', async (flaw, why) => {
  expect(whyInconclusive(await simulateUnrecorded(buildSpec(flaw), {}), {})).toEqual(why);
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

it('a crash in the preflight stands, even if the trial is too short to meet it', async () => {
  const { verdict, onlyPreflightFailed } = await simulate('exits-later', 'prompt', { keys: 1 });
  expect({ outcome: verdict.outcome, onlyPreflightFailed }).toEqual({
    outcome: 'violation',
    onlyPreflightFailed: true,
  });
});

it('an expected violation of the trial does not hide a crash in the preflight', async () => {
  const spec = buildSpec('exits-later', 'empty-after-restart', { keys: 1 });
  const stored = await withScratchDatabase((store) =>
    runStored(spec, { store, report: false, examines: true }, () => {}),
  );
  for (const trial of [stored, await simulateUnrecorded(spec, { examines: true })]) {
    function describeDoubts(ids: readonly string[]): string {
      const expected = ids.map((failure) => ({ failure, reason: 'known', until: '2999-01-01', hasExpired: false }));
      const tally = new Tally({ isExcused: new KnownFailures([], expected).createExcuseTest() });
      tally.add({ ...trial, purpose: 'planning', fingerprints: undefined, displaced: undefined });
      tally.add(trial);
      return tally.doubts.map(({ summary }) => summary).join();
    }
    const ownIds = trial.fingerprints?.map(({ id }) => id) ?? [];
    const doubt = describeDoubts(ownIds);
    expect(doubt).toContain('the checkpoint failed');
    expect(describeDoubts([...ownIds, ...(doubt.match(/[\da-f]{12}/g) ?? [])])).toBe('');
  }
});

it('a violation says how to run without large values, and the store then passes', async () => {
  expect(describeShapes((await simulate('exits')).verdict).join()).toContain('--no-large-values');
  expect((await simulate('exits', 'prompt', { largeValues: false })).verdict.outcome).toBe('pass');
});

it('a loss that needs no large values is still found', async () => {
  expect((await simulate('forgets')).verdict.outcome).toBe('violation');
});
