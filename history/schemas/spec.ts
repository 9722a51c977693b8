/** The settings that are read from a stored spec. trial/spec/schema.ts describes a whole spec. */

import { z } from 'zod';
import type { Json } from '../json.ts';
import { json, keepValidFields, someOf } from './fields.ts';

const storedSpecSchema = someOf({
  options: z.record(z.string(), json),
  bugs: z.array(z.string()).readonly(),
  scenario: z.string(),
  clients: z.number(),
  ratePerSecond: z.number(),
  timeMs: z.number(),
  script: json,
  simulation: someOf({ clock: someOf({ offsetMaxNs: z.number(), rateMaxPpm: z.number() }) }).nullable(),
  /** Whether the trial was typed into `ordeal cluster`. */
  byHand: z.boolean(),
});

export type StoredSpec = Readonly<z.output<typeof storedSpecSchema>> & { readonly [field: string]: Json };

/** Keeps the other fields too. Null for an imported history. */
export const readSpecSettings = (spec: unknown): StoredSpec | null =>
  spec === null ? null : keepValidFields(storedSpecSchema, spec);
