/**
 * The one comparison of the two worlds: tries on real processes what went wrong in the simulator. A clean trial there
 * proves little, because a bug may need a rare order of messages or threads. So the check can also find out whether
 * the failure is common, by simulating further seeds.
 */

import { SEED_MAX } from '../../runtime/draw.ts';
import { InputError } from '../../trial/input-error.ts';
import { requireNetworkSupport } from '../../trial/spec/network.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { isSameOracle } from '../../trial/verdict/oracle.ts';
import { whyInconclusive } from '../evidence.ts';
import type { TrialSummary } from '../summary.ts';
import { buildAuxiliarySpec } from './fault-free-spec.ts';
import { whyNotOnProcesses } from './udp-limits.ts';

/** Runs an unrecorded trial for a comparison. Resolves to null if it was stopped. */
export type RunAuxiliaryTrial = (spec: CompleteSpec) => Promise<TrialSummary | null>;

export interface CrossCheckPlan {
  /** The simulated runs so far. The first has the failure in question. */
  readonly simulated: readonly [TrialSummary, ...TrialSummary[]];
  /** What changes in the spec for both worlds, and what else changes for processes. */
  readonly changes: Partial<CompleteSpec>;
  readonly realChanges: Partial<CompleteSpec>;
  /** With 'first', only a common failure is tried on processes. With 'last', the seeds run if processes are clean. */
  readonly furtherSeeds: 'first' | 'last' | 'never';
}

export type CrossCheck =
  | { readonly real: null; readonly why: string }
  | {
      readonly real: TrialSummary;
      readonly realSpec: CompleteSpec;
      /** The trial on processes tested enough, and found nothing. */
      readonly isClean: boolean;
      /** Processes are clean, but all further seeds have the failure. */
      readonly isCommon: boolean;
    };

export const FURTHER_SEEDS = 5;
export const STOPPED: CrossCheck = { real: null, why: 'the comparison was stopped' };

export async function crossCheck(
  spec: CompleteSpec,
  plan: CrossCheckPlan,
  run: RunAuxiliaryTrial,
): Promise<CrossCheck> {
  const obstacle = whyNotOnProcesses(spec, plan.simulated);
  if (obstacle !== null) return { real: null, why: obstacle };
  let realSpec: CompleteSpec;
  try {
    realSpec = buildAuxiliarySpec(spec, { ...plan.changes, ...plan.realChanges, world: 'processes' });
    requireNetworkSupport(realSpec);
  } catch (error) {
    if (error instanceof InputError) return { real: null, why: error.message };
    throw error;
  }
  const isWorthTrying = plan.furtherSeeds !== 'first' || (await failsInFurtherSeeds(spec, plan, run));
  if (!isWorthTrying) return isWorthTrying === null ? STOPPED : { real: null, why: 'they were not tried' };
  const real = await run(realSpec);
  if (real === null) return STOPPED;
  // A trial with other data than the simulated one says nothing about the simulator.
  const isClean =
    real.outcome !== 'violation' && real.refusedShapes === undefined && whyInconclusive(real, {}) === null;
  if (!isClean || plan.furtherSeeds === 'never') return { real, realSpec, isClean, isCommon: false };
  const isCommon = plan.furtherSeeds === 'first' || (await failsInFurtherSeeds(spec, plan, run));
  return isCommon === null ? STOPPED : { real, realSpec, isClean, isCommon };
}

/** Coarser than a failure's identity, because one gap in the simulator may crash a program at many places. */
export const failsSameCheck = (trial: TrialSummary, other: TrialSummary): boolean =>
  isSameOracle(trial.oracle, other.oracle) && trial.doubt === other.doubt;

/** Resolves to null if a trial was stopped. */
async function failsInFurtherSeeds(
  spec: CompleteSpec,
  { simulated: [failed], changes }: CrossCheckPlan,
  run: RunAuxiliaryTrial,
): Promise<boolean | null> {
  for (let offset = 1; offset <= FURTHER_SEEDS; offset++) {
    const other = await run(buildAuxiliarySpec(spec, { ...changes, seed: (spec.seed + offset) % (SEED_MAX + 1) }));
    if (other === null) return null;
    if (!failsSameCheck(other, failed)) return false;
  }
  return true;
}
