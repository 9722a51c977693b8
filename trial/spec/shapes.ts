/** The spec's field `shapes`. trial/shapes/ puts it into effect. */

import { z } from 'zod';

/** A bulk key with one byte of prefix. */
export const SHORTEST_KEY_BYTES = 8;
/** Room for the number, and for enough filler to tell keys apart. */
export const SHORTEST_VALUE_BYTES = 24;

const lengthsSchema = (min: number, max: number) => z.array(z.number().int().min(min).max(max)).max(64);

export const shapesSchema = z.strictObject({
  /** Each key of the workload begins with this many bytes, which all of them share. */
  keyPrefixBytes: z.number().int().min(1).max(70_000).optional(),
  /** The store gets each value as a text with one of these lengths. */
  valueBytes: lengthsSchema(SHORTEST_VALUE_BYTES, 500_000).optional(),
  /**
   * In `register`, `lin-kv` and `scan`, this many further keys are written before the faults, and some are deleted
   * again. All are read at the end. The history has only those that were wrong.
   */
  bulkKeys: z.number().int().min(1).max(50_000).optional(),
  /** The lengths of the bulk keys. They differ only in their last bytes. */
  bulkKeyBytes: lengthsSchema(SHORTEST_KEY_BYTES, 70_000).optional(),
});

export type Shapes = Readonly<z.output<typeof shapesSchema>>;
