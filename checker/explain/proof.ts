/** Confirms contradictions. This is the only place where explanations run porcupine-ts searches. */

import { check } from '../porcupine-ts/src/check.ts';
import { ENUMERATION_MAX, enumerate } from '../porcupine-ts/src/enumerate.ts';
import type { Model, Value } from '../porcupine-ts/src/model.ts';
import type { CheckOperation } from '../porcupine-ts/src/operation.ts';
import type { LegalPrefix, Violation } from '../porcupine-ts/src/outcome.ts';
import { textbookSearch } from '../porcupine-ts/src/textbook-search.ts';
import { type Call, endOf } from './part.ts';

export type CheckedModel = Model<unknown, unknown, Value>;

const WHOLE_PART_BYTES = 2 ** 29;

/** Confirms a violation by trying every order. Null if some order is legal, or if there are too many operations. */
export function tryEveryOrder(model: CheckedModel, calls: readonly Call[]): Violation | null {
  if (calls.length > ENUMERATION_MAX) return null;
  const { outcome, longest } = enumerate(model, calls);
  if (outcome !== 'violation') return null;
  const core = [...calls].sort((a, b) => a.call - b.call).map(({ id }) => id);
  return {
    core,
    about: null,
    startsFrom: null,
    confirmedBy: 'enumeration',
    minimal: false,
    stuckAt: core.at(-1) ?? 0,
    longest: longest.map(({ ids, state }) => stuckAfter(model, calls, ids, state)),
  };
}

/** Why no operation can come next after the longest order that works. */
function stuckAfter(model: CheckedModel, calls: readonly Call[], ids: readonly number[], state: unknown): LegalPrefix {
  const rest = calls.filter(({ id }) => !ids.includes(id));
  const firstEnd = Math.min(...rest.map(endOf));
  const where = model.describeState?.(state) ?? JSON.stringify(state);
  const blocked = rest
    .filter((one) => one.call <= firstEnd && model.step(state, one.input, one.output) === undefined)
    .map(({ id, input, output }) => {
      const what = model.describe?.(input, output) ?? JSON.stringify(input);
      return { id, why: `${what} is not possible when the state is ${where}` };
    });
  return { ids, state: where, blocked };
}

/**
 * Finds a small non-linearizable core of a partition. If none is confirmed in time, runs an independent search on the whole partition.
 * Returns its violation, or the order it found (in which case one of the two searches has a bug), or null if it is undecided.
 */
export function smallCore(
  model: CheckedModel,
  calls: readonly Call[],
  timeMs: number,
): Violation | { readonly order: readonly number[] } | null {
  const started = performance.now();
  const given = calls as readonly CheckOperation<unknown, Value>[];
  const { partitions } = check(model, given, { timeMs: 0.8 * timeMs, explainMs: 0.4 * timeMs, explainMax: 1 });
  const violation = partitions.find((one) => one.violation !== null)?.violation ?? null;
  if (violation !== null && violation.confirmedBy !== null) return violation;
  const left = started + timeMs - performance.now();
  if (left <= 0) return null;
  const whole = textbookSearch(model, given, { timeMs: left, memoryBytes: WHOLE_PART_BYTES });
  if (whole.outcome === 'pass') return { order: whole.linearization ?? [] };
  if (whole.outcome !== 'violation') return null;
  const core = calls.map(({ id }) => id);
  const stuckAt = core.at(-1) ?? 0;
  return { core, about: null, startsFrom: null, confirmedBy: 'textbook search', minimal: false, stuckAt, longest: [] };
}
