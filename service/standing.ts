/** How each system stands. A good night of one system never hides a bad night of another. */

import { worstOf } from '../history/outcome.ts';
import type { TrialOutcome } from '../history/trial-records.ts';
import { outcomeOfSystem, systemsOf } from '../reports/nightly/systems.ts';
import type { TrialService } from './trial-service.ts';

export interface Standing {
  readonly system: string | null;
  readonly what: 'night' | 'trial' | 'nothing';
  /** Null if there is no result yet. */
  readonly outcome: TrialOutcome | null;
  /** Milliseconds since 1970. */
  readonly at: number | null;
  readonly name: string | null;
}

/**
 * Each system's latest finished night, newest first. For a system without one, its latest judged trial without a
 * planted bug.
 */
export function standingsOf({ parts }: TrialService): Standing[] {
  const standings = new Map<string | null, Standing>();
  for (const night of parts.nights.all().toReversed()) {
    if (night.endedAt === null) continue;
    const systems = systemsOf(night);
    // A night that tested nothing counts while it is the latest.
    for (const system of systems.length === 0 && standings.size === 0 ? [null] : systems)
      if (!standings.has(system))
        standings.set(system, {
          system,
          what: 'night',
          outcome: outcomeOfSystem(night, system),
          at: night.endedAt,
          name: night.id,
        });
  }
  for (const { system, outcome, startedAt, id } of parts.listing.latestJudged())
    if (!standings.has(system)) standings.set(system, { system, what: 'trial', outcome, at: startedAt, name: id });
  return [...standings.values()];
}

/** The standing of one system, or else the worst of all. Single trials count only while there is no night. */
export function standingOf(all: readonly Standing[], system?: string): Standing {
  const counted = all.filter((one) => (system === undefined ? one.what === all[0]?.what : one.system === system));
  const worst = worstOf(counted.flatMap(({ outcome }) => outcome ?? []));
  const nothing = { system: system ?? null, what: 'nothing', outcome: null, at: null, name: null } as const;
  return counted.find(({ outcome }) => outcome === worst) ?? nothing;
}
