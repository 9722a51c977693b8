import { Socket } from 'node:net';
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { MS } from '../../history/time-units.ts';
import { ByteLink } from '../../world/byte-link.ts';
import { ByteStream } from '../../world/processes/network/bytes/byte-stream.ts';
import { CLEAR_LINK } from '../../world/world.ts';

const SECOND = 1_000_000_000;

test('bytes arrive after the delay plus at most the jitter', async () => {
  await fc.assert(
    fc.property(fc.nat(SECOND), fc.nat(SECOND), fc.nat(SECOND), (now, delayNs, jitterNs) => {
      const link = new ByteLink('n1', 'n2', 1);
      link.setRule({ ...CLEAR_LINK, delayNs, jitterNs });
      const late = link.scheduleArrival(100, now) - now - delayNs;
      expect(late).toBeGreaterThanOrEqual(0);
      expect(late).toBeLessThanOrEqual(jitterNs);
    }),
  );
});

test('a bandwidth limit applies across all connections of a link', async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 1, max: 5000 }), { minLength: 1 }), (pieces) => {
      const link = new ByteLink('n1', 'n2', 1);
      link.setRule({ ...CLEAR_LINK, bytesPerSecond: 1000 });
      const last = pieces.map((bytes) => link.scheduleArrival(bytes, 0)).at(-1);
      expect(last).toBe(pieces.reduce((sum, bytes) => sum + bytes, 0) * 1_000_000);
    }),
  );
});

test.each([
  ['keeps its pace when the other direction reopens', false, ['a 3000', 'b 3100', 'c 3200', 'd 3200']],
  ['arrives at once when its rule ends', true, ['a 3000', 'b 3050', 'c 3050', 'd 3050']],
])('a proxied backlog stays in order, and %s', (_, endsRule, expected) => {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const arrivals: string[] = [];
  const source = new Socket();
  const target = Object.assign(new Socket(), { write: (bytes: Buffer) => arrivals.push(`${bytes} ${Date.now()}`) });
  const link = new ByteLink('n1', 'n2', 1);
  const stream = new ByteStream(source, target, link, () => Date.now() * MS);
  stream.onConnected();
  link.setRule({ ...CLEAR_LINK, drop: true });
  for (const text of 'abc') {
    source.emit('data', Buffer.from(text));
    vi.advanceTimersByTime(1000);
  }
  link.setRule({ ...CLEAR_LINK, backlogNs: 3 * SECOND, backlogSpeedup: 10 });
  stream.release();
  source.emit('data', Buffer.from('d'));
  vi.advanceTimersByTime(50);
  if (endsRule) link.setRule(CLEAR_LINK);
  stream.release();
  vi.runAllTimers();
  expect(arrivals).toEqual(expected);
});
