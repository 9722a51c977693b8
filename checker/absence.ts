/**
 * When something that is missing counts as lost. A read that lacks an element may only be early or stale, so every
 * model that concludes from an absence asks for a final read: one that began after the last change, in a history that
 * was not cut short.
 */

import { endTimeOf, type Operation } from '../history/operation.ts';
import { hasRole } from '../history/operation-names.ts';
import type { JudgeOptions } from './judge-options.ts';
import type { Anomaly, Verdict } from './verdict.ts';

/** Taking elements out is how a queue is read. */
const looks = hasRole('reads', 'asks', 'takes');

/** The time from which a read of these operations' data is a final read. */
export function quietFrom(operations: readonly Operation[]): number {
  return operations.reduce((last, one) => (looks(one.f) ? last : Math.max(last, endTimeOf(one))), -Infinity);
}

/** As `quietFrom`, for naming a contradiction: it is called a loss only if a final read shows it. */
export const finalFrom = (operations: readonly Operation[], { cutShort }: JudgeOptions): number =>
  cutShort ? Infinity : quietFrom(operations);

/** Whether the anomaly rests on what a final read lacks, so that more time might have avoided it. */
export const isAbsence = ({ facts }: Anomaly): boolean => facts.isFinal === true;

/** Whether reading again could still turn this verdict into a pass. */
export const mayStillPass = ({ outcome, anomalies }: Verdict): boolean =>
  outcome === 'unknown' || (outcome === 'violation' && anomalies.every(isAbsence));

/** Says how long a trial waited for what is absent. Null for other anomalies. */
export function waitedSentence({ shape, facts: { waitedMs } }: Pick<Anomaly, 'shape' | 'facts'>): string | null {
  if (typeof waitedMs !== 'number') return null;
  if (shape === 'job-never-done') return `Ordeal had waited ${waitedMs / 1000} s (--recovery-time).`;
  const state = ['lost-element', 'lost-message', 'lost-commit', 'never-taken'].includes(shape) ? 'not there' : 'wrong';
  return `It was still ${state} after ${waitedMs / 1000} s (--recovery-time).`;
}
