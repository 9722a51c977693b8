/** What a diagnosis is made from. Times are integer nanoseconds since the start of the trial. */

import { separateMalformed } from '../checker/malformed.ts';
import { useModelNames } from '../checker/models/function-names.ts';
import { normaliseRefusedCas } from '../checker/models/mismatch.ts';
import { findBuiltInModel } from '../checker/models/registry.ts';
import type { Anomaly, Verdict } from '../checker/verdict.ts';
import { attachTraits, resolveDeclarations } from '../history/declarations/built-in.ts';
import { narrowToKey, readsManyKeys } from '../history/declarations/key-reads.ts';
import { keysOf, rangeOf } from '../history/declarations/keys-and-values.ts';
import type { IoRecord } from '../history/io-events.ts';
import { countLeading } from '../history/lists.ts';
import type { Json, Operation } from '../history/operation.ts';
import { endTimeOf, isRecord } from '../history/operation.ts';
import { hasReason } from '../history/reasons/reason.ts';
import type { FaultRecord, NodeEvent, TrialOutcome } from '../history/trial-records.ts';

export interface TrialRecord {
  readonly trial: {
    readonly nodes: readonly string[];
    /** Null for an imported history. */
    readonly world: string | null;
    readonly durationNs: number;
    readonly provenance: { readonly [name: string]: Json };
    readonly outcome: TrialOutcome;
  };
  readonly verdict: Verdict;
  /** In order of `index`, and as `normaliseAsJudged` returns them. */
  readonly operations: readonly Operation[];
  readonly faults: readonly FaultRecord[];
  readonly nodeEvents: readonly NodeEvent[];
  /** The sends, receives, storage calls and kills of simulated servers. Absent if none were recorded. */
  readonly io?: IoRecord | undefined;
}

export function findOperation({ operations }: TrialRecord, index: number | null | undefined): Operation | undefined {
  if (typeof index !== 'number') return undefined;
  const found = operations[countLeading(operations, (operation) => operation.index < index)];
  return found?.index === index ? found : undefined;
}

const narrowed = new WeakMap<Operation, Map<string, Operation>>();

/**
 * Like `findOperation`, as the anomaly sees it. For an anomaly of one key, a read of many is a read of that key. The
 * same arguments give the same object.
 */
export function findInAnomaly(
  record: TrialRecord,
  { key, facts }: Anomaly,
  index: number | null | undefined,
): Operation | undefined {
  const operation = findOperation(record, index);
  if (operation === undefined || key === null || facts.wholeRange === true || !readsManyKeys(operation))
    return operation;
  // A model may judge a group of keys together, under a name that is none of them.
  if (rangeOf(operation) === null && !keysOf(operation).includes(key)) return operation;
  const byKey = narrowed.get(operation) ?? new Map<string, Operation>();
  if (!byKey.has(key)) narrowed.set(operation, byKey.set(key, narrowToKey(operation, key)));
  return byKey.get(key);
}

/**
 * Returns the operations as the checker took them. A malformed answer has an unknown outcome, and the answer as its
 * error. A refused compare-and-set has failed, however it was recorded. A user's own operations have their declared
 * traits.
 */
export function normaliseAsJudged(operations: readonly Operation[], verdict: Verdict): readonly Operation[] {
  const model = findBuiltInModel(verdict.model);
  const ownTraits = resolveDeclarations(verdict.declarations, model === undefined);
  const named = model === undefined ? operations : useModelNames(model, operations);
  const declared = named.map((operation) => attachTraits(operation, ownTraits));
  if (model === undefined) return declared;
  const hasMalformed = hasReason(verdict, 'answer-malformed');
  return (hasMalformed ? separateMalformed(model, declared).wellFormed : declared).map(normaliseRefusedCas);
}

/** Builds a record from what was recorded alone. The operations give its nodes and its duration. */
export function buildRecord(
  { operations, faults, nodeEvents }: Pick<TrialRecord, 'operations' | 'faults' | 'nodeEvents'>,
  verdict: Verdict,
): TrialRecord {
  let durationNs = 0;
  const nodes = new Set<string>();
  for (const operation of operations) {
    durationNs = Math.max(durationNs, endTimeOf(operation));
    if (operation.node !== null) nodes.add(operation.node);
  }
  const trial = { nodes: [...nodes].sort(), world: null, durationNs, provenance: {}, outcome: verdict.outcome };
  return { trial, verdict, operations: normaliseAsJudged(operations, verdict), faults, nodeEvents };
}

/** The nodes in which the anomaly was seen, such as one that crashed. */
export const listFailingNodes = ({ facts: { nodes, detail } }: Anomaly): string[] =>
  [nodes, isRecord(detail) && detail.node].flat().filter((node) => typeof node === 'string');

/** The steps of a transaction that the anomaly is about: their positions, each with the value that matters. */
export function findRelevantSteps({ index }: Operation, { facts }: Anomaly): ReadonlyMap<number, Json> {
  const { steps = [] } = facts;
  return new Map(steps.filter(([transaction]) => transaction === index).map(([, step, value]) => [step, value]));
}
