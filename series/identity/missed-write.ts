/** Tells a stale read from a loss. The checker sees one read that missed a write; the rest of the history decides. */

import { toMapKey } from '../../checker/explain/detection.ts';
import type { Anomaly } from '../../checker/verdict.ts';
import { primaryAnomalyOf } from '../../diagnosis/ranking.ts';
import { endTimeOf, type Operation } from '../../history/operation.ts';
import { isRead } from '../../history/operation-names.ts';
import { lostWritesOf, missingWriteOf } from '../../reports/trial/loss/loss.ts';
import { trialIndexesOf } from '../../reports/trial/sentence/context.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';
import { isMissedWrite } from './shape.ts';

export const STALE_READ = 'linearizability: write-seen-late';
export const LOST_WRITE = 'linearizability: write-lost';
export const LOST_ELEMENT = 'linearizability: lost-element';
/** The trial stopped before the final reads, which would have told the two apart. */
export const STALE_OR_LOST = 'linearizability: write-missed';

/** Null if the anomaly is about something else. */
export function identifyMissedWrite(data: TrialData, anomaly: Anomaly): string | null {
  const missing = missingWriteOf(data, anomaly);
  if (missing?.isOfRegister) return LOST_WRITE;
  if (missing?.write.f === 'add') return LOST_ELEMENT;
  if (!isMissedWrite(anomaly)) return null;
  const { byIndex, byKey } = trialIndexesOf(data);
  const read = byIndex.get(Number(anomaly.facts.read));
  const write = byIndex.get(Number(anomaly.facts.overwrittenBy ?? anomaly.facts.write));
  const { laggingNodes } = lostWritesOf(data).evidence;
  const reads = (byKey.get(anomaly.key) ?? []).filter(({ f, outcome }) => isRead(f) && outcome === 'ok');
  if (read !== undefined && write !== undefined) {
    const punctualReads = reads.filter(({ node }) => !laggingNodes.has(node));
    if (laggingNodes.has(read.node) || isSeenAfter(read, write, punctualReads)) return STALE_READ;
    if (anomaly.shape === 'nil-after-write' && hasNodeForgotten(read, reads)) return LOST_WRITE;
  }
  // A lost write that is soon overwritten looks like a stale read. It belongs to the loss that the report opens with.
  if (missingWriteOf(data, primaryAnomalyOf(data) ?? anomaly)?.isOfRegister) return LOST_WRITE;
  return data.verdict.judging?.cutShort ? STALE_OR_LOST : STALE_READ;
}

/** A verdict explains only the first anomaly of a key, so none may name a loss that came later. */
export const hasLostRegisterWrite = (data: TrialData): boolean =>
  [...lostWritesOf(data).vanished].some(({ f }) => ['write', 'put', 'cas'].includes(f));

function isSeenAfter(miss: Operation, { f, value }: Operation, reads: readonly Operation[]): boolean {
  const written = toMapKey(f === 'cas' && Array.isArray(value) ? (value[1] ?? null) : value);
  return reads.some(({ invokedAt, result }) => invokedAt > endTimeOf(miss) && toMapKey(result) === written);
}

/** Whether the node that found the key empty had already served several of its values, and so was not merely behind. */
function hasNodeForgotten(miss: Operation, reads: readonly Operation[]): boolean {
  const served = reads.filter(
    (read) => read.node === miss.node && read.result !== null && endTimeOf(read) < miss.invokedAt,
  );
  return new Set(served.map(({ result }) => toMapKey(result))).size > 1;
}
