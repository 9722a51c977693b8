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

/** An object in which every field is optional. */
export function someOf<Shape extends Record<string, z.ZodType>>(shape: Shape) {
  const fields = Object.entries(shape).map(([field, schema]) => [field, schema.exactOptional()]);
  return z.object(Object.fromEntries(fields) as { [Field in keyof Shape]: z.ZodExactOptional<Shape[Field]> });
}

/**
 * Reads JSON against a schema from `someOf`, and never fails: an old or edited record must still open. It leaves out
 * the fields of a wrong type, and keeps all others in their order, including those that the schema does not know.
 */
export function keepValidFields<Schema extends z.ZodObject>({ shape }: Schema, value: unknown): z.output<Schema> {
  const fields = typeof value === 'object' && !Array.isArray(value) ? Object.entries(value ?? {}) : [];
  const valid = fields.filter(([field, held]) => !Object.hasOwn(shape, field) || shape[field].safeParse(held).success);
  return Object.fromEntries(valid) as z.output<Schema>;
}
