/**
 * Computes each system's standing, which is its latest outcome, for the overview page, the API and the badge. Systems
 * are kept apart, so that a passing nightly run of one never hides a failing run of another.
 */

import { worstOf } from '../history/outcome.ts';
import type { NightlyRun } from '../history/store/nightly-run.ts';
import type { TrialOutcome } from '../history/trial-records.ts';
import { outcomeOfSystem, systemsOf } from '../reports/nightly/systems.ts';
import { indexFailures, selectOpenFailures } from './failures.ts';
import { isRunning } from './nightly-runs.ts';
import type { TrialService } from './trial-service.ts';

export interface Standing {
  readonly system: string | null;
  /** Where the outcome comes from: a nightly run, a single trial, or an open failure that is worse than those. */
  readonly what: 'night' | 'trial' | 'failure' | 'nothing';
  /** Null if there is no result yet. */
  readonly outcome: TrialOutcome | null;
  /** Milliseconds since 1970. */
  readonly at: number | null;
  /** The id of that nightly run, trial or failure. */
  readonly name: string | null;
  /** The system's latest nightly run, whether or not the outcome comes from it. */
  readonly night?: NightlyRun;
  readonly hasOpenFailure?: boolean;
}

/**
 * Uses each system's latest nightly run that is over, newest first. For a system without one, uses its latest judged
 * trial without a planted bug. An open failure counts with its own outcome if it was seen since, and else as unknown.
 */
export function listStandings({ parts }: TrialService, failures = indexFailures(parts)): Standing[] {
  const standings = new Map<string | null, Standing>();
  const runs = parts.nightlyRuns
    .listRecent()
    .filter((run) => !isRunning(run))
    .reverse();
  // A system that has left a configuration, or has another name by now, must not keep its last outcome for ever.
  const isReplaced = (run: NightlyRun): boolean =>
    runs.some(
      (later) =>
        later.startedAt > (run.endedAt ?? run.startedAt) && systemsOf(later).length > 0 && hasSameSettings(later, run),
    );
  for (const run of runs.filter((one) => !isReplaced(one))) {
    const systems = systemsOf(run);
    // A nightly run that tested no system counts only while it is the latest.
    for (const system of systems.length === 0 && standings.size === 0 ? [null] : systems)
      if (!standings.has(system)) standings.set(system, selectWorstOverlapping(system, run, runs));
  }
  for (const { system, outcome, startedAt, id } of parts.listing.latestJudged())
    if (!standings.has(system)) standings.set(system, { system, what: 'trial', outcome, at: startedAt, name: id });
  const open = Map.groupBy(selectOpenFailures(failures), ({ subject }) => subject.system);
  for (const [system, ofSystem] of open) {
    const latest = standings.get(system);
    const candidates = ofSystem.map(({ id, fingerprint, lastSeenAt }): Standing => {
      const outcome = lastSeenAt >= (latest?.at ?? 0) ? fingerprint.outcome : 'unknown';
      return { system, what: 'failure', outcome, at: lastSeenAt, name: id };
    });
    const worst = selectWorst(latest === undefined ? candidates : [latest, ...candidates], system);
    standings.set(system, { ...latest, ...worst, hasOpenFailure: true });
  }
  return [...standings.values()];
}

const hasSameSettings = (a: NightlyRun, b: NightlyRun): boolean =>
  a.config !== null && (['config', 'system', 'node'] as const).every((setting) => a[setting] === b[setting]);

/** A run replaces only those that had ended when it began. Overlapping runs must not hide each other's failures. */
function selectWorstOverlapping(system: string | null, latest: NightlyRun, runs: readonly NightlyRun[]): Standing {
  const overlaps = (run: NightlyRun): boolean =>
    (run.endedAt ?? 0) > latest.startedAt && systemsOf(run).some((tested) => tested === system);
  const standings = runs
    .filter((run) => run === latest || overlaps(run))
    .map((night): Standing => {
      const at = night.endedAt ?? night.startedAt;
      return { system, what: 'night', outcome: outcomeOfSystem(night, system), at, name: night.id, night };
    });
  return selectWorst(standings, system);
}

/**
 * Returns the standing of `system`, or else the worst of all. Once there is a nightly run, a system that has none
 * counts only if it has an open failure.
 */
export function selectStanding(standings: readonly Standing[], system?: string): Standing {
  const hasNights = standings.some(({ night }) => night);
  const candidates = standings.filter((standing) =>
    system === undefined ? !hasNights || standing.night || standing.hasOpenFailure : standing.system === system,
  );
  return selectWorst(candidates, system ?? null);
}

function selectWorst(standings: readonly Standing[], system: string | null): Standing {
  const worst = worstOf(standings.flatMap(({ outcome }) => outcome ?? []));
  const nothing = { system, what: 'nothing', outcome: null, at: null, name: null } as const;
  return standings.find(({ outcome }) => outcome === worst) ?? nothing;
}
