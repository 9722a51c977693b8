/** Tells whether a simulated failure is so common that one clean trial on real processes speaks against it. */

import { SEED_MAX } from '../../seed/draw.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { isSameOracle } from '../../trial/verdict/oracle.ts';
import type { TrialSummary } from '../summary.ts';

/** Runs an unrecorded trial for a comparison. Resolves to null if it was stopped. */
export type RunAuxiliaryTrial = (spec: CompleteSpec) => Promise<TrialSummary | null>;

export const FURTHER_SEEDS = 5;

export const failsSameCheck = (trial: TrialSummary, other: TrialSummary): boolean =>
  isSameOracle(trial.oracle, other.oracle) && trial.doubt === other.doubt;

/** Whether the next seeds of the spec all fail in the same way. Resolves to null if a trial was stopped. */
export async function failsInFurtherSeeds(
  spec: CompleteSpec,
  failed: TrialSummary,
  run: RunAuxiliaryTrial,
): Promise<boolean | null> {
  for (let offset = 1; offset <= FURTHER_SEEDS; offset++) {
    const other = await run(parseSpec({ ...spec, seed: (spec.seed + offset) % (SEED_MAX + 1) }));
    if (other === null) return null;
    // All seeds share one preflight (the initial check of each operation), so its failure says nothing about how rare
    // it is.
    if (!failsSameCheck(other, failed) || other.onlyPreflightFailed) return false;
  }
  return true;
}
