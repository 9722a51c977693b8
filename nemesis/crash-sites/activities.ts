/**
 * Sorts the crash sites of a trial by what the node was doing: serving before any fault, catching up after a restart or
 * another outage, or compacting on request. A fault can then wait for a site that its node is about to reach.
 */

import { callOfSite, fileOfSite, isClosingSite, isRecoverySite, withoutPhase } from '../../history/crash-sites.ts';
import { MS } from '../../history/time-units.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import type { Clock, NodeId } from '../../world/world.ts';
import type { PlannedCrashPoint } from '../faults/at-crash-point.ts';
import { blocksLinks, compactsLogs, crashesNodes, faultTraits, type NamedFault, stopsNodes } from '../lookup.ts';
import type { LastWriteTimes } from '../scheduling/failover.ts';
import { SITES_MAX } from './counts.ts';

type Activity = 'service' | 'restart' | 'reconnect' | 'maintenance';

/** One occurrence of an activity, on one node. */
interface Episode {
  readonly activity: Activity;
  /** Other nodes have compacted while this one was away, so it may need a snapshot. */
  readonly followsCompaction: boolean;
  /** The number of calls at each site. */
  readonly calls: Map<string, number>;
  /** The node was taken away again, or is still catching up. So it might have reached further sites. */
  isIncomplete: boolean;
}

export interface ActivitySite {
  readonly site: string;
  readonly activity: Activity;
  /** Nodes also reach it while they serve undisturbed. */
  readonly isRoutine: boolean;
  /** Its file is created and removed, and never written, as in a test whether a folder is writable. */
  readonly isScratch: boolean;
  /** The share of the activity's occurrences that reached it, not counting those that ended before they could. */
  readonly share: number;
  /** The fewest calls that one of them made there. */
  readonly fewestCalls: number;
}

interface CatchUp {
  readonly episode: Episode;
  /** When the node began to make only routine calls. */
  routineSince: number | null;
}

/** A node that clients do not use has caught up once it has made only routine calls for this long. */
const ROUTINE_NS = 300 * MS;
const POLL_INTERVAL_NS = 50 * MS;

const hasCalls = ({ calls }: Episode): boolean => calls.size > 0;

export class NodeActivities {
  readonly #clock: Clock;
  readonly #lastWriteTimes: LastWriteTimes;
  readonly #episodes: Record<Activity, Episode[]> = { service: [], restart: [], reconnect: [], maintenance: [] };
  readonly #behindCompaction = new Set<NodeId>();
  /** What all nodes are doing, with the episode of each. */
  #common: { readonly activity: Activity; readonly episodes: Map<NodeId, Episode> } | null = {
    activity: 'service',
    episodes: new Map(),
  };
  readonly #outages = new Map<number, FaultRecord>();
  readonly #catchUps = new Map<NodeId, CatchUp>();
  /** Each call with its file, as in "sync wal-#.log". */
  readonly #fileCalls = new Set<string>();
  #lastReturned: NodeId | undefined;
  #cancelWait = (): void => {};

  constructor(clock: Clock, lastWriteTimes: LastWriteTimes) {
    this.#clock = clock;
    this.#lastWriteTimes = lastWriteTimes;
  }

  noteBeginning(fault: NamedFault): void {
    if (compactsLogs(fault)) this.#common = { activity: 'maintenance', episodes: new Map() };
  }

  noteBegun(record: FaultRecord): void {
    this.#common = null;
    if (crashesNodes(record)) this.#cancelWait();
    if (compactsLogs(record))
      for (const node of [...this.#outages.values()].flatMap(({ targets }) => targets))
        this.#behindCompaction.add(node);
    if (!stopsNodes(record) && !blocksLinks(record) && faultTraits(record).files !== 'failing') return;
    this.#outages.set(record.index, record);
    for (const node of record.targets) {
      this.#endCatchUpIfOver(node);
      this.#catchUps.delete(node);
    }
  }

  noteHealing(index: number): void {
    const outage = this.#outages.get(index);
    if (outage === undefined) return;
    this.#outages.delete(index);
    const activity = crashesNodes(outage) ? 'restart' : 'reconnect';
    for (const node of outage.targets) {
      const episode = this.#addEpisode(activity, this.#behindCompaction.has(node));
      episode.isIncomplete = true;
      this.#lastReturned = node;
      this.#catchUps.set(node, { episode, routineSince: null });
    }
  }

  noteCall(node: NodeId, site: string): void {
    if (isClosingSite(site)) return;
    const calls = this.#findEpisode(node)?.calls;
    if (this.#fileCalls.size < SITES_MAX) this.#fileCalls.add(`${callOfSite(site)} ${fileOfSite(site)}`);
    if (calls !== undefined && calls.size < SITES_MAX) calls.set(site, (calls.get(site) ?? 0) + 1);
    const catchUp = this.#catchUps.get(node);
    if (catchUp !== undefined)
      catchUp.routineSince = this.#isRoutine(site) ? (catchUp.routineSince ?? this.#clock.now()) : null;
  }

  /** For a catch-up, these are the sites of the way in which the last node came back. */
  listSites(during: NonNullable<PlannedCrashPoint['during']>): ActivitySite[] {
    const current = this.#catchUps.get(this.#lastReturned ?? '')?.episode;
    const activity = during === 'catch-up' ? (current?.activity ?? 'reconnect') : during;
    const episodes =
      during === 'catch-up'
        ? this.#listLikeCatchUps(activity, current?.followsCompaction ?? false)
        : this.#episodes[activity].filter(hasCalls);
    const sites = episodes.flatMap((episode) =>
      [...episode.calls.keys()].filter((site) => episode.activity === activity || !isRecoverySite(site)),
    );
    return [...new Set(sites)].map((site) => {
      const calls = episodes.flatMap((episode) => episode.calls.get(site) ?? []);
      const misses = episodes.filter((episode) => !episode.isIncomplete && !episode.calls.has(site));
      return {
        site,
        activity,
        isRoutine: this.#isRoutine(site),
        isScratch: this.#isScratch(site),
        share: calls.length / (calls.length + misses.length),
        fewestCalls: Math.min(...calls),
      };
    });
  }

  /** Calls `done` once the node that came back last has caught up, unless a crash strikes first. */
  whenCaughtUp(done: () => void): void {
    const node = this.#lastReturned;
    if (node === undefined || !this.#catchUps.has(node)) return;
    this.#cancelWait();
    const poll = (): void => {
      this.#cancelWait = this.#clock.after(POLL_INTERVAL_NS, () => (this.#hasCaughtUp(node) ? done() : poll()));
    };
    poll();
  }

  /** Apart from its recovery, a node catches up in the same way after a restart and after a reconnection. */
  #listLikeCatchUps(activity: Activity, followsCompaction: boolean): Episode[] {
    const all = [...this.#episodes.restart, ...this.#episodes.reconnect].filter(hasCalls);
    const ofActivity = all.filter((episode) => episode.activity === activity);
    const isAsFarBehind = (episode: Episode): boolean => episode.followsCompaction === followsCompaction;
    // Only a complete episode shows the last steps.
    const alike = [ofActivity.filter(isAsFarBehind), all.filter(isAsFarBehind)].find((episodes) =>
      episodes.some(({ isIncomplete }) => !isIncomplete),
    );
    return alike ?? (ofActivity.length > 0 ? ofActivity : all);
  }

  /** A node may pass a client's write on to the leader long before it has stored it. So its own calls decide. */
  #hasCaughtUp(node: NodeId): boolean {
    const catchUp = this.#catchUps.get(node);
    if (catchUp === undefined) return true;
    const { routineSince } = catchUp;
    return routineSince !== null && Math.max(...this.#lastWriteTimes.values()) >= routineSince + ROUTINE_NS;
  }

  #findEpisode(node: NodeId): Episode | undefined {
    this.#endCatchUpIfOver(node);
    if (this.#common === null) return this.#catchUps.get(node)?.episode;
    const { activity, episodes } = this.#common;
    if (!episodes.has(node)) episodes.set(node, this.#addEpisode(activity));
    return episodes.get(node);
  }

  #endCatchUpIfOver(node: NodeId): void {
    const catchUp = this.#catchUps.get(node);
    if (catchUp === undefined || !this.#hasCaughtUp(node)) return;
    catchUp.episode.isIncomplete = false;
    this.#catchUps.delete(node);
    this.#behindCompaction.delete(node);
  }

  #addEpisode(activity: Activity, followsCompaction = false): Episode {
    const episode: Episode = { activity, followsCompaction, calls: new Map(), isIncomplete: false };
    this.#episodes[activity].push(episode);
    return episode;
  }

  #isScratch(site: string): boolean {
    const has = (call: string): boolean => this.#fileCalls.has(`${call} ${fileOfSite(site)}`);
    return has('create') && has('remove') && !has('write') && !has('sync');
  }

  #isRoutine(site: string): boolean {
    return this.#episodes.service.some(({ calls }) => calls.has(withoutPhase(site)));
  }
}
