/**
 * These store operations run on a worker thread, because they would block the event loop. Each uses its own connection.
 */

import { writeBundle } from '../../history/bundle/bundle.ts';
import { openResultsDatabase, type ResultsDatabase } from '../../history/store/results-database.ts';
import { discardTrials } from '../../history/store/results-folder.ts';
import { type ChartSeries, computeChartSeries } from '../../reports/trial/page-data/series.ts';
import type { HeadedSentence } from '../../reports/trial/sentence/verdict.ts';
import { type PrunePlan, type PruneRule, planPrune } from '../../series/prune.ts';
import { asVerdict } from '../../trial/stored.ts';
import { sentenceOf } from './sentence.ts';

function inStore<T>(directory: string, mode: 'read' | 'write', work: (opened: ResultsDatabase) => T): T {
  const opened = openResultsDatabase(directory, mode);
  try {
    return work(opened);
  } finally {
    opened.close();
  }
}

/** Writes a trial as a bundle to `file`. Throws StoreError. */
export function packBundle({ store, trial, file }: { store: string; trial: string; file: string }): number {
  return inStore(store, 'read', (opened) => writeBundle(opened, trial, file));
}

/** Deletes trials with their reports and node files. Returns the names of those that still existed. */
export function deleteTrials({ store, trials }: { store: string; trials: readonly string[] }): string[] {
  return inStore(store, 'write', (opened) => discardTrials(opened, trials));
}

export function findOldTrials({ store, rule }: { store: string; rule: PruneRule }): PrunePlan {
  return inStore(store, 'read', (opened) => planPrune(opened, rule, Date.now()));
}

/** A trial's time series, for comparisons. It covers the first OPERATIONS_MAX operations. */
export interface TrialSeries extends Pick<ChartSeries, 'overall' | 'binNs' | 'ok' | 'p99'> {
  /** The longest time that the system took to recover after a fault ended. Null if it never recovered. */
  readonly recoveryNs: number | null;
}

const OPERATIONS_MAX = 500_000;

/** Latency, throughput and recovery of a trial, from its operations. */
export function summarise({ store, trial }: { store: string; trial: string }): TrialSeries {
  return inStore(store, 'read', (opened) => {
    const operations = [];
    for (const operation of opened.readOperations(trial)) if (operations.push(operation) === OPERATIONS_MAX) break;
    const { durationNs } = opened.getTrial(trial);
    const series = computeChartSeries(operations, opened.readFaults(trial), [], durationNs ?? 0);
    const recovered = series.recoveries.flatMap(({ recoveredAfterNs }) => recoveredAfterNs ?? []);
    return {
      overall: series.overall,
      binNs: series.binNs,
      ok: series.ok,
      p99: series.p99,
      recoveryNs: recovered.length === 0 ? null : Math.max(...recovered),
    };
  });
}

/** Describes a trial's verdict in one sentence. Returns null if there is no verdict yet. */
export function sayVerdict({ store, trial }: { store: string; trial: string }): HeadedSentence | null {
  return inStore(store, 'read', (opened) => {
    const row = opened.getTrial(trial);
    const many = (asVerdict(row.verdict)?.statistics.operations ?? 0) > OPERATIONS_MAX;
    // Without the operations, the sentence is less detailed but still correct.
    return sentenceOf(opened, row, many ? [] : [...opened.readOperations(trial)], opened.readNodeEvents(trial));
  });
}

export { doNothing } from '../../runtime/process/thread-pool.ts';
