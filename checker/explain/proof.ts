/** Confirms contradictions. This is the only place where explanations run porcupine-ts searches. */

import { ENUMERATION_MAX } from '../porcupine-ts/src/enumerate.ts';
import { confirm } from '../porcupine-ts/src/explain/proof.ts';
import { explainViolation, type Rejection } from '../porcupine-ts/src/explain/violation.ts';
import type { Model, Value } from '../porcupine-ts/src/model.ts';
import type { Violation } from '../porcupine-ts/src/outcome.ts';
import { type TextbookResult, textbookSearch } from '../porcupine-ts/src/textbook-search.ts';
import type { Call } from './part.ts';

export type CheckedModel = Model<unknown, unknown, Value>;

const WHOLE_PART_BYTES = 2 ** 29;

/** Confirms a violation by trying every order. Null if some order is legal, or if there are too many operations. */
export function tryEveryOrder(model: CheckedModel, calls: readonly Call[]): Violation | null {
  if (calls.length > ENUMERATION_MAX) return null;
  const { confirmedBy, longest } = confirm(model, calls, () => Number.POSITIVE_INFINITY);
  if (confirmedBy === null) return null;
  const core = [...calls].sort((a, b) => a.call - b.call).map(({ id }) => id);
  return { core, about: null, startsFrom: null, confirmedBy, minimal: false, stuckAt: core.at(-1) ?? 0, longest };
}

/** A second opinion on a whole partition, if one is cheap. */
export const searchBriefly = (model: CheckedModel, calls: readonly Call[]): TextbookResult =>
  textbookSearch(model, calls, { stepsMax: 20_000, memoryBytes: 2 ** 26 });

/**
 * Finds a small non-linearizable core of a partition. If none is confirmed in time, an independent search checks the
 * whole partition. That search returns a violation, null if undecided, or a legal order. A legal order means that one
 * of the two searches has a bug.
 */
export function smallCore(
  model: CheckedModel,
  rejection: Rejection<unknown, Value>,
  timeMs: number,
): Violation | { readonly order: readonly number[] } | null {
  const started = performance.now();
  const calls = rejection.timeline.operations;
  const violation = explainViolation(model, rejection, 0.8 * timeMs);
  if (violation.confirmedBy !== null) return violation;
  const left = started + timeMs - performance.now();
  if (left <= 0) return null;
  const whole = textbookSearch(model, calls, { timeMs: left, memoryBytes: WHOLE_PART_BYTES });
  if (whole.outcome === 'pass') return { order: whole.linearization ?? [] };
  if (whole.outcome !== 'violation') return null;
  const core = calls.map(({ id }) => id);
  const stuckAt = core.at(-1) ?? 0;
  return { core, about: null, startsFrom: null, confirmedBy: 'textbook search', minimal: false, stuckAt, longest: [] };
}
