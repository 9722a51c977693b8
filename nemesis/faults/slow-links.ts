/** Slow links: messages get delay, jitter and reordering; some links also get a bandwidth limit. */

import { z } from 'zod';
import { between, type Draw } from '../../seed/draw.ts';
import { defineLinkFault } from './link-fault.ts';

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
  draw: (draw: Draw, occurrence) => ({
    delayNs: between(draw(occurrence, 2), 5, 150) * 1_000_000,
    jitterNs: between(draw(occurrence, 3), 0, 100) * 1_000_000,
    reorderPpm: between(draw(occurrence, 4), 0, 300_000),
    bytesPerSecond: draw(occurrence, 5) % 4 === 0 ? between(draw(occurrence, 6), 20_000, 200_000) : 0,
  }),
  parameters: schema,
  describe: (rule) =>
    `${(rule.delayNs ?? 0) / 1e6} ms + up to ${(rule.jitterNs ?? 0) / 1e6} ms` +
    (rule.bytesPerSecond ? `, ${Math.round(rule.bytesPerSecond / 1000)} kB/s` : ''),
  proves: (traffic) => traffic.delayed + traffic.reordered > 0,
});
