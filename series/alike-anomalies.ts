/**
 * Anomalies that differ only by chance: by whether a key had a value before the write that a read missed, and by
 * whether the writes overlapped on whose order reads disagree. After "no-order" stand the operations of its core.
 */

import { currentKind } from '../checker/explain/kinds.ts';

export const ALIKE = [
  ['stale-read', 'nil-after-write'],
  ['newer-then-older', 'no-order read write', 'no-order read write?', 'no-order read write write?'],
];

/** A shape, and those that are like it. */
export function shapesAlike(stored: string): string[] {
  const shape = currentKind(stored);
  const groups = ALIKE.map((group) => group.map((one) => one.replace(/ .*/, '')));
  return groups.find((group) => group.includes(shape)) ?? [shape];
}
