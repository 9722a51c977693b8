/**
 * Decides which calls and faults the steps of a scripted trial list, and counts them. Besides the script's own calls
 * and the proof, they list each change that a listed answer may depend on, also if Ordeal made it in its preflight,
 * probes or final reads. So the steps alone explain every answer but the wrong one.
 */

import { isObservedMismatch } from '../checker/models/mismatch.ts';
import { keysOf, touchesKey } from '../history/declarations/keys-and-values.ts';
import { declaresRole, isReadOnlyOperation, observesState } from '../history/declarations/questions.ts';
import { endTimeOf, type Operation } from '../history/operation.ts';
import { listGeneratedKeys } from '../workload/script/script.ts';
import type { AnomalyDiagnosis } from './anomaly.ts';
import { diagnose, diagnoseAnomaly } from './diagnose.ts';
import type { FaultPeriod } from './faults/periods.ts';
import { isScriptedCall } from './ranking.ts';
import { findOperation, type TrialRecord } from './record.ts';

export interface ListedScript {
  readonly calls: readonly Operation[];
  readonly periods: readonly FaultPeriod[];
  /** What follows this time only cleans up. */
  readonly until: number;
}

export interface ScriptCounts {
  readonly operations: number;
  /** How many of the operations Ordeal added to those of the spec. */
  readonly added: number;
  /** A restart is a part of the fault that led to it. */
  readonly faults: number;
  readonly clients: number;
  readonly keys: number;
}

export const hasScript = ({ verdict }: Pick<TrialRecord, 'verdict'>): boolean =>
  verdict.coverage?.load?.firstScripted !== undefined;

export const listStruckPeriods = (record: TrialRecord): FaultPeriod[] =>
  diagnose(record).periods.filter(({ targets, tookEffect }) => targets.length > 0 || tookEffect);

/** Null if the trial ran no script. */
export function listScript(record: TrialRecord): ListedScript | null {
  if (!hasScript(record)) return null;
  const [anomaly] = diagnose(record).anomalies;
  const scripted = record.operations.filter(({ index }) => isScriptedCall(record, index));
  const proof = anomaly ? listProofCalls(record, diagnoseAnomaly(record, anomaly), scripted.length > 0) : [];
  const calls = addDependencies(record.operations, [...scripted, ...proof]);
  const until = calls.reduce((last, call) => Math.max(last, observedUntil(call)), anomaly?.at ?? Infinity);
  return { calls, periods: listStruckPeriods(record).filter(({ startedAt }) => startedAt <= until), until };
}

export function countScript(record: TrialRecord): ScriptCounts | undefined {
  const script = listScript(record);
  if (script === null) return undefined;
  const { calls, periods } = script;
  return {
    operations: calls.length,
    added: calls.filter(({ index }) => !isScriptedCall(record, index)).length,
    faults: new Set(periods.filter(({ restart }) => restart === undefined).map(({ index }) => index)).size,
    clients: new Set(calls.map(({ process }) => process)).size,
    keys: new Set(calls.flatMap(keysOf)).size,
  };
}

function listProofCalls(record: TrialRecord, { anomaly, core, missing }: AnomalyDiagnosis, hasOwnCalls: boolean) {
  const { culprit, facts, key, at } = anomaly;
  const indexes = [
    ...core.map(({ index }) => index),
    culprit,
    facts.operation,
    missing?.write.index,
    missing?.read?.index,
  ];
  const calls = indexes.flatMap((index) => findOperation(record, index) ?? []);
  if (calls.length > 0) return calls;
  // A crash or an outage has no answers. It may need the data of its key, or else whatever Ordeal alone had stored.
  return record.operations
    .filter((call) => call.outcome === 'ok' && call.invokedAt <= at && mayChangeState(call))
    .filter((call) => (key === null ? !hasOwnCalls : touchesKey(call, key)));
}

/** The answers of added calls need explaining too. The result is in the order of the history. */
function addDependencies(operations: readonly Operation[], needed: readonly Operation[]): Operation[] {
  const listed = new Set(needed);
  const changes = operations.filter((call) => !listed.has(call) && mayChangeState(call));
  const unlisted = new Map(changes.map((change) => [change, listTouchedKeys(change)]));
  const countsOtherKeys = detectSharedRevisions(operations);
  // Iterating over a set also visits what is added meanwhile.
  for (const call of listed) {
    const keys = countsOtherKeys(call) ? [null] : listTouchedKeys(call);
    for (const [change, changedKeys] of unlisted) {
      const isEarlier = change.index < call.index || change.invokedAt < observedUntil(call);
      if (!isEarlier || !mayShareKey(keys, changedKeys)) continue;
      listed.add(change);
      unlisted.delete(change);
    }
  }
  return operations.filter((call) => listed.has(call));
}

/** Null stands for the whole store. A user's workload may name further keys in its argument. */
const listTouchedKeys = (call: Operation): (string | null)[] => [...keysOf(call), ...listGeneratedKeys(call)];

const mayShareKey = (a: readonly (string | null)[], b: readonly (string | null)[]): boolean =>
  a.includes(null) || b.includes(null) || a.some((key) => b.includes(key));

/** An answer that tells something about the state may reflect a change that began after its call. */
function observedUntil(call: Operation): number {
  const tellsState = call.outcome === 'ok' ? observesState(call) || call.result !== null : isObservedMismatch(call);
  return tellsState ? endTimeOf(call) : call.invokedAt;
}

const takesElement = declaresRole('takes');
const isConditional = declaresRole('tries');
const mayReturnRevision = declaresRole('puts', 'tries');

function mayChangeState(call: Operation): boolean {
  const { outcome, result } = call;
  if (outcome === 'fail' || isReadOnlyOperation(call)) return false;
  const didNothing = (takesElement(call) && result === null) || (isConditional(call) && result === false);
  return outcome !== 'ok' || !didNothing;
}

/**
 * Returns whether a call answered with a revision, offset or token that also counts the changes of other keys. A store
 * that numbers each key separately begins each with the same number.
 */
function detectSharedRevisions(operations: readonly Operation[]): (call: Operation) => boolean {
  const hasRevision = ({ f, outcome, result }: Operation): boolean =>
    outcome === 'ok' && mayReturnRevision({ f }) && /^"?\d+"?$|^\{/.test(JSON.stringify(result));
  const numbered = operations.filter(hasRevision);
  const first = JSON.stringify(numbered[0]?.result);
  const separateKeys = new Set(numbered.filter(({ result }) => JSON.stringify(result) === first).map(({ key }) => key));
  const onlyEchoes = numbered.every(({ result, value }) => result === value);
  return (call) => hasRevision(call) && !onlyEchoes && !separateKeys.has(call.key);
}
