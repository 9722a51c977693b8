/**
 * Plans a hunt (a search through many seeds) of real server binaries in the simulator. It chooses workloads and faults
 * as for real processes, and then checks with a brief trial that the servers run deterministically there.
 */

import { namedSystem } from '../../../trial/spec/definitions.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import type { Runner } from '../../runner.ts';
import { type ProcessPlan, planHunt } from '../processes/plan.ts';
import { CannotSimulateError, DeterminismCheck, type DeterminismCheckOptions } from '../programs/determinism-check.ts';
import type { HuntTarget } from '../target.ts';

/**
 * A brief trial is enough: most problems show during startup and the first operations, and each violation is run again
 * anyway.
 */
const BRIEF_TRIAL = { seed: 0, world: 'simulator', faults: [], timeMs: 300, clients: 6 } as const;
/** The determinism check's default limit for a start on processes suits only small programs. */
const REAL_START_MS = 30_000;

/** `refusal` says why the simulator does not suit the servers, and is null if it does. Throws InputError. */
export async function planServerHunt(
  target: HuntTarget,
  runner: Runner,
  options: DeterminismCheckOptions,
): Promise<{ readonly plan: ProcessPlan; readonly refusal: string | null }> {
  const plan = await planHunt(target, runner, options, 'simulator');
  const { workloads, sizes, startMs, recoveryMs } = plan;
  const spec = parseSpec({ ...target, ...BRIEF_TRIAL, workload: workloads[0], nodes: sizes[0], startMs, recoveryMs });
  const check = new DeterminismCheck(runner, options);
  try {
    const trial = await check.requireDeterminism(spec);
    // Only a broken trial is compared with real processes. Any other has shown that the servers work, even if followers
    // refuse most requests.
    if (trial?.outcome === 'broken')
      await check.requireService({ ...spec, startMs: startMs ?? namedSystem(target).startMs ?? REAL_START_MS }, trial);
    check.finish(false);
    return { plan, refusal: null };
  } catch (error) {
    if (!(error instanceof CannotSimulateError)) throw error;
    check.finish(true);
    return { plan, refusal: error.message };
  }
}
