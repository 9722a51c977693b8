/**
 * Turns a seed of a hunt into the spec of a trial of simulated servers. It is drawn from a template like a trial on
 * real processes. But simulated operations are expensive, so the base rate is low, and each fault except a delay is
 * preceded by a rush: a short burst of operations (`rushNs`). Most crashes happen at a crash point, that is, at a
 * chosen system call.
 */

import { isRecoverySite } from '../../../history/crash-sites.ts';
import { MS } from '../../../history/time-units.ts';
import { addCrashPoints } from '../../../nemesis/crash-point.ts';
import { countCrashes } from '../../../nemesis/crash-sites/counts.ts';
import { changesMembers, delaysAnyLink, handsOver } from '../../../nemesis/lookup.ts';
import { isRoundStep, type ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { chance, draws, pick } from '../../../seed/draw.ts';
import { namedSystem, systemOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { faultsOf } from '../../../trial/spec/system-faults.ts';
import { serviceWaitsMs } from '../../../trial/spec/time-limit.ts';
import type { ProcessPlan } from '../processes/plan.ts';
import { allowsDelaysOnly, drawSpecFromTemplate, type PlannedHunt } from '../templates/draw-spec.ts';
import { drawShapes, listShapedWorkloads } from '../templates/shapes.ts';
import { chooseTemplate, hasPeers } from '../templates/template.ts';
import { isRegister } from '../workloads.ts';
import { type CrashSeries, drawCrashSchedule, RUSH_NS } from './crash-schedule.ts';
import type { Learned } from './learned.ts';
import { drawStopSchedule } from './stop-schedule.ts';
import { CLUSTER_ROTATION, rounds, type ServerTemplate, SINGLE_NODE_ROTATION } from './templates.ts';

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
const FIRST_ROUNDS_MAX = 5;
const REVISIT = { belowTries: 4, ppm: 667_000 };

export function buildServerSpec(seed: number, hunt: PlannedHunt, learned: Learned): CompleteSpec {
  const templateSeed = chooseTemplateSeed(seed, hunt, learned);
  const turn = chooseTemplate(templateSeed, listTemplates(hunt));
  const template = adaptRounds(turn.template, hunt, learned);
  // Only registers take large values.
  const registers = template.valueBytes ? hunt.plan.workloads.filter(isRegister) : [];
  const shaped = template.shapes ? listShapedWorkloads(template.shapes, hunt.target, hunt.plan) : [];
  const plan = {
    ...hunt.plan,
    ...(registers.length > 0 && { workloads: registers }),
    ...(shaped.length > 0 && { workloads: shaped }),
    ...(template.rounds && learned.trials === 0 && { sizes: hunt.plan.sizes.slice(0, 1) }),
  };
  const spec = drawSpecFromTemplate(seed, { ...turn, template }, { ...hunt, plan });
  const isPatient =
    learned.trials >= PATIENCE.afterTrials && chance(draws(templateSeed, 'hunt.patience')(), PATIENCE.ppm);
  const series = template.crashSeries?.({ nodes: spec.nodes, isPatient });
  const valueBytes = registers.length > 0 ? template.valueBytes : undefined;
  return parseSpec({
    ...spec,
    ...(series ? drawCrashFields(spec, series, plan, learned) : adaptDrawnFaults(spec, template, plan)),
    ...(valueBytes && { valueBytes }),
    ...(template.shapes && shaped.length > 0 && drawShapes(template.shapes, spec, plan, learned.trials === 0)),
    ...(learned.trials > 0 && { crashCounts: learned.crashCounts }),
    stopsEarly: true,
  });
}

/**
 * A hunt's first trials are shorter, so that they end even within a small budget. And a hunt cannot pass until each
 * fault that the user has named took effect, so those all get a place in the rounds.
 */
function adaptRounds(template: ServerTemplate, { target }: PlannedHunt, { trials }: Learned): ServerTemplate {
  if (template.rounds === undefined) return template;
  const { count, writes } = template.rounds;
  const shorter = {
    count: Math.min(count, FIRST_ROUNDS_MAX),
    repeats: undefined,
    ...(writes && { writes: [Math.min(...writes)] }),
  };
  return {
    ...template,
    rounds: { ...template.rounds, ...(trials === 0 && shorter), ...(target.faults && !writes && { hasExtra: true }) },
  };
}

export const hasPlainRounds = (seed: number, hunt: PlannedHunt): boolean =>
  chooseTemplate(seed, listTemplates(hunt)).template === rounds;

function listTemplates(hunt: PlannedHunt): ServerTemplate[] {
  const isUsable = (template: ServerTemplate): boolean => isApplicable(template, hunt);
  if (!hasPeers(hunt.plan)) return SINGLE_NODE_ROTATION.filter(isUsable);
  return CLUSTER_ROTATION.filter(isUsable)
    .flatMap((other) => [other, rounds])
    .filter(isUsable);
}

/**
 * The seed whose template this one takes, which is usually itself. But often only one template reaches a site. So while
 * sites have had few tries, most series of crashes follow the seed that first reached the one with the fewest.
 */
export function chooseTemplateSeed(seed: number, hunt: PlannedHunt, { crashCounts, firstSeeds }: Learned): number {
  const draw = draws(seed, 'hunt.revisit');
  const templates = listTemplates(hunt);
  const hasSeries = (anySeed: number): boolean => chooseTemplate(anySeed, templates).template.crashSeries !== undefined;
  const countTries = (site: string): number => countCrashes(crashCounts[site]) + (crashCounts[site]?.missed ?? 0);
  const sites = Object.entries(firstSeeds).filter(([site, first]) => !isRecoverySite(site) && hasSeries(first));
  const fewest = Math.min(...sites.map(([site]) => countTries(site)));
  const candidates = sites.filter(([site]) => countTries(site) === fewest).map(([, first]) => first);
  const revisits = hasSeries(seed) && fewest < REVISIT.belowTries && chance(draw(0), REVISIT.ppm);
  return revisits ? pick(draw(1), candidates) : seed;
}

function drawCrashFields(spec: CompleteSpec, series: CrashSeries, plan: ProcessPlan, { crashCounts }: Learned) {
  const faults = plan.faults.flatMap((name) => faultsOf(systemOf(spec), spec.world).get(name) ?? []);
  const schedule =
    series.choose === 'closing'
      ? drawStopSchedule(spec, faults, plan.timeMs === null ? series.crashes : 0)
      : drawCrashSchedule(spec, faults, series, crashCounts);
  const naturalMs = findLastFaultEndMs(schedule) + AFTERMATH_MS;
  // With `--time`, the first crash comes at once, and the time may be up before the others.
  const withinTime = schedule.map((fault) => ({ ...fault, at: fault.at - (schedule[0]?.at ?? 0), optional: true }));
  return {
    schedule: plan.timeMs === null ? schedule : withinTime.filter(({ at }) => at < spec.timeMs * MS),
    timeMs: plan.timeMs ?? naturalMs,
    faults: undefined,
    statusPollMs: Math.min(POLL_MAX_MS, series.waitMs),
    // Reading them again after each crash would cost more than the rest of the trial.
    writeOnceKeys: false,
  };
}

function adaptDrawnFaults(spec: CompleteSpec, template: ServerTemplate, plan: ProcessPlan) {
  const { failoverMs = 0 } = systemOf(spec);
  // Rounds bring their own rushes and crash points. A slow failover makes them long, and needs no more calls.
  if (spec.schedule.some(isRoundStep)) {
    const rate = Math.round((spec.ratePerSecond * 1000) / Math.max(1000, failoverMs));
    return {
      ratePerSecond: Math.min(spec.ratePerSecond, Math.max(RATE_MIN, rate)),
      // Changes of members and handovers are confirmed by polls.
      ...(!spec.faults.some((name) => changesMembers(name) || handsOver(name)) && {
        statusPollMs: Math.min(POLL_MAX_MS, Math.max(1000, failoverMs)),
      }),
    };
  }
  const trialMs =
    spec.timeMs + (template.awaitsService ? spec.schedule.length * failoverMs : serviceWaitsMs(spec, failoverMs));
  const affordableRate = Math.max(RATE_MIN, Math.floor((1000 * OPERATIONS_MAX) / trialMs));
  const serviceWait = { awaitServiceNs: spec.recoveryMs * MS, ...(plan.timeMs !== null && { optional: true }) };
  const schedule = withRushes(addCrashPoints(spec.schedule, spec.seed, CRASH_POINT_PPM));
  return {
    ...(template.awaitsService && plan.timeMs === null && { timeMs: findLastFaultEndMs(schedule) + AFTERMATH_MS }),
    ratePerSecond: Math.min(spec.ratePerSecond, affordableRate),
    schedule: template.awaitsService ? schedule.map((planned) => ({ ...planned, ...serviceWait })) : schedule,
  };
}

const findLastFaultEndMs = (schedule: readonly ScheduledFault[]): number =>
  Math.ceil(Math.max(0, ...schedule.map(({ at, durationNs }) => at + durationNs)) / MS);

function isApplicable({ faults, suits }: ServerTemplate, { target, plan }: PlannedHunt): boolean {
  // A custom fault has no traits, even if it has the name of a built-in one.
  const { ownFaults = {} } = namedSystem(target);
  if (suits?.({ ...plan, faults: plan.faults.filter((name) => !(name.replace(/:.*/, '') in ownFaults)) }) === false)
    return false;
  const hasFaults = plan.faults.length > 0;
  return faults === 'none' ? !hasFaults || allowsDelaysOnly(target, plan) : hasFaults;
}

function withRushes(schedule: readonly ScheduledFault[]): ScheduledFault[] {
  const abruptFaults = schedule.filter(({ kind }) => !delaysAnyLink(kind));
  return schedule.map((planned) =>
    abruptFaults.includes(planned)
      ? { ...planned, rushNs: planned === abruptFaults[0] ? RUSH_NS.first : RUSH_NS.later }
      : planned,
  );
}
