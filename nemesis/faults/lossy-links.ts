/** Lossy links: some messages vanish, some arrive twice. Between servers, these are UDP datagrams. */

import { z } from 'zod';
import { between, type Draw } from '../../runtime/draw.ts';
import { BUILT_IN_TRAITS } from '../traits.ts';
import { defineLinkFault } from './link-fault.ts';

/** Each key selects an independent seeded random number. Keys 0 and 1 are reserved for the target. */
const DRAW_KEY = { loss: 2, duplicate: 3 } as const;

const schema = z.object({ lossPpm: z.number().int(), duplicatePpm: z.number().int() });

export const lossy = defineLinkFault({
  name: 'lossy',
  summary: 'links lose 1 to 40 % of the messages and deliver up to 20 % twice',
  traits: BUILT_IN_TRAITS.lossy,
  needs: ['links', 'messages'],
  draw: (draw: Draw, occurrence) => ({
    lossPpm: between(draw(occurrence, DRAW_KEY.loss), 10_000, 400_000),
    duplicatePpm: between(draw(occurrence, DRAW_KEY.duplicate), 0, 200_000),
  }),
  parameters: schema,
  describe: (rule) => `lose ${formatPercent(rule.lossPpm)}, repeat ${formatPercent(rule.duplicatePpm)}`,
  showsEffect: (traffic) => (traffic.lost ?? traffic.dropped) + traffic.duplicated > 0,
});

function formatPercent(ppm = 0): string {
  return `${(ppm / 10_000).toFixed(0)} %`;
}
