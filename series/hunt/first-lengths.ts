/**
 * The seeds with long keys and values come late in a hunt. So that a store with an unstated limit is told within
 * seconds, the hunt begins with a preflight of all their lengths.
 */

import { hasUnstatedLimit } from '../../trial/shapes/limits.ts';
import { isFileName } from '../../trial/spec/file-name.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import type { Runner } from '../runner.ts';
import type { TrialSummary } from '../summary.ts';
import type { Hunt } from './hunt.ts';
import type { HuntPlanOptions } from './processes/plan.ts';
import type { PlannedHunt } from './scenarios/generator.ts';
import { ALL_LENGTHS, listShapedWorkloads } from './scenarios/shapes.ts';

/** A shorter hunt may never come to such a seed. */
const SEEDS_MIN = 10;

export async function tryLengthsFirst(
  { target, plan, world }: Hunt & PlannedHunt,
  runner: Runner,
  options: HuntPlanOptions & { readonly seedsMax?: number | undefined; readonly scenario?: string | undefined },
): Promise<void> {
  const { tally, signal, seedsMax = Infinity, scenario, onPlanning } = options;
  const [workload] = listShapedWorkloads('lengths', target, plan);
  const isDecided = tally.outcome === 'broken' || tally.outcome === 'violation';
  if (!workload || !isFileName(target.system ?? '') || seedsMax < SEEDS_MIN || scenario || isDecided) return;
  onPlanning?.('trying long keys and values');
  const { sizes, startMs, recoveryMs } = plan;
  const faultFree = { seed: 0, faults: [], schedule: [], onlyPreflight: true, shapes: ALL_LENGTHS };
  const spec = parseSpec({ ...target, ...faultFree, world, workload, nodes: sizes[0], startMs, recoveryMs });
  const add = (trial: TrialSummary): void => (trial.outcome === 'broken' ? tally.giveUpAfter(trial) : tally.add(trial));
  await runner.run(spec, { purpose: 'planning', tally: { add }, signal });
}

/** Every further seed with such data would be broken too. */
export const metUnstatedLimit = (trials: readonly TrialSummary[]): boolean =>
  trials.some(({ reasons }) => reasons.some(hasUnstatedLimit));
