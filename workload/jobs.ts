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
    // Each client reads once early on, so that a short trial has reads, too.
    count === 2 || draw(100) < READ_PERCENT ? { f: 'read' } : { f: 'submit', value: unique('') },
  last: () => [{ f: 'read' }],
} satisfies BuiltInWorkload;
