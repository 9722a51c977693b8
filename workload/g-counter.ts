/** One counter only goes up; in the end every node must have the sum. */

import { pnCounter } from './pn-counter.ts';
import type { BuiltInWorkload } from './traits.ts';

const AMOUNT_MAX = 4;

export const gCounter = {
  ...pnCounter,
  name: 'g-counter',
  summary: 'a counter that only goes up; every node must eventually have the sum',
  traits: { ...pnCounter.traits, variantOf: pnCounter.name },
  // Reads as often as pn-counter does, but draws its own amounts, which are never negative.
  next: (turn) => (pnCounter.next(turn).f === 'read' ? { f: 'read' } : { f: 'inc', value: turn.draw(AMOUNT_MAX + 1) }),
} satisfies BuiltInWorkload;
