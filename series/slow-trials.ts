/**
 * Separates trials that take seconds (real processes, simulated servers) from cheap simulations. Callers size their
 * budgets and numbers of tries by it.
 */

import type { CompleteSpec } from '../trial/spec/schema.ts';
import { hasServers } from '../trial/spec/world-kind.ts';

/** Whether a trial takes seconds, so that a series can afford dozens and not thousands. */
export function runsSlowly(spec: CompleteSpec): boolean {
  return hasServers(spec);
}
