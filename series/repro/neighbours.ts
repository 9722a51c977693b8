/**
 * Adapts the spec of a past failure to the current build of the system.
 * Replaying it unchanged would soon test nothing, for two reasons:
 *
 * - Faults that were timed for one election timeout miss their moments under another. So the failover time is measured
 *   again, and the scenario's times are scaled to it.
 * - Any code change shifts the events of a seed. So further tries run neighbours of the spec, which have other seeds
 *   and stretched schedules.
 */

import { MS } from '../../history/time-units.ts';
import { POLLS_PER_ELECTION } from '../../nemesis/faults/chase/foreign.ts';
import { crashesNodes, strikesRepeatedly } from '../../nemesis/lookup.ts';
import { paramsOf } from '../../nemesis/scheduling/params.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { selectTestedFields } from '../../trial/spec/tested.ts';
import { worldKindOf } from '../../trial/spec/world-kind.ts';
import { isSimulated } from '../../world/name.ts';
import { buildCalibrationSpec, CALIBRATION_LENGTHS_MS } from '../hunt/planning/programs.ts';
import type { Runner } from '../runner.ts';
import type { SeriesOptions } from '../series.ts';
import { scaleAllTimes, stretchSchedule } from './scaled-spec.ts';
import { varySpec } from './varied-spec.ts';

/** A scenario, and the failover time that it was made for. */
export interface TimedScenario {
  readonly spec: CompleteSpec;
  readonly failoverMs?: number | undefined;
}

const RUSH_NS = 30 * MS;
/** A script ends with its last step. Clients with drawn operations get this long to see the damage. */
const TAIL_MS = 1500;
const SCALE_FACTOR_MAX = 20;
/** Election timeouts are random, often up to twice their minimum, so one trial says little. */
const CALIBRATION_TRIALS = 8;
const ELECTIONS_PER_TRIAL = 8;
/** A smaller relative change of the measured failover time may be noise, and is ignored. */
const NOISE_SHARE = 0.1;
/**
 * Successive tries stretch the schedule by these factors, because the program's other timers cannot be measured. Most
 * are above 1: shrinking leaves just enough time for the events of one seed.
 */
const STRETCH_FACTORS = [1.75, 1, 1.5, 1.25, 2, 0.75];

/** On processes no timer can be measured, and a shorter fault might have no effect. */
const PROCESS_STRETCH_FACTORS = [2, 1.5];

/** Only for simulated Maelstrom programs can short calibration trials measure the election timeout. */
const canMeasureFailover = (spec: CompleteSpec): boolean => worldKindOf(spec) === 'programs';

/** The time that the system needs to replace a leader: measured for simulated programs, and otherwise as it states. */
export async function measureFailoverMs(spec: CompleteSpec, runner: Runner, { tally, signal }: SeriesOptions) {
  if (!canMeasureFailover(spec)) return systemOf(spec).failoverMs || undefined;
  const { nodes, date, check, startMs, recoveryMs, systemRecoveryMs, world, environment } = spec;
  const limits = { check, startMs, recoveryMs, systemRecoveryMs };
  const tested = { ...selectTestedFields(spec), ...limits, nodes, date, world, environment };
  const runCalibration = async (seed: number, timeMs: number) => {
    const seeded = { ...tested, seed };
    const trial = await runner.run(buildCalibrationSpec(seeded, timeMs), {
      purpose: 'calibration',
      tally,
      signal,
      withExecution: true,
    });
    return { ok: trial?.ok, elections: trial?.execution?.elections };
  };
  for (const timeMs of CALIBRATION_LENGTHS_MS) {
    const { ok, elections } = await runCalibration(0, timeMs);
    // The nodes serve requests but were not recognised as Raft, so there is no election timeout to measure.
    if (elections === undefined && ok !== 0) break;
    if (!elections?.timeoutNs) continue;
    const timeoutsNs = [elections.timeoutNs];
    const enoughMs = Math.max(
      Math.min(...CALIBRATION_LENGTHS_MS),
      Math.ceil((ELECTIONS_PER_TRIAL * elections.timeoutNs) / MS),
    );
    for (let seed = 1; seed < CALIBRATION_TRIALS; seed++) {
      const timeoutNs = (await runCalibration(seed, enoughMs)).elections?.timeoutNs;
      if (timeoutNs) timeoutsNs.push(timeoutNs);
    }
    return Math.ceil(timeoutsNs.reduce((sum, ns) => sum + ns) / timeoutsNs.length / MS);
  }
  return undefined;
}

/**
 * The failover time that the entry was made for. If the entry states none, it is inferred from the polling interval of
 * its chase fault.
 */
export function findRecordedFailoverMs({ spec, failoverMs }: TimedScenario): number | undefined {
  if (failoverMs !== undefined || !canMeasureFailover(spec) || spec.simulation === null) return failoverMs;
  const lookNs = spec.schedule.filter(strikesRepeatedly).map(paramsOf)[0]?.lookNs;
  return lookNs && Math.round((lookNs * POLLS_PER_ELECTION) / MS);
}

/** Scales the entry's times to the current failover time. Returns the entry's spec itself if no scaling is needed. */
export function fitSpecToFailover(entry: TimedScenario, failoverMs = systemOf(entry.spec).failoverMs): CompleteSpec {
  const { spec } = entry;
  const recordedMs = findRecordedFailoverMs(entry);
  if (!recordedMs || !failoverMs || Math.abs(failoverMs / recordedMs - 1) < NOISE_SHARE) return spec;
  const factor = Math.max(1 / SCALE_FACTOR_MAX, Math.min(SCALE_FACTOR_MAX, failoverMs / recordedMs));
  if (canMeasureFailover(spec)) return scaleAllTimes(spec, factor);
  // Nodes start and answer no faster for a shorter timeout, so shorter faults might have no effect.
  if (factor < 1) return spec;
  return stretchSchedule(spec, factor);
}

/** Measures the current failover time, if the recorded one is known. Returns a function that scales a spec to it. */
export async function measureTimeScale(recorded: TimedScenario, runner: Runner, options: SeriesOptions) {
  const failoverMs = findRecordedFailoverMs(recorded);
  const currentMs = failoverMs && (await measureFailoverMs(recorded.spec, runner, options));
  return (spec: CompleteSpec): CompleteSpec => fitSpecToFailover({ spec, failoverMs }, currentMs);
}

/**
 * The n-th neighbour of a spec, whose seed is higher by n. It restores the operations that shrinking removed, because
 * another order of events may need them.
 */
export function buildNeighbourSpec(spec: CompleteSpec, n: number): CompleteSpec {
  const factors = isSimulated(spec) ? STRETCH_FACTORS : PROCESS_STRETCH_FACTORS;
  const varied = varySpec(stretchSchedule(spec, factors[n % factors.length] ?? 1), n);
  // Unlike drawn operations, a script keeps its meaning under another seed, so every other neighbour keeps it.
  return spec.script !== undefined && n % 2 === 1 ? varied : restoreLoad(varied);
}

/** Lets clients draw all their operations again. A script that the user wrote stays. */
export function restoreLoad(spec: CompleteSpec): CompleteSpec {
  const { script, ...rest } = spec;
  if (script === undefined || spec.original === undefined) return { ...spec, operations: null };
  // A script puts its write just before a crash. Drawn operations need a rush for that.
  const schedule = spec.schedule.map((fault) => (crashesNodes(fault) ? { ...fault, rushNs: RUSH_NS } : fault));
  return { ...rest, schedule, timeMs: spec.timeMs + TAIL_MS };
}
