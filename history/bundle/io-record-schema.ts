/** Validates the row with a trial's I/O events (../store/io-record.ts) in a bundle, which is untrusted. */

import { z } from 'zod';
import { unpackColumn } from '../store/io-record.ts';

const count = z.int().min(0);
const name = z.string().max(200);
const path = z.string().max(8192);

const numbered = { number: count, at: count, node: name, stack: count.optional() };
// A write that failed may have asked for any offset.
const payload = { offset: z.number(), length: count, bytes: count };
const onFile = { file: path, end: z.strictObject({ at: count, after: count, error: name.optional() }).nullable() };
const lost = z.strictObject({ at: count, ranges: z.array(z.tuple([count, count])) });

const event = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.enum(['send', 'receive']), ...numbered, ...payload, peer: name, connection: count }),
  z.strictObject({ kind: z.literal('write'), ...numbered, ...payload, ...onFile, lost: lost.optional() }),
  z.strictObject({ kind: z.literal('sync'), ...numbered, ...onFile }),
  z.strictObject({ kind: z.literal('kill'), ...numbered, isPowerCut: z.boolean() }),
]);
const frame = z.strictObject({ function: path, file: path, line: z.int() });
const listing = z
  .object({ total: count, stacks: z.array(z.array(frame).max(4096)), events: z.array(event) })
  .refine(({ total, stacks, events }) =>
    events.every(
      ({ number, stack = -1 }, index) =>
        number > (events[index - 1]?.number ?? 0) && number <= total && stack < stacks.length,
    ),
  );

const compressed = (isValid: (unpacked: Buffer) => boolean) =>
  z.instanceof(Buffer).refine((column) => {
    try {
      return isValid(unpackColumn(column));
    } catch {
      return false;
    }
  });

export const ioRecordRowSchema = z.object({
  listing: compressed((json) => listing.safeParse(JSON.parse(String(json))).success),
  payloads: compressed(() => true),
});
