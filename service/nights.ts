/** Caches stored nights for the pages and the API. The latest night is reread while it is running. */

import type { NightlyRun } from '../history/store/nightly-run.ts';
import { type NightlyRunLog, openNightlyRunLog } from '../history/store/nightly-run-log.ts';
import type { TrialFilter } from '../history/store/trial-listing.ts';
import { outcomeOfSystem, resolveSystemName, systemsOf } from '../reports/nightly/systems.ts';
import { Problem } from './problem.ts';

/** Number of nights shown in trends and lists. */
const NIGHTS_MAX = 60;
/** The cache expires after this long, because another process may have written a night. */
const FRESH_MS = 2000;

export class NightMemory {
  readonly #log: NightlyRunLog;
  #nights: readonly NightlyRun[] = [];
  #readAt = Number.NEGATIVE_INFINITY;

  constructor(directory: string) {
    this.#log = openNightlyRunLog(directory, 'read');
  }

  /** Oldest first. */
  all(): readonly NightlyRun[] {
    if (performance.now() - this.#readAt < FRESH_MS) return this.#nights;
    const [latest] = this.#log.list(1);
    const known = this.#nights.at(-1);
    // Only the latest night still changes.
    if (latest === undefined || known?.id !== latest.id) this.#nights = this.#log.list(NIGHTS_MAX);
    else if (known.endedAt === null || latest.endedAt !== known.endedAt)
      this.#nights = [...this.#nights.slice(0, -1), latest];
    this.#readAt = performance.now();
    return this.#nights;
  }

  /** A night and the nights before it, oldest first, however long ago it was. Throws Problem 404. */
  upTo(id: string): { readonly night: NightlyRun; readonly earlier: readonly NightlyRun[] } {
    const nights = this.#log.list(NIGHTS_MAX, id);
    const night = nights.at(-1);
    if (night?.id !== id) throw new Problem(404, 'no-such-night', `there is no night "${id.slice(0, 40)}"`);
    return { night, earlier: nights.slice(0, -1) };
  }

  /** The recent night that ran one of these trials. */
  ofTrials(ids: readonly string[]): NightlyRun | null {
    return this.all().findLast(({ items }) => items.some(({ trial }) => trial !== null && ids.includes(trial))) ?? null;
  }

  close(): void {
    this.#log.close();
  }
}

/**
 * With a `system`, the outcome is that system's. A fingerprint's title begins with the anomaly, followed by a message
 * or the system.
 */
export function nightsMatching(
  nights: readonly NightlyRun[],
  filter: Pick<TrialFilter, 'outcome' | 'anomaly' | 'system'>,
): NightlyRun[] {
  const { outcome, anomaly, system } = filter;
  const isAnomaly = (title = ''): boolean =>
    [' (', ': '].some((next) => title.toLowerCase().startsWith(anomaly?.toLowerCase() + next));
  return nights.filter(
    (night) =>
      (system === undefined || systemsOf(night).includes(resolveSystemName(night, system))) &&
      (outcome === undefined ||
        outcomeOfSystem(night, system === undefined ? null : resolveSystemName(night, system)) === outcome) &&
      (anomaly === undefined || night.items.some(({ fingerprint }) => isAnomaly(fingerprint?.title))),
  );
}
