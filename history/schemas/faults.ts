/**
 * The details of a fault that code outside the fault's own file may read. Each fault has only some of these fields, and
 * may store others.
 */

import { z } from 'zod';
import { someOf } from './fields.ts';

const names = z.array(z.string());

/** A fault's `paramsSchema` says which of these it takes, and what they mean. */
export const faultParamsSchema = someOf({
  /** Whom it hits, such as "leader". A fault on links nests this and `order`. */
  target: z.union([z.string(), z.object({ target: z.string(), order: names })]),
  /** The nodes, in the order in which it chooses among them. */
  order: names,
  /** The role, or pair of roles, that it targets. */
  aim: z.string(),
  // Crashes.
  holdNs: z.number(),
  tearSeed: z.number().nullable(),
  point: z.record(z.string(), z.json()),
  // Faults on links.
  shape: z.string(),
  mode: z.string(),
  links: z.array(z.object({ from: z.string(), to: z.string() })),
  parameters: z.record(z.string(), z.number()),
  // Faults on one type of message.
  action: z.string(),
  type: z.string(),
  nth: z.number(),
  afterElection: z.boolean(),
  delayNs: z.number(),
  // Chases.
  hops: z.array(z.json()),
  lookNs: z.number(),
  // Membership changes.
  size: z.number(),
  // Wall clocks.
  pattern: z.string(),
  offsetMs: z.number(),
});
