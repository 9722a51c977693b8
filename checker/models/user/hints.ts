/**
 * Tells a model's hints (its optional functions) from members of its own that have the same names. Before 0.3.0 those
 * names were free, so a model may have a helper called `effect`, or a number called `partition`.
 */

import { decodeBigInts } from '../../../history/large-integers.ts';
import type { Invocation, Json, Operation } from '../../../history/operation.ts';
import { inspectValue } from '../../porcupine-ts/src/guard-model.ts';
import { ModelError } from '../history-model.ts';
import { findCalledMembers, mayCallByName } from './called-members.ts';
import { createDefaultStateKeys } from './state-key.ts';
import { type BasicModel, OPTIONAL_FUNCTIONS, type OptionalFunction } from './user-model.ts';

type Hint = (...args: unknown[]) => unknown;

const isPrimitive = (result: unknown): boolean => Object(result) !== result;
const isPart = (part: unknown): boolean => Array.isArray(Object(part).operations);

/** How many arguments each hint gets, and which results the checker can use. */
const SIGNATURES: Record<OptionalFunction, { readonly arity: number; accepts(result: unknown): boolean }> = {
  equal: { arity: 2, accepts: () => true },
  hash: { arity: 1, accepts: () => true },
  observes: { arity: 2, accepts: () => true },
  effect: { arity: 2, accepts: isPrimitive },
  stateAfter: { arity: 2, accepts: () => true },
  cutStates: { arity: 1, accepts: (states) => !states || Array.isArray(states) },
  provides: { arity: 2, accepts: isPrimitive },
  describe: { arity: 2, accepts: () => true },
  describeState: { arity: 1, accepts: () => true },
  misfit: { arity: 2, accepts: (why) => why === undefined || typeof why === 'string' },
  partition: { arity: 1, accepts: (parts) => Array.isArray(parts) && parts.every(isPart) },
  replay: { arity: 0, accepts: (apply) => !apply || typeof apply === 'function' },
  keyAmong: { arity: 1, accepts: (key) => !key || typeof key === 'function' },
  focus: { arity: 4, accepts: (focus) => (focus ?? null) === null || isPart(focus) },
  specialised: { arity: 2, accepts: (search) => !search || typeof Object(search).advance === 'function' },
};

/** The model's hints. Each throws ModelError if it fails, with the advice to rename a member that is no hint. */
export function collectHints(
  modelName: string,
  model: BasicModel,
  operations: readonly Operation[],
): { [Name in OptionalFunction]?: Hint } {
  const hints = OPTIONAL_FUNCTIONS.flatMap((name) => {
    const member: unknown = Reflect.get(model, name);
    if (typeof member !== 'function') return [];
    const hint = guardHint(modelName, name, member.bind(model));
    const isHelper = (): boolean =>
      member.length > SIGNATURES[name].arity ||
      // As in `this[operation.f](state)`.
      operations.some(({ f }) => f === name) ||
      mayCallByName(model, name) ||
      findCalledMembers(model, operations).has(name);
    return isAlsoHint(model, name, hint, operations) || !isHelper() ? [[name, hint] as const] : [];
  });
  return Object.fromEntries(hints);
}

function guardHint(modelName: string, name: OptionalFunction, hint: Hint): Hint {
  const { accepts } = SIGNATURES[name];
  return (...args) => {
    let problem: string;
    try {
      const result = hint(...args);
      // Only `stateAfter` returns a state. Any other BigInt names something, and may end up in JSON.
      if (typeof result === 'bigint' && name !== 'stateAfter' && accepts(result)) return String(result);
      if (accepts(result)) return result;
      problem = `returned the invalid result ${inspectValue(result)}`;
    } catch (error) {
      problem = `threw: ${error instanceof Error ? error.message : inspectValue(error)}`;
    }
    throw new ModelError(
      `${name} of the model ${modelName} ${problem}. Ordeal calls "${name}" as a hint ` +
        '(docs/reference/library.md); if yours has another purpose, rename it',
    );
  };
}

/**
 * Whether a helper serves as a hint too. Most hints only save time, and a wrong one can change the verdict, so they are
 * left out. The others are tried on one operation.
 */
function isAlsoHint(model: BasicModel, name: OptionalFunction, hint: Hint, operations: readonly Operation[]): boolean {
  const sample = operations.find(({ outcome }) => outcome === 'ok') ?? operations[0];
  if (sample === undefined) return false;
  const copy = (value: Json) => decodeBigInts(structuredClone(value)) as Json;
  const input: Invocation = { f: sample.f, key: sample.key, value: copy(sample.value) };
  const output: Json | undefined = sample.outcome === 'ok' ? copy(sample.result) : undefined;
  const initial = () => (model.nondeterministic ? Object(model.init())[0] : model.init());
  switch (name) {
    case 'partition':
      return holds(() => isPart(Object(hint([{ id: 0, process: 0, input, output, call: 0, return: 1 }]))[0]));
    case 'misfit':
      return holds(() => hint(input, output) !== null);
    case 'describe':
      return holds(() => typeof hint(input, output) === 'string');
    case 'describeState':
      return holds(() => typeof hint(initial()) === 'string');
    case 'equal':
    case 'hash':
      // They are needed only if states cannot be compared by their contents.
      return (
        model.key === undefined && !holds(() => createDefaultStateKeys('', initial).orderedKey(initial()) !== undefined)
      );
    default:
      return false;
  }
}

function holds(condition: () => boolean): boolean {
  try {
    return condition();
  } catch {
    return false;
  }
}
