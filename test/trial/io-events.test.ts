import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { judge } from '../../checker/judge.ts';
import type { IoEvent } from '../../history/io-events.ts';
import type { Operation } from '../../history/operation.ts';
import { packIoRecord, unpackIoRecord } from '../../history/store/io-record.ts';
import { encodeAsBytes } from '../../runtime/byte-forms.ts';
import { learnSecrets } from '../../runtime/secrets/mask.ts';
import { selectIoEvents } from '../../trial/io/select.ts';
import { maskIoEvents } from '../../trial/masking/io-events.ts';

/** One in each millisecond. */
const toSends = (payloads: readonly string[]): IoEvent[] =>
  payloads.map((bytes, index) => {
    const connection = { node: 'n1', peer: 'n2', connection: 1, offset: 0 };
    return { kind: 'send', number: index + 1, at: index * 1e6, ...connection, length: bytes.length, bytes };
  });
const mask = (...payloads: string[]): string =>
  maskIoEvents(toSends(payloads))
    .map((event) => ('bytes' in event ? event.bytes : ''))
    .join('');

it('masks secrets wherever calls split them, and leaves all other bytes in place', async () => {
  learnSecrets({ STORE_PASSWORD: 'sésame-ouvre' });
  const secret = encodeAsBytes('sésame-ouvre');
  const bytes = `\xff${secret}\x00password=abc\x017310014`;
  await fc.assert(
    fc.property(fc.nat(bytes.length), (cut) => {
      expect(mask(bytes.slice(0, cut), bytes.slice(cut))).toBe('\xff*************\x00password=***\x017310014');
    }),
    { numRuns: 20 },
  );
  for (const user of ['a:', 'ab:', 'abc:']) expect(mask(btoa(user + secret))).toMatch(/\*{16}/);
});

it("keeps of a long trial the kills, and the events around the proof's operations", async () => {
  const call = { process: 0, key: 'k', outcome: 'ok', error: null, node: 'n1', result: null } as const;
  const operations: Operation[] = [
    { ...call, index: 0, f: 'write', value: 1, invokedAt: 1e9, completedAt: 1.001e9 },
    { ...call, index: 1, f: 'read', value: null, invokedAt: 4e9, completedAt: 4.001e9 },
  ];
  const kill: IoEvent = { kind: 'kill', number: 6001, at: 6e9, node: 'n1', isPowerCut: false };
  const kept = selectIoEvents([...toSends(Array(6000).fill('x'.repeat(50_000))), kill], {
    verdict: await judge(operations, { model: 'register' }),
    recording: { operations, faults: [], nodeEvents: [], logLines: [], messages: [] },
  }).map(({ number }) => number);
  expect([1, 1000, 2500, 4000, 6000, 6001].filter((number) => kept.includes(number))).toEqual([1000, 4000, 6001]);
});

it('stores equal stacks once', () => {
  const events = toSends(['a', 'b']).map((event) => ({
    ...event,
    stack: [{ function: 'save', file: 'wal.go', line: 7 }],
  }));
  const [first, second] = unpackIoRecord(packIoRecord({ events, total: 2 })).events;
  expect(first?.stack).toEqual(events[0]?.stack);
  expect(second?.stack).toBe(first?.stack);
});
