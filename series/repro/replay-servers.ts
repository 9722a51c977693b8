/**
 * The simulated trials in which a failure of real servers may recur. There is time for a few dozen, so most keep only
 * the faults nearest to the failure, and have few operations, which crowd before each fault.
 */

import { MS } from '../../history/time-units.ts';
import { addCrashPoints, isCrashFault } from '../../nemesis/crash-point.ts';
import type { ScheduledFault } from '../../nemesis/scheduling/schedule.ts';
import { plural } from '../../reports/wording.ts';
import { draws } from '../../seed/draw.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { defaultRate, parseSpec } from '../../trial/spec/spec.ts';
import { buildFaultFreeSpec } from '../confirm/calm-spec.ts';
import { CannotSimulateError, type DeterminismCheck } from '../hunt/programs/probe.ts';
import { around } from '../shrink/processes/candidates.ts';

/** Candidates take these in turn. A race needs the load more than the faults. */
const STYLES = [
  { faults: 2, hasPoints: false, isBusy: false },
  { faults: 8, hasPoints: true, isBusy: false },
  { faults: 2, hasPoints: false, isBusy: true },
  { faults: 4, hasPoints: true, isBusy: false },
  { faults: 32, hasPoints: false, isBusy: false },
  { faults: 8, hasPoints: true, isBusy: false },
] as const;
const RUSH_NS = 100 * MS;
/** The operations of a busy candidate. Each turn through the styles adds as many again. */
const BUSY_OPERATIONS = 600;

/** `suspects` are the faults of the recorded trial, the likeliest cause first. */
export function serverCandidate(recorded: CompleteSpec, suspects: readonly ScheduledFault[], which: number) {
  const style = STYLES[which % STYLES.length] ?? STYLES[0];
  const seed = draws(recorded.seed, 'carry')(which);
  const plain = around({ ...recorded, seed, world: 'simulator' }, suspects.slice(0, style.faults));
  const hasPoints = style.hasPoints && plain.schedule.some(({ kind }) => isCrashFault(kind));
  const schedule = addCrashPoints(plain.schedule, seed, hasPoints ? 1_000_000 : 0).map((fault) =>
    fault.kind === 'slow' ? fault : { ...fault, rushNs: RUSH_NS },
  );
  // Without a sudden fault, only the load can bring the failure about.
  const isBusy = style.isBusy || (which > 0 && schedule.every(({ rushNs }) => rushNs === undefined));
  const operations = isBusy ? BUSY_OPERATIONS * Math.ceil((which + 1) / STYLES.length) : 0;
  const affordable = Math.max(defaultRate(plain), Math.round((1000 * operations) / plain.timeMs));
  const ratePerSecond = Math.min(recorded.ratePerSecond || Infinity, affordable);
  const faults = `${schedule.length} of its ${plural(recorded.schedule.length, 'fault')}`;
  return {
    which,
    spec: parseSpec({ ...plain, schedule, ratePerSecond }),
    how: `${faults}${hasPoints ? ', with crash points' : ''}; ${ratePerSecond} operations a second`,
  };
}

/** Starts the servers twice, without faults. Resolves to why they cannot be simulated, or to null. */
export async function refusalOfServers(recorded: CompleteSpec, probe: DeterminismCheck): Promise<string | null> {
  const brief = buildFaultFreeSpec(recorded, { world: 'simulator', timeMs: 100, overtimeMs: 0, ratePerSecond: 30 });
  try {
    const trial = await probe.requireDeterminism(brief);
    if (trial === null) return 'the search ended before the servers had started there';
    return trial.outcome === 'broken' ? trial.summary : null;
  } catch (error) {
    if (error instanceof CannotSimulateError) return error.message;
    throw error;
  }
}
