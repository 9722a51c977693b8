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
import type { IdentifiedAnomaly } from './identity.ts';
import { isMissedWrite, normalizeShape } from './shape.ts';

const EXAMINE_MS = 10_000;

interface ExaminedSymptom {
  readonly fingerprint: Fingerprint;
  /** Null for the symptom that says that the examination is incomplete. */
  readonly identified: IdentifiedAnomaly | null;
}

/** Returns nothing unless the verdict is a violation. Its own symptoms come first; without `tested`, they are all. */
export function examineTrial(data: TrialData, tested?: WithDefinitions): ExaminedSymptom[] {
  const { verdict, operations } = data;
  if (verdict.outcome !== 'violation') return [];
  const { anomalies = [], isComplete = true } = tested ? examineHistory(tested, verdict, operations) : {};
  const hasStaleRead = tested !== undefined && verdict.anomalies.some(isMissedWrite);
  const all = identifyAnomalies(data, anomalies).filter(
    ({ anomaly, identity }, rank) =>
      rank === 0 || standsAlone(identity) || !(hasStaleRead && isExplainedByStaleRead(anomaly, operations)),
  );
  const context = buildFingerprintContext(data, all);
  const symptoms = symptomsOf(data, all).map((fingerprint, rank) => {
    const identified = all.find((one) => fingerprintOfAnomaly(one, context).id === fingerprint.id) ?? null;
    const headline =
      identified && rank > 0 && fingerprint.code === undefined && summarizeAnomaly(data, identified.anomaly).sentence;
    return { fingerprint: { ...fingerprint, ...(headline && { headline }) }, identified };
  });
  return isComplete ? symptoms : [...symptoms, { fingerprint: fingerprintOfUnexamined(context), identified: null }];
}

export const listAllFingerprints = (tested: WithDefinitions, data: TrialData): Fingerprint[] =>
  examineTrial(data, tested).map(({ fingerprint }) => fingerprint);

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
