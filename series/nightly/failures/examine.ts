/** Lists all symptoms of a failed trial, including those that its verdict omits, before it may count as expected. */

import { type Examination, findEveryAnomaly, hasUnjudgedPart } from '../../../checker/every-anomaly.ts';
import type { Anomaly, Verdict } from '../../../checker/verdict.ts';
import type { Operation } from '../../../history/operation.ts';
import { isRead } from '../../../history/operation-names.ts';
import { hasReason } from '../../../history/reasons/reason.ts';
import type { Fingerprint } from '../../../history/store/nightly-run.ts';
import { resolveModelOption } from '../../../trial/imported/import-options.ts';
import type { WithDefinitions } from '../../../trial/spec/definitions.ts';
import { findEquivalentShapes, normalizeShape } from '../../equivalent-anomalies.ts';
import { type FingerprintContext, fingerprintOfAnomaly, fingerprintOfUnexamined } from '../fingerprint.ts';

const EXAMINE_MS = 10_000;
const REGISTER_UPDATES = ['write', 'put', 'cas', 'delete'];

interface Symptom {
  readonly fingerprint: Fingerprint;
  /** Null for the symptom that says that the examination is incomplete. */
  readonly example: Anomaly | null;
}

type Tested = Pick<FingerprintContext, 'system' | 'systemName'> & WithDefinitions;

/** Returns nothing unless the verdict is a violation. The verdict's own symptoms come first. */
export function examineTrial(tested: Tested, verdict: Verdict, history: Iterable<Operation>): Symptom[] {
  if (verdict.outcome !== 'violation') return [];
  const operations = [...history];
  const { anomalies, isComplete } = examineHistory(tested, verdict, operations);
  const context = { ...tested, operation: (index: number) => operations[index] };
  const hasStaleRead = verdict.anomalies.some((anomaly) =>
    findEquivalentShapes('stale-read').includes(normalizeShape(anomaly)),
  );
  const further = anomalies.filter((anomaly) => !(hasStaleRead && isExplainedByStaleRead(anomaly, operations)));
  const symptoms = new Map<string, Symptom>();
  for (const example of [...verdict.anomalies, ...further]) {
    const fingerprint = fingerprintOfAnomaly(example, context);
    if (!symptoms.has(fingerprint.id)) symptoms.set(fingerprint.id, { fingerprint, example });
  }
  return [
    ...symptoms.values(),
    ...(isComplete ? [] : [{ fingerprint: fingerprintOfUnexamined(tested), example: null }]),
  ];
}

export const listAllFingerprints = (tested: Tested, verdict: Verdict, history: Iterable<Operation>): Fingerprint[] =>
  examineTrial(tested, verdict, history).map(({ fingerprint }) => fingerprint);

/**
 * Among many stale reads, some miss a write that is not yet acknowledged. Such a read contradicts only another answer,
 * and so looks like another kind of anomaly. If that were a new symptom, a frequent stale read could not be expected.
 */
function isExplainedByStaleRead(anomaly: Anomaly, operations: readonly Operation[]): boolean {
  const core = anomaly.core.flatMap((index) => operations[index] ?? []);
  const reads = core.filter(({ f, outcome }) => isRead(f) && outcome === 'ok');
  if (reads.length === 0) return false;
  // An update that contradicts a read is judged again without it.
  if (reads.every(({ index }) => index !== anomaly.culprit)) return true;
  const shape = normalizeShape(anomaly);
  if (shape === 'no-order') return core.length > 1 && core.every(({ f }) => isRead(f) || REGISTER_UPDATES.includes(f));
  return shape === 'newer-then-older' || shape === 'seen-then-gone';
}

function examineHistory({ definitions }: Tested, verdict: Verdict, operations: readonly Operation[]): Examination {
  const { anomalies, model, judging = { model } } = verdict;
  // After a crash, for example, the checker may have found nothing, and then it has not stopped early.
  if (anomalies.every(({ violation }) => violation !== 'linearizability'))
    return {
      anomalies: [],
      isComplete: !hasUnjudgedPart(verdict) && !hasReason(verdict, 'also-broken', 'ended-early'),
    };
  return findEveryAnomaly(operations, resolveModelOption({ ...judging, definitions }), EXAMINE_MS);
}
