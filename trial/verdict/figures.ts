/**
 * Computes the statistics that Maelstrom reports: availability, messages per operation and stable latency. The probes
 * that Ordeal sends before and after the workload are left out.
 */

import { modelTraits } from '../../checker/models/registry.ts';
import type { Anomaly, PerformanceFigures, StableLatency } from '../../checker/verdict.ts';
import { findMostCommonError } from '../../history/common-error.ts';
import { actsOn, isPlainRead, isReadOnlyOperation } from '../../history/declarations/questions.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { formatCount, formatPercent } from '../../runtime/text.ts';
import type { DriveResult } from '../phases/driver.ts';

const QUANTILES = [0, 0.5, 0.95, 0.99, 1];

export function selectMainPhase(
  operations: readonly Operation[],
  { firstMainIndex = 0, performed }: DriveResult,
): readonly Operation[] {
  return operations.slice(firstMainIndex, firstMainIndex + performed.length);
}

/** Undefined unless the system counts its messages and the main phase ran to its end. */
export function computeFigures(
  operations: readonly Operation[],
  drive: DriveResult,
  model: string,
): PerformanceFigures | undefined {
  const { traffic, finalReads } = drive;
  const main = selectMainPhase(operations, drive);
  if (traffic === undefined || main.length === 0) return undefined;
  const all = traffic.withFinalReads ? [...main, ...operations.slice(finalReads?.lastRoundStart)] : main;
  // Maelstrom counts a poll and its commit as one operation.
  const counted = all.filter((call) => !actsOn(call, 'offsets') || isReadOnlyOperation(call));
  const traits = modelTraits(model);
  const isEventuallyConsistentSet = traits.holds === 'set' && traits.finalReads === 'converging';
  return {
    availability: main.filter(({ outcome }) => outcome === 'ok').length / main.length,
    operations: counted.length,
    messages: traffic.sent,
    messagesPerOperation: traffic.sent / counted.length,
    ...(isEventuallyConsistentSet && { stableLatency: computeStableLatency(counted) }),
  };
}

/**
 * An element's latency runs from when it is known, by its acknowledgement or a read, to the start of the last read that
 * lacks it.
 */
export function computeStableLatency(operations: readonly Operation[]): StableLatency {
  const elements: { readonly value: Json; knownAt: number; presentAt: number; absentAt: number }[] = [];
  for (const { f, value, outcome, completedAt } of operations) {
    const knownAt = outcome === 'ok' ? (completedAt ?? 0) : Number.POSITIVE_INFINITY;
    if (!isPlainRead({ f }) && outcome !== 'fail') elements.push({ value, knownAt, presentAt: -1, absentAt: -1 });
  }
  for (const { f, outcome, result, invokedAt, completedAt } of operations) {
    if (!isPlainRead({ f }) || outcome !== 'ok') continue;
    const found = new Set(Array.isArray(result) ? result : []);
    for (const element of elements) {
      if (found.has(element.value)) {
        element.presentAt = invokedAt;
        element.knownAt = Math.min(element.knownAt, completedAt ?? invokedAt);
      } else element.absentAt = invokedAt;
    }
  }
  const stable = elements.filter(({ presentAt, absentAt }) => presentAt > absentAt);
  const lost = elements.filter(
    ({ presentAt, absentAt, knownAt }) => presentAt <= absentAt && knownAt < absentAt,
  ).length;
  const latencies = stable
    .map(({ absentAt, knownAt }) => Math.floor(Math.max(0, absentAt - knownAt) / 1e6))
    .sort((a, b) => a - b);
  const latencyAt = (quantile: number): number =>
    latencies[Math.floor(quantile * latencies.length)] ?? latencies.at(-1) ?? 0;
  return {
    stable: stable.length,
    stale: latencies.filter((ms) => ms > 0).length,
    lost,
    neverRead: elements.length - stable.length - lost,
    quantilesMs:
      stable.length === 0 ? null : Object.fromEntries(QUANTILES.map((quantile) => [quantile, latencyAt(quantile)])),
  };
}

/** A violation if too small a share of the main phase's operations succeeded. */
export function checkAvailability(operations: readonly Operation[], drive: DriveResult, required: number): Anomaly[] {
  const main = selectMainPhase(operations, drive);
  const failed = main.filter(({ outcome }) => outcome !== 'ok');
  const ok = main.length - failed.length;
  const [first] = failed;
  if (first === undefined || ok / main.length >= required) return [];
  const summary = `${formatCount(ok)} of ${formatCount(main.length)} operations succeeded (${formatPercent(ok, main.length)}), but ${required === 1 ? 'all' : `${+(100 * required).toFixed(4)}%`} must; the first failure was through ${first.node}`;
  const text = `The most common error: ${escapeToOneLine(findMostCommonError(failed)?.[0] ?? first.error ?? 'none')}.`;
  return [
    {
      violation: 'liveness',
      shape: 'unavailable',
      key: null,
      core: [],
      confirmedBy: null,
      culprit: null,
      at: first.completedAt ?? first.invokedAt,
      argument: [{ text, operations: [] }],
      facts: {
        invariant: 'availability',
        summary,
        nodes: first.node === null ? [] : [first.node],
        operation: first.index,
      },
    },
  ];
}
