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
import { minimalWitness } from '../search/quick-xplain.ts';
import { lastOperations, type Operations, type Scope, searchScope } from '../search/relaxed.ts';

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
const LONG = 2000;
/** If the core is larger than this, minimization is retried from the other end. */
const SMALL = 6;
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
 */
export const findCore = <S, I, O>(
  model: Model<S, I, O>,
  operations: Operations<I, O>,
  suspects: Operations<I, O> | null,
  isOver: () => boolean,
): Core<S, I, O> => {
  if (suspects !== null && operations.length > LONG)
    return { operations: withWriters(model, suspects, operations), start: null, minimal: suspects.length === 1 };
  const { scope, start } =
    suspects === null ? narrowest(model, operations, isOver) : within(model, operations, suspects);
  let hasGivenUp = false;
  // Subsets of a legal set are legal, and supersets of a violation are violations, so earlier results save searches.
  const legal: ReadonlySet<CheckOperation<I, O>>[] = [];
  let violating = scope.bound;
  const isViolation = (part: Operations<I, O>): boolean => {
    if (hasGivenUp || isOver()) return false;
    const members = new Set(part);
    const bound = scope.bound.filter((one) => members.has(one));
    if (legal.some((known) => bound.every((one) => known.has(one)))) return false;
    if (violating.every((one) => members.has(one))) return true;
    const optional = [...scope.optional, ...scope.bound.filter((one) => !members.has(one))];
    const status = searchScope(model, { ...scope, bound, optional }, isOver);
    // Treat a timeout as linearizable, so that nothing more is dropped.
    hasGivenUp = status === 'more';
    if (status === 'violation') violating = bound;
    else if (legal.push(members) > REMEMBERED_MAX) legal.shift();
    return status === 'violation';
  };
  const smallest = (list: Operations<I, O>): Operations<I, O> =>
    minimalWitness(list, isViolation, () => hasGivenUp || isOver());
  // An operation with neither a return nor an output is optional anyway.
  const answered = scope.bound.filter((one) => one.return !== null || one.output !== undefined);
  // Proving a violation costs far more than finding an order, so begin with a few of the latest operations.
  let length = FIRST_SUSPECTS;
  while (length < answered.length && !isViolation(answered.slice(-length))) length *= 2;
  // Operations late in the list are dropped first.
  let core = smallest(answered.slice(-length).reverse());
  if (core.length > SMALL) {
    const other = smallest(answered);
    if (other.length < core.length) core = other;
  }
  const candidates = start === null ? operations : scope.bound;
  let shown = withWriters(model, core, candidates);
  // With the writers added, some of the other operations may no longer be needed for the proof.
  for (let round = 0; round < ROUNDS_MAX && shown.length > core.length; round++) {
    const members = new Set(core);
    const other = smallest([...shown.filter((one) => !members.has(one)), ...core]);
    if (other.every((one) => members.has(one))) break;
    core = other;
    shown = withWriters(model, core, candidates);
  }
  const minimal = !hasGivenUp && !isOver();
  if (start === null || model.key(start.state) !== model.key(model.init()))
    return { operations: shown, start, minimal };
  // Include the operation that observed the initial state, unless the core is a violation without it.
  const isNeeded = searchScope(model, within(model, operations, shown).scope, isOver, WINDOW_STEPS) !== 'violation';
  return { operations: isNeeded ? [start.operation, ...shown] : shown, start: null, minimal };
};

interface Choice<S, I, O> {
  /** The core is a subset of `scope.bound`. */
  readonly scope: Scope<S, I, O>;
  readonly start: KnownStart<S, I, O> | null;
}

const within = <S, I, O>(
  model: Model<S, I, O>,
  operations: Operations<I, O>,
  bound: Operations<I, O>,
): Choice<S, I, O> => {
  const members = new Set(bound);
  const optional = operations.filter((one) => !members.has(one));
  return { scope: { bound, optional, states: [model.init()], unlimited: false }, start: null };
};

/** Looks for a short suffix that is a violation regardless of what came before. Falls back to the whole history. */
const narrowest = <S, I, O>(
  model: Model<S, I, O>,
  operations: Operations<I, O>,
  isOver: () => boolean,
): Choice<S, I, O> => {
  const isEnough = (scope: Scope<S, I, O>): boolean => searchScope(model, scope, isOver, WINDOW_STEPS) === 'violation';
  let window = FIRST_WINDOW;
  for (let length = 1; length < operations.length && !isOver(); length = Math.ceil(KNOWN_STATE_GROWTH * length)) {
    const known = afterKnownState(model, operations, length);
    if (known !== null && isEnough(known.scope)) return known;
    length = Math.max(length, known?.scope.bound.length ?? 0);
    if (length < window) continue;
    const scope = lastOperations(model, operations, window);
    if (scope !== null && isEnough(scope)) return { scope, start: null };
    window *= WINDOW_GROWTH;
  }
  return within(model, operations, operations);
};

/**
 * The operations called after the return of an operation whose output determines the state. They follow that operation
 * in every linearization. Operations concurrent with it may fall on either side, so they are optional.
 */
const afterKnownState = <S, I, O>(
  model: Model<S, I, O>,
  operations: Operations<I, O>,
  length: number,
): Choice<S, I, O> | null => {
  if (model.stateAfter === undefined) return null;
  for (let at = operations.length - 1 - length; at >= 0; at--) {
    const operation = operations[at]!;
    const { input, output, call, return: end } = operation;
    const state = end === null || output === undefined ? undefined : model.stateAfter(input, output);
    if (end === null || state === undefined) continue;
    const bound = operations.filter((one) => one.call > end);
    const optional = operations.filter(
      (one) => one !== operation && one.call <= end && (one.return === null || one.return >= call),
    );
    return { scope: { bound, optional, states: [state], unlimited: false }, start: { operation, state } };
  }
  return null;
};

/** Adds to a core one possible writer for each value it reads, unless the core already contains one. */
const withWriters = <S, I, O>(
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
    if (model.provides !== undefined)
      for (const writer of candidates) {
        const given = writer === reader || writer.call > end ? undefined : model.provides(writer, reader);
        if (given === undefined) continue;
        const known = writers.get(given);
        if (known === undefined || isBetter(writer, known)) writers.set(given, writer);
      }
    for (const writer of writers.values()) if (shown.size < core.length + WRITERS_MAX) shown.add(writer);
  }
  return candidates.filter((one) => shown.has(one));
};
