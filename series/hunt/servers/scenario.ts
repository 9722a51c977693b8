/**
 * Turns a seed of a hunt into the spec of a trial of simulated servers. It is drawn from a template like a trial on
 * real processes. But simulated operations are expensive, so the base rate is low, and each fault except a delay is
 * preceded by a rush: a short burst of operations (`rushNs`). Most crashes happen at a crash point, that is, at a
 * chosen system call.
 */

import { MS } from '../../../history/time-units.ts';
import { addCrashPoints } from '../../../nemesis/crash-point.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { systemOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { serviceWaitsMs } from '../../../trial/spec/time-limit.ts';
import { countPairTurns } from '../pairs/catalogue.ts';
import { allowsDelaysOnly, drawSpecFromTemplate, type PlannedHunt } from '../processes/scenario.ts';
import { SERVER_TEMPLATE_ROTATION, type ServerTemplate } from './templates.ts';

const CRASH_POINT_PPM = 800_000;
/** The first rush fills the store, and lets each kind of operation succeed. */
const RUSH_NS = { first: 150 * MS, later: 40 * MS };
/** Apart from rushes, a long trial has no more operations than this, as far as the lowest rate allows. */
const OPERATIONS_MAX = 200;
const RATE_MIN = 5;
/** How long clients continue after the last fault. */
const AFTERMATH_MS = 600;

export function buildServerSpec(seed: number, hunt: PlannedHunt): CompleteSpec {
  const templates = SERVER_TEMPLATE_ROTATION.filter((candidate) => isApplicable(candidate, hunt));
  const template = templates[seed % templates.length] as ServerTemplate;
  const pairTurn = countPairTurns(seed, templates.length, (slot) => templates[slot]?.hasPairs === true);
  const spec = drawSpecFromTemplate(seed, template, pairTurn, hunt);
  const { failoverMs = 0 } = systemOf(spec);
  const trialMs =
    spec.timeMs + (template.awaitsService ? spec.schedule.length * failoverMs : serviceWaitsMs(spec, failoverMs));
  const affordableRate = Math.max(RATE_MIN, Math.floor((1000 * OPERATIONS_MAX) / trialMs));
  const serviceWait = { awaitServiceNs: spec.recoveryMs * MS, ...(hunt.plan.timeMs !== null && { optional: true }) };
  const schedule = withRushes(addCrashPoints(spec.schedule, seed, CRASH_POINT_PPM));
  return parseSpec({
    ...spec,
    stopsEarly: true,
    ...(template.awaitsService && hunt.plan.timeMs === null && { timeMs: findLastFaultEndMs(schedule) + AFTERMATH_MS }),
    ratePerSecond: Math.min(spec.ratePerSecond, affordableRate),
    schedule: template.awaitsService ? schedule.map((planned) => ({ ...planned, ...serviceWait })) : schedule,
  });
}

const findLastFaultEndMs = (schedule: readonly ScheduledFault[]): number =>
  Math.ceil(Math.max(0, ...schedule.map(({ at, durationNs }) => at + durationNs)) / MS);

function isApplicable(
  { faults, preferredFault, precondition }: ServerTemplate,
  { hunted: target, plan }: PlannedHunt,
): boolean {
  if (precondition === 'peers' && plan.sizes[0] === 1) return false;
  // The hunt must allow the template's preferred fault, on all nodes ("kill") or on one role ("kill:cache").
  if (precondition === 'favourite') return plan.faults.some((name) => name.split(':')[0] === preferredFault);
  const hasFaults = plan.faults.length > 0;
  return faults === 'none' ? !hasFaults || allowsDelaysOnly(target, plan) : hasFaults;
}

function withRushes(schedule: readonly ScheduledFault[]): ScheduledFault[] {
  const abruptFaults = schedule.filter(({ kind }) => kind !== 'slow');
  return schedule.map((planned) =>
    abruptFaults.includes(planned)
      ? { ...planned, rushNs: planned === abruptFaults[0] ? RUSH_NS.first : RUSH_NS.later }
      : planned,
  );
}
