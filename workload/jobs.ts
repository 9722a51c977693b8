/** Clients submit numbered jobs to workers, and read which of them were done. */

import { CONVERGENCE_WAIT_MS } from '../checker/models/whole/convergence.ts';
import { type BuiltInWorkload, DEFAULT_TRAITS } from './traits.ts';

/** Kept low, because each read returns all jobs. */
const READ_PERCENT = 5;

export const jobs = {
  name: 'jobs',
  summary: 'background jobs; each accepted one must be done in the end, with --expect exactly-once only once',
  model: 'jobs',
  needs: ['submit', 'read'],
  agreesInMs: CONVERGENCE_WAIT_MS,
  ratePerSecond: 50,
  traits: DEFAULT_TRAITS,
  next: ({ count, draw, unique }) =>
    // Each client's third operation is a read, so that a short trial has reads, too. `unique('')` numbers the jobs.
    count === 2 || draw(100) < READ_PERCENT ? { f: 'read' } : { f: 'submit', value: unique('') },
  // The final read goes through every node, and is repeated while the workers catch up (`agreesInMs`).
  last: () => [{ f: 'read' }],
} satisfies BuiltInWorkload;
