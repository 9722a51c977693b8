/**
 * Builds the candidate trials with which other-world.ts searches the simulator for a failure that servers showed on
 * real processes. There is time for only a few dozen, and simulated operations are expensive. So most candidates keep
 * only the faults nearest to the failure, and have a low rate with a burst of operations (`rushNs`) before each fault.
 */

import { MS } from '../../history/time-units.ts';
import { addCrashPoints } from '../../nemesis/crash-point.ts';
import { crashesAbruptly, delaysAnyLink } from '../../nemesis/lookup.ts';
import type { ScheduledFault } from '../../nemesis/scheduling/schedule.ts';
import { draws } from '../../runtime/draw.ts';
import { pluralize } from '../../runtime/text.ts';
import { type CompleteSpec, SPEC_VERSION } from '../../trial/spec/schema.ts';
import { defaultRate, parseSpec } from '../../trial/spec/spec.ts';
import { type Calibration, CannotSimulateError } from '../confirm/calibration.ts';
import { buildFaultFreeSpec } from '../confirm/fault-free-spec.ts';
import { trimToFaults } from '../schedules.ts';

/**
 * Candidates take these in rotation: how many faults to keep, whether crashes happen at chosen system calls, and
 * whether the load is high. A race needs the load more than the faults.
 */
const STYLES = [
  { faults: 2, hasCrashPoints: false, isBusy: false },
  { faults: 8, hasCrashPoints: true, isBusy: false },
  { faults: 2, hasCrashPoints: false, isBusy: true },
  { faults: 4, hasCrashPoints: true, isBusy: false },
  { faults: 32, hasCrashPoints: false, isBusy: false },
  { faults: 8, hasCrashPoints: true, isBusy: false },
] as const;
const RUSH_NS = 100 * MS;
/** The operations of a busy candidate. Each turn through the styles adds as many again. */
const BUSY_OPERATIONS = 600;

/** `suspects` are the faults of the recorded trial, the likeliest cause first. */
export function buildServerCandidate(recorded: CompleteSpec, suspects: readonly ScheduledFault[], number: number) {
  const style = STYLES[number % STYLES.length] ?? STYLES[0];
  const seed = draws(recorded.seed, 'carry')(number);
  const base = trimToFaults({ ...recorded, seed, world: 'simulator' }, suspects.slice(0, style.faults));
  const hasCrashPoints = style.hasCrashPoints && base.schedule.some(crashesAbruptly);
  const schedule = addCrashPoints(base.schedule, seed, hasCrashPoints ? 1_000_000 : 0).map((fault) =>
    delaysAnyLink(fault.kind) ? fault : { ...fault, rushNs: RUSH_NS },
  );
  // Without a sudden fault, only the load can bring the failure about.
  const isBusy = style.isBusy || (number > 0 && schedule.every(({ rushNs }) => rushNs === undefined));
  const operations = isBusy ? BUSY_OPERATIONS * Math.ceil((number + 1) / STYLES.length) : 0;
  const affordableRate = Math.max(defaultRate(base), Math.round((1000 * operations) / base.timeMs));
  const ratePerSecond = Math.min(recorded.ratePerSecond || Infinity, affordableRate);
  const faults = `${schedule.length} of its ${pluralize(recorded.schedule.length, 'fault')}`;
  return {
    which: number,
    spec: parseSpec({ ...base, version: SPEC_VERSION, schedule, ratePerSecond }),
    how: `${faults}${hasCrashPoints ? ', with crash points' : ''}; ${ratePerSecond} operations a second`,
  };
}

/** Starts the servers twice, without faults. Resolves to why they cannot be simulated, or to null. */
export async function whyServersNotSimulatable(recorded: CompleteSpec, check: Calibration): Promise<string | null> {
  const briefSpec = buildFaultFreeSpec(recorded, { world: 'simulator', timeMs: 100, overtimeMs: 0, ratePerSecond: 30 });
  try {
    const trial = await check.requireDeterminism(briefSpec);
    if (trial === null) return 'the search ended before the servers had started there';
    return trial.outcome === 'broken' ? trial.summary : null;
  } catch (error) {
    if (error instanceof CannotSimulateError) return error.message;
    throw error;
  }
}
