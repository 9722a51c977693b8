/** Caches and filters the stored nightly runs for the pages and the API. */

import { isCarried, type NightlyRun } from '../history/store/nightly-run.ts';
import { type NightlyRunLog, openNightlyRunLog } from '../history/store/nightly-run-log.ts';
import type { TrialFilter } from '../history/store/trial-listing.ts';
import { outcomeOfSystem, resolveSystemName, systemsOf } from '../reports/nightly/systems.ts';
import { formatCount, pluralize } from '../runtime/text.ts';
import { Problem } from './problem.ts';

/** Number of nightly runs shown in trends and lists. */
const RUNS_MAX = 60;
/** The cache expires after this long, because another process may have written a nightly run. */
const CACHE_TTL_MS = 2000;

export const isRunning = ({ endedAt, interrupted }: NightlyRun): boolean => endedAt === null && !interrupted;

/** A run has no verdict until it ends. Null once it has. */
export function describeProgress(run: NightlyRun): string | null {
  if (!isRunning(run)) return null;
  const checks = run.items.filter((item) => !isCarried(item));
  const done = checks.filter(({ state }) => state === 'done').length;
  return `Nightly run of ${run.id} is running: ${formatCount(done)} of ${pluralize(checks.length, 'item')} done.`;
}

export class NightlyRunCache {
  readonly #log: NightlyRunLog;
  #runs: readonly NightlyRun[] = [];
  #readAtMs = Number.NEGATIVE_INFINITY;

  constructor(directory: string) {
    this.#log = openNightlyRunLog(directory, 'read');
  }

  /** Oldest first. */
  listRecent(): readonly NightlyRun[] {
    if (performance.now() - this.#readAtMs < CACHE_TTL_MS) return this.#runs;
    this.#runs = this.#log.list(RUNS_MAX);
    this.#readAtMs = performance.now();
    return this.#runs;
  }

  /** Reads a nightly run of any age, and the runs before it, oldest first. Throws Problem 404. */
  getWithEarlier(id: string): { readonly run: NightlyRun; readonly earlier: readonly NightlyRun[] } {
    const runs = this.#log.list(RUNS_MAX, id);
    const run = runs.at(-1);
    if (run?.id !== id) throw new Problem(404, 'no-such-night', `there is no nightly run "${id.slice(0, 40)}"`);
    return { run, earlier: runs.slice(0, -1) };
  }

  /** Finds the recent nightly run that ran one of these trials. */
  findByTrials(ids: readonly string[]): NightlyRun | null {
    const hasRunOne = ({ items }: NightlyRun): boolean =>
      items.some((item) => item.trial !== null && ids.includes(item.trial) && !isCarried(item));
    return this.listRecent().findLast(hasRunOne) ?? null;
  }

  close(): void {
    this.#log.close();
  }
}

/** If the filter names a `system`, its `outcome` is compared with that system's outcome, not with the whole run's. */
export function filterNightlyRuns(
  runs: readonly NightlyRun[],
  filter: Pick<TrialFilter, 'outcome' | 'anomaly' | 'system'>,
): NightlyRun[] {
  const { outcome, anomaly, system } = filter;
  const isAnomaly = (name: string): boolean => name.toLowerCase() === anomaly?.toLowerCase();
  return runs.filter(
    (run) =>
      (system === undefined || systemsOf(run).includes(resolveSystemName(run, system))) &&
      (outcome === undefined ||
        outcomeOfSystem(run, system === undefined ? null : resolveSystemName(run, system)) === outcome) &&
      (anomaly === undefined ||
        run.items.some(({ fingerprint }) => fingerprint && isAnomaly(fingerprint.titleParts.name))),
  );
}
