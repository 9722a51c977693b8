/** Summarises a trial for a comparison of systems: lost writes, longest outage and latency. */

import { diagnose, diagnoseAnomaly } from '../../diagnosis/diagnose.ts';
import type { FaultPeriod } from '../../diagnosis/faults/periods.ts';
import { actsOn, updatesState } from '../../history/declarations/questions.ts';
import { endTimeOf } from '../../history/operation.ts';
import type { FaultRecord, TrialOutcome } from '../../history/trial-records.ts';
import { createSilenceMeasure, isAnswered } from '../trial/page-data/availability.ts';
import { computeChartSeries } from '../trial/page-data/series.ts';
import { describeTrialVerdict } from '../trial/sentence/verdict.ts';
import type { TrialData } from '../trial/trial-data.ts';

/** Number of bars in the chart over time. */
export const BIN_COUNT = 120;

export interface SystemResult {
  /** The system's name as the user typed it, e.g. "redis:wait=1". */
  readonly system: string;
  /** A one-line description of the system; '' if it has none. */
  readonly summary: string;
  readonly trial: string;
  readonly outcome: TrialOutcome;
  readonly sentence: string;
  /** Whether clients saw an anomaly. A violation may also be a crash, an outage or a broken invariant. */
  readonly answeredWrongly: boolean;
  /** Path of the trial's report, relative to the comparison page; null if it could not be rendered. */
  readonly report: string | null;
  /** How many writes the system acknowledged. */
  readonly confirmed: number;
  /** How many confirmed writes were lost; null if the history does not show that. */
  readonly lost: number | null;
  readonly operations: number;
  /** How many operations were refused or never answered. */
  readonly unanswered: number;
  /** The longest period in which no client got an answer. */
  readonly silenceNs: number;
  readonly latency: { readonly p50: number; readonly p99: number } | null;
  /** When the clients started. */
  readonly beganAt: number;
  /** Duration of the whole trial. */
  readonly durationNs: number;
  readonly faults: readonly FaultRecord[];
  /** The periods in which each fault was really active. */
  readonly periods: readonly FaultPeriod[];
  /** Answered operations per time bin, split into lost writes and the rest. */
  readonly bins: readonly { readonly kept: number; readonly lost: number }[];
}

export function summarizeForComparison(
  { name: system, summary }: { readonly name: string; readonly summary: string },
  data: TrialData,
  report: string | null,
  lengthNs: number,
): SystemResult {
  const { operations, faults, trial } = data;
  const writes = operations.filter((call) => call.outcome === 'ok' && updatesState(call));
  const { primary, losses, periods } = diagnose(data);
  const { lost, count } = (primary && diagnoseAnomaly(data, primary).loss) ?? { ...losses, count: losses.lost.size };
  // In a register, a later write hides the loss of an earlier one.
  const showsEveryLoss = writes.length > 0 && writes.every((call) => actsOn(call, 'set') || actsOn(call, 'queue'));
  const answered = operations.filter(isAnswered);
  const beganAt = operations.reduce((first, { invokedAt }) => Math.min(first, invokedAt), trial.durationNs);
  const bins = Array.from({ length: BIN_COUNT }, () => ({ kept: 0, lost: 0 }));
  for (const operation of answered) {
    const bin = bins[Math.floor(((endTimeOf(operation) - beganAt) / lengthNs) * BIN_COUNT)];
    if (bin !== undefined) bin[lost.has(operation) ? 'lost' : 'kept']++;
  }
  return {
    system,
    summary,
    trial: trial.id,
    outcome: trial.outcome,
    sentence: describeTrialVerdict(data),
    answeredWrongly: data.verdict.anomalies.some(({ violation }) => violation === 'linearizability'),
    report,
    confirmed: writes.length,
    lost: showsEveryLoss && (count > 0 || losses.notFound.size === 0) ? count : null,
    operations: operations.length,
    unanswered: operations.length - answered.length,
    silenceNs: createSilenceMeasure(operations)(beganAt, beganAt + lengthNs),
    latency: computeChartSeries(operations, faults, [], trial.durationNs).overall,
    beganAt,
    durationNs: trial.durationNs,
    faults,
    periods,
    bins,
  };
}
