/**
 * Shrinks a non-linearizable history to a core: a few operations that no order explains, whatever the others did.
 *
 * Dropping an operation makes it optional: it may take effect within its interval, with its recorded output, or not at
 * all. Dropping therefore only allows more orders. A dropped write cannot create a false violation, and the core proves
 * the whole history invalid.
 *
 * The proof does not need the writers of the values that the core reads, since optional writes can still take effect. A
 * person reading it does need them, so each value read in the core is shown with one operation that may have written
 * it.
 */

import type { Model } from '../model.ts';
import type { CheckOperation } from '../operation.ts';
import { findMinimalWitness } from '../search/quick-xplain.ts';
import { buildSuffixScope, type Operations, type Scope, searchScope } from '../search/relaxed.ts';

/** An operation whose output determines the state. A core that starts with it does not depend on earlier history. */
export interface KnownStart<S, I, O> {
  readonly operation: CheckOperation<I, O>;
  readonly state: S;
}

export interface Core<S, I, O> {
  /** The core's operations in call order, excluding `start`. */
  readonly operations: Operations<I, O>;
  readonly start: KnownStart<S, I, O> | null;
  /** False if time or memory ran out before the core was proven minimal (not counting the added writers). */
  readonly minimal: boolean;
}

/** The core is sought in a window of the last operations, which grows until it covers the whole history. */
const FIRST_WINDOW = 24;
const WINDOW_GROWTH = 4;
const FIRST_SUSPECTS = 4;
const KNOWN_STATE_GROWTH = 1.2;
/** Step budget for deciding whether a window alone is a violation. */
const WINDOW_STEPS = 10_000;
/** In longer histories, known suspects are not minimized, because each test would take too long. */
const LONG_HISTORY_OPERATIONS = 2000;
/** If the core is larger than this, minimization is retried from the other end. */
export const SMALL_CORE_OPERATIONS = 6;
/** Maximum number of times the core is minimized again after its writers are added. */
const ROUNDS_MAX = 3;
/** Maximum number of writers shown. */
const WRITERS_MAX = 24;
/** Maximum number of legal sets remembered. */
const REMEMBERED_MAX = 32;

/**
 * @param operations a history or prefix that is known to be a violation, in call order
 * @param suspects a subset that is a violation whatever the others did; null if unknown
 * @param isOver whether time has run out
 * @param searchStepsMax minimization ends at the first search that needs more steps
 */
export const findCore = <S, I, O>(
  model: Model<S, I, O>,
  operations: Operations<I, O>,
  suspects: Operations<I, O> | null,
  isOver: () => boolean,
  searchStepsMax = Number.POSITIVE_INFINITY,
): Core<S, I, O> => {
  if (suspects !== null && operations.length > LONG_HISTORY_OPERATIONS)
    return { operations: addPossibleWriters(model, suspects, operations), start: null, minimal: suspects.length === 1 };
  const { scope, start } =
    suspects === null ? findViolatingSuffix(model, operations, isOver) : buildFullScope(model, operations, suspects);
  let hasGivenUp = false;
  // Subsets of a legal set are legal, and supersets of a violation are violations, so earlier results save searches.
  const legal: ReadonlySet<CheckOperation<I, O>>[] = [];
  let violating = scope.required;
  const isViolation = (part: Operations<I, O>): boolean => {
    if (hasGivenUp || isOver()) return false;
    const members = new Set(part);
    const required = scope.required.filter((operation) => members.has(operation));
    if (legal.some((known) => required.every((operation) => known.has(operation)))) return false;
    if (violating.every((operation) => members.has(operation))) return true;
    const optional = [...scope.optional, ...scope.required.filter((operation) => !members.has(operation))];
    const status = searchScope(model, { ...scope, required, optional }, isOver, searchStepsMax);
    // Treat a timeout as linearizable, so that nothing more is dropped.
    hasGivenUp = status === 'more';
    if (status === 'violation') violating = required;
    else if (legal.push(members) > REMEMBERED_MAX) legal.shift();
    return status === 'violation';
  };
  const minimize = (list: Operations<I, O>): Operations<I, O> =>
    findMinimalWitness(list, isViolation, () => hasGivenUp || isOver());
  // An operation with neither a return nor an output is optional anyway.
  const answered = scope.required.filter((operation) => operation.return !== null || operation.output !== undefined);
  // Proving a violation costs far more than finding an order, so begin with a few of the latest operations.
  let length = FIRST_SUSPECTS;
  while (length < answered.length && !isViolation(answered.slice(-length))) length *= 2;
  // Operations late in the list are dropped first.
  let core = minimize(answered.slice(-length).reverse());
  if (core.length > SMALL_CORE_OPERATIONS) {
    const other = minimize(answered);
    if (other.length < core.length) core = other;
  }
  const candidates = start === null ? operations : scope.required;
  let shown = addPossibleWriters(model, core, candidates);
  // With the writers added, some of the other operations may no longer be needed for the proof.
  for (let round = 0; round < ROUNDS_MAX && shown.length > core.length; round++) {
    const members = new Set(core);
    const other = minimize([...shown.filter((operation) => !members.has(operation)), ...core]);
    if (other.every((operation) => members.has(operation))) break;
    core = other;
    shown = addPossibleWriters(model, core, candidates);
  }
  const minimal = !hasGivenUp && !isOver();
  if (start === null || model.key(start.state) !== model.key(model.init()))
    return { operations: shown, start, minimal };
  // Include the operation that observed the initial state, unless the core is a violation without it.
  const isNeeded =
    searchScope(model, buildFullScope(model, operations, shown).scope, isOver, WINDOW_STEPS) !== 'violation';
  return { operations: isNeeded ? [start.operation, ...shown] : shown, start: null, minimal };
};

interface CoreScope<S, I, O> {
  /** The core is a subset of `scope.required`. */
  readonly scope: Scope<S, I, O>;
  readonly start: KnownStart<S, I, O> | null;
}

/** A scope over the whole history in which only the given operations must take effect. */
const buildFullScope = <S, I, O>(
  model: Model<S, I, O>,
  operations: Operations<I, O>,
  required: Operations<I, O>,
): CoreScope<S, I, O> => {
  const members = new Set(required);
  const optional = operations.filter((operation) => !members.has(operation));
  return { scope: { required, optional, states: [model.init()], unlimited: false }, start: null };
};

/** Looks for a short suffix that is a violation regardless of what came before. Falls back to the whole history. */
const findViolatingSuffix = <S, I, O>(
  model: Model<S, I, O>,
  operations: Operations<I, O>,
  isOver: () => boolean,
): CoreScope<S, I, O> => {
  const isViolation = (scope: Scope<S, I, O>): boolean =>
    searchScope(model, scope, isOver, WINDOW_STEPS) === 'violation';
  let window = FIRST_WINDOW;
  for (let length = 1; length < operations.length && !isOver(); length = Math.ceil(KNOWN_STATE_GROWTH * length)) {
    const known = buildScopeAfterKnownState(model, operations, length);
    if (known !== null && isViolation(known.scope)) return known;
    length = Math.max(length, known?.scope.required.length ?? 0);
    if (length < window) continue;
    const scope = buildSuffixScope(model, operations, window);
    if (scope !== null && isViolation(scope)) return { scope, start: null };
    window *= WINDOW_GROWTH;
  }
  return buildFullScope(model, operations, operations);
};

/**
 * The operations called after the return of an operation whose output determines the state. They follow that operation
 * in every linearization. Operations concurrent with it may fall on either side, so they are optional.
 */
const buildScopeAfterKnownState = <S, I, O>(
  model: Model<S, I, O>,
  operations: Operations<I, O>,
  length: number,
): CoreScope<S, I, O> | null => {
  if (model.stateAfter === undefined) return null;
  for (let at = operations.length - 1 - length; at >= 0; at--) {
    const operation = operations[at]!;
    const { input, output, call, return: end } = operation;
    const state = end === null || output === undefined ? undefined : model.stateAfter(input, output);
    if (end === null || state === undefined) continue;
    const required = operations.filter((other) => other.call > end);
    const optional = operations.filter(
      (other) => other !== operation && other.call <= end && (other.return === null || other.return >= call),
    );
    return { scope: { required, optional, states: [state], unlimited: false }, start: { operation, state } };
  }
  return null;
};

/** Adds to a core one possible writer for each value it reads, unless the core already contains one. */
const addPossibleWriters = <S, I, O>(
  model: Model<S, I, O>,
  core: Operations<I, O>,
  candidates: Operations<I, O>,
): Operations<I, O> => {
  const shown = new Set(core);
  for (const reader of core) {
    const writers = new Map<string, CheckOperation<I, O>>();
    const isBetter = (writer: CheckOperation<I, O>, known: CheckOperation<I, O>): boolean =>
      shown.has(writer) || (!shown.has(known) && writer.call > known.call);
    const end = reader.return ?? Number.POSITIVE_INFINITY;
    // `provides` names the value that the reader may have got from the writer.
    if (model.provides !== undefined)
      for (const writer of candidates) {
        const value = writer === reader || writer.call > end ? undefined : model.provides(writer, reader);
        if (value === undefined) continue;
        const known = writers.get(value);
        if (known === undefined || isBetter(writer, known)) writers.set(value, writer);
      }
    for (const writer of writers.values()) if (shown.size < core.length + WRITERS_MAX) shown.add(writer);
  }
  return candidates.filter((operation) => shown.has(operation));
};
