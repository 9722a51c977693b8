/** Increments and reads of counters. A read reveals an increment that was lost or applied twice. */

import { type BuiltInWorkload, DEFAULT_TRAITS } from './traits.ts';

const READ_PERCENT = 30;
const INCREMENT_MAX = 5;

export const counter = {
  name: 'counter',
  summary: 'increments and reads of short-lived counters',
  model: 'counter',
  needs: ['inc', 'read'],
  traits: DEFAULT_TRAITS,
  next({ draw, key: drawKey }) {
    const key = drawKey();
    return draw(100) < READ_PERCENT ? { f: 'read', key } : { f: 'inc', key, value: 1 + draw(INCREMENT_MAX) };
  },
  // The final reads, after all faults are healed.
  last: (keys) => keys.map((key) => ({ f: 'read', key })),
} satisfies BuiltInWorkload;
