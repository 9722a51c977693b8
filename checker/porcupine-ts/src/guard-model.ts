/**
 * Guards against mistakes in a user's model. Not everyone checks types, and some mistakes would make every history
 * pass: a step that returns a promise, or returns null, false or [false, state] instead of undefined. The model's
 * functions are therefore wrapped to throw on invalid return values.
 */

import { describeState, type GivenModel, type Model, type ModelByEquality, type Partition, VETTED } from './model.ts';
import { StateSerializer } from './state-serializer.ts';
import { isPlainObject, whyNotJson } from './value.ts';

/**
 * @returns the model, with `key` added if missing and with functions that throw on invalid return values
 * @throws TypeError if a function is missing, or `init` does not return a state
 */
export const guardModel = <S, I, O>(model: GivenModel<S, I, O>): Model<S, I, O> => {
  if (typeof model !== 'object' || model === null)
    throw new TypeError(`a model is a record of functions, not ${model}`);
  if (model[VETTED] === true) return model as Model<S, I, O>;
  for (const name of ['init', 'step'] as const)
    if (typeof model[name] !== 'function') throw new TypeError(`the model ${model.name} has no function ${name}`);
  if (typeof model.key !== 'function' && typeof (model as ModelByEquality<S, I, O>).equal !== 'function')
    throw new TypeError(`the model ${model.name} has neither a function key nor a function equal: one is needed`);
  const { partition } = model;
  const key = model.key === undefined ? deriveKeyFromEquality(model) : guardKey(model);
  const serializer = new StateSerializer();
  // To detect mutation, `equal` is of no use: a state that was changed in place still equals itself.
  const snapshot = model.key === undefined ? (state: S) => serializer.serialize(state) : key;
  return {
    // `equal` may compare objects by identity, so inputs with equal contents need not be interchangeable. An undefined
    // `effect` tells the search so.
    ...(model.key === undefined ? { effect: () => undefined } : {}),
    ...model,
    [VETTED]: true,
    init: () => requireInitialState(model),
    step: guardAgainstMutation(model.name, guardStep(model), snapshot),
    key,
    describeState: (state) =>
      model.describeState === undefined && whyNotJson(state) !== null
        ? inspectValue(state)
        : describeState(model, state),
    ...(partition === undefined ? {} : { partition: guardPartition(model, partition) }),
  };
};

/** Formats a value for a message. Node's `inspect` would tie the search to Node. */
export function inspectValue(value: unknown, depth = 3): string {
  if (typeof value === 'string') return `'${value.slice(0, 200)}'`;
  if (typeof value === 'function') return 'a function';
  if (typeof value !== 'object' || value === null || value instanceof Error) return String(value);
  if (depth === 0) return '…';
  const isList = Array.isArray(value);
  if (!isList && !isPlainObject(value)) return `${value.constructor?.name} {…}`;
  const parts = Object.entries(value)
    .slice(0, 10)
    .map(([name, part]) => `${isList ? '' : `${name}: `}${inspectValue(part, depth - 1)}`);
  return (isList ? `[ ${parts.join(', ')} ]` : `{ ${parts.join(', ')} }`).slice(0, 200);
}

const isPromise = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && typeof (value as { then?: unknown }).then === 'function';

const isPair = (value: unknown): boolean => Array.isArray(value) && value.length === 2 && typeof value[0] === 'boolean';

const requireInitialState = <S, I, O>(model: GivenModel<S, I, O>): S => {
  const initial = model.init();
  if (initial === undefined || isPromise(initial))
    throw new TypeError(`init of the model ${model.name} answers ${initial}; expected a state`);
  return initial;
};

/**
 * Rejects null, booleans and [boolean, state] pairs, unless the initial state's type suggests that they are real
 * states. Only the first result is checked for a pair, since a step returns pairs either always or never.
 */
const guardStep = <S, I, O>(model: GivenModel<S, I, O>): Model<S, I, O>['step'] => {
  let isFirst = true;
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
    if (isFirst && next !== undefined) {
      isFirst = false;
      if (isPair(next) && !Array.isArray(requireInitialState(model)))
        throwInvalidResult('a pair that begins with a boolean');
    }
    return next;
  };
};

/** A search returns to earlier states, so a step that changes one could give either verdict. */
const guardAgainstMutation = <S, I, O>(
  name: string,
  step: Model<S, I, O>['step'],
  snapshot: (state: S) => string | number,
): typeof step => {
  let latest: S | undefined;
  let before: string | number;
  return (state, input, output) => {
    const isPrimitive = Object(state) !== state;
    if (isPrimitive) return step(state, input, output);
    if (state !== latest) before = snapshot(state);
    latest = state;
    const next = step(state, input, output);
    if (snapshot(state) === before) return next;
    throw new TypeError(
      `step of the model ${name} changed its state to ${inspectValue(state)} on ${inspectValue(input)}; return a changed copy instead`,
    );
  };
};

const guardKey = <S, I, O>(model: Model<S, I, O>): Model<S, I, O>['key'] => {
  const serializer = new StateSerializer();
  return (state) => {
    const key: unknown = model.key(state);
    if (typeof key === 'string') return omitsContents(key, state) ? `${key} ${serializer.serialize(state)}` : key;
    if (typeof key === 'number' && !Number.isNaN(key)) return key;
    throw new TypeError(`key of the model ${model.name} answers ${key}: expected a string or a number`);
  };
};

/** Whether a key seems to come from `String` or `JSON.stringify`, applied to something that these cannot show. */
const omitsContents = (key: string, state: unknown): boolean => {
  if (key.includes('[object ')) return true;
  const looksLikeJson = /^(?:[[{]|null$)/.test(key);
  if (!looksLikeJson || whyNotJson(state) === null) return false;
  try {
    return key.includes('{}') || key === JSON.stringify(state);
  } catch {
    return false;
  }
};

/** Numbers the states in order of first appearance. */
const deriveKeyFromEquality = <S, I, O>(model: ModelByEquality<S, I, O>): Model<S, I, O>['key'] => {
  const seen = new Map<string | number, { readonly state: S; readonly number: number }[]>();
  let count = 0;
  return (state) => {
    const hash = model.hash?.(state) ?? 0;
    let bucket = seen.get(hash);
    if (bucket === undefined) {
      bucket = [];
      seen.set(hash, bucket);
    }
    for (const other of bucket) if (model.equal(other.state, state)) return other.number;
    bucket.push({ state, number: count });
    return count++;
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
