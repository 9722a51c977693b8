/**
 * Detects trials that found no violation but prove nothing. The thresholds are low on purpose: they should catch a
 * trial that malfunctioned, not one that was merely short.
 */

import { findMostCommonError } from '../history/common-error.ts';
import { namesOfFault } from '../history/fault-names.ts';
import type { Json, Operation } from '../history/operation.ts';
import { dependsOnState, isReadOnly } from '../history/operation-names.ts';
import { because, buildVerdictReasons, type Reason, reasonsOf } from '../history/reasons/reason.ts';
import type { FaultRecord } from '../history/trial-records.ts';
import { type HistoryModel, withResult } from './models/history-model.ts';
import type { OwnModel } from './models/own-model.ts';
import { anyModelFor } from './models/registry.ts';
import type { CheckStatistics, Verdict } from './verdict.ts';

/** A trial needs this many successful operations to say anything about a cluster. */
export const OK_MIN = 20;
/** Below this success rate, the clients were mostly unable to reach the cluster. */
export const OK_SHARE_MIN = 0.05;
/** Unless some operations on the same key overlap, any system that answers in order passes. */
export const OVERLAPPING_PAIRS_MIN = 10;

/**
 * Why a trial is vacuous; empty if it is not. `asked` lists the requested fault kinds, each of which must have
 * taken effect at least once.
 */
export function vacuousReasons(
  statistics: CheckStatistics,
  faults: readonly FaultRecord[] = [],
  asked: readonly string[] = [],
): Reason[] {
  const reasons: Reason[] = [];
  const { operations, ok, overlappingPairs } = statistics;
  if (operations === 0) return [because('no-operations')];
  if (ok < OK_MIN) reasons.push(because('few-succeeded', { ok, operations, needed: `${OK_MIN}` }));
  else if (ok < OK_SHARE_MIN * operations)
    reasons.push(because('few-succeeded', { ok, operations, needed: `${OK_SHARE_MIN * 100}%` }));
  if (overlappingPairs < OVERLAPPING_PAIRS_MIN)
    reasons.push(because('few-overlapped', { pairs: overlappingPairs, needed: OVERLAPPING_PAIRS_MIN }));
  for (const kind of new Set(asked)) {
    const ofKind = faults.filter((fault) => namesOfFault(fault).includes(kind));
    const misaimed = ofKind.filter((fault) => evidenceOf(fault).misaimed === true);
    if (ofKind.length === 0) reasons.push(because('fault-never-happened', { name: kind }));
    // A hook that hits the wrong node still seems to work whenever all nodes are its target.
    else if (misaimed.length > 0)
      reasons.push(because('fault-without-effect', { name: kind, times: misaimed.length, why: whyNoEffect(misaimed) }));
    else if (!ofKind.some((fault) => fault.bit))
      reasons.push(because('fault-without-effect', { name: kind, times: ofKind.length, why: whyNoEffect(ofKind) }));
  }
  return reasons;
}

export function evidenceOf({ effect }: FaultRecord): { readonly [name: string]: Json } {
  return (effect as { whileItLasted?: { [name: string]: Json } } | null)?.whileItLasted ?? {};
}

/** Prefers what was seen to what could not be told. */
function whyNoEffect(faults: readonly FaultRecord[]): string {
  const explained = faults.map(evidenceOf).filter(({ noEffect }) => typeof noEffect === 'string');
  const reason = (explained.findLast(({ unverified }) => unverified !== true) ?? explained.at(-1))?.noEffect;
  return reason === undefined ? '' : `: ${reason}`;
}

/**
 * Reports the kinds of operations that never succeeded. If no write succeeded, for example, the reads prove nothing.
 */
export function neverDoneReasons(operations: readonly Operation[], kindOf: (one: Operation) => string): Reason[] {
  const undone = new Set(operations.map(kindOf));
  for (const operation of operations) if (operation.outcome === 'ok') undone.delete(kindOf(operation));
  return [...undone].map((kind) => {
    const asked = operations.filter((operation) => kindOf(operation) === kind);
    const error = findMostCommonError(asked)?.[0];
    return because('kind-never-succeeded', { name: kind, count: asked.length, cause: error ?? '' });
  });
}

/**
 * Makes the pass of a history without a trial vacuous if it proves nothing. One response that could have been wrong is
 * enough for a pass. The bar is lower than for a trial, because we do not know how the history was produced.
 */
export function unlessVacuous(
  verdict: Verdict,
  operations: readonly Operation[],
  model: string | OwnModel = 'auto',
): Verdict {
  const reasons = verdict.outcome === 'pass' ? vacuousHistoryReasons(operations, model) : [];
  return reasons.length === 0
    ? verdict
    : { ...verdict, outcome: 'vacuous', ...buildVerdictReasons([...reasons, ...reasonsOf(verdict)]) };
}

export function vacuousHistoryReasons(operations: readonly Operation[], model?: string | OwnModel): Reason[] {
  if (operations.length === 0) return [because('history-empty')];
  // A model that judges a history as a whole says itself when nothing was tested, unless it is about isolation levels.
  const judgedBy = model === undefined ? undefined : anyModelFor(model, operations);
  const isWhole = judgedBy !== undefined && 'judge' in judgedBy && !judgedBy.takes?.includes('isolation');
  if (operations.some((one) => one.outcome === 'ok' && (isWhole || (one.result !== null && tells(one))))) return [];
  const ok = operations.filter(({ outcome }) => outcome === 'ok');
  if (ok.length === 0) return [because('none-succeeded', { count: operations.length })];
  if (judgedBy !== undefined && !('judge' in judgedBy) && modelNeedsAnswer(judgedBy, ok)) return [];
  const telling = ok.filter(tells);
  if (telling.length === 0) return [because('none-returned', { count: ok.length })];
  const changed = operations.some(
    ({ f, value, outcome }) => outcome !== 'fail' && !isReadOnly(f) && (f !== 'txn' || !onlyReads(value)),
  );
  if (changed || telling.some(({ result }) => result !== null)) return [];
  return [because('nothing-written')];
}

/**
 * Looks for a response that the model rejects in its initial state. Such a response depends on state, so it could have
 * been wrong.
 */
function modelNeedsAnswer(model: HistoryModel, ok: readonly Operation[]): boolean {
  const answered = ok.map((one) => withResult(one, model)).filter(({ f, result }) => result !== null && f !== 'txn');
  if (answered.length === 0) return false;
  const checked = model.checked(model.initial);
  return answered.some((one) => {
    const { input, output } = model.meaning(one);
    return checked.step(checked.init(), input, output) === undefined;
  });
}

function tells({ f, value, result }: Operation): boolean {
  if (f === 'txn')
    return (
      !Array.isArray(value) ||
      !value.every((step) => Array.isArray(step) && /^:?(?:w|write|put|append|delete)$/.test(String(step[0])))
    );
  return dependsOnState(f) || typeof result === 'boolean';
}

function onlyReads(value: Json): boolean {
  return (
    Array.isArray(value) && value.every((step) => Array.isArray(step) && /^:?(?:r|read|get)$/.test(String(step[0])))
  );
}
