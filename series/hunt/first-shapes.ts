/**
 * The seeds with long or many keys and values come late in a hunt. So that a store with an unstated limit is told
 * within seconds, the hunt begins with a preflight of such data, for each workload that takes it.
 */

import { abortAfter } from '../../runtime/abort-after.ts';
import { hasUnstatedLimit } from '../../trial/shapes/limits.ts';
import { SWEEP_KEYS } from '../../trial/shapes/shapes.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import { isFileName } from '../../trial/spec/file-name.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { BRIEF_LOAD_MS } from '../../trial/spec/time-limit.ts';
import { isSimulated } from '../../world/name.ts';
import type { Runner } from '../runner.ts';
import type { TrialSummary } from '../summary.ts';
import { ALL_SHAPES, listShapedWorkloads } from './draw/shapes.ts';
import type { Hunt } from './hunt.ts';
import type { HuntPlanOptions } from './planning/plan.ts';

/** A shorter hunt may never come to such a seed. */
const SEEDS_MIN = 10;
/** The main phase that follows once a rerun of a failed preflight is clean. */
const RERUN_MS = 1000;

/** As long as the three stages of a preflight may take on processes. A simulated call can take any real time. */
const SIMULATED_MAX_MS = 3 * BRIEF_LOAD_MS;

export async function tryShapesFirst(
  hunt: Hunt,
  runner: Runner,
  options: HuntPlanOptions & { readonly seedsMax?: number | undefined; readonly scenario?: string | undefined },
): Promise<void> {
  const signal = isSimulated(hunt)
    ? abortAfter(
        Math.min(SIMULATED_MAX_MS, (options.budgetMs ?? Infinity) / 2),
        ...(options.signal ? [options.signal] : []),
      )
    : options.signal;
  const { tally, seedsMax = Infinity, scenario, onPlanning } = options;
  const { target, plan, world } = hunt;
  const workloads = listShapedWorkloads('lengths', hunt);
  if (!isFileName(target.system ?? '') || seedsMax < SEEDS_MIN || scenario !== undefined) return;
  const { sizes, startMs, recoveryMs } = plan;
  const add = (trial: TrialSummary): void => (trial.outcome === 'broken' ? tally.giveUpAfter(trial) : tally.add(trial));
  for (const workload of workloads) {
    if (signal?.aborted || tally.outcome === 'broken' || tally.outcome === 'violation') return;
    onPlanning?.(`trying long and many keys and values with ${workload}`);
    const fields = { seed: 0, faults: [], schedule: [], onlyPreflight: true, nodes: sizes[0], startMs, recoveryMs };
    const spec = parseSpec({ ...target, ...fields, world, workload, timeMs: RERUN_MS });
    // An existing cluster would keep the keys.
    const shapes = { ...ALL_SHAPES, ...(systemOf(spec).existingCluster && { bulkKeys: SWEEP_KEYS }) };
    await runner.run({ ...spec, shapes }, { purpose: 'planning', tally: { add }, signal });
  }
}

/** Every further seed with such data would be broken too. */
export const metUnstatedLimit = (trials: readonly TrialSummary[]): boolean =>
  trials.some(({ reasons }) => reasons.some(hasUnstatedLimit));
