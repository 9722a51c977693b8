/**
 * Plans a simulated hunt (a search through many seeds) of Maelstrom node programs. A few short calibration trials check
 * that the simulator can run them deterministically, and measure their election timeout by pausing the leader.
 * ../draw/programs.ts scales all times by that timeout.
 */

import { MS } from '../../../history/time-units.ts';
import { findBuiltInFault, freezesNodes, strikesRepeatedly } from '../../../nemesis/lookup.ts';
import { buildLeaderOutageParams, planFault } from '../../../nemesis/scheduling/params.ts';
import { listPossibleFaults } from '../../../trial/spec/possible-faults.ts';
import { nodesOf, parseSpec } from '../../../trial/spec/spec.ts';
import { Calibration, type CalibrationOptions, CannotSimulateError } from '../../confirm/calibration.ts';
import type { Runner } from '../../runner.ts';
import type { HuntTarget } from '../target.ts';
import type { HuntPlan, HuntPlanOptions } from './plan.ts';
import { OPT_IN_FAULT_REASON, planHunt } from './plan.ts';

export interface ProgramPlanResult {
  /** The calibration is simulated, too, so the plan is the same whenever the hunt is repeated. */
  readonly plan: HuntPlan;
  /** Why the simulator does not suit these programs; null if it does. */
  readonly refusal: string | null;
}

/**
 * The lengths of calibration trials, tried in order. The short one is enough for most programs, but Maelstrom's own
 * Raft waits 2 to 4 s for its leader.
 */
export const CALIBRATION_LENGTHS_MS = [1500, 15_000];
const CALIBRATION_OPERATIONS = 30;
const MORE_ELECTIONS = 4;

/** Throws InputError. */
export async function planProgramHunt(
  target: HuntTarget,
  runner: Runner,
  options: HuntPlanOptions & CalibrationOptions,
): Promise<ProgramPlanResult> {
  const { startMs, recoveryMs } = options;
  const processPlan = await planHunt({ ...target, faults: undefined }, runner, options);
  const [workload = 'register'] = processPlan.workloads;
  const fields = {
    ...target,
    workload,
    startMs,
    recoveryMs,
    seed: 0,
    world: 'simulator',
    nodes: processPlan.sizes[0] ?? 3,
  } as const;
  const possible = listPossibleFaults(fields, target.faults);
  const faults = [...(target.faults ?? processPlan.faults)];
  const optInFaults =
    target.faults === undefined ? possible.filter((name) => !faults.includes(name) && !strikesRepeatedly(name)) : [];
  const leftOut = Object.fromEntries(optInFaults.map((name) => [name, OPT_IN_FAULT_REASON]));
  const sizes = processPlan.sizes.length > 1 ? [3, 4, 5] : processPlan.sizes;
  const plan = { ...processPlan, workloads: [workload], sizes, faults, leftOut };
  const impossible = faults.find((name) => !possible.includes(name));
  if (impossible !== undefined) return { plan, refusal: `the fault "${impossible}" needs real processes` };

  const check = new Calibration(runner, options);
  try {
    const electionMs = await checkAndMeasureElectionMs(fields, check);
    check.finish(false);
    return { plan: { ...plan, ...(electionMs !== null && { electionMs }) }, refusal: null };
  } catch (error) {
    if (!(error instanceof CannotSimulateError)) throw error;
    check.finish(true);
    return { plan, refusal: error.message };
  }
}

/** Resolves to the nodes' election timeout in milliseconds, if they show one. Throws CannotSimulateError. */
async function checkAndMeasureElectionMs(
  fields: HuntTarget & { readonly nodes: number },
  check: Calibration,
): Promise<number | null> {
  for (const timeMs of CALIBRATION_LENGTHS_MS) {
    const spec = buildCalibrationSpec(fields, timeMs);
    const trial = await check.requireDeterminism(spec);
    if (trial === null) break;
    const { elections } = trial.execution ?? {};
    // A longer trial may help if Raft was recognised but no timeout was seen, or if it was not and nothing succeeded.
    const mayElectLater = elections === undefined ? trial.ok === 0 : !elections.timeoutNs;
    if (mayElectLater && trial.outcome !== 'broken' && timeMs !== CALIBRATION_LENGTHS_MS.at(-1)) continue;
    await check.requireService(spec, trial);
    return elections?.timeoutNs
      ? Math.ceil((await measureShortestTimeoutNs(fields, check, elections.timeoutNs)) / MS)
      : null;
  }
  return null;
}

/** Pauses the leader for the second half, so that its followers show how long they wait for it. */
export function buildCalibrationSpec(fields: HuntTarget & { readonly nodes: number }, timeMs: number) {
  return buildLeaderPauseSpec(fields, timeMs, [(timeMs * MS) / 2], (timeMs * MS) / 2);
}

/**
 * Forces several more elections. Timeouts are randomised, so a single one may be twice the shortest, which would make
 * every trial twice as long.
 */
async function measureShortestTimeoutNs(fields: HuntTarget, check: Calibration, firstNs: number): Promise<number> {
  // Every three timeouts, the leader is paused for two.
  const pauseTimesNs = Array.from({ length: MORE_ELECTIONS }, (_, at) => 3 * (at + 1) * firstNs);
  const timeMs = Math.ceil((3 * (MORE_ELECTIONS + 1) * firstNs) / MS);
  const trial = await check.runExtraTrial(buildLeaderPauseSpec(fields, timeMs, pauseTimesNs, 2 * firstNs));
  const seenNs = trial?.execution?.elections?.timeoutNs ?? firstNs;
  // A much shorter one comes from a timer that ran out during a pause.
  return seenNs < firstNs / 2 ? firstNs : Math.min(firstNs, seenNs);
}

function buildLeaderPauseSpec(fields: HuntTarget, timeMs: number, pauseTimesNs: readonly number[], durationNs: number) {
  // A promise of availability does not extend to pauses that the user has not asked for.
  const { availability: _, ...options } = fields.options ?? {};
  const faultFree = parseSpec({
    ...fields,
    options,
    timeMs,
    faults: [],
    ratePerSecond: Math.ceil((1000 * CALIBRATION_OPERATIONS) / timeMs),
  });
  const pause = findBuiltInFault(freezesNodes);
  const params = buildLeaderOutageParams(pause, nodesOf(faultFree));
  const schedule = pauseTimesNs.map((at) => planFault(pause.name, at, durationNs, params));
  return parseSpec({ ...faultFree, faults: undefined, schedule });
}
