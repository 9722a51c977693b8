/** How many clean replays it takes to close a failure. */

import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { Failure } from '../../failure/failure.ts';
import type { FailureRate, TryPlan } from '../../repro/certainty.ts';
import { planTries } from '../../repro/certainty.ts';

/** No number of runs is likely to show a bug this rare, so it gets as many as are allowed. */
const RAREST: FailureRate = { same: 1, tries: 1e9 };

/** A find may have been one in thousands. Only reruns that fail show that a bug is frequent. */
export const planClosing = (spec: CompleteSpec, rate: FailureRate | undefined): TryPlan =>
  planTries({ spec, rate: rate?.same ? rate : RAREST }, 'high');

/** Frequent failures first. They need the fewest replays, and leave the rest of their time to the rarer ones. */
export function compareByRate(a: Pick<Failure, 'rate'>, b: Pick<Failure, 'rate'>): number {
  const chanceOf = ({ rate }: typeof a): number => (rate?.same ? rate.same / rate.tries : 0);
  return chanceOf(b) - chanceOf(a);
}
