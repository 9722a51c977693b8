/** Turns a seed into a trial of simulated servers: like one on processes, with its operations around the faults. */

import { MS } from '../../../history/time-units.ts';
import { addCrashPoints } from '../../../nemesis/crash-point.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { systemOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { allowsRaces, drawnSpec, type PlannedHunt } from '../processes/scenario.ts';
import { SERVER_KINDS, type ServerKind } from './kinds.ts';

const CRASH_POINT_PPM = 800_000;
/** The first rush fills the store, and lets each kind of operation succeed. */
const RUSH_NS = { first: 150 * MS, later: 40 * MS };
/** Apart from rushes, a long trial has no more operations than this, as far as the lowest rate allows. */
const OPERATIONS_MAX = 200;
const RATE_MIN = 5;
const AFTERMATH_MS = 600;

export function serverSpec(seed: number, hunt: PlannedHunt): CompleteSpec {
  const kinds = SERVER_KINDS.filter((one) => fits(one, hunt));
  const kind = kinds[seed % kinds.length] as ServerKind;
  const spec = drawnSpec(seed, kind, hunt);
  const { failoverMs = 0 } = systemOf(spec);
  const lastsMs = spec.timeMs + (kind.awaitsService ? spec.schedule.length * failoverMs : 0);
  const affordable = Math.max(RATE_MIN, Math.floor((1000 * OPERATIONS_MAX) / lastsMs));
  const wait = { awaitServiceNs: spec.recoveryMs * MS, ...(hunt.plan.timeMs !== null && { optional: true }) };
  const schedule = withRushes(addCrashPoints(spec.schedule, seed, CRASH_POINT_PPM));
  return parseSpec({
    ...spec,
    ...(kind.awaitsService && hunt.plan.timeMs === null && { timeMs: lastEndMs(schedule) + AFTERMATH_MS }),
    ratePerSecond: Math.min(spec.ratePerSecond, affordable),
    schedule: schedule.map((planned) => ({
      ...planned,
      ...(kind.awaitsService && wait),
      ...(planned.until && { withoutStatusNs: planned.durationNs / 2 }),
    })),
  });
}

const lastEndMs = (schedule: readonly ScheduledFault[]): number =>
  Math.ceil(Math.max(0, ...schedule.map(({ at, durationNs, until }) => at + (until ? 0 : durationNs))) / MS);

function fits({ faults, favourite, needs }: ServerKind, { hunted, plan }: PlannedHunt): boolean {
  if (needs === 'peers' && plan.sizes[0] === 1) return false;
  if (needs === 'favourite') return plan.faults.some((name) => name.split(':')[0] === favourite);
  const hasFaults = plan.faults.length > 0;
  return faults === 'none' ? !hasFaults || allowsRaces(hunted, plan) : hasFaults;
}

function withRushes(schedule: readonly ScheduledFault[]): ScheduledFault[] {
  const sudden = schedule.filter(({ kind }) => kind !== 'slow');
  return schedule.map((planned) =>
    sudden.includes(planned) ? { ...planned, rushNs: planned === sudden[0] ? RUSH_NS.first : RUSH_NS.later } : planned,
  );
}
