/**
 * Keeps a user's model whose `equal` or `key` merges different states from accusing the system. After a violation, a
 * short search tells states apart by their contents. Different contents alone prove nothing: the model is refused only
 * if two merged states disagree on a recorded answer, or if the history passes once they are kept apart.
 */

import { inspectValue } from '../guard-model.ts';
import { BRANCHING, type Model, ModelContractError } from '../model.ts';
import { determinize } from '../nondeterministic.ts';
import type { CheckOperation } from '../operation.ts';
import { searchScope } from '../search/relaxed.ts';
import { StateSerializer } from '../state-serializer.ts';

const SEARCH_STEPS_MAX = 500;
/** Ends the search early if states are large. */
const SERIALIZED_CHARACTERS_MAX = 50_000;

/** Returns the error for the model's author, or null if the short search finds nothing wrong. */
export const findWrongMerge = <S, I, O>(
  searched: Model<S, I, O>,
  operations: readonly CheckOperation<I, O>[],
  isOver: () => boolean,
): ModelContractError | null => {
  const model = (searched[BRANCHING] ?? searched) as Model<unknown, I, O>;
  const isNondeterministic = model !== searched;
  const accepts = (next: unknown): boolean => next !== undefined && !(isNondeterministic && isEmptyList(next));
  const serializer = new StateSerializer();
  const firstByKey = new Map<string | number, { state: unknown; text: string }>();
  let charactersLeft = SERIALIZED_CHARACTERS_MAX;
  let hasMerged = false;
  let proof: string | undefined;
  const exact: Model<unknown, I, O> = {
    name: model.name,
    ...(model.effect && { effect: model.effect }),
    init: () => model.init(),
    key(state) {
      const text = serializer.serialize(state);
      charactersLeft -= text.length;
      if (charactersLeft < 0) throw new RangeError('the states are too large to compare');
      const key = model.key(state);
      const first = firstByKey.get(key);
      if (first === undefined) firstByKey.set(key, { state, text });
      else hasMerged ||= first.text !== text;
      return text;
    },
    step(state, input, output) {
      const next = model.step(state, input, output);
      const first = hasMerged && output !== undefined ? firstByKey.get(model.key(state)) : undefined;
      if (first !== undefined && accepts(model.step(first.state, input, output)) !== accepts(next))
        proof ??=
          `of ${inspectValue(first.state)} and ${inspectValue(state)}, ` +
          `only one lets ${inspectValue(input)} answer ${inspectValue(output)}`;
      return next;
    },
  };
  try {
    const tested = isNondeterministic ? (determinize(exact) as Model<unknown, I, O>) : exact;
    const scope = { required: operations, optional: [], states: [tested.init()], unlimited: false };
    const outcome = searchScope(tested, scope, () => proof !== undefined || isOver(), SEARCH_STEPS_MAX);
    if (outcome === 'pass' && hasMerged) proof ??= 'the operations pass if states are compared by their contents';
  } catch {
    // The states are too large, or the model cannot cope with an order that the first search never tried.
  }
  if (proof === undefined) return null;
  return new ModelContractError(
    `${'equal' in model ? 'equal' : 'key'} of the model ${model.name} takes different states for the same: ${proof}. ` +
      'It must cover every part of the state that step reads; if it has another purpose, rename it',
  );
};

const isEmptyList = (value: unknown): boolean => Array.isArray(value) && value.length === 0;
