/** Lists all symptoms of a failed trial, including those that its verdict omits, before it may count as expected. */

import { type Examination, findEveryAnomaly, hasUnjudgedPart } from '../../checker/every-anomaly.ts';
import type { Anomaly, Verdict } from '../../checker/verdict.ts';
import { actsOn, isPlainRead } from '../../history/declarations/questions.ts';
import type { Operation } from '../../history/operation.ts';
import { hasReason } from '../../history/reasons/reason.ts';
import type { Fingerprint } from '../../history/store/nightly-run.ts';
import { summarizeAnomaly } from '../../reports/trial/sentence/short-verdict.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';
import { resolveModelOption } from '../../trial/imported/import-options.ts';
import type { WithDefinitions } from '../../trial/spec/definitions.ts';
import { standsAlone } from './compare.ts';
import { buildFingerprintContext, fingerprintOfAnomaly, fingerprintOfUnexamined, symptomsOf } from './fingerprint.ts';
import { identifyAnomalies } from './identify.ts';
import { isMissedWrite, normalizeShape } from './shape.ts';

const EXAMINE_MS = 10_000;

interface Symptom {
  readonly fingerprint: Fingerprint;
  /** Null for the symptom that says that the examination is incomplete. */
  readonly example: Anomaly | null;
}

/** Returns nothing unless the verdict is a violation. The verdict's own symptoms come first. */
export function examineTrial(tested: WithDefinitions, data: TrialData): Symptom[] {
  const { verdict, operations } = data;
  if (verdict.outcome !== 'violation') return [];
  const { anomalies, isComplete } = examineHistory(tested, verdict, operations);
  const hasStaleRead = verdict.anomalies.some(isMissedWrite);
  const identified = identifyAnomalies(data, anomalies).filter(
    ({ anomaly, identity }, rank) =>
      rank === 0 || standsAlone(identity) || !(hasStaleRead && isExplainedByStaleRead(anomaly, operations)),
  );
  const context = buildFingerprintContext(data, identified);
  const symptoms = symptomsOf(data, identified).map((fingerprint, rank) => {
    const first = identified.find((one) => fingerprintOfAnomaly(one, context).id === fingerprint.id);
    const headline =
      first && rank > 0 && fingerprint.code === undefined && summarizeAnomaly(data, first.anomaly).sentence;
    return { fingerprint: { ...fingerprint, ...(headline && { headline }) }, example: first?.anomaly ?? null };
  });
  return isComplete ? symptoms : [...symptoms, { fingerprint: fingerprintOfUnexamined(context), example: null }];
}

export const listAllFingerprints = (tested: WithDefinitions, data: TrialData): Fingerprint[] =>
  examineTrial(tested, data).map(({ fingerprint }) => fingerprint);

/**
 * Among many stale reads, some miss a write that is not yet acknowledged. Such a read contradicts only another answer,
 * and so looks like another kind of anomaly. If that were a new symptom, a frequent stale read could not be expected.
 */
function isExplainedByStaleRead(anomaly: Anomaly, operations: readonly Operation[]): boolean {
  const core = anomaly.core.flatMap((index) => operations[index] ?? []);
  const reads = core.filter(({ f, outcome }) => isPlainRead({ f }) && outcome === 'ok');
  if (reads.length === 0 || anomaly.violation !== 'linearizability' || isMissedWrite(anomaly)) return false;
  // An update that contradicts a read is judged again without it.
  if (reads.every(({ index }) => index !== anomaly.culprit)) return true;
  const shape = normalizeShape(anomaly);
  if (shape === 'no-order') return core.length > 1 && core.every((call) => actsOn(call, 'register'));
  return shape === 'newer-then-older' || shape === 'seen-then-gone';
}

function examineHistory(
  { definitions }: WithDefinitions,
  verdict: Verdict,
  operations: readonly Operation[],
): Examination {
  const { anomalies, model, judging = { model } } = verdict;
  // After a crash, for example, the checker may have found nothing, and then it has not stopped early.
  if (anomalies.every(({ violation }) => violation !== 'linearizability'))
    return {
      anomalies: [],
      isComplete: !hasUnjudgedPart(verdict) && !hasReason(verdict, 'also-broken', 'ended-early'),
    };
  return findEveryAnomaly(operations, resolveModelOption({ ...judging, definitions }), EXAMINE_MS);
}
