/**
 * Chooses the crash site of each fault whose point says `choose`, as that fault begins. It takes a site that has had
 * the fewest crashes, in this trial and in those that the spec's `crashCounts` sums up.
 *
 * The choice is made within the trial, because only the trial shows which sites its workload, values and timers reach,
 * and how long to wait for each. It leaves no mark in the trace, so `schedule`, which names the chosen sites, gives the
 * same execution.
 */

import { callOfSite, isSendSite, phaseOfSite, withoutPhase } from '../../history/crash-sites.ts';
import { MS, SECOND } from '../../history/time-units.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { between, type Draw, draws, shuffle } from '../../runtime/draw.ts';
import type { CrashPoints, NodeId } from '../../world/world.ts';
import { crashPointOf, reachedSiteOf, withCrashPoint } from '../crash-point.ts';
import { type PlannedCrashPoint, phaseOfPoint } from '../faults/at-crash-point.ts';
import { dropsUnsynced, type NamedFault } from '../lookup.ts';
import { paramsOf } from '../scheduling/params.ts';
import type { ScheduledFault } from '../scheduling/schedule.ts';
import type { NodeActivities } from './activities.ts';
import {
  addCrashCounts,
  type CrashCounts,
  countCrashes,
  listUncrashedSites,
  SITES_MAX,
  type SiteCounts,
} from './counts.ts';
import { pickByWeight, weighCrash } from './weights.ts';

/** Calls at one site that follow each other this closely form a run, such as the writes of one snapshot. */
const RUN_GAP_NS = 100 * MS;
/** A crash comes at one of this many first calls of a run. */
const COUNT_MAX = 6;
/** An activity that the trial has not seen yet is crashed at one of this many first calls at new sites. */
const NEW_CALLS_MAX = 16;
/** How many sites that only earlier trials have reached a fault also waits for. */
const UNSEEN_SITES_MAX = 4;
const TELLING_WEIGHT = 4;
/** For nodes that have written no file. */
const AFTER_SEND = { call: 'send', when: 'after', limitNs: 100 * MS } as const;

const DRAW_KEY = { site: 0, count: 1 } as const;

/** What this trial has seen of a site. */
interface SiteCalls {
  readonly nodes: Set<NodeId>;
  calls: number;
  longestGapNs: number;
  currentRun: number;
  longestRun: number;
}

export interface CrashSiteResult {
  /** The sites and crashes of this trial alone. */
  readonly counts: CrashCounts;
  /** The schedule, in which each fault that has begun names its sites. */
  readonly schedule: ScheduledFault[];
}

type SiteWatch = Pick<CrashPoints, 'watchSites' | 'disarm'>;

interface ChooserSpec {
  readonly seed: number;
  readonly schedule: readonly ScheduledFault[];
  readonly crashCounts?: CrashCounts | undefined;
}

export class CrashSiteChooser {
  readonly schedule: ScheduledFault[];
  readonly activities: NodeActivities;
  readonly #crashPoints: SiteWatch;
  readonly #draw: Draw;
  readonly #drawOrder: Draw;
  readonly #earlierCounts: CrashCounts;
  readonly #seen = new Map<string, SiteCalls>();
  #counts: CrashCounts = {};
  #hasJustMissed = false;

  constructor({ seed, schedule, crashCounts = {} }: ChooserSpec, crashPoints: SiteWatch, activities: NodeActivities) {
    this.activities = activities;
    this.#crashPoints = crashPoints;
    this.schedule = [...schedule];
    this.#draw = draws(seed, 'nemesis.site');
    this.#drawOrder = draws(seed, 'nemesis.site.order');
    this.#earlierCounts = crashCounts;
    crashPoints.watchSites((node, site, gapNs) => this.#noteCall(node, site, gapNs));
  }

  get result(): CrashSiteResult {
    const seen = Object.fromEntries([...this.#seen.keys()].map((site) => [site, {}]));
    return { counts: addCrashCounts(seen, this.#counts), schedule: this.schedule };
  }

  /** Returns the entry of the schedule, with its sites named. */
  aim(index: number): ScheduledFault {
    const planned = this.schedule[index] as ScheduledFault;
    const point = crashPointOf(planned);
    this.activities.noteBeginning(planned);
    if (point?.during === 'catch-up') this.activities.whenCaughtUp(() => this.#crashPoints.disarm());
    if (point?.choose === undefined || point.choose === 'new') return planned;
    const chosen = point.during
      ? this.#chooseInActivity(index, planned, point, point.during)
      : this.#choosePoint(index, planned, point);
    this.schedule[index] = withCrashPoint(planned, chosen);
    return this.schedule[index];
  }

  /** Takes the record of a fault that has just struck. */
  noteFault(record: FaultRecord): void {
    const planned = this.schedule[record.index];
    const { sites: [chosen] = [], when = 'before' } = (planned && crashPointOf(planned)) ?? {};
    const reached = reachedSiteOf(record);
    const site = reached ?? chosen;
    this.activities.noteBegun(record);
    if (site === undefined) return;
    const counter = reached === undefined ? 'missed' : `${crashKindOf(record)} ${when}`;
    this.#counts = addCrashCounts(this.#counts, { [site]: { [counter]: 1 } });
    this.#hasJustMissed = reached === undefined;
  }

  #noteCall(node: NodeId, site: string, gapNs: number): void {
    const seen = this.#seen.get(site) ?? { nodes: new Set(), calls: 0, longestGapNs: 0, currentRun: 0, longestRun: 0 };
    if (this.#seen.size < SITES_MAX) this.#seen.set(site, seen);
    this.activities.noteCall(node, site);
    seen.nodes.add(node);
    seen.calls++;
    seen.longestGapNs = Math.max(seen.longestGapNs, gapNs);
    seen.currentRun = gapNs < RUN_GAP_NS ? seen.currentRun + 1 : 1;
    seen.longestRun = Math.max(seen.longestRun, seen.currentRun);
  }

  /** A cluster has too few crashes to take all sites in turn, so this draws one by its promise. */
  #chooseInActivity(
    index: number,
    planned: ScheduledFault,
    { limitNs }: PlannedCrashPoint,
    during: NonNullable<PlannedCrashPoint['during']>,
  ): Partial<PlannedCrashPoint> {
    const counts = addCrashCounts(this.#earlierCounts, this.#counts);
    const kind = crashKindOf(planned);
    const candidates = this.activities.listSites(during).flatMap((seen) =>
      listSides(seen.site).map((when) => ({
        ...seen,
        when,
        weight: weighCrash(seen, `${kind} ${when}`, counts[seen.site]),
      })),
    );
    const drawCount = (max: number): number => between(this.#draw(index, DRAW_KEY.count), 1, max);
    if (this.#seen.size === 0) return { ...AFTER_SEND, during, count: drawCount(COUNT_MAX), limitNs };
    if (candidates.length === 0)
      return { choose: 'new', during, when: 'after', count: drawCount(NEW_CALLS_MAX), limitNs };
    const { site, when, isRoutine, fewestCalls } = pickByWeight(this.#draw(index, DRAW_KEY.site), candidates);
    // A routine site comes as often as clients write, which they seldom do.
    return { sites: [site], during, when, count: isRoutine ? 1 : drawCount(Math.min(COUNT_MAX, fewestCalls)), limitNs };
  }

  #choosePoint(index: number, planned: ScheduledFault, point: PlannedCrashPoint): Partial<PlannedCrashPoint> {
    const { choose, limitNs } = point;
    const counts = addCrashCounts(this.#earlierCounts, this.#counts);
    const kind = crashKindOf(planned);
    const { order: nodes = [] } = paramsOf(planned);
    const phase = phaseOfPoint(point);
    const isInPhase = (site: string): boolean => phaseOfSite(site) === phase;
    const reached = [...this.#seen].filter(
      ([site, seen]) => isInPhase(site) && nodes.some((node) => seen.nodes.has(node)),
    );
    // Just before a sync the most is unsynced, so a torn power cut there can leave what an earlier one could.
    const isBeforeSync = kind === 'power' && point.when !== 'after' && reached.some(([site]) => isSyncSite(site));
    const side = isBeforeSync ? 'before' : point.when;
    const isWanted = (site: string): boolean => !isBeforeSync || isSyncSite(site);
    const [best] = reached
      .filter(([site]) => isWanted(site))
      .flatMap(([site, seen], position) => {
        const weight = (isTelling(site, kind) ? TELLING_WEIGHT : 1) * seen.calls ** (choose === 'rare' ? -2 : 2);
        const drawnRank = this.#draw(index, DRAW_KEY.site, position) / weight;
        // A file with a random name never comes again, so after a miss, take a site that is known to recur.
        const isDoubtful = this.#hasJustMissed && seen.calls === 1 && !(site in this.#earlierCounts);
        // A closing node reaches the sites of its service only if a request happens to be under way.
        const penalty = Number(phase === 'closing' && this.#seen.has(withoutPhase(site)));
        return (side ? [side] : listSides(site)).map((when) => {
          const rounds = penalty + countRounds(`${kind} ${when}`, counts[site]);
          return { site, seen, when, ranks: [Number(isDoubtful), rounds, countCrashes(counts[site]), drawnRank] };
        });
      })
      .sort((a, b) => a.ranks.map((rank, at) => rank - (b.ranks[at] ?? 0)).find(Boolean) ?? 0);
    if (best === undefined) return phase === 'service' ? AFTER_SEND : point;
    const unseen = listUncrashedSites(counts).filter(
      (site) => isInPhase(site) && isWanted(site) && !this.#seen.has(site),
    );
    return {
      sites: [best.site, ...shuffle(this.#drawOrder, index, unseen).slice(0, UNSEEN_SITES_MAX)],
      when: best.when,
      count: between(this.#draw(index, DRAW_KEY.count), 1, Math.min(COUNT_MAX, best.seen.longestRun)),
      limitNs: phase === 'service' ? Math.min(limitNs, Math.ceil(1.5 * best.seen.longestGapNs) + SECOND) : limitNs,
    };
  }
}

/** Crashes are counted under these two names, whichever fault caused them. */
const crashKindOf = (fault: NamedFault): 'kill' | 'power' => (dropsUnsynced(fault) ? 'power' : 'kill');

/** A sync changes nothing that a kill could show, and a write nothing that a power cut must keep. */
const isTelling = (site: string, kind: 'kill' | 'power'): boolean =>
  !callOfSite(site).endsWith(kind === 'kill' ? 'sync' : 'write');

/** The more telling side comes first: most losses need an answer that has left the node, or data that is not stored. */
const listSides = (site: string): ('before' | 'after')[] =>
  isSendSite(site) ? ['after', 'before'] : ['before', 'after'];

/**
 * Sites take turns, and each gets each variant of crash in a round. A wait in vain costs a site a round, so that those
 * which seldom recur do not take over.
 */
const countRounds = (variant: keyof SiteCounts, counts: SiteCounts = {}): number =>
  (counts[variant] ?? 0) + (counts.missed ?? 0);

const isSyncSite = (site: string): boolean => callOfSite(site) === 'sync';
