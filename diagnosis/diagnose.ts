/**
 * What a trial's record means, as data without wording. The recorder, the terminal, nightly runs and reports all ask
 * here, so that they agree. The history is scanned only if the verdict may show a loss.
 */

import type { ClusterFacts } from '../checker/loss/evidence.ts';
import { mayShowLoss } from '../checker/loss/fate.ts';
import type { Losses } from '../checker/loss/losses.ts';
import { findLosses } from '../checker/loss/losses.ts';
import type { Anomaly } from '../checker/verdict.ts';
import type { AnomalyDiagnosis } from './anomaly.ts';
import { buildAnomalyDiagnosis } from './anomaly.ts';
import { findFaultPeriods } from './faults/find-periods.ts';
import type { FaultPeriod } from './faults/periods.ts';
import type { DiagramFocus } from './focus.ts';
import { chooseDiagramFocus, listMoments } from './focus.ts';
import type { NodeSpan } from './nodes/timeline.ts';
import { buildNodeSpans, buildReportedSpans, nodeStateAt } from './nodes/timeline.ts';
import { rankAnomalies } from './ranking.ts';
import type { TrialRecord } from './record.ts';

export interface Diagnosis {
  /** The verdict's anomalies, with the most convincing first, and the proof of a loss that hides behind them. */
  readonly anomalies: readonly Anomaly[];
  /** The anomaly that stands for the trial in every output. Undefined unless the outcome is a violation. */
  readonly primary: Anomaly | undefined;
  readonly losses: Losses;
  /** Each node's role, term and liveness over time. */
  readonly spans: ReadonlyMap<string, readonly NodeSpan[]>;
  /** In order of their start. */
  readonly periods: readonly FaultPeriod[];
  readonly focus: DiagramFocus;
  /** The times around which messages and I/O events are worth storing. */
  readonly moments: readonly number[];
}

const diagnoses = new WeakMap<TrialRecord, ReturnType<typeof examineRecord>>();

/** Computed once for each record, which must not change afterwards. */
export const diagnose = (record: TrialRecord): Diagnosis => examineOnce(record).diagnosis;

/** Also takes an anomaly of the record that its verdict omits. */
export const diagnoseAnomaly = (record: TrialRecord, anomaly: Anomaly): AnomalyDiagnosis =>
  examineOnce(record).examineAnomaly(anomaly);

const examineOnce = (record: TrialRecord) => diagnoses.getOrInsertComputed(record, examineRecord);

function examineRecord(record: TrialRecord) {
  const { trial, verdict, operations, nodeEvents } = record;
  const periods = findFaultPeriods(record);
  const reportedSpans = buildReportedSpans(nodeEvents, trial.durationNs);
  const mayHaveLoss = verdict.anomalies.some((anomaly) => mayShowLoss(anomaly) || verdict.keys.length > 0);
  const history = mayHaveLoss ? findLosses(operations, verdict, collectClusterFacts(record, reportedSpans)) : null;
  const examined = new Map<Anomaly, AnomalyDiagnosis>();
  const examineAnomaly = (anomaly: Anomaly): AnomalyDiagnosis =>
    examined.getOrInsertComputed(anomaly, () =>
      buildAnomalyDiagnosis(record, periods, history, anomaly, () =>
        anomaly === anomalies[0] ? verdict.blame : undefined,
      ),
    );
  const anomalies = rankAnomalies({ record, periods, reportedSpans, history, examineAnomaly });
  const focus = chooseDiagramFocus(record, anomalies[0] && examineAnomaly(anomalies[0]));
  const diagnosis: Diagnosis = {
    anomalies,
    primary: trial.outcome === 'violation' ? anomalies[0] : undefined,
    losses: { lost: history?.lost ?? new Set(), notFound: history?.notFound ?? new Set() },
    spans: buildNodeSpans(nodeEvents, trial.durationNs),
    periods,
    focus,
    moments: listMoments(focus),
  };
  return { diagnosis, examineAnomaly };
}

export const collectClusterFacts = ({ trial, faults }: TrialRecord, spans: Diagnosis['spans']): ClusterFacts => ({
  nodes: trial.nodes,
  healedAt: faults.reduce((last, { endedAt }) => Math.max(last, endedAt ?? Infinity), -Infinity),
  stops: [...spans.values()].flat().filter(({ up }) => !up),
  wasSentToLeader: ({ node, invokedAt }) => nodeStateAt(spans, node, invokedAt)?.role === 'leader',
});
