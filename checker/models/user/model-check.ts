/** Limits for trying a user's model on a few operations before the check. */

import { runInNewContext } from 'node:vm';
import type { Operation } from '../../../history/operation.ts';

const SAMPLES_PER_FUNCTION = 6;
const SAMPLES_MAX = 100;
/** Ends a loop in the model. */
const TIMEOUT_MS = 10_000;

export const sampleOperations = (operations: readonly Operation[]): Operation[] =>
  [...Map.groupBy(operations, ({ f }) => f).values()]
    .flatMap((group) => group.slice(0, SAMPLES_PER_FUNCTION))
    .slice(0, SAMPLES_MAX);

export function runModelCheck<Found>(check: () => Found[]): Found[] {
  try {
    return runInNewContext('check()', { check }, { timeout: TIMEOUT_MS });
  } catch {
    // The check itself reports what is wrong with the model.
    return [];
  }
}
