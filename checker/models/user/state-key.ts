/**
 * The default `key` for a user's model. The linearizability search remembers states by key, so this serialises a state
 * such that equal states get equal strings.
 */

import { inspectValue } from '../../porcupine-ts/src/guard-model.ts';
import { StateSerializer } from '../../porcupine-ts/src/state-serializer.ts';
import { UnorderedKey } from '../../porcupine-ts/src/states/unordered-key.ts';
import { ModelError } from '../history-model.ts';

export interface DefaultStateKeys {
  readonly orderedKey: (state: unknown) => string;
  /** For finding a pass, which is replayed. It cannot prove a violation, since the model may read the order. */
  readonly unorderedKey: UnorderedKey;
}

/**
 * Both keys throw ModelError if a state has a part whose contents cannot be inspected, because `step` could change it
 * unnoticed. A function that every call of `init` shares, such as a comparator, is taken for a constant.
 */
export function createDefaultStateKeys(name: string, init: () => unknown): DefaultStateKeys {
  const initialParts = new Set<object>();
  new StateSerializer((part) => initialParts.add(part)).serialize(init());
  const refuseOpaque = (part: object): void => {
    if (typeof part === 'function' && initialParts.has(part)) return;
    throw new ModelError(
      `a state of the model ${name} holds ${inspectValue(part)}, whose contents cannot be compared: ` +
        'add key(state), which returns a string that is equal exactly when states are',
    );
  };
  const texts = new StateSerializer(refuseOpaque);
  return { orderedKey: (state) => texts.serialize(state), unorderedKey: new UnorderedKey(refuseOpaque) };
}
