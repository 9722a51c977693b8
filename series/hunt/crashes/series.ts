/**
 * Draws the schedule of a trial that crashes a simulated store many times. Each crash waits until the store serves
 * again, and then for its crash point. A kill may come at any site (nemesis/crash-sites/chooser.ts). A power cut comes
 * just before a sync: the most is unsynced there, so a torn cut can leave almost any state that an earlier one could.
 */

import { isServiceSite } from '../../../history/crash-sites.ts';
import { MS } from '../../../history/time-units.ts';
import type { FaultParams } from '../../../history/trial-records.ts';
import { withCrashPoint } from '../../../nemesis/crash-point.ts';
import type { CrashCounts } from '../../../nemesis/crash-sites/counts.ts';
import { listUncrashedSites } from '../../../nemesis/crash-sites/counts.ts';
import type { Fault } from '../../../nemesis/fault.ts';
import { compactsLogs, crashesAbruptly, dropsUnsynced } from '../../../nemesis/lookup.ts';
import { buildAimParams, drawSeedParams, planFault } from '../../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { between, chance, draws, namedDraws, pick, shuffle } from '../../../runtime/draw.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { nodesOf } from '../../../trial/spec/spec.ts';
import type { DrawnFaults, FaultGenerator } from '../draw/generator.ts';
import type { ScenarioLoad } from '../draw/load.ts';
import { SERVERS } from '../draw/pace.ts';
import { AFTERMATH_MS, POLL_MAX_MS, RUSH_NS } from '../draw/rushes.ts';
import { listFaults } from '../draw/spec.ts';
import type { Hunt } from '../hunt.ts';

export interface CrashSeries {
  readonly crashes: number;
  /** Which sites go first among those with equally few crashes. */
  readonly choose: 'frequent' | 'rare';
  /** How long the store runs undisturbed to show its rare sites. A crash waits at most twice as long for its site. */
  readonly waitMs: number;
  /** Whether the kills and a third of the power cuts come while the store is asked to compact. */
  readonly compacts?: boolean;
  /** Whether syncs fail before some of the power cuts. */
  readonly failsSyncs?: boolean;
}

export const CRASH_LOAD: ScenarioLoad = {
  ...SERVERS.load,
  keys: [2, 4, 8],
  clients: [6],
  rates: [12],
  readPercents: [undefined, 20],
  // Retired keys keep their values until the final reads, which then show the loss of old data.
  registerLoads: [
    { keys: 3, readPercent: 10, operationsPerKey: 30 },
    { keys: 8, readPercent: 10, operationsPerKey: 20 },
  ],
};

export const GAP_NS = 300 * MS;
const FAILING_SYNCS_NS = 160 * MS;
/** No node restarts sooner, so the disk has healed by then. */
const DOWN_MIN_MS = 20;
const CHANCE_PPM = { allNodes: 500_000, torn: 850_000, inRecovery: 333_000, opening: 500_000 };
const OPENING_SITES_MAX = 3;
const SYNCS_OF_COMPACTION_MAX = 6;
const CHOICES = ['allNodes', 'torn', 'tearSeed', 'downtime', 'inRecovery', 'opening', 'count'] as const;

/** What a series' power cuts wait for, in turn. A chosen site may be rare, and the others come as often as syncs do. */
const CUTS = ['sync', 'compaction', 'failing syncs', 'sync', 'chosen site', 'sync'] as const;

export const crashSeries =
  (series: CrashSeries): FaultGenerator =>
  ({ hunt, faultFree, learned }) =>
    fitSeries(drawCrashSchedule(faultFree, listFaults(hunt), series, learned.crashCounts), hunt, series.waitMs);

/** With `--time`, the first crash comes at once, and the time may be up before the others. */
export function fitSeries(schedule: readonly ScheduledFault[], { plan }: Hunt, waitMs: number): DrawnFaults {
  const { timeMs } = plan;
  const firstAt = schedule[0]?.at ?? 0;
  const moved = schedule.map((fault) => ({ ...fault, at: fault.at - firstAt, optional: true }));
  const endNs = Math.max(0, ...schedule.map(({ at, durationNs }) => at + durationNs));
  return {
    schedule: timeMs === null ? [...schedule] : moved.filter(({ at }) => at < timeMs * MS),
    timeMs: timeMs ?? Math.ceil(endNs / MS) + AFTERMATH_MS,
    statusPollMs: Math.min(POLL_MAX_MS, waitMs),
    // Reading them again after each crash would cost more than the rest of the trial.
    writeOnceKeys: false,
  };
}

function drawCrashSchedule(
  spec: CompleteSpec,
  faults: readonly Fault[],
  { crashes, choose, waitMs, compacts, failsSyncs }: CrashSeries,
  crashCounts: CrashCounts,
): ScheduledFault[] {
  const draw = namedDraws(spec.seed, 'hunt.crashes', CHOICES);
  const waitNs = waitMs * MS;
  const limitNs = 2 * waitNs;
  // Each wait for service includes the previous crash's wait for its site.
  const awaitServiceNs = spec.recoveryMs * MS + limitNs;
  const kinds = faults.filter(crashesAbruptly);
  const compaction = compacts ? faults.find(compactsLogs) : undefined;
  const badDisk = failsSyncs ? faults.find(({ errorParams }) => errorParams !== undefined) : undefined;
  const schedule: ScheduledFault[] = [];
  const planOnAll = (fault: Fault, at: number, durationNs: number, params?: FaultParams): ScheduledFault => {
    const drawn = drawSeedParams(fault, spec.seed, schedule.length, nodesOf(spec));
    return planFault(fault.name, at, durationNs, { ...drawn, ...buildAimParams(fault, 'all'), ...params });
  };
  let at = GAP_NS;
  let cuts = 0;
  /** Returns when the fault begins. */
  const addAfterRush = (fault: ScheduledFault): number => {
    const rushNs = schedule.length === 0 ? RUSH_NS.first : RUSH_NS.later;
    schedule.push({ ...fault, at, rushNs, awaitServiceNs });
    return at + rushNs + 1;
  };

  if (choose === 'rare') {
    // A trial chooses among the sites that it has seen. What happens only once, such as the first checkpoint, must be
    // named beforehand.
    const uncrashed = listUncrashedSites(crashCounts).filter(isServiceSite);
    const sites = shuffle(draws(spec.seed, 'hunt.sites'), 0, uncrashed).slice(0, OPENING_SITES_MAX);
    if (sites.length > 0 && chance(draw('opening'), CHANCE_PPM.opening)) {
      const when = pick(draw('opening', 1), ['before', 'after'] as const);
      addAfterRush(withCrashPoint(drawCrash(spec, kinds, crashes), { sites, when, limitNs: waitNs }));
      at += waitNs;
    }
    at += waitNs;
  }
  for (let number = 0; number < crashes; number++, at += GAP_NS) {
    const crash = drawCrash(spec, kinds, number);
    const cut = choose === 'frequent' && dropsUnsynced(crash) ? CUTS[cuts++ % CUTS.length] : 'chosen site';
    if (badDisk !== undefined && cut === 'failing syncs') {
      const failingAt = addAfterRush(planOnAll(badDisk, at, FAILING_SYNCS_NS, badDisk.errorParams?.[1]));
      at += FAILING_SYNCS_NS + GAP_NS;
      // A cut during the errors shows a store that ignores them, and a later one a store that trusts its next sync.
      if (cuts < CUTS.length) {
        schedule.push({ ...crash, at: failingAt + FAILING_SYNCS_NS - (DOWN_MIN_MS * MS) / 2 });
        at -= GAP_NS;
        continue;
      }
    }
    const isInCompaction = compaction !== undefined && (cut === 'compaction' || cut === 'chosen site');
    const count = between(draw('count', number), 1, isInCompaction ? SYNCS_OF_COMPACTION_MAX : 2);
    const point =
      cut === 'chosen site'
        ? { choose: isInCompaction ? ('rare' as const) : choose }
        : ({ call: 'sync', when: 'before', count } as const);
    const armedAt = addAfterRush(withCrashPoint(crash, { ...point, limitNs }));
    // The sites of a recovery are known only after one.
    if (number > 0 && chance(draw('inRecovery', number), CHANCE_PPM.inRecovery))
      schedule.push(withCrashPoint({ ...crash, at: armedAt }, { choose: 'recovery', limitNs: awaitServiceNs }));
    if (isInCompaction) schedule.push(planOnAll(compaction, armedAt, 0));
  }
  return schedule;
}

/** Three in five crashes are power cuts. A survivor can repair the other nodes, so many crashes hit them all. */
export function drawCrash(spec: CompleteSpec, kinds: readonly Fault[], number: number): ScheduledFault {
  const draw = namedDraws(spec.seed, 'hunt.crashes', CHOICES);
  const cuts = kinds.filter(dropsUnsynced);
  const kills = kinds.filter((kind) => !cuts.includes(kind));
  const deck = [...cuts, ...kills, ...cuts, ...kills, ...cuts];
  const fault = deck[number % deck.length] as Fault;
  const { holdNs: _, ...drawn } = drawSeedParams(fault, spec.seed, number, nodesOf(spec));
  // The first power cut loses all that is unsynced, which is the surest test for a missing sync.
  const isTorn = number > 0 && chance(draw('torn', number), CHANCE_PPM.torn);
  return planFault(fault.name, 0, between(draw('downtime', number), DOWN_MIN_MS, 200) * MS, {
    ...drawn,
    ...(chance(draw('allNodes', number), CHANCE_PPM.allNodes) && buildAimParams(fault, 'all')),
    ...(dropsUnsynced(fault) && { tearSeed: isTorn ? draw('tearSeed', number) : null }),
  });
}
