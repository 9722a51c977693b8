/**
 * The schemas in this folder are the only description of a trial's stored records. The types are inferred from them,
 * and a bundle is validated against them. Import them with `import type` unless you validate: loading zod takes longer
 * than most checks. Add no limit that the recording code does not keep, or Ordeal will refuse its own bundles.
 */

import { z } from 'zod';
import type { Json } from '../json.ts';

export const count = z.int().min(0);
/** Long enough for any path, since a user's file may name a system or a workload. */
export const name = z.string().max(8192);
/** Milliseconds since 1970, up to the largest time that a Date can represent. */
export const date = count.max(8.64e15);
/** Whatever was parsed from a JSON column. */
export const json = z.custom<Json>();
