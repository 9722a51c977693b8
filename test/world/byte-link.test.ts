import fc from 'fast-check';
import { expect, test } from 'vitest';
import { ByteLink } from '../../world/byte-link.ts';
import { CLEAR_LINK } from '../../world/world.ts';

const SECOND = 1_000_000_000;

test('bytes arrive after the delay plus at most the jitter', () => {
  fc.assert(
    fc.property(fc.nat(SECOND), fc.nat(SECOND), fc.nat(SECOND), (now, delayNs, jitterNs) => {
      const link = new ByteLink('n1', 'n2', 1);
      link.setRule({ ...CLEAR_LINK, delayNs, jitterNs });
      const late = link.scheduleArrival(100, now) - now - delayNs;
      expect(late).toBeGreaterThanOrEqual(0);
      expect(late).toBeLessThanOrEqual(jitterNs);
    }),
  );
});

test('a bandwidth limit applies across all connections of a link', () => {
  fc.assert(
    fc.property(fc.array(fc.integer({ min: 1, max: 5000 }), { minLength: 1 }), (pieces) => {
      const link = new ByteLink('n1', 'n2', 1);
      link.setRule({ ...CLEAR_LINK, bytesPerSecond: 1000 });
      const last = pieces.map((bytes) => link.scheduleArrival(bytes, 0)).at(-1);
      expect(last).toBe(pieces.reduce((sum, bytes) => sum + bytes, 0) * 1_000_000);
    }),
  );
});
