/**
 * Draws the schedule of a trial that crashes a simulated store many times, by kill and by power cut. Each crash waits
 * until the store serves again, and then for a crash site, which nemesis/crash-sites/chooser.ts chooses.
 */

import { isServiceSite } from '../../../history/crash-sites.ts';
import { MS } from '../../../history/time-units.ts';
import { withCrashPoint } from '../../../nemesis/crash-point.ts';
import { type CrashCounts, listUncrashedSites } from '../../../nemesis/crash-sites/counts.ts';
import type { Fault } from '../../../nemesis/fault.ts';
import { compactsLogs, crashesAbruptly, dropsUnsynced } from '../../../nemesis/lookup.ts';
import { buildAimParams, drawSeedParams, planFault } from '../../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { between, chance, draws, pick, shuffle } from '../../../runtime/draw.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { nodesOf } from '../../../trial/spec/spec.ts';

export interface CrashSeries {
  readonly crashes: number;
  /** Which sites go first among those with equally few crashes. For 'closing', see stop-schedule.ts. */
  readonly choose: 'frequent' | 'rare' | 'closing';
  /** How long the store runs undisturbed to show its rare sites. A crash waits at most twice as long for its site. */
  readonly waitMs: number;
  /** Whether the store is asked to compact during each wait. */
  readonly compacts?: boolean;
}

/** The first rush fills the store, and lets each kind of operation succeed. */
export const RUSH_NS = { first: 150 * MS, later: 40 * MS };
export const GAP_NS = 300 * MS;
const CHANCE_PPM = { allNodes: 500_000, torn: 750_000, inRecovery: 333_000, opening: 500_000 };
const OPENING_SITES_MAX = 3;
const DRAW_KEY = { kind: 0, allNodes: 1, torn: 2, tearSeed: 3, downtime: 4, inRecovery: 5, opening: 6 } as const;

export function drawCrashSchedule(
  spec: CompleteSpec,
  faults: readonly Fault[],
  { crashes, choose, waitMs, compacts }: CrashSeries,
  crashCounts: CrashCounts,
): ScheduledFault[] {
  const draw = draws(spec.seed, 'hunt.crashes');
  const waitNs = waitMs * MS;
  const limitNs = 2 * waitNs;
  // Each wait for service includes the previous crash's wait for its site.
  const awaitServiceNs = spec.recoveryMs * MS + limitNs;
  const kinds = faults.filter(crashesAbruptly);
  const compaction = compacts ? faults.find(compactsLogs) : undefined;
  const schedule: ScheduledFault[] = [];
  const addCompaction = (at: number): void => {
    if (compaction === undefined) return;
    const drawn = drawSeedParams(compaction, spec.seed, schedule.length, nodesOf(spec));
    schedule.push(planFault(compaction.name, at, 0, { ...drawn, ...buildAimParams(compaction, 'all') }));
  };
  const addCrash = (at: number, point: Parameters<typeof withCrashPoint>[1]): void => {
    const earlier = schedule.filter(({ rushNs }) => rushNs !== undefined).length;
    const rushNs = earlier === 0 ? RUSH_NS.first : RUSH_NS.later;
    const crash = drawCrash(spec, kinds, earlier);
    schedule.push(withCrashPoint({ ...crash, at, rushNs, awaitServiceNs }, point));
    const armedAt = at + rushNs + 1;
    // The sites of a recovery are known only after one.
    if (earlier > 0 && chance(draw(earlier, DRAW_KEY.inRecovery), CHANCE_PPM.inRecovery))
      schedule.push(withCrashPoint({ ...crash, at: armedAt }, { choose: 'recovery', limitNs: awaitServiceNs }));
    addCompaction(armedAt);
  };

  let at = GAP_NS;
  if (choose === 'rare') {
    // A trial chooses among the sites that it has seen. What happens only once, such as the first checkpoint, must be
    // named beforehand.
    const uncrashed = listUncrashedSites(crashCounts).filter(isServiceSite);
    const sites = shuffle(draws(spec.seed, 'hunt.sites'), 0, uncrashed).slice(0, OPENING_SITES_MAX);
    if (sites.length > 0 && chance(draw(0, DRAW_KEY.opening), CHANCE_PPM.opening)) {
      addCrash(at, { sites, when: pick(draw(1, DRAW_KEY.opening), ['before', 'after'] as const), limitNs: waitNs });
      at += waitNs;
    }
    addCompaction(at + GAP_NS);
    at += waitNs;
  }
  for (let crash = 0; crash < crashes; crash++) addCrash(at + crash * GAP_NS, { choose, limitNs });
  return schedule;
}

/** The kinds take turns. A survivor can repair the other nodes, so many crashes hit them all. */
export function drawCrash(spec: CompleteSpec, kinds: readonly Fault[], number: number): ScheduledFault {
  const draw = draws(spec.seed, 'hunt.crashes');
  const fault = kinds[(draw(0, DRAW_KEY.kind) + number) % kinds.length] as Fault;
  const occurrence = Math.floor(number / kinds.length);
  const { holdNs: _, ...drawn } = drawSeedParams(fault, spec.seed, occurrence, nodesOf(spec));
  const tearSeed = chance(draw(number, DRAW_KEY.torn), CHANCE_PPM.torn) ? draw(number, DRAW_KEY.tearSeed) : null;
  return planFault(fault.name, 0, between(draw(number, DRAW_KEY.downtime), 20, 200) * MS, {
    ...drawn,
    ...(chance(draw(number, DRAW_KEY.allNodes), CHANCE_PPM.allNodes) && buildAimParams(fault, 'all')),
    // The first power cut loses all that is unsynced, which is the surest test for a missing sync.
    ...(dropsUnsynced(fault) && occurrence > 0 && { tearSeed }),
  });
}
