/**
 * Confirms a violation of linearizability by a method that is independent of the main search: trying every order of a
 * few operations, or porcupine-ts's plain textbook search. This is the only place where explanations run searches.
 */

import { ENUMERATION_MAX } from '../porcupine-ts/src/enumerate.ts';
import { confirmCore } from '../porcupine-ts/src/explain/proof.ts';
import { explainViolation, type Rejection } from '../porcupine-ts/src/explain/violation.ts';
import { type Model, USER_DEFINED, type Value } from '../porcupine-ts/src/model.ts';
import type { Violation } from '../porcupine-ts/src/outcome.ts';
import { type TextbookResult, textbookSearch } from '../porcupine-ts/src/textbook-search.ts';
import type { CheckedCall } from './detection.ts';

export type CheckedModel = Model<unknown, unknown, Value>;

/** The memory limit for searching a whole partition. */
const WHOLE_PART_BYTES = 2 ** 29;
/** The share of the time for shrinking. The rest is kept for a search of the whole partition. */
const SHRINK_TIME_SHARE = 0.8;
/** A smaller core is not worth a longer wait. Only a rejection that is still unconfirmed gets the rest of the time. */
const CORE_MS = 5000;

/** Confirms a violation by trying every order. Null if some order is legal, or if there are too many operations. */
export function tryEveryOrder(model: CheckedModel, calls: readonly CheckedCall[]): Violation | null {
  if (calls.length > ENUMERATION_MAX) return null;
  const { confirmedBy, longest } = confirmCore(model, calls, () => Number.POSITIVE_INFINITY);
  if (confirmedBy === null) return null;
  // All operations form the core, in invocation order. Nothing was shrunk, so no outputs were weakened (`about`) and no
  // prefix was cut off (`startsFrom`).
  const core = [...calls].sort((a, b) => a.call - b.call).map(({ id }) => id);
  return { core, about: null, startsFrom: null, confirmedBy, minimal: false, stuckAt: core.at(-1) ?? 0, longest };
}

/** Runs the textbook search on a whole partition, within small limits, so its outcome may be unknown. */
export const searchBriefly = (model: CheckedModel, calls: readonly CheckedCall[]): TextbookResult =>
  textbookSearch(model, calls, { stepsMax: 20_000, memoryBytes: 2 ** 26 });

type Proof = Violation | { readonly order: readonly number[] } | null;

/**
 * Finds a small non-linearizable core of a partition. If none is confirmed in time, an independent search checks the
 * whole partition. That search returns a violation, null if undecided, or a legal order. A legal order means that one
 * of the two searches has a bug.
 */
export function findSmallCore(model: CheckedModel, rejection: Rejection<unknown, Value>, timeMs: number): Proof {
  // With a user's model, the confirmation comes first and needs no time kept for it.
  if (model[USER_DEFINED]) return shrinkAndConfirm(model, rejection, timeMs, 1);
  const deadlineMs = performance.now() + timeMs;
  const proof = shrinkAndConfirm(model, rejection, Math.min(CORE_MS, timeMs), SHRINK_TIME_SHARE);
  const remainingMs = deadlineMs - performance.now();
  if (proof !== null || remainingMs <= 0) return proof;
  // Shrinking again is of no use unless it gets longer than before.
  return shrinkAndConfirm(model, rejection, remainingMs, remainingMs > CORE_MS ? SHRINK_TIME_SHARE : 0);
}

function shrinkAndConfirm(
  model: CheckedModel,
  rejection: Rejection<unknown, Value>,
  timeMs: number,
  shrinkShare: number,
): Proof {
  const startedMs = performance.now();
  const calls = rejection.timeline.operations;
  const violation = explainViolation(model, rejection, shrinkShare * timeMs);
  if (violation.confirmedBy !== null) return violation;
  const remainingMs = startedMs + timeMs - performance.now();
  if (remainingMs <= 0) return null;
  const whole = textbookSearch(model, calls, { timeMs: remainingMs, memoryBytes: WHOLE_PART_BYTES });
  if (whole.outcome === 'pass') return { order: whole.linearization ?? [] };
  if (whole.outcome !== 'violation') return null;
  const core = calls.map(({ id }) => id);
  const stuckAt = whole.stuckAt ?? violation.stuckAt;
  return {
    ...violation,
    core,
    about: null,
    startsFrom: null,
    confirmedBy: 'textbook search',
    minimal: false,
    stuckAt,
    longest: [],
  };
}
