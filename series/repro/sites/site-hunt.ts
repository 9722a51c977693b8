/**
 * A clean rerun says nothing about a crash site that it missed. But a real fix may remove a site, so that cannot be the
 * end. This short hunt looks for a trial that runs the site's code as it is now, and crashes at each site of that code.
 */

import { callOfSite, fileOfSite, isRewritingSite } from '../../../history/crash-sites.ts';
import { namesCheckpoint } from '../../../history/crashes/digest.ts';
import type { SeenSites } from '../../../history/schemas/seen-sites.ts';
import { crashesAbruptly } from '../../../nemesis/lookup.ts';
import { systemOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { RecordedFailure } from '../../failure/failure.ts';
import { inferReached, isSameCrash, type Reached, type SiteCrash } from '../../observed/reached.ts';
import type { TrialSummary } from '../../summary.ts';
import { varySpec } from '../varied-spec.ts';
import { aimScenario, generateLongScenarios, generateScenarios } from './scenarios.ts';
import {
  classifySite,
  hasRunCodeOf,
  isCheckpointSite,
  listMaintenanceSites,
  listSeen,
  listSuccessors,
  mayHaveCheckpoint,
  showsCheckpoint,
  stepOfSite,
} from './successors.ts';

/** Resolves to null if the run was not clean or not conclusive, or if the search is over. */
export type RunCleanly = (spec: CompleteSpec) => Promise<TrialSummary | null>;

/** The most crashes that the hunt adds at the missed site, or at those with the same call. */
const REPEATS_MAX = 10;
/** The most runs that must come to a site at which the failure had no crash. */
const VISITS_MAX = 3;
/** A scenario gives up a site after so many runs that waited for it in vain. */
const MISSES_MAX = 2;
/** Some calls come only after a certain earlier crash, such as the removal of a leftover file. */
const CRASHED_SHARE_MIN = 0.75;
const RUNS_MAX = 100;
const CHECKPOINT_START = 'the start of a checkpoint';
const NO_CHECKPOINT =
  'the node may have crashed at the start of a checkpoint, and neither the replays nor a short hunt showed one: ' +
  "lower the store's thresholds or intervals until one runs; if it has no checkpoints, say `hasCheckpoints: false` " +
  'in its system file';

export class SiteHunt {
  readonly #spec: CompleteSpec;
  readonly #recorded: Reached;
  readonly #hasNodeEnded: boolean;
  readonly #endedInCheckpoint: boolean;
  /** If no kill or power cut points to the failure's cause, any checkpoint that it came to may be that cause. */
  readonly #passedSites: readonly string[];
  /** What each clean run has reached, in the reruns and in the hunt. */
  readonly #clean: Reached[];
  /** The sites that each scenario comes to, by its kind of crash and its position. */
  readonly #surveys = new Map<string, SeenSites | undefined>();
  #runs = 0;

  constructor({ spec, reached, oracle, symptoms }: RecordedFailure, cleanReruns: readonly TrialSummary[]) {
    this.#spec = spec;
    this.#recorded = reached ?? inferReached(spec);
    const { seen } = this.#recorded;
    this.#hasNodeEnded = oracle?.violation === 'crash';
    this.#endedInCheckpoint =
      this.#hasNodeEnded &&
      !hasCrashedNearCheckpoint(this.#recorded) &&
      (reached?.endedInCheckpoint ?? namesCheckpoint(symptoms?.[0]?.kind ?? ''));
    const isUnaimed = this.#hasNodeEnded
      ? !hasCrashedInCheckpoint(this.#recorded)
      : !spec.schedule.some(crashesAbruptly);
    this.#passedSites = seen && isUnaimed ? listMaintenanceSites(seen) : [];
    this.#clean = cleanReruns.flatMap((run) => run.reached ?? []);
  }

  /** How many clean runs had the rarest of the failure's sites. Infinity if it needs none. */
  get fewestVisits(): number {
    return Math.min(
      ...this.#passedSites.map((site) => this.#countVisits(site)),
      ...this.#listGoals().map((crash) => this.#count(crash)),
    );
  }

  /** A node that ends before the first call of a checkpoint leaves no site, so only a checkpoint rules that out. */
  get #mayHaveMissedCheckpoint(): boolean {
    return this.#hasNodeEnded && !this.#clean.some(({ seen }) => seen && showsCheckpoint(seen));
  }

  /** Makes up for each site that too few tries had. Resolves to a sentence on what is out of reach, or null. */
  async findUntestedCode(tries: number, run: RunCleanly): Promise<string | null> {
    const site = await this.#findUnreachableSite(tries, run);
    if (site !== null) return explainUnreachableSite(site);
    return this.#lacksCheckpoint() ? NO_CHECKPOINT : null;
  }

  /** Nothing in the runs tells a store without checkpoints from one whose threshold is out of reach. */
  #lacksCheckpoint(): boolean {
    if (systemOf(this.#spec).hasCheckpoints === false) return false;
    const hasNamedOne = this.#clean.some(({ seen }) => seen && listMaintenanceSites(seen).some(namesCheckpoint));
    return this.#mayHaveMissedCheckpoint && !hasNamedOne && !this.#hasTakenOtherCheckpoint();
  }

  async #findUnreachableSite(tries: number, run: RunCleanly): Promise<string | null> {
    // The visits have no crashes, so a checkpoint that only they take must remain a goal.
    const goals = this.#listGoals();
    await this.#visitPassedSites(Math.max(1, Math.min(tries, VISITS_MAX)), run);
    const unvisited = this.#passedSites.find((site) => this.#countVisits(site) === 0);
    if (unvisited !== undefined) return unvisited;
    if (this.#endedInCheckpoint && this.#mayHaveMissedCheckpoint && !this.#hasTakenOtherCheckpoint())
      return CHECKPOINT_START;
    // Changed code hardly ever repeats dozens of crashes in one run, so they share the tries.
    const needed = Math.max(1, Math.floor(tries / Math.max(1, this.#recorded.crashes.length)));
    for (const crash of goals) {
      const count = this.#count(crash);
      if (count < needed && !(await this.#makeUpFor(crash, Math.min(needed, count + REPEATS_MAX), run)))
        return crash.site;
    }
    return null;
  }

  /** A crash outside a checkpoint may have failed only because one came before it, so the reruns need one too. */
  #listGoals(): SiteCrash[] {
    const { crashes, seen } = this.#recorded;
    const { kind } = this.#spec.schedule.find(crashesAbruptly) ?? {};
    if (seen === undefined || kind === undefined || hasCrashedInCheckpoint(this.#recorded)) return crashes;
    const checkpoints = seen.other.filter((site) => isRewritingSite(site) && classifySite(site, seen) === 'occasional');
    const site = checkpoints.findLast((one) => this.#countVisits(one) === 0);
    return site === undefined ? crashes : [...crashes, { kind, site, when: 'after' }];
  }

  /** Some checkpoints touch no log. A new call shows one by its file's name, or by continuing the failure's file. */
  #hasTakenOtherCheckpoint(): boolean {
    const earlier = listSeen(this.#recorded.seen);
    // After a kill, the failure's last files may be those of the restart.
    const begun = this.#recorded.crashes.length === 0 ? this.#passedSites.map(fileOfSite) : [];
    const isOfCheckpoint = (site: string, seen: SeenSites): boolean =>
      !earlier.includes(site) && (mayHaveCheckpoint(seen) || namesCheckpoint(site) || begun.includes(fileOfSite(site)));
    return this.#clean.some(
      ({ seen }) => seen && listMaintenanceSites(seen).some((site) => isOfCheckpoint(site, seen)),
    );
  }

  #countVisits(site: string): number {
    return this.#clean.filter(({ seen }) => seen && hasRunCodeOf(site, this.#recorded.seen, seen)).length;
  }

  /** Runs their code without crashing there. A scenario is repeated as long as that adds visits. */
  async #visitPassedSites(needed: number, run: RunCleanly): Promise<void> {
    const countMissing = (): number =>
      this.#passedSites.reduce((sum, site) => sum + Math.max(0, needed - this.#countVisits(site)), 0) +
      Number(this.#mayHaveMissedCheckpoint);
    if (countMissing() === 0) return;
    for (const scenario of generateLongScenarios(this.#spec))
      for (let attempt = 0, missing = Infinity; countMissing() < missing; attempt++) {
        missing = countMissing();
        if (missing === 0) return;
        await this.#run(attempt === 0 ? scenario : varySpec(scenario, attempt), run);
      }
  }

  async #makeUpFor(missed: SiteCrash, needed: number, run: RunCleanly): Promise<boolean> {
    const hasMoved = this.#count(missed) === 0;
    let position = 0;
    for (const scenario of generateScenarios(this.#spec, missed.kind)) {
      const key = `${missed.kind} ${position++}`;
      if (!this.#surveys.has(key)) this.#surveys.set(key, (await this.#run(scenario, run))?.seen);
      const seen = this.#surveys.get(key);
      if (seen === undefined) continue;
      const isInPlace = !hasMoved && listSeen(seen).includes(missed.site);
      const sites = isInPlace ? [missed.site] : listSuccessors(missed.site, this.#recorded.seen, seen);
      await this.#crashAtEach(sites, { scenario, seen, missed, needed }, run);
      if (this.#hasCovered(sites, missed)) return true;
    }
    return false;
  }

  #hasCovered(sites: readonly string[], missed: SiteCrash): boolean {
    const crashed = sites.filter((site) => this.#count({ ...missed, site }) > 0);
    const closest = selectClosest(missed.site, sites);
    const countSteps = (some: readonly string[]): number => new Set(some.map(stepOfSite)).size;
    const hasClosest = crashed.some((site) => closest.length === 0 || closest.includes(site));
    return hasClosest && countSteps(crashed) >= CRASHED_SHARE_MIN * countSteps(sites);
  }

  async #crashAtEach(
    sites: readonly string[],
    { scenario, seen, missed, needed }: { scenario: CompleteSpec; seen: SeenSites; missed: SiteCrash; needed: number },
    run: RunCleanly,
  ): Promise<void> {
    const follow = (site: string): string[] => selectClosest(site, listSuccessors(site, this.#recorded.seen, seen));
    const closest = selectClosest(missed.site, sites);
    const misses = new Map<string, number>();
    const isPending = (site: string): boolean =>
      this.#count({ ...missed, site }) < (closest.includes(site) ? needed / closest.length : 1) &&
      (misses.get(site) ?? 0) < MISSES_MAX;
    for (let attempt = 0; ; attempt++) {
      const targets = [...new Set([...closest, ...sites])].filter(isPending);
      const [site] = targets;
      const aimed = site === undefined ? null : aimScenario(scenario, missed, targets, follow);
      if (site === undefined || aimed === null) return;
      const reached = await this.#run(attempt === 0 ? aimed : varySpec(aimed, attempt), run);
      if (!reached?.crashes.some((crash) => isSameCrash(crash, { ...missed, site })))
        misses.set(site, (misses.get(site) ?? 0) + 1);
    }
  }

  async #run(spec: CompleteSpec, run: RunCleanly): Promise<Reached | undefined> {
    const reached = this.#runs++ < RUNS_MAX ? (await run(spec))?.reached : undefined;
    if (reached !== undefined) this.#clean.push(reached);
    return reached;
  }

  #count(crash: SiteCrash): number {
    return this.#clean.filter(({ crashes }) => crashes.some((other) => isSameCrash(crash, other))).length;
  }
}

/** A kill in ordinary code, in recovery or in an unrelated timer says nothing about a checkpoint. */
const hasCrashedInCheckpoint = ({ crashes, seen }: Reached): boolean =>
  crashes.some(({ site }) => seen === undefined || isCheckpointSite(site, seen));

/** If so, the sites at which it crashed, or which it passed, stand for the checkpoint. */
function hasCrashedNearCheckpoint(reached: Reached): boolean {
  const { crashes, seen } = reached;
  const hasPassedOne = seen !== undefined && listMaintenanceSites(seen).some(namesCheckpoint);
  return hasCrashedInCheckpoint(reached) || (crashes.length > 0 && hasPassedOne);
}

/** The site itself, or else those with its call. */
const selectClosest = (site: string, sites: readonly string[]): string[] =>
  sites.includes(site) ? [site] : sites.filter((other) => callOfSite(other) === callOfSite(site));

const explainUnreachableSite = (site: string): string =>
  `the failure came to the crash site "${site}", but neither its replays nor a short hunt could test that code: ` +
  "lower the store's thresholds or intervals until it runs; if the fix has removed it, rely on a new hunt instead";
