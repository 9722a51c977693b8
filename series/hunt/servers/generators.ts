/**
 * The generators of faults for simulated servers. Simulated operations are expensive, so the base rate is low, and each
 * fault except a delay is preceded by a rush: a short burst of operations (`rushNs`). Most crashes happen at a crash
 * point, that is, at a chosen system call.
 */

import { MS } from '../../../history/time-units.ts';
import { addCrashPoints } from '../../../nemesis/crash-point.ts';
import { changesMembers, delaysAnyLink, handsOver } from '../../../nemesis/lookup.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { chance, draws } from '../../../runtime/draw.ts';
import { systemOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { faultsOf } from '../../../trial/spec/system-faults.ts';
import { serviceWaitsMs } from '../../../trial/spec/time-limit.ts';
import type { RoundSeries } from '../rounds/context.ts';
import { rounds } from '../rounds/generator.ts';
import { adjust, type FaultContext, type FaultGenerator } from '../scenarios/generator.ts';
import { type CrashSeries, drawCrashSchedule, RUSH_NS } from './crash-schedule.ts';
import { drawStopSchedule } from './stop-schedule.ts';

const CRASH_POINT_PPM = 800_000;
/** Apart from rushes, a long trial has no more operations than this, as far as the lowest rate allows. */
const OPERATIONS_MAX = 200;
const RATE_MIN = 5;
/** A call of `status` costs as much as an operation, so it is rare while no fault is about to begin. */
const POLL_MAX_MS = 5000;
/** How long clients continue after the last fault. */
const AFTERMATH_MS = 600;
/** Only a hunt that has come this far lets a cluster wait for slow timers. */
const PATIENCE = { afterTrials: 20, ppm: 333_000 };
const FIRST_ROUNDS_MAX = 4;

/** A series of crashes at crash sites, or of clean stops. */
export const crashSeries = (
  chooseSeries: (trial: { readonly nodes: number; readonly isPatient: boolean }) => CrashSeries,
): FaultGenerator => ({
  traits: { hasCrashSeries: true },
  draw({ turnSeed, plan, learned, faultFree: spec }) {
    const isPatient =
      learned.trials >= PATIENCE.afterTrials && chance(draws(turnSeed, 'hunt.patience')(), PATIENCE.ppm);
    const series = chooseSeries({ nodes: spec.nodes, isPatient });
    const faults = plan.faults.flatMap((name) => faultsOf(systemOf(spec), spec.world).get(name) ?? []);
    const { timeMs } = plan;
    const schedule =
      series.choose === 'closing'
        ? drawStopSchedule(spec, faults, timeMs === null ? series.crashes : 0)
        : drawCrashSchedule(spec, faults, series, learned.crashCounts);
    return {
      schedule: timeMs === null ? schedule : fitIntoTime(schedule, timeMs),
      timeMs: timeMs ?? findLastFaultEndMs(schedule) + AFTERMATH_MS,
      statusPollMs: Math.min(POLL_MAX_MS, series.waitMs),
      // Reading them again after each crash would cost more than the rest of the trial.
      writeOnceKeys: false,
    };
  },
});

/** With `--time`, the first crash comes at once, and the time may be up before the others. */
const fitIntoTime = (schedule: readonly ScheduledFault[], timeMs: number): ScheduledFault[] =>
  schedule
    .map((fault) => ({ ...fault, at: fault.at - (schedule[0]?.at ?? 0), optional: true }))
    .filter(({ at }) => at < timeMs * MS);

/** Rounds bring their own rushes and crash points. A slow failover makes them long, and needs no more calls. */
export function simulatedRounds(series: RoundSeries): FaultGenerator {
  const adapted: FaultGenerator = {
    traits: rounds(series).traits,
    draw: (context) => rounds(adaptRounds(series, context)).draw(context),
  };
  return adjust(adapted, (spec) => {
    const periodMs = Math.max(1000, systemOf(spec).failoverMs ?? 0);
    const rate = Math.round((spec.ratePerSecond * 1000) / periodMs);
    // Changes of members and handovers are confirmed by polls.
    const needsPolls = spec.faults.some((name) => changesMembers(name) || handsOver(name));
    return {
      ratePerSecond: Math.min(spec.ratePerSecond, Math.max(RATE_MIN, rate)),
      ...(!needsPolls && { statusPollMs: Math.min(POLL_MAX_MS, periodMs) }),
    };
  });
}

/** A hunt's first trials are shorter, so that they end even within a small budget. */
function adaptRounds(series: RoundSeries, { learned }: FaultContext): RoundSeries {
  const { count, writes } = series;
  const shorter = {
    count: Math.min(count, FIRST_ROUNDS_MAX),
    repeats: undefined,
    ...(writes && { writes: [Math.min(...writes)] }),
  };
  return { ...series, ...(learned.trials === 0 && shorter) };
}

/** Gives the faults rushes and crash points. */
export const rushed = (generator: FaultGenerator): FaultGenerator =>
  adjust(generator, (spec) => ({
    schedule: addRushes(spec),
    ratePerSecond: findAffordableRate(spec, serviceWaitsMs(spec, systemOf(spec).failoverMs ?? 0)),
  }));

/** The same, and each fault first waits until the system serves again. The trial gets longer by that. */
export const rushedAfterService = (generator: FaultGenerator): FaultGenerator =>
  adjust(generator, (spec, { plan }) => {
    const wait = { awaitServiceNs: spec.recoveryMs * MS, ...(plan.timeMs !== null && { optional: true }) };
    const schedule = addRushes(spec).map((planned) => ({ ...planned, ...wait }));
    return {
      schedule,
      timeMs: plan.timeMs ?? findLastFaultEndMs(schedule) + AFTERMATH_MS,
      ratePerSecond: findAffordableRate(spec, schedule.length * (systemOf(spec).failoverMs ?? 0)),
    };
  });

function addRushes({ schedule, seed }: CompleteSpec): ScheduledFault[] {
  const first = schedule.findIndex(({ kind }) => !delaysAnyLink(kind));
  return addCrashPoints(schedule, seed, CRASH_POINT_PPM).map((planned, index) =>
    delaysAnyLink(planned.kind) ? planned : { ...planned, rushNs: index === first ? RUSH_NS.first : RUSH_NS.later },
  );
}

const findAffordableRate = ({ ratePerSecond, timeMs }: CompleteSpec, waitsMs: number): number =>
  Math.min(ratePerSecond, Math.max(RATE_MIN, Math.floor((1000 * OPERATIONS_MAX) / (timeMs + waitsMs))));

const findLastFaultEndMs = (schedule: readonly ScheduledFault[]): number =>
  Math.ceil(Math.max(0, ...schedule.map(({ at, durationNs }) => at + durationNs)) / MS);
