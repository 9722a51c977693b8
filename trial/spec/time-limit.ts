/** Upper bounds on a trial's wall time, for telling a slow trial from one that hangs. */

import { MS } from '../../history/time-units.ts';
import { crashPointOf } from '../../nemesis/crash-point.ts';
import { stepBackNsOf } from '../../nemesis/faults/machine/wall-clock.ts';
import { shiftsClocks } from '../../nemesis/lookup.ts';
import { paramsOf } from '../../nemesis/scheduling/params.ts';
import { SERVICE_PERIOD_NS } from '../../nemesis/scheduling/service-wait.ts';
import { isSimulated } from '../../world/name.ts';
import { systemOf } from './definitions.ts';
import { countFinalFaults } from './final-faults.ts';
import type { CompleteSpec } from './schema.ts';
import { worldKindOf } from './world-kind.ts';

/** The preflight, the recovery and the final reads may each take `recoveryMs`. */
const WAITING_PHASES = 3;

/** The limit for a stage of loading bulk keys, and how long their check may take beyond the recovery time. */
export const BULK_LOAD_MS = 20_000;
export const BULK_CHECK_MS = 60_000;
/** A stage's time in a trial that is only a preflight, which must leave a hunt its budget. */
export const BRIEF_LOAD_MS = 5000;
/** A write and a read of each, and deletes and further reads of some. */
const CALLS_PER_BULK_KEY = 2.5;
/** Those that try the lengths, and those of the spare keys. */
const OTHER_SHAPE_CALLS = 1200;

/** About how many calls a spec's shapes add to its trial. */
export const countShapeCalls = ({ shapes, largeValues }: CompleteSpec): number =>
  shapes === undefined || largeValues === false
    ? 0
    : OTHER_SHAPE_CALLS + Math.ceil(CALLS_PER_BULK_KEY * (shapes.bulkKeys ?? 0));

/**
 * Some faults wait for the system to serve again, or linger after a wait for a failover. Returns the time that this
 * adds to a trial if each wait takes `eachMs`; by default, the most that it can add.
 */
export function serviceWaitsMs({ schedule }: Pick<CompleteSpec, 'schedule'>, eachMs = Infinity): number {
  return schedule
    .flatMap(({ awaitServiceNs = 0, lingerNs, durationNs, round, optional }) => [
      round?.waitAfterBeginNs ?? 0,
      round?.waitAfterHealNs ?? 0,
      ...(optional ? [] : [awaitServiceNs, lingerNs === undefined ? 0 : durationNs]),
    ])
    .reduce((sum, limitNs) => sum + Math.min(eachMs, Math.ceil(limitNs / MS)), 0);
}

/** The most that faults wait for their crash points. */
export const crashPointWaitsMs = ({ schedule }: CompleteSpec): number =>
  schedule.reduce((sum, fault) => sum + Math.ceil((crashPointOf(fault)?.limitNs ?? 0) / MS), 0);

/** Crash points exist only in the simulator. Their waits are in virtual time, and nearly all of them end early. */
const CRASH_POINT_SHARE = 0.1;

/** How many operations a second the clients make in a rush (phases/rush.ts). */
export const RUSH_PER_SECOND = 200;

/**
 * How much a schedule can prolong a trial even if the store recovers at once. A hunt allows the whole recovery time
 * before each of its many faults, but such a wait ends soon after the earlier faults have healed, or the clients have
 * made the writes that a round asks for.
 */
export function forcedWaitsMs(spec: CompleteSpec): number {
  const faultsNs = spec.schedule.reduce(
    (sum, { durationNs, lingerNs = 0, rushNs = 0 }) => sum + durationNs + lingerNs + rushNs + SERVICE_PERIOD_NS.max,
    0,
  );
  const writes = spec.schedule.reduce((sum, { round }) => sum + (round?.writes ?? 0), 0);
  const waitsMs = Math.min(serviceWaitsMs(spec), faultsNs / MS + (1000 * writes) / RUSH_PER_SECOND);
  return Math.ceil(waitsMs + CRASH_POINT_SHARE * crashPointWaitsMs(spec));
}

/** An outage can prolong a wait to the recovery time. During a fault, that takes the promise of a majority. */
function outageWaitsMs(spec: CompleteSpec): number {
  const hasPromise = systemOf(spec).guarantees?.majorityServes;
  return spec.schedule
    .flatMap(({ awaitServiceNs, until, round }) => [
      awaitServiceNs,
      round?.waitAfterHealNs,
      ...(hasPromise ? [round?.waitAfterBeginNs, until && 0] : []),
    ])
    .reduce<number>((sum, limitNs = Infinity) => sum + Math.max(0, spec.recoveryMs - Math.ceil(limitNs / MS)), 0);
}

/** After each fault of a wall clock, the store may wait for it to catch up. */
const clockWaitsMs = ({ schedule }: CompleteSpec): number =>
  schedule.filter(shiftsClocks).reduce((sum, fault) => sum + stepBackNsOf(paramsOf(fault), fault.durationNs) / MS, 0);

/** How long a trial's phases may take together on a slow but working system. */
export function longestTrialMs(spec: CompleteSpec): number {
  const startMs = spec.nodes * (spec.startMs ?? spec.definitions.systems.get(spec.system)?.startMs ?? 0);
  const mainMs = spec.timeMs + (spec.overtimeMs ?? 0) + serviceWaitsMs(spec) + outageWaitsMs(spec) + clockWaitsMs(spec);
  const hasShapes = (spec.shapes ?? spec.valueBytes) !== undefined;
  const shapesMs = hasShapes ? 7 * BULK_LOAD_MS + BULK_CHECK_MS + WAITING_PHASES * spec.recoveryMs : 0;
  return (
    startMs + shapesMs + mainMs + (1 + countFinalFaults(spec)) * WAITING_PHASES * spec.recoveryMs + spec.check.timeMs
  );
}

const SLACK_MS = 180_000;
const SIMULATED = { slackMs: 30_000, slowdown: 10, programStartMs: 10_000 };
/** Enough for JVMs that share one busy core. Any fault may restart them all. */
const SERVERS = { slowdown: 3, startMs: 15_000, operationMs: 100, fullRate: 5000 };

/** The wall time after which a trial is taken to hang. */
export function trialTimeLimitMs(spec: CompleteSpec): number {
  if (!isSimulated(spec)) return longestTrialMs(spec) + SLACK_MS;
  if (worldKindOf(spec) === 'servers') {
    const operations =
      Math.ceil(((spec.ratePerSecond || SERVERS.fullRate) * spec.timeMs) / 1000) + countShapeCalls(spec);
    const starts = spec.nodes * (1 + spec.schedule.length + countFinalFaults(spec));
    const virtualMs = longestTrialMs(spec) + crashPointWaitsMs(spec);
    return SERVERS.slowdown * virtualMs + operations * SERVERS.operationMs + starts * SERVERS.startMs;
  }
  const startMs = spec.definitions.systems.get(spec.system)?.runsPrograms ? spec.nodes * SIMULATED.programStartMs : 0;
  return startMs + SIMULATED.slowdown * (spec.timeMs + serviceWaitsMs(spec)) + spec.check.timeMs + SIMULATED.slackMs;
}
