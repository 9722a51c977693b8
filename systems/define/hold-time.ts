/** Reads `holdMs` from a user's system or node: how long a lease lasts, which the checker of locks needs to know. */

import { holdTimeSchema } from './schema.ts';
import type { Node, System } from './system.ts';

/** The hold time that a system or node states for these options. Throws if its function returns no such time. */
export function resolveHoldMs({ holdMs }: Pick<System, 'holdMs'>, options: Node['options']): number | undefined {
  if (typeof holdMs !== 'function') return holdMs;
  const stated = holdMs(options);
  const { data } = holdTimeSchema.safeParse(typeof stated === 'number' ? Math.ceil(stated) : stated);
  if (data !== undefined) return data;
  throw new Error(`it returned ${stated}, not milliseconds from 0 to one day`);
}
