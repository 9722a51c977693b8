/** One counter goes up and down; in the end every node must have the sum. */

import { CONVERGENCE_WAIT_MS } from '../checker/models/whole/convergence.ts';
import { type BuiltInWorkload, DEFAULT_TRAITS } from './traits.ts';

const READ_PERCENT = 30;
const AMOUNT_MAX = 5;

export const pnCounter = {
  name: 'pn-counter',
  summary: 'a counter that goes up and down; every node must eventually have the sum',
  model: 'pn-counter',
  needs: ['inc', 'read'],
  agreesInMs: CONVERGENCE_WAIT_MS,
  traits: DEFAULT_TRAITS,
  next: ({ options, draw }) =>
    draw(100) < Number(options['read-percent'] ?? READ_PERCENT)
      ? { f: 'read' }
      : { f: 'inc', value: draw(2 * AMOUNT_MAX + 1) - AMOUNT_MAX },
  // The final read goes through every node, and is repeated while the nodes converge (`agreesInMs`).
  last: () => [{ f: 'read' }],
} satisfies BuiltInWorkload;
