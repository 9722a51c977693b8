import { createHash } from 'node:crypto';

/** Twelve hexadecimal digits that identify a plan, or what one of its items tests. */
export const hashOf = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 12);
