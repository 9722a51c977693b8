/**
 * Plans a hunt (a search through many seeds) of real server binaries in the simulator. It chooses workloads and faults
 * as for real processes, and then checks with a brief trial that the servers run deterministically there.
 * Nodes that send each other datagrams also get the fault `lossy`.
 */

import { findBuiltInFault, losesMessages } from '../../../nemesis/lookup.ts';
import { findLeftoverFile } from '../../../trial/determinism.ts';
import { namedSystem } from '../../../trial/spec/definitions.ts';
import { listPossibleFaults } from '../../../trial/spec/possible-faults.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import {
  Calibration,
  type CalibrationOptions,
  CannotSimulateError,
  hasFailedPreflight,
} from '../../confirm/calibration.ts';
import type { Runner } from '../../runner.ts';
import type { TrialSummary } from '../../summary.ts';
import type { HuntTarget } from '../target.ts';
import type { HuntPlan, HuntPlanOptions } from './plan.ts';
import { planHunt } from './plan.ts';

/**
 * A brief trial is enough: most problems show during startup and the first operations, and each violation is run again
 * anyway.
 */
const BRIEF_TRIAL = { seed: 0, world: 'simulator', faults: [], timeMs: 300, clients: 6 } as const;
/** Gossip may come only every few seconds. */
const GOSSIP_TRIAL = { timeMs: 10_000, ratePerSecond: 5 };
/** The determinism check's default limit for a start on processes suits only small programs. */
const REAL_START_MS = 30_000;

export interface ServerPlanOptions extends HuntPlanOptions, CalibrationOptions {
  /** Whether the hunt goes on to processes after a refusal. */
  readonly mayFallBack?: boolean;
}

/** `refusal` says why the simulator does not suit the servers, and is null if it does. Throws InputError. */
export async function planServerHunt(
  target: HuntTarget,
  runner: Runner,
  options: ServerPlanOptions,
): Promise<{ readonly plan: HuntPlan; readonly refusal: string | null }> {
  const plan = await planHunt(target, runner, options, 'simulator');
  const { workloads, sizes, startMs, recoveryMs } = plan;
  const spec = parseSpec({ ...target, ...BRIEF_TRIAL, workload: workloads[0], nodes: sizes[0], startMs, recoveryMs });
  const check = new Calibration(runner, options);
  try {
    const trial = await check.requireDeterminism(spec);
    // If the simulator is not the cause, the first seed on processes will be broken too.
    if (trial?.outcome === 'broken' && options.mayFallBack)
      throw new CannotSimulateError((findLeftoverFile(trial) ?? trial.reasons[0])?.text);
    // Only a broken trial is compared with real processes. Any other has shown that the servers work, even if followers
    // refuse most requests.
    if (trial?.outcome === 'broken')
      await check.requireService({ ...spec, startMs: startMs ?? namedSystem(target).startMs ?? REAL_START_MS }, trial);
    const addsLossy = mayAddLossy(target, spec, plan) && (await sendsDatagrams(spec, trial, check));
    check.finish(false);
    // Every seed would fail the same preflight, after as long a wait.
    if (trial !== null && hasFailedPreflight(trial)) options.tally.giveUpAfter(trial);
    return { plan: addsLossy ? withLossy(plan) : plan, refusal: null };
  } catch (error) {
    if (!(error instanceof CannotSimulateError)) throw error;
    check.finish(true);
    return { plan, refusal: error.message };
  }
}

const mayAddLossy = ({ faults = ['all'] }: HuntTarget, spec: CompleteSpec, plan: HuntPlan): boolean =>
  faults.includes('all') &&
  !plan.faults.some(losesMessages) &&
  listPossibleFaults(spec, [findBuiltInFault(losesMessages).name]).some(losesMessages);

/** Nodes that used UDP in the brief trial, but not with each other, get a longer one. */
async function sendsDatagrams(spec: CompleteSpec, brief: TrialSummary | null, check: Calibration): Promise<boolean> {
  const trial = brief?.peerDatagrams === 0 ? await check.runExtraTrial(parseSpec({ ...spec, ...GOSSIP_TRIAL })) : brief;
  return (trial?.peerDatagrams ?? 0) > 0;
}

function withLossy(plan: HuntPlan): HuntPlan {
  const { name } = findBuiltInFault(losesMessages);
  const { [name]: _, ...leftOut } = plan.leftOut;
  return { ...plan, faults: [...plan.faults, name], leftOut };
}
