/**
 * Operations on the results database that would block the event loop, and so run on a worker thread.
 * background-thread.ts calls them by their exported names. Each opens its own connection to the results folder `store`.
 */

import { packBundle } from '../../history/bundle/bundle.ts';
import { withReserve } from '../../history/store/disk-space.ts';
import { openResultsDatabase, type ResultsDatabase } from '../../history/store/results-database.ts';
import { discardTrials } from '../../history/store/results-folder.ts';
import { StoreError } from '../../history/store/store-error.ts';
import { type ChartSeries, computeChartSeries } from '../../reports/trial/page-data/series.ts';
import type { HeadedSentence } from '../../reports/trial/sentence/verdict.ts';
import { type PrunePlan, type PruneRule, planPrune } from '../../series/prune.ts';
import { asVerdict } from '../../trial/stored.ts';
import { describeStoredVerdict } from './describe-verdict.ts';

function withDatabase<T>(directory: string, mode: 'read' | 'write', work: (database: ResultsDatabase) => T): T {
  try {
    using database = openResultsDatabase(directory, mode);
    return work(database);
  } catch (error) {
    // Between threads, an error keeps only its message, stack and cause.
    if (error instanceof StoreError) error.cause = { storeErrorCode: error.code };
    throw error;
  }
}

/** The bytes of a trial's bundle. Throws StoreError. */
export function packTrial({ store, trial }: { store: string; trial: string }): Uint8Array {
  return withDatabase(store, 'read', (database) => packBundle(database, trial));
}

/** Deletes trials with their reports and node files. Returns the names of those that still existed. */
export function deleteTrials({ store, trials }: { store: string; trials: readonly string[] }): string[] {
  return withReserve(store, () => withDatabase(store, 'write', (database) => discardTrials(database, trials)));
}

export function findOldTrials({ store, rule }: { store: string; rule: PruneRule }): PrunePlan {
  return withReserve(store, () => withDatabase(store, 'write', (database) => planPrune(database, rule, Date.now())));
}

/** A trial's time series, for comparisons. It covers the first OPERATIONS_MAX operations. */
export interface TrialSeries extends Pick<ChartSeries, 'overall' | 'binNs' | 'ok' | 'p99'> {
  /** The longest time that the system took to recover after a fault ended. Null if it never recovered. */
  readonly recoveryNs: number | null;
}

const OPERATIONS_MAX = 500_000;

/** Latency, throughput and recovery of a trial, from its operations. */
export function computeTrialSeries({ store, trial }: { store: string; trial: string }): TrialSeries {
  return withDatabase(store, 'read', (database) => {
    const operations = [];
    for (const operation of database.readOperations(trial)) if (operations.push(operation) === OPERATIONS_MAX) break;
    const { durationNs } = database.getTrial(trial);
    const series = computeChartSeries(operations, database.readFaults(trial), [], durationNs ?? 0);
    const recoveryTimesNs = series.recoveries.flatMap(({ recoveredAfterNs }) => recoveredAfterNs ?? []);
    return {
      overall: series.overall,
      binNs: series.binNs,
      ok: series.ok,
      p99: series.p99,
      recoveryNs: recoveryTimesNs.length === 0 ? null : Math.max(...recoveryTimesNs),
    };
  });
}

/** Describes a trial's verdict in one sentence. Returns null if there is no verdict yet. */
export function describeVerdict({ store, trial }: { store: string; trial: string }): HeadedSentence | null {
  return withDatabase(store, 'read', (database) => {
    const row = database.getTrial(trial);
    const isTooLarge = (asVerdict(row.verdict)?.statistics.operations ?? 0) > OPERATIONS_MAX;
    // Without the operations, the sentence is less detailed but still correct.
    return describeStoredVerdict(
      database,
      row,
      isTooLarge ? [] : [...database.readOperations(trial)],
      database.readNodeEvents(trial),
    );
  });
}

export { doNothing } from '../../runtime/process/thread-pool.ts';
