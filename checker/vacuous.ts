/**
 * Detects vacuous trials and histories: those that show no violation, but tested too little to count as a pass. The
 * thresholds are low on purpose: they should catch a trial that malfunctioned, not one that was merely short.
 */

import { type History, listOperations, OperationColumns } from '../history/columns.ts';
import { findMostCommonError } from '../history/common-error.ts';
import { namesOfFault } from '../history/fault-names.ts';
import type { Json, Operation } from '../history/operation.ts';
import { dependsOnState, isReadOnly } from '../history/operation-names.ts';
import { because, buildVerdictReasons, type Reason, reasonsOf } from '../history/reasons/reason.ts';
import type { FaultRecord } from '../history/trial-records.ts';
import { useModelNames } from './models/function-names.ts';
import { type HistoryModel, moveValueToResult } from './models/history-model.ts';
import { resolveModel } from './models/registry.ts';
import type { UserModel } from './models/user/user-model.ts';
import { isAcknowledgement } from './porcupine-ts/src/model-checks/rejects-nothing.ts';
import type { CheckStatistics, Verdict } from './verdict.ts';

/** A trial needs this many successful operations to say anything about a cluster. */
export const OK_MIN = 20;
/** Below this success rate, the clients were mostly unable to reach the cluster. */
export const OK_SHARE_MIN = 0.05;
/** Unless some operations on the same key overlap, any system that answers in order passes. */
export const OVERLAPPING_PAIRS_MIN = 10;

// The names of a transaction's steps, with or without the colon of an EDN keyword.
const WRITE_MICRO_OPERATION = /^:?(?:w|write|put|append|delete)$/;
const READ_MICRO_OPERATION = /^:?(?:r|read|get)$/;

/** Why a trial is vacuous; empty if it is not. Each kind in `requestedFaults` must have taken effect at least once. */
export function findVacuousTrialReasons(
  statistics: CheckStatistics,
  faults: readonly FaultRecord[] = [],
  requestedFaults: readonly string[] = [],
): Reason[] {
  const reasons: Reason[] = [];
  const { operations, ok, overlappingPairs } = statistics;
  if (operations === 0) return [because('no-operations')];
  if (ok < OK_MIN) reasons.push(because('few-succeeded', { ok, operations, needed: `${OK_MIN}` }));
  else if (ok < OK_SHARE_MIN * operations)
    reasons.push(because('few-succeeded', { ok, operations, needed: `${OK_SHARE_MIN * 100}%` }));
  if (overlappingPairs < OVERLAPPING_PAIRS_MIN)
    reasons.push(because('few-overlapped', { pairs: overlappingPairs, needed: OVERLAPPING_PAIRS_MIN }));
  for (const kind of new Set(requestedFaults)) {
    const ofKind = faults.filter((fault) => namesOfFault(fault).includes(kind));
    const misaimed = ofKind.filter((fault) => fault.evidence.misaimed === true);
    if (ofKind.length === 0) reasons.push(because('fault-never-happened', { name: kind }));
    // One fault that hit the wrong node discredits its whole kind, because a user's faulty hook still seems to work
    // whenever it targets all nodes.
    else if (misaimed.length > 0)
      reasons.push(because('fault-without-effect', { name: kind, times: misaimed.length, why: whyNoEffect(misaimed) }));
    else if (!ofKind.some(({ tookEffect, evidence }) => tookEffect && !evidence.isUnfulfilled))
      reasons.push(because('fault-without-effect', { name: kind, times: ofKind.length, why: whyNoEffect(ofKind) }));
  }
  return reasons;
}

/**
 * The last recorded reason why one of these faults had no effect, as a suffix for a message. An observed lack of effect
 * is preferred to an effect that could not be verified.
 */
function whyNoEffect(faults: readonly FaultRecord[]): string {
  const explained = faults.map(({ evidence }) => evidence).filter(({ noEffect }) => noEffect !== undefined);
  const reason = (explained.findLast(({ unverified }) => unverified !== true) ?? explained.at(-1))?.noEffect;
  return reason === undefined ? '' : `: ${reason}`;
}

/**
 * Reports the kinds of operations that never succeeded. If no write succeeded, for example, the reads prove nothing.
 */
export function findNeverSucceededReasons(
  operations: readonly Operation[],
  kindOf: (operation: Operation) => string,
): Reason[] {
  const neverSucceeded = new Set(operations.map(kindOf));
  for (const operation of operations) if (operation.outcome === 'ok') neverSucceeded.delete(kindOf(operation));
  return [...neverSucceeded].map((kind) => {
    const attempts = operations.filter((operation) => kindOf(operation) === kind);
    const error = findMostCommonError(attempts)?.[0];
    return because('kind-never-succeeded', { name: kind, count: attempts.length, cause: error ?? '' });
  });
}

/**
 * For a history that was not recorded by a trial: turns a pass into `vacuous` unless some response could have been
 * wrong. The bar is lower than for a trial, because we do not know how the history was produced.
 */
export function markVacuousIfUntested(verdict: Verdict, history: History, model: string | UserModel = 'auto'): Verdict {
  if (verdict.outcome !== 'pass') return verdict;
  const examples = history instanceof OperationColumns ? history.representatives : history;
  if (findVacuousHistoryReasons(examples, model).length === 0) return verdict;
  // The reasons count all operations.
  const reasons = findVacuousHistoryReasons(listOperations(history), model);
  return reasons.length === 0
    ? verdict
    : { ...verdict, outcome: 'vacuous', ...buildVerdictReasons([...reasons, ...reasonsOf(verdict)]) };
}

/** For a pass from a user's state machine that rejected no answer and no order in the model checks. */
export function markUnrejectableVacuous(verdict: Verdict, operations: readonly Operation[]): Verdict {
  const ok = operations.filter(({ outcome }) => outcome === 'ok');
  // A trial and a file each have a better reason for this.
  if (ok.length === 0) return verdict;
  const answered = ok.find(({ result }) => !isAcknowledgement(result)) ?? ok.find(({ result }) => result !== null);
  const reason =
    answered === undefined
      ? because('none-returned', { count: ok.length })
      : because('model-rejects-nothing', { name: answered.f });
  return { ...verdict, outcome: 'vacuous', ...buildVerdictReasons([reason]) };
}

export function findVacuousHistoryReasons(operations: readonly Operation[], model?: string | UserModel): Reason[] {
  if (operations.length === 0) return [because('history-empty')];
  // A model that judges a history as a whole says itself when nothing was tested, unless it is about isolation levels.
  // For a user's state machine, `markUnrejectableVacuous` has decided.
  const resolvedModel = typeof model === 'string' ? resolveModel(model, operations) : undefined;
  const detectsVacuityItself =
    typeof model === 'object' ||
    (resolvedModel !== undefined && 'judge' in resolvedModel && !resolvedModel.acceptedOptions?.includes('isolation'));
  const isInformative = (operation: Operation): boolean =>
    operation.outcome === 'ok' && (detectsVacuityItself || (operation.result !== null && observesState(operation)));
  if (operations.some(isInformative)) return [];
  const ok = operations.filter(({ outcome }) => outcome === 'ok');
  if (ok.length === 0) return [because('none-succeeded', { count: operations.length })];
  if (resolvedModel !== undefined && !('judge' in resolvedModel) && hasStateDependentAnswer(resolvedModel, ok))
    return [];
  if (!ok.some(observesState)) return [because('none-returned', { count: ok.length })];
  const hasWrites = operations.some(
    ({ f, value, outcome }) => outcome !== 'fail' && !isReadOnly(f) && (f !== 'txn' || !isReadOnlyTransaction(value)),
  );
  if (hasWrites || ok.some((operation) => operation.result !== null && observesState(operation))) return [];
  return [because('nothing-written')];
}

/**
 * Looks for a response that the model rejects in its initial state. Such a response depends on state, so it could have
 * been wrong.
 */
function hasStateDependentAnswer(model: HistoryModel, ok: readonly Operation[]): boolean {
  const answered = useModelNames(model, ok)
    .map((operation) => moveValueToResult(operation, model))
    .filter(({ f, result }) => result !== null && f !== 'txn');
  if (answered.length === 0) return false;
  const stateMachine = model.createStateMachine(model.initial);
  return answered.some((operation) => {
    const { input, output } = model.translate(operation);
    return stateMachine.step(stateMachine.init(), input, output) === undefined;
  });
}

/** Whether the operation's result depends on the store's state. That of a write-only transaction does not. */
function observesState({ f, value, result }: Operation): boolean {
  if (f === 'txn')
    return (
      !Array.isArray(value) ||
      !value.every((step) => Array.isArray(step) && WRITE_MICRO_OPERATION.test(String(step[0])))
    );
  return dependsOnState(f) || typeof result === 'boolean';
}

function isReadOnlyTransaction(value: Json): boolean {
  return (
    Array.isArray(value) && value.every((step) => Array.isArray(step) && READ_MICRO_OPERATION.test(String(step[0])))
  );
}
