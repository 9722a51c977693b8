/**
 * Computes each system's standing, which is its latest outcome, for the overview page, the API and the badge. Systems
 * are kept apart, so that a passing nightly run of one never hides a failing run of another.
 */

import { worstOf } from '../history/outcome.ts';
import type { NightlyRun } from '../history/store/nightly-run.ts';
import type { TrialOutcome } from '../history/trial-records.ts';
import { outcomeOfSystem, systemsOf } from '../reports/nightly/systems.ts';
import type { TrialService } from './trial-service.ts';

export interface Standing {
  readonly system: string | null;
  /** Where the outcome comes from: a nightly run, or a single trial. */
  readonly what: 'night' | 'trial' | 'nothing';
  /** Null if there is no result yet. */
  readonly outcome: TrialOutcome | null;
  /** Milliseconds since 1970. */
  readonly at: number | null;
  /** The id of that nightly run or trial. */
  readonly name: string | null;
}

/**
 * Uses each system's latest finished nightly run, newest first. For a system without one, uses its latest judged trial
 * without a planted bug.
 */
export function listStandings({ parts }: TrialService): Standing[] {
  const standings = new Map<string | null, Standing>();
  const runs = parts.nightlyRuns
    .listRecent()
    .filter(({ endedAt }) => endedAt !== null)
    .reverse();
  for (const run of runs) {
    const systems = systemsOf(run);
    // A nightly run that tested no system counts only while it is the latest.
    for (const system of systems.length === 0 && standings.size === 0 ? [null] : systems)
      if (!standings.has(system)) standings.set(system, selectWorstOverlapping(system, run, runs));
  }
  for (const { system, outcome, startedAt, id } of parts.listing.latestJudged())
    if (!standings.has(system)) standings.set(system, { system, what: 'trial', outcome, at: startedAt, name: id });
  return [...standings.values()];
}

/** A run replaces only those that had ended when it began. Overlapping runs must not hide each other's failures. */
function selectWorstOverlapping(system: string | null, latest: NightlyRun, runs: readonly NightlyRun[]): Standing {
  const overlaps = (run: NightlyRun): boolean =>
    (run.endedAt ?? 0) > latest.startedAt && systemsOf(run).some((tested) => tested === system);
  return selectStanding(
    runs
      .filter((run) => run === latest || overlaps(run))
      .map((run) => ({ system, what: 'night', outcome: outcomeOfSystem(run, system), at: run.endedAt, name: run.id })),
  );
}

/**
 * Returns the standing of `system`, or else the worst of all, for which single trials count only if there is no nightly
 * run.
 */
export function selectStanding(standings: readonly Standing[], system?: string): Standing {
  // `listStandings` puts nightly runs first, so the first standing is a trial's only if there is no nightly run.
  const candidates = standings.filter((standing) =>
    system === undefined ? standing.what === standings[0]?.what : standing.system === system,
  );
  const worst = worstOf(candidates.flatMap(({ outcome }) => outcome ?? []));
  const nothing = { system: system ?? null, what: 'nothing', outcome: null, at: null, name: null } as const;
  return candidates.find(({ outcome }) => outcome === worst) ?? nothing;
}
