/** Adds to one grow-only set; eventually every node must have all elements. */

import { CONVERGENCE_WAIT_MS } from '../checker/models/whole/convergence.ts';
import { type BuiltInWorkload, DEFAULT_TRAITS } from './traits.ts';

/** Kept low, because each read returns the whole set. */
const READ_PERCENT = 5;

export const gSet = {
  name: 'g-set',
  summary: 'a grow-only set; every node must eventually have every element',
  model: 'g-set',
  needs: ['add', 'read'],
  agreesInMs: CONVERGENCE_WAIT_MS,
  traits: DEFAULT_TRAITS,
  next: ({ options, draw, unique }) =>
    // `unique` counts 1, 2, 3 for each key. This workload has no keys, so it uses the empty one.
    draw(100) < Number(options['read-percent'] ?? READ_PERCENT) ? { f: 'read' } : { f: 'add', value: unique('') },
  // The final read goes through every node, and is repeated while the nodes converge (`agreesInMs`).
  last: () => [{ f: 'read' }],
} satisfies BuiltInWorkload;
