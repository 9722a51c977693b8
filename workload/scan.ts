/**
 * Writes, deletes and scans of neighbouring keys. Each short-lived key stands for a group, such as k3-a to k3-e. Every
 * written value is unique within its group, so a value under the wrong key shows too.
 */

import { groupOfKey } from './rotating-keys.ts';
import { type BuiltInWorkload, DEFAULT_TRAITS } from './traits.ts';
import type { Step } from './workload.ts';

const LETTERS = 'abcde';
const SCAN_PERCENT = 40;

/** A position beyond the last letter is the end of the group. */
const keyAt = (group: string, position: number): string => `${group}-${LETTERS[position] ?? 'z'}`;
const buildScan = (group: string, from = 0, to = LETTERS.length): Step => ({
  f: 'scan',
  key: keyAt(group, from),
  value: keyAt(group, to),
});

export const scan = {
  name: 'scan',
  summary: 'unique writes, deletes and range scans of neighbouring keys',
  model: 'ordered-map',
  needs: ['write', 'scan'],
  keys: 2,
  traits: { ...DEFAULT_TRAITS, deletePercent: 35, isOptional: true, takesShapes: true },
  next({ draw, key, unique }) {
    const group = groupOfKey(key());
    const position = draw(LETTERS.length);
    if (draw(100) >= SCAN_PERCENT) return { f: 'write', key: keyAt(group, position), value: unique(group) };
    return draw(2) === 0
      ? buildScan(group)
      : buildScan(group, position, position + 1 + draw(LETTERS.length - position));
  },
  last: (keys) => [...new Set(keys.map(groupOfKey))].map((group) => buildScan(group)),
  // The keys are written out of order, and lie before, at and beyond both ends of the range.
  example: (group) => [
    ...[2, 0, 3, 1, 4].map((position) => ({ f: 'write', key: keyAt(group, position), value: position + 1 })),
    buildScan(group, 1, 3),
  ],
} satisfies BuiltInWorkload;
