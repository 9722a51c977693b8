/** Tells the states of a user's model apart, if the model has no `key`. */

import { StateTexts } from '../porcupine-ts/src/state-text.ts';
import { shown } from '../porcupine-ts/src/usable-model.ts';
import { ModelError } from './history-model.ts';

/**
 * The returned function throws ModelError for a part that cannot be read, because `step` could change it unnoticed.
 * A function that every call of `init` shares, such as a comparator, is taken for a constant.
 */
export function defaultKey(name: string, init: () => unknown): (state: unknown) => string {
  const initialParts = new Set<object>();
  new StateTexts((part) => initialParts.add(part)).of(init());
  const texts = new StateTexts((part) => {
    if (typeof part === 'function' && initialParts.has(part)) return;
    throw new ModelError(
      `a state of the model ${name} holds ${shown(part)}, whose contents cannot be compared: ` +
        'add key(state), which returns a string that is equal exactly when states are',
    );
  });
  return (state) => texts.of(state);
}
