/**
 * Jepsen's total-queue: what goes in must come out, in any order and at least once. The history must drain the queue.
 */

import { endTimeOf, isAfter, type Operation } from '../../../history/operation.ts';
import { because } from '../../../history/reasons/reason.ts';
import { findQuiescenceTime } from '../../absence.ts';
import { classifyAs, formatBriefly, toMapKey } from '../../explain/detection.ts';
import { interpretRefusedInsertions } from '../../refusals.ts';
import { acceptAnyForm } from '../history-model.ts';
import { ARGUMENT, ARGUMENT_AND_ANSWER } from '../judged-parts.ts';
import type { Finding } from '../user/user-model.ts';
import { findUnexpectedElement, indexAddsByElement } from './elements.ts';
import {
  createPerKeyJudge,
  joinFindings,
  type KeyCheckOptions,
  type KeyCheckResult,
  type WholeModel,
} from './whole-model.ts';

export const totalQueueModel: WholeModel = {
  name: 'total-queue',
  summary: 'a queue that is drained at the end: every acknowledged element comes out, in any order, at least once',
  conventions: 'enqueue v, dequeue → v; null if empty; drain → [v, …]',
  traits: {
    holds: 'queue',
    // A dequeue shows one value that was written.
    readBack: 'value',
    // After the faults, a trial dequeues again until nothing is missing.
    finalReads: 'repeated',
    // A loss shows only after the drain, so --fail-fast cannot check a running trial.
    isJudgedEarly: false,
    // Order does not count, so a trial needs no concurrent operations.
    needsOverlap: false,
    // Such stores usually have a leader, so it is a gap in coverage if no fault could target one.
    needsLeader: true,
  },
  reads: { enqueue: ARGUMENT, dequeue: ARGUMENT_AND_ANSWER },
  interpretAnswers: interpretRefusedInsertions,
  expectedForm: acceptAnyForm,
  listsEveryKind: true,
  judge: createPerKeyJudge(['enqueue', 'dequeue'], checkQueue),
};

/**
 * Checks one queue. Returns its anomalies (none is a pass), the reason why the outcome is unknown, or `{ vacuous }` if
 * nothing was tested.
 */
function checkQueue(
  operations: readonly Operation[],
  { drained = false, everyAnomaly }: KeyCheckOptions,
): KeyCheckResult {
  const enqueues = operations.filter(({ f }) => f === 'enqueue');
  const adds = indexAddsByElement(enqueues);
  const acknowledged = enqueues.filter(({ outcome }) => outcome === 'ok');
  const waiting = Map.groupBy(acknowledged, ({ value }) => toMapKey(value));
  const dequeues = operations.filter(({ f }) => f === 'dequeue').sort((a, b) => endTimeOf(a) - endTimeOf(b));
  const findings: Finding[] = [];
  for (const dequeue of dequeues) {
    const element = dequeue.result ?? dequeue.value;
    if (dequeue.outcome !== 'ok' || element === null) continue;
    findings.push(...findUnexpectedElement(dequeue, [element], adds));
    if (findings.length > 0 && !everyAnomaly) return findings;
    const candidates = waiting.get(toMapKey(element));
    if (candidates?.[0] !== undefined && !isAfter(candidates[0], dequeue)) candidates.shift();
  }
  if (waiting.size === 0) return joinFindings(findings, { vacuous: 'no enqueue was acknowledged' });
  return joinFindings(findings, checkLosses(operations, [...waiting.values()].flat(), drained));
}

/** `lost` holds the acknowledged enqueues whose elements no dequeue returned. */
function checkLosses(
  operations: readonly Operation[],
  lost: readonly Operation[],
  hasDrainOperation: boolean,
): KeyCheckResult {
  const dequeues = operations.filter(({ f }) => f === 'dequeue');
  const [first] = lost;
  if (first === undefined) return [];
  const text = `${formatBriefly(first.value)}${lost.length > 1 ? ` and ${lost.length - 1} more` : ''} never came out${first.key === null ? '' : ` of the queue ${first.key}`}`;
  if (!isDrained(dequeues, findQuiescenceTime(operations), hasDrainOperation))
    return because('queue-undrained', { what: text });
  if (lost.length <= dequeues.filter(({ outcome }) => outcome === 'info').length)
    return `${text}, but may have gone to a dequeue of unknown outcome`;
  const classified = classifyAs('never-taken', { add: first.index }, { lost: lost.length });
  return [{ text: `${text}.`, operations: [first], found: classified, isAbsence: true }];
}

/**
 * Whether a dequeue after the last enqueue found the queue empty, and no later one found an element. If the history has
 * Jepsen's drain operation, any answered dequeue after the last enqueue is enough.
 */
function isDrained(dequeues: readonly Operation[], quiescentAt: number, hasDrainOperation: boolean): boolean {
  const final = dequeues.filter(
    (dequeue) => dequeue.invokedAt >= quiescentAt && (dequeue.outcome === 'ok' || hasFailedAsEmpty(dequeue)),
  );
  if (hasDrainOperation) return final.length > 0;
  const isEmpty = (dequeue: Operation): boolean =>
    dequeue.outcome !== 'ok' || (dequeue.result ?? dequeue.value) === null;
  const lastTake = final.reduce(
    (last, dequeue) => (isEmpty(dequeue) ? last : Math.max(last, dequeue.invokedAt)),
    quiescentAt,
  );
  return final.some((dequeue) => isEmpty(dequeue) && endTimeOf(dequeue) >= lastTake);
}

/** Jepsen's tests record an empty queue as a failed dequeue, with no error or one that says "empty" or "exhausted". */
const hasFailedAsEmpty = ({ outcome, error, value }: Operation): boolean =>
  outcome === 'fail' && /^$|empty|exhausted/i.test(error ?? String(value ?? ''));
