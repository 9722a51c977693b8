/**
 * Wraps a user's model so that its functions throw on invalid return values. Not everyone checks types, and a step
 * that returns null or false for "impossible" may do so in one rare branch only. Mistakes that show in the behaviour
 * of the whole model are left to `model-checks/`.
 */

import {
  ASSUMPTIONS,
  describeState,
  type GivenModel,
  type Model,
  type ModelByEquality,
  type Partition,
  USER_DEFINED,
  VETTED,
} from './model.ts';
import { determinize } from './nondeterministic.ts';
import { withAssumptions } from './states/assumptions.ts';
import { createStateKey } from './states/state-key.ts';
import type { UnorderedKey } from './states/unordered-key.ts';
import { isPlainObject, tagOf, whyNotJson } from './value.ts';

/**
 * @returns the model, with `key` added if missing and with functions that throw on invalid return values
 * @throws TypeError if a function is missing, or `init` does not return a state
 */
export const guardModel = <S, I, O>(model: GivenModel<S, I, O>, unorderedKey?: UnorderedKey): Model<S, I, O> => {
  if (typeof model !== 'object' || model === null)
    throw new TypeError(`a model is a record of functions, not ${model}`);
  if (model[VETTED] === true) return model as Model<S, I, O>;
  for (const name of ['init', 'step'] as const)
    if (typeof model[name] !== 'function') throw new TypeError(`the model ${model.name} has no function ${name}`);
  if (typeof model.key !== 'function' && typeof (model as ModelByEquality<S, I, O>).equal !== 'function')
    throw new TypeError(`the model ${model.name} has neither a function key nor a function equal: one is needed`);
  const { partition } = model;
  const isNondeterministic = 'nondeterministic' in model && Boolean(model.nondeterministic);
  const { assumptions, ...functions } = withAssumptions<S, I, O>({
    name: model.name,
    init: () => requireInitialState(model),
    step: guardStep(model),
    key: createStateKey(model),
    hasKey: model.key !== undefined,
    unorderedKey,
    isNondeterministic,
    describe: inspectValue,
  });
  const guarded: Model<S, I, O> = {
    // `equal` may compare objects by identity, so inputs with equal contents need not be interchangeable. An undefined
    // `effect` tells the search so.
    ...(model.key === undefined ? { effect: () => undefined } : {}),
    ...model,
    [VETTED]: true,
    [USER_DEFINED]: true,
    [ASSUMPTIONS]: assumptions,
    ...functions,
    describeState: (state) =>
      model.describeState === undefined && whyNotJson(state) !== null
        ? inspectValue(state, WHOLE_STATE)
        : describeState(model, state),
    ...(partition === undefined ? {} : { partition: guardPartition(model, partition) }),
  };
  // Callers never look inside a state, so a set of states can stand in for one.
  return isNondeterministic ? (determinize(guarded) as unknown as Model<S, I, O>) : guarded;
};

const BRIEF = { depth: 3, parts: 10, characters: 200 };
/** A state may contain itself, so even this has a depth. */
const WHOLE_STATE = { depth: 6, parts: Infinity, characters: 1_000_000 };

/** Formats a value for a message. Node's `inspect` would tie the search to Node. */
export function inspectValue(value: unknown, max = BRIEF): string {
  if (typeof value === 'string') return `'${value.slice(0, max.characters)}'`;
  if (typeof value === 'function') return 'a function';
  if (typeof value !== 'object' || value === null || value instanceof Error) return String(value);
  if (max.depth === 0) return '…';
  const inspect = (part: unknown): string => inspectValue(part, { ...max, depth: max.depth - 1 });
  const isList = Array.isArray(value);
  const tag = tagOf(value);
  const items = isList || tag === 'Set' || tag === 'Map' ? (value as Iterable<unknown>) : Object.entries(value);
  const entries = takeFirst(items, max.parts + 1);
  const parts = entries.map((entry, at) => {
    if (at === max.parts) return '…';
    if (isList || tag === 'Set') return inspect(entry);
    const [name, part] = entry as [unknown, unknown];
    return tag === 'Map' ? `${inspect(name)} => ${inspect(part)}` : `${name}: ${inspect(part)}`;
  });
  const className = isList || isPlainObject(value) ? '' : `${value.constructor?.name} `;
  // An instance without visible fields may have private ones.
  if (parts.length === 0)
    return isList ? '[]' : `${className}${className && tag !== 'Map' && tag !== 'Set' ? '{…}' : '{}'}`;
  return (isList ? `[ ${parts.join(', ')} ]` : `${className}{ ${parts.join(', ')} }`).slice(0, max.characters);
}

function takeFirst(items: Iterable<unknown>, count: number): unknown[] {
  const first: unknown[] = [];
  for (const item of items) if (first.push(item) === count) break;
  return first;
}

const isPromise = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && typeof (value as { then?: unknown }).then === 'function';

const requireInitialState = <S, I, O>(model: GivenModel<S, I, O>): S => {
  const initial = model.init();
  if (initial === undefined || isPromise(initial))
    throw new TypeError(`init of the model ${model.name} answers ${initial}; expected a state`);
  return initial;
};

/** Rejects null and booleans, unless the initial state's type suggests that they are real states. */
const guardStep = <S, I, O>(model: GivenModel<S, I, O>): Model<S, I, O>['step'] => {
  let mayBeNull: boolean | null = null;
  let mayBeFalse: boolean | null = null;
  let mayBeTrue: boolean | null = null;
  const throwInvalidResult = (answer: string): never => {
    throw new TypeError(
      `step of the model ${model.name} answers ${answer}; expected the next state, or undefined if the step is impossible`,
    );
  };
  return (state, input, output) => {
    const next = model.step(state, input, output);
    if (next === null) {
      mayBeNull ??= requireInitialState(model) === null;
      if (!mayBeNull) throwInvalidResult('null (allowed as a state only if init returns null)');
    } else if (next === false) {
      mayBeFalse ??= typeof requireInitialState(model) === 'boolean';
      if (!mayBeFalse) throwInvalidResult('false');
    } else if (next === true) {
      mayBeTrue ??= !(requireInitialState(model) instanceof Object);
      if (!mayBeTrue) throwInvalidResult('true');
    } else if (isPromise(next)) {
      Promise.resolve(next).catch(() => {});
      throwInvalidResult('a promise');
    } else if (next instanceof Error) throwInvalidResult(`the error "${next.message}"`);
    return next;
  };
};

/**
 * Each operation must appear exactly once across the parts. Compares ids, because `partition` may simplify operations.
 */
const guardPartition =
  <S, I, O>(model: GivenModel<S, I, O>, split: NonNullable<Model<S, I, O>['partition']>): typeof split =>
  (operations) => {
    const createError = (problem: string): TypeError =>
      new TypeError(`partition of the model ${model.name} ${problem}`);
    const parts: unknown = split(operations);
    if (!Array.isArray(parts)) throw createError('does not return a list of parts');
    const unseenIds = new Set(operations.map(({ id }) => id));
    const allIds = new Set(unseenIds);
    for (const part of parts as readonly (Partition<I, O> | undefined)[]) {
      if (typeof part?.key !== 'string' || !Array.isArray(part.operations))
        throw createError('returns a part that is not { key: a string, operations: a list }');
      for (const { id } of part.operations)
        if (!unseenIds.delete(id))
          throw createError(allIds.has(id) ? `has operation ${id} twice` : `makes up an operation ${id}`);
    }
    for (const id of unseenIds) throw createError(`leaves out operation ${id}`);
    return parts;
  };
