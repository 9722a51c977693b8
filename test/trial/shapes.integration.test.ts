import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Invocation, Json } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import { describeShapes } from '../../reports/trial/sentence/shapes.ts';
import { ALL_SHAPES } from '../../series/hunt/draw/shapes.ts';
import { selectPreflightFields } from '../../series/profile/preflight.ts';
import { searchSmallest } from '../../series/shrink/search.ts';
import type { ClientAnswer, Connection } from '../../systems/running-system.ts';
import { DataEncoding, withEncoding } from '../../trial/shapes/encoding.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import type { World } from '../../world/world.ts';
import { addFile, ownSpec } from '../own-definitions.ts';
import { simulateAfterPreflight } from './with-preflight.ts';

const system = fileURLToPath(new URL('stores/sized.mjs', import.meta.url));
await addFile('system', system);
const NUMERIC_CAS = fileURLToPath(new URL('stores/numeric-cas.mjs', import.meta.url));
await addFile('system', NUMERIC_CAS);

const schedule = [{ kind: 'kill', at: 500 * MS, durationNs: 10 * MS, asked: { target: 'all', order: ['n1'] } }];
const LOAD = { clients: 4, keys: 4, ratePerSecond: 50, timeMs: 1500, recoveryMs: 2000, deletes: true };
const BASE = { seed: 1, world: 'simulator', system, schedule, simulation: null, ...LOAD } as const;
const buildSpec = (options: CompleteSpec['options'], bulkKeys = 128, fields = {}) =>
  ownSpec({ ...BASE, options, shapes: { ...ALL_SHAPES, bulkKeys }, ...fields });
const simulate = (...args: Parameters<typeof buildSpec>) => simulateAfterPreflight(buildSpec(...args));

it('encoded keys keep their order, and decode to themselves', async () => {
  const key = fc.stringMatching(/^k\d{1,5}(-[a-z])?$/);
  await fc.assert(
    fc.property(key, key, fc.integer({ min: 1, max: 300 }), (a, b, keyPrefixBytes) => {
      const encoding = new DataEncoding({ keyPrefixBytes });
      expect(encoding.encodeKey(a) < encoding.encodeKey(b)).toBe(a < b);
      expect(encoding.decodeKey(encoding.encodeKey(a))).toBe(a);
    }),
  );
});

it("the values of a user's workload keep their order, and decode under any key", async () => {
  const encoding = new DataEncoding({ keyPrefixBytes: 6, valueBytes: [24, 100] }, true);
  await fc.assert(
    fc.property(fc.nat(), fc.nat(), fc.constantFrom(-1, 0.5, 'text', true), (a, b, other) => {
      expect(String(encoding.encodeValue('a', a)) < String(encoding.encodeValue('b', b))).toBe(a < b);
      for (const value of [a, other]) expect(encoding.decodeValue('b', encoding.encodeValue('a', value))).toBe(value);
    }),
  );
});

it('the end of a range is encoded, and the keys and values of its answer are decoded', () => {
  const encoding = new DataEncoding({ keyPrefixBytes: 20, valueBytes: [100] });
  const [a, b, c] = ['k3-a', 'k3-b', 'k3-c'].map((key) => encoding.encodeKey(key)) as [string, string, string];
  const value = encoding.encodeValue('k3-a', 7);
  const rows: Json = [
    [a, value],
    [b, value],
    [c.slice(1), null],
  ];
  const seen: Json[] = [];
  const invoke: Connection['invoke'] = (sent, _timeoutNs, done) => {
    seen.push(sent.key, sent.value);
    done({ outcome: 'ok', result: rows, error: null, node: 'n1' });
  };
  const traits = { role: 'asks', argument: 'end', answer: [['key', 'value']] } as const;
  const range: Invocation = { f: 'range', key: 'k3-a', value: 'k3-c', traits };
  withEncoding({ invoke } as Connection, encoding, {} as World).invoke(range, 0, ({ result }: ClientAnswer) =>
    seen.push(result),
  );
  expect(seen).toEqual([
    a,
    c,
    [
      ['k3-a', 7],
      ['k3-b', '7, the value of k3-a'],
      ['damaged key of 23 bytes: x…k3-c', null],
    ],
  ]);
});

it.each(['none', 'drops-replies'])('a correct store passes, and its history has no bulk key: %s', async (quirk) => {
  const { verdict, recording, drive } = await simulate({ quirk }, 400);
  expect(verdict).toMatchObject({ outcome: 'pass', coverage: { valueBytes: 65_537 } });
  expect(drive?.shaped?.bulk).toMatchObject({ wrong: 0, unchecked: 0 });
  expect(drive?.shaped?.bulk?.deleted).toBeGreaterThan(20);
  expect(recording.operations.filter(({ key }) => /^(x|k8\d{5})/.test(String(key)))).toEqual([]);
});

it.each([
  [{ keyMax: 16 }, /^keys over 16 bytes \(the client said NotDone\)$/],
  [{ keyMax: 250, valueMax: 4096 }, /^keys over 250 bytes .*; values over 4,096 bytes/],
  [{ quirk: 'only-numbers' }, /^long values/],
  [{ quirk: 'slow' }, /^more than \d+ bulk keys \(the store took no more in time\)$/],
])('a store with %j gets less data, and the pass names what it lacked', async (options, gap) => {
  const { verdict } = await simulate(options, 1200, { ratePerSecond: 8, timeMs: 6000 });
  expect(verdict.coverage?.noLargeValues).toMatch(gap);
  expect(verdict.outcome).toMatch(/pass|vacuous/);
  expect(verdict.reasons.filter((reason) => !reason.includes('overlap'))).toEqual([]);
});

it.each<readonly [CompleteSpec['options'], RegExp]>([
  ...[8, 16, 32, 64, 255].map((at) => [{ flaw: 'confuses-keys', at }, /the key k\d+ had \d+ bytes/] as const),
  [{ flaw: 'confuses-keys', at: 32, keyMax: 64, valueMax: 100 }, /the key k\d+ had \d+ bytes/],
  ...[128, 256].map((at) => [{ flaw: 'loses-key', at }, new RegExp(`the key k\\d+ had ${at} bytes`)] as const),
  ...[127, 4096, 16_384, 65_536].map(
    (at) => [{ flaw: 'loses-value', at }, new RegExp(`the value \\d+ had ${at.toLocaleString('en')} bytes`)] as const,
  ),
  [{ flaw: 'cuts-values', at: 65_535 }, /the value \d+ had 65,53[67] bytes/],
])('the flaw %j is a violation that names the length', async (options, length) => {
  const { verdict } = await simulate(options);
  expect(verdict.outcome).toBe('violation');
  expect(describeShapes(verdict).join(' ')).toMatch(length);
  expect(describeShapes(verdict).join(' ')).toContain('"limits"');
});

it.each(['drops-rows', 'revives', 'hides-row'])('a flaw among many keys has a short history: %s', async (flaw) => {
  const { verdict, recording } = await simulate({ flaw, at: 700 }, 1000);
  expect(verdict.outcome).toBe('violation');
  expect(describeShapes(verdict).join(' ')).toContain('1,500 bulk keys');
  expect(recording.operations.length).toBeLessThan(200);
  expect((await simulate({ flaw, at: 700 }, 1000, { largeValues: false })).verdict.outcome).toBe('pass');
});

it('a trial whose bulk keys were not all read does not pass', async () => {
  const { verdict } = await simulate({ quirk: 'slow-after-restart' }, 1000, { ratePerSecond: 8 });
  expect(verdict).toMatchObject({ outcome: 'unknown', codedReasons: [{ code: 'bulk-unchecked' }] });
});

it.each([
  [{ flaw: 'loses-value', at: 128 }, { valueBytes: [128] }],
  [{ flaw: 'confuses-keys', at: 16 }, { keyPrefixBytes: 16 }],
  [{ flaw: 'drops-rows', at: 200 }, { bulkKeys: 81 }],
])('shrinking keeps only the shapes that %j needs', async (options, shapes) => {
  const { best } = await searchSmallest(
    { spec: buildSpec(options, 400, { shapes: { ...ALL_SHAPES, keyPrefixBytes: 62, bulkKeys: 400 } }) },
    async (candidates, { name }) => {
      for (const spec of name.endsWith(' data') ? candidates : []) {
        const { verdict } = await simulateAfterPreflight(spec);
        if (verdict.outcome === 'violation') return { spec };
      }
      return null;
    },
    new AbortController().signal,
  );
  expect(best.spec.shapes).toEqual(shapes);
});

it.each([
  { flaw: 'hides-value', at: 128 },
  { flaw: 'hides-long-values', at: 24 },
  { flaw: 'hides-long-values', at: 4096 },
])('a value that is acknowledged and cannot be read is no limit: %j', async (options) => {
  const { verdict } = await simulate(options);
  expect(verdict.anomalies.map(({ shape }) => shape)).toEqual(['unreadable']);
});

it.each([
  [{ quirk: 'parses-keys' }, {}, /limits: \{ keyBytes: 0 \}/],
  [{ room: 1000 }, {}, /limits: \{ keyCount: 100\d \}/],
  [{ roomBytes: 300_000 }, {}, /limits: \{ /],
  [{ flaw: 'refuses-all-writes', at: 700 }, {}, /limits: \{ keyCount: \d+ \}/],
  [{ flaw: 'ignores-long-values', at: 4096 }, {}, /limits: \{ valueBytes: 4095 \}/],
  [{}, { system: NUMERIC_CAS }, /limits: \{ valueBytes: 0 \}/],
])('a store with %j %j is not accused, and is told its line', async (options, fields, line) => {
  const { verdict } = await simulate(options, 1000, { schedule: [], ...fields });
  expect(verdict).toMatchObject({ outcome: 'broken', misunderstanding: { hint: expect.stringMatching(line) } });
});

it('a compare-and-set that wrongly refuses a long value is a violation', async () => {
  const { verdict } = await simulate({ textBytesMax: 4000 }, 128, { system: NUMERIC_CAS, schedule: [] });
  expect(verdict.outcome).toBe('violation');
});

it('a store that hangs among many keys has shown no limit', async () => {
  const preflight = ownSpec(selectPreflightFields(buildSpec({ flaw: 'hangs', at: 700 }, 1000))!);
  expect((await simulateAfterPreflight(preflight)).verdict.anomalies).toMatchObject([{ shape: 'no-progress' }]);
});
