/** Slow links: messages get delay, jitter and reordering; some links also get a bandwidth limit. */

import { z } from 'zod';
import { between, type Draw } from '../../runtime/draw.ts';
import { BUILT_IN_TRAITS } from '../traits.ts';
import { defineLinkFault } from './link-fault.ts';

/** Each key selects an independent seeded random number. Keys 0 and 1 are reserved for the target. */
const DRAW_KEY = { delay: 2, jitter: 3, reorder: 4, isThrottled: 5, bandwidth: 6 } as const;

const schema = z.object({
  delayNs: z.number().int(),
  jitterNs: z.number().int(),
  reorderPpm: z.number().int(),
  bytesPerSecond: z.number().int(),
});

export const slow = defineLinkFault({
  name: 'slow',
  needs: ['links', 'delay'],
  summary: 'messages are delayed by 5 to 150 ms and reordered; bandwidth is sometimes limited',
  traits: BUILT_IN_TRAITS.slow,
  draw: (draw: Draw, occurrence) => ({
    delayNs: between(draw(occurrence, DRAW_KEY.delay), 5, 150) * 1_000_000,
    jitterNs: between(draw(occurrence, DRAW_KEY.jitter), 0, 100) * 1_000_000,
    reorderPpm: between(draw(occurrence, DRAW_KEY.reorder), 0, 300_000),
    bytesPerSecond:
      draw(occurrence, DRAW_KEY.isThrottled) % 4 === 0
        ? between(draw(occurrence, DRAW_KEY.bandwidth), 20_000, 200_000)
        : 0,
  }),
  parameters: schema,
  describe: ({ delayNs = 0, jitterNs = 0, bytesPerSecond }) =>
    `${delayNs / 1e6}${jitterNs > 0 ? ` to ${(delayNs + jitterNs) / 1e6}` : ''} ms` +
    (bytesPerSecond ? `, ${Math.round(bytesPerSecond / 1000)} kB/s` : ''),
  showsEffect: (traffic) => traffic.delayed + traffic.reordered > 0,
});
