/**
 * Gathers the data needed to describe an anomaly: the part that each operation plays, and the nodes' states over time.
 */

import { kindOf } from '../../../checker/explain/kinds.ts';
import { modelTraits } from '../../../checker/models/registry.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { buildNodeSpans, buildReportedSpans, type NodeSpan } from '../../../diagnosis/nodes/timeline.ts';
import { findMissedAcknowledgedWrite, staleAnswerOf } from '../../../diagnosis/stale-answer.ts';
import { groupBy } from '../../../history/lists.ts';
import type { Operation } from '../../../history/operation.ts';
import { formatKeyList } from '../../wording.ts';
import type { TrialData } from '../trial-data.ts';

/** Indexes that are built once per trial. */
interface TrialIndexes {
  readonly byIndex: ReadonlyMap<number, Operation>;
  readonly byKey: ReadonlyMap<string | null, readonly Operation[]>;
  readonly spans: ReadonlyMap<string, readonly NodeSpan[]>;
  /** For weighing anomalies only; see `buildReportedSpans`. */
  readonly reportedSpans: ReadonlyMap<string, readonly NodeSpan[]>;
}

/** The trial data and the indexes that all parts of a report share. */
export interface ReportContext extends TrialIndexes {
  readonly data: TrialData;
}

export interface SentenceContext extends ReportContext {
  readonly anomaly: Anomaly;
}

const indexCache = new WeakMap<TrialData, TrialIndexes>();

export function trialIndexesOf(data: TrialData): TrialIndexes {
  const cached = indexCache.get(data);
  if (cached !== undefined) return cached;
  const byKey = groupBy(data.operations, (operation) => operation.key);
  const indexes = {
    byIndex: new Map(data.operations.map((operation) => [operation.index, operation])),
    byKey,
    spans: buildNodeSpans(data.nodeEvents, data.trial.durationNs),
    reportedSpans: buildReportedSpans(data.nodeEvents, data.trial.durationNs),
  };
  indexCache.set(data, indexes);
  return indexes;
}

export const createReportContext = (data: TrialData): ReportContext => ({ ...trialIndexesOf(data), data });

export function createSentenceContext(data: TrialData, anomaly: Anomaly): SentenceContext {
  return { ...trialIndexesOf(data), data, anomaly };
}

/**
 * The two operations that an anomaly's sentence sets against each other, such as a stale read and the write that it
 * missed. `contradicted` is null if the sentence names only one.
 */
export interface Witnesses {
  readonly impossible: Operation;
  readonly contradicted: Operation | null;
}

/** Null for anomalies whose sentence names no operation. */
export function witnessesOf({ data, anomaly, byIndex }: SentenceContext): Witnesses | null {
  const stale = staleAnswerOf(data, anomaly);
  if (stale !== null)
    return stale.read === null ? null : { impossible: stale.read, contradicted: findMissedAcknowledgedWrite(stale) };
  // Each kind of anomaly lists its roles, such as "read" and "write", with the impossible one first. `facts` maps a
  // role to an operation's index.
  const [first, ...others] = kindOf(anomaly).roles.map((role) => byIndex.get(Number(anomaly.facts[role] ?? -1)));
  if (first === undefined) return null;
  return { impossible: first, contradicted: others.find((operation) => operation !== undefined) ?? null };
}

/**
 * Describes a group of keys that transactions touch together. Null for a single key, even if its name contains a comma.
 */
export function describeKeyGroup(data: TrialData, key: string | null): string | null {
  return key === null || !key.includes(', ') || trialIndexesOf(data).byKey.has(key) ? null : formatKeyList(key);
}

/**
 * Whether an anomaly's `key` is really a set element. The checker splits a set by element, and names each part after
 * its element if the set has no key.
 */
export const isElement = (data: TrialData, key: string): boolean =>
  isCheckedByElement(data.verdict.model) && !trialIndexesOf(data).byKey.has(key);

export function coreOperationsOf({ anomaly, byIndex }: SentenceContext): readonly Operation[] {
  return anomaly.core.flatMap((index) => byIndex.get(index) ?? []);
}

function isCheckedByElement(model: string): boolean {
  const { holds: dataType, finalReads } = modelTraits(model);
  return dataType === 'set' && finalReads === 'once';
}
