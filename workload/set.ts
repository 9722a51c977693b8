/** Adds to sets, and reads of whole sets. Every acknowledged element must appear in every later read. */

import { type BuiltInWorkload, DEFAULT_TRAITS } from './traits.ts';

/** Kept low, because each read returns the whole set. */
const READ_PERCENT = 10;

export const set = {
  name: 'set',
  summary: 'adds of unique elements and reads of the whole set, on short-lived sets',
  model: 'set',
  needs: ['add', 'read'],
  traits: DEFAULT_TRAITS,
  next({ draw, key: drawKey, unique }) {
    const key = drawKey();
    return draw(100) < READ_PERCENT ? { f: 'read', key } : { f: 'add', key, value: unique(key) };
  },
  // The final reads, after all faults are healed.
  last: (keys) => keys.map((key) => ({ f: 'read', key })),
} satisfies BuiltInWorkload;
