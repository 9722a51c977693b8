/**
 * Turns a nondeterministic model into a deterministic one by the powerset construction: a state of the result is the
 * set of all states that the system may be in. Every search and the verifier then work unchanged.
 */

import {
  ASSUMPTIONS,
  BRANCHING,
  describeState,
  type Model,
  ModelContractError,
  USER_DEFINED,
  VETTED,
} from './model.ts';

export interface StateSet<S> {
  readonly states: readonly S[];
  readonly key: string;
}

/** Only the functions that mean the same for a set. `observes` does not, because a read may rule out some states. */
type Shared<S, I, O> = Pick<
  Model<S, I, O>,
  'name' | 'key' | 'describeState' | 'describe' | 'partition' | 'misfit' | 'effect' | 'provides' | typeof ASSUMPTIONS
>;

interface Branching<S, I, O> extends Shared<S, I, O> {
  init(): unknown;
  step(state: S, input: I, output: O | undefined): unknown;
}

const DESCRIBED_STATES_MAX = 4;

export const determinize = <S, I, O>(model: Branching<S, I, O>): Model<StateSet<S>, I, O> => {
  const { name, describe, partition, misfit, effect, provides, [ASSUMPTIONS]: assumptions } = model;
  const requireList = (method: string, list: unknown): readonly S[] => {
    if (Array.isArray(list) && !list.includes(undefined)) return list;
    throw new ModelContractError(`${method} of the model ${name} must return a list of states: it is nondeterministic`);
  };
  const buildSet = (states: readonly S[]): StateSet<S> => {
    const byKey = new Map(states.map((state) => [JSON.stringify(model.key(state)), state]));
    return { states: [...byKey.values()], key: [...byKey.keys()].sort().join() };
  };
  return {
    name,
    [BRANCHING]: model,
    [VETTED]: true,
    [USER_DEFINED]: true,
    init() {
      const states = requireList('init', model.init());
      if (states.length > 0) return buildSet(states);
      throw new ModelContractError(`init of the model ${name} returns no state; for an empty list, return [[]]`);
    },
    step({ states }, input, output) {
      const next = states.flatMap((state) => requireList('step', model.step(state, input, output) ?? []));
      return next.length === 0 ? undefined : buildSet(next);
    },
    key: ({ key }) => key,
    describeState({ states }) {
      const shown = states.slice(0, DESCRIBED_STATES_MAX).map((state) => describeState(model, state));
      return [...shown, ...(states.length > shown.length ? [`${states.length - shown.length} more`] : [])].join(' or ');
    },
    ...(describe && { describe }),
    ...(partition && { partition }),
    ...(misfit && { misfit }),
    ...(effect && { effect }),
    ...(provides && { provides }),
    ...(assumptions !== undefined && { [ASSUMPTIONS]: assumptions }),
  };
};

/** Describes a state, or the members of a nondeterministic model's set, so that overlapping sets can be merged. */
export const describeEachState = <S, I, O>(model: Model<S, I, O>, state: S, countMax: number): string[] => {
  const branching = model[BRANCHING] as Branching<unknown, I, O> | undefined;
  if (branching === undefined) return [describeState(model, state)];
  return (state as StateSet<unknown>).states.slice(0, countMax).map((member) => describeState(branching, member));
};
