/** Picks the most convincing anomaly to open the report with. The checker itself does not rank anomalies. */

import { mayShowLoss, proveMissingWrite } from '../checker/loss/fate.ts';
import type { ExaminedHistory } from '../checker/loss/losses.ts';
import type { Anomaly } from '../checker/verdict.ts';
import { isRegisterWrite } from '../history/declarations/questions.ts';
import { endTimeOf, type Operation } from '../history/operation.ts';
import type { AnomalyDiagnosis } from './anomaly.ts';
import { findBrokenRule } from './broken-rule.ts';
import { showsNoEffect } from './faults/nearby.ts';
import type { FaultPeriod } from './faults/periods.ts';
import { isStall } from './faults/periods.ts';
import type { NodeSpan } from './nodes/timeline.ts';
import { findServingStates } from './nodes/timeline.ts';
import type { TrialRecord } from './record.ts';

/** Both kinds of anomaly mean that an acknowledged write is missing. Only these are ranked. */
export const MISSING_WRITE: ReadonlySet<Anomaly['shape']> = new Set(['stale-read', 'nil-after-write']);
/** The most operations that a reader can take in at a glance. */
const SMALL_CORE_MAX = 4;
/** If a write was acknowledged less than this long before a fault began, a reader may doubt their order. */
const FAULT_MARGIN_NS = 50e6;
/** Only this many anomalies are ranked; further ones are unlikely to be better. */
const RANKED_MAX = 200;

interface RankingInput {
  readonly record: TrialRecord;
  readonly periods: readonly FaultPeriod[];
  readonly reportedSpans: ReadonlyMap<string, readonly NodeSpan[]>;
  readonly history: ExaminedHistory | null;
  readonly examineAnomaly: (anomaly: Anomaly) => AnomalyDiagnosis;
}

/**
 * Moves the most convincing anomaly to the front. What clients saw goes before a broken rule, a script's own calls go
 * before Ordeal's, and then a proved loss goes before a write that was only not found.
 */
export function rankAnomalies(input: RankingInput): readonly Anomaly[] {
  const { record, history, examineAnomaly } = input;
  const prove = (write: Operation | undefined): Anomaly | undefined =>
    history && write ? proveMissingWrite(history, write) : undefined;
  const anomalies = record.verdict.anomalies.flatMap((anomaly, rank) => {
    const proof = rank < RANKED_MAX && prove(examineAnomaly(anomaly).missingLater);
    return proof ? [proof, anomaly] : [anomaly];
  });
  const seenByClients = anomalies.filter(({ violation }) => violation === 'linearizability');
  const leading = findBrokenRule(record) && seenByClients.length > 0 ? seenByClients : anomalies;
  const scripted = leading.filter(
    ({ core }) => core.length === 0 || core.some((index) => isScriptedCall(record, index)),
  );
  const candidates = scripted.some(({ core }) => core.length > 0) ? scripted : leading;
  const loss = chooseAnomaly(input, candidates, 'loss');
  const primary = loss && examineAnomaly(loss).loss ? loss : chooseAnomaly(input, candidates, 'missing');
  const hidden = prove(findUnmentionedWrite(input, anomalies));
  return [...new Set([primary, ...anomalies, hidden])].filter((anomaly) => anomaly !== undefined);
}

/** A register's write that went missing behind stale reads, if no anomaly shows as much. */
function findUnmentionedWrite({ history, examineAnomaly }: RankingInput, anomalies: readonly Anomaly[]) {
  if (history === null || !anomalies.some(mayShowLoss)) return undefined;
  const write = [...history.lost, ...history.notFound].find(isRegisterWrite);
  const shows = write && history.lost.has(write) ? 'loss' : 'missing';
  return write && anomalies.every((anomaly) => examineAnomaly(anomaly)[shows] === null) ? write : undefined;
}

export function isScriptedCall({ verdict }: TrialRecord, index: number): boolean {
  const { firstScripted = Infinity, ran = 0 } = verdict.coverage?.load ?? {};
  return index >= firstScripted && index < firstScripted + ran;
}

/**
 * Chooses the checker's first anomaly, unless clients saw it and one of these rules applies:
 * 1. A first anomaly that shows data loss stays first, unless its kind is in MISSING_WRITE.
 * 2. If any anomalies show data loss, the best missing write among them wins, or else the first of them.
 * 3. If the first anomaly is a missing write, the best missing write wins.
 */
function chooseAnomaly(
  input: RankingInput,
  anomalies: readonly Anomaly[],
  shows: 'loss' | 'missing',
): Anomaly | undefined {
  const [first] = anomalies;
  if (first?.violation !== 'linearizability' || anomalies.length === 1) return first;
  const considered = anomalies.slice(0, RANKED_MAX);
  const losses = considered.filter((anomaly) => input.examineAnomaly(anomaly)[shows] !== null);
  if (losses[0] === first && !MISSING_WRITE.has(first.shape)) return first;
  const candidates = losses.length > 0 ? losses : MISSING_WRITE.has(first.shape) ? considered : [];
  const scored = candidates
    .filter(({ shape }) => MISSING_WRITE.has(shape))
    .map((anomaly) => ({ anomaly, weight: scoreAnomaly(input, anomaly) }));
  // The sort is stable, so ties keep the checker's order.
  scored.sort((a, b) => compareScores(b.weight, a.weight));
  return scored[0]?.anomaly ?? losses[0] ?? first;
}

/**
 * Scores a missing write by comparing the `impossible` read with the write that it `contradicted`. Scores are compared
 * lexicographically, and higher is better: a second method confirmed it; it has few operations; the write was
 * acknowledged well before any fault; no node changed state during a call; the gap between write and read is long, in
 * powers of two; a leader answered.
 */
function scoreAnomaly(input: RankingInput, anomaly: Anomaly): readonly number[] {
  const { witnesses } = input.examineAnomaly(anomaly);
  if (witnesses === null || witnesses.contradicted === null) return [];
  const { impossible, contradicted } = witnesses;
  const acknowledgedAt = endTimeOf(contradicted);
  const isClearOfFaults = !input.periods.some(
    (fault) =>
      !showsNoEffect(fault) &&
      !isStall(fault) &&
      fault.startedAt >= acknowledgedAt &&
      fault.startedAt - acknowledgedAt < FAULT_MARGIN_NS,
  );
  const gapNs = Math.max(1, impossible.invokedAt - acknowledgedAt);
  const { call, end } = findServingStates(input.reportedSpans, impossible);
  const size = anomaly.core.length;
  return [
    Number(anomaly.confirmedBy !== null),
    Number(size <= SMALL_CORE_MAX),
    Number(isClearOfFaults),
    -countStateChanges(input, impossible) - countStateChanges(input, contradicted),
    Math.floor(Math.log2(gapNs)),
    Number(call?.role === 'leader' || end?.role === 'leader'),
    -size,
    gapNs,
  ];
}

/** Scores how much a node changed during an operation. A new role, a new term and a pause each add to the score. */
function countStateChanges({ reportedSpans }: RankingInput, operation: Operation): number {
  const { call, end, pausedMeanwhile } = findServingStates(reportedSpans, operation);
  const pauses = Number(pausedMeanwhile || call?.paused === true);
  // A node that was still starting had not reported a role yet.
  if (call === null || call.role === null) return pauses;
  return pauses + Number(call.role !== end?.role) + Number(call.term !== end?.term);
}

function compareScores(a: readonly number[], b: readonly number[]): number {
  if (a.length !== b.length) return a.length - b.length;
  for (let i = 0; i < a.length; i++) {
    const difference = (a[i] as number) - (b[i] as number);
    if (difference !== 0) return difference;
  }
  return 0;
}
