/**
 * Gathers the data needed to describe an anomaly: the part that each operation plays, and the nodes' states over time.
 */

import { kindOf } from '../../../checker/explain/kinds.ts';
import { modelTraits } from '../../../checker/models/registry.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { groupBy } from '../../../history/lists.ts';
import type { Operation } from '../../../history/operation.ts';
import { keyNames } from '../../wording.ts';
import { type NodeSpan, nodeSpans } from '../nodes/timeline.ts';
import type { TrialData } from '../trial-data.ts';
import { acknowledgedBefore, staleAnswerOf } from './stale-answer.ts';

/** Indexes that are built once per trial. */
interface Lookup {
  readonly byIndex: ReadonlyMap<number, Operation>;
  readonly byKey: ReadonlyMap<string | null, readonly Operation[]>;
  readonly spans: ReadonlyMap<string, readonly NodeSpan[]>;
}

/** The trial data and the indexes that all parts of a report share. */
export interface Context extends Lookup {
  readonly data: TrialData;
}

export interface SentenceContext extends Context {
  readonly anomaly: Anomaly;
}

const lookups = new WeakMap<TrialData, Lookup>();

export function lookupOf(data: TrialData): Lookup {
  const known = lookups.get(data);
  if (known !== undefined) return known;
  const byKey = groupBy(data.operations, (operation) => operation.key);
  const lookup = {
    byIndex: new Map(data.operations.map((operation) => [operation.index, operation])),
    byKey,
    spans: nodeSpans(data.nodeEvents, data.trial.durationNs),
  };
  lookups.set(data, lookup);
  return lookup;
}

export const contextOf = (data: TrialData): Context => ({ ...lookupOf(data), data });

export function sentenceContext(data: TrialData, anomaly: Anomaly): SentenceContext {
  return { ...lookupOf(data), data, anomaly };
}

/**
 * The impossible answer and the operation that it contradicts. `other` is null if the sentence names no second
 * operation.
 */
export interface Witnesses {
  readonly seen: Operation;
  readonly other: Operation | null;
}

/** Null for anomalies whose sentence names no operation. */
export function witnessesOf({ data, anomaly, byIndex }: SentenceContext): Witnesses | null {
  const stale = staleAnswerOf(data, anomaly);
  if (stale !== null) return stale.read === null ? null : { seen: stale.read, other: acknowledgedBefore(stale) };
  const [first, ...others] = kindOf(anomaly).roles.map((role) => byIndex.get(Number(anomaly.facts[role] ?? -1)));
  if (first === undefined) return null;
  return { seen: first, other: others.find((one) => one !== undefined) ?? null };
}

/**
 * Describes a group of keys that transactions touch together. Null for a single key, even if its name contains a comma.
 */
export function keysTogether(data: TrialData, key: string | null): string | null {
  return key === null || !key.includes(', ') || lookupOf(data).byKey.has(key) ? null : keyNames(key);
}

/** The checker splits a set by element, and names the part after it if the set has no key. */
export const isElement = (data: TrialData, key: string): boolean =>
  isCheckedByElement(data.verdict.model) && !lookupOf(data).byKey.has(key);

export function coreOperations({ anomaly, byIndex }: SentenceContext): readonly Operation[] {
  return anomaly.core.flatMap((index) => byIndex.get(index) ?? []);
}

function isCheckedByElement(model: string): boolean {
  const { holds, finalReads } = modelTraits(model);
  return holds === 'set' && finalReads === 'once';
}
