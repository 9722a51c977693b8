/** What the steps of shrinking a simulated server have in common. search.ts runs them. */

import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { FrozenProof, FrozenRun } from './freeze.ts';

/** The smallest failing spec so far, and what its run did. */
export interface FailingRun extends FrozenRun {
  readonly spec: CompleteSpec;
  /** The first of `proofs`. */
  readonly proof: FrozenProof;
}

export interface ShrinkStep {
  readonly name: string;
  /** The largest reduction first. Once a candidate fails, the step is asked again with that run. */
  readonly propose: (failing: FailingRun) => Iterable<CompleteSpec>;
  /** How many variations a candidate gets if it does not fail as it is. */
  readonly variations: number;
  /** The most trials that the step may run. */
  readonly trials: number;
}
