/** Each message is sent to one node; eventually every node must have all of them. */

import { CONVERGENCE_WAIT_MS } from '../checker/models/whole/convergence.ts';
import { type BuiltInWorkload, DEFAULT_TRAITS } from './traits.ts';

const READ_PERCENT = 5;

export const broadcast = {
  name: 'broadcast',
  summary: 'messages sent to one node must eventually reach every node',
  model: 'broadcast',
  needs: ['broadcast', 'read'],
  agreesInMs: CONVERGENCE_WAIT_MS,
  traits: DEFAULT_TRAITS,
  next: ({ options, draw, unique }) =>
    // `unique` counts 1, 2, 3 for each key. This workload has no keys, so it uses the empty one.
    draw(100) < Number(options['read-percent'] ?? READ_PERCENT) ? { f: 'read' } : { f: 'broadcast', value: unique('') },
  // The final read goes through every node, and is repeated while the nodes converge (`agreesInMs`).
  last: () => [{ f: 'read' }],
} satisfies BuiltInWorkload;
