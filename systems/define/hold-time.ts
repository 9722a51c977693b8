import { holdTime } from './schema.ts';
import type { Node, System } from './system.ts';

/** The hold time that a system or node states for these options. Throws if its function returns no such time. */
export function statedHoldMs({ holdMs }: Pick<System, 'holdMs'>, options: Node['options']): number | undefined {
  if (typeof holdMs !== 'function') return holdMs;
  const stated = holdMs(options);
  const { data } = holdTime.safeParse(typeof stated === 'number' ? Math.ceil(stated) : stated);
  if (data !== undefined) return data;
  throw new Error(`it returned ${stated}, not milliseconds from 0 to one day`);
}
