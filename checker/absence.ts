/**
 * Defines when missing data counts as lost. A read that lacks an element may only be early or stale, so every model
 * that concludes from an absence requires a final read: one that began after the last change, in a history that was not
 * cut short. Trials use the same rules to decide whether to retry their final reads.
 */

import { endTimeOf, type Operation } from '../history/operation.ts';
import { hasRole } from '../history/operation-names.ts';
import type { JudgeOptions } from './judge-options.ts';
import type { Anomaly, Verdict } from './verdict.ts';

/**
 * Whether an operation of this name observes the state: a read, a look-up such as `contains`, or a dequeue, which is
 * how a queue is read.
 */
const isObservation = hasRole('reads', 'asks', 'takes');

/** The time at which the last change ended. A read that begins at or after it is a final read. */
export function findQuiescenceTime(operations: readonly Operation[]): number {
  return operations.reduce(
    (last, operation) => (isObservation(operation.f) ? last : Math.max(last, endTimeOf(operation))),
    -Infinity,
  );
}

/**
 * Like `findQuiescenceTime`, but infinite for a history that was cut short, which has no final reads. Explanations call
 * an anomaly a loss only if a read from this time on shows it.
 */
export const findFinalReadsStart = (operations: readonly Operation[], { cutShort }: JudgeOptions): number =>
  cutShort ? Infinity : findQuiescenceTime(operations);

/** The kinds of anomaly in which a final read lacks something that a client stored. */
export const LOSS_KINDS: readonly string[] = ['lost-element', 'never-taken', 'lost-message', 'job-never-done'];

/** Whether the anomaly rests on what a final read lacks, so that more time might have avoided it. */
export const isAbsence = ({ facts }: Anomaly): boolean => facts.isFinal === true;

/** Whether reading again could still turn this verdict into a pass. */
export const mayStillPass = ({ outcome, anomalies }: Verdict): boolean =>
  outcome === 'unknown' || (outcome === 'violation' && anomalies.every(isAbsence));

/** Says how long a trial retried its final reads. Null for an anomaly that does not rest on them. */
export function describeRecoveryWait({
  shape: anomalyKind,
  facts: { waitedMs },
}: Pick<Anomaly, 'shape' | 'facts'>): string | null {
  if (waitedMs === undefined) return null;
  if (anomalyKind === 'job-never-done' || anomalyKind === 'stalled-watch')
    return `Ordeal had waited ${waitedMs / 1000} s (--recovery-time).`;
  const isLoss = LOSS_KINDS.includes(anomalyKind) || anomalyKind === 'lost-commit';
  const state = isLoss ? 'not there' : 'wrong';
  return `It was still ${state} after ${waitedMs / 1000} s (--recovery-time).`;
}
