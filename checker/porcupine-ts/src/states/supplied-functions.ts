import type { Model } from '../model.ts';
import type { UnorderedKey } from './unordered-key.ts';

/** A user's functions, already checked for invalid results. If it is nondeterministic, they return lists of states. */
export interface SuppliedFunctions<S, I, O> extends Pick<Model<S, I, O>, 'name' | 'init' | 'step' | 'key'> {
  /** False if `key` was made from `equal`. */
  readonly hasKey: boolean;
  /** A faster stand-in for a `key` that only serializes the state. */
  readonly unorderedKey: UnorderedKey | undefined;
  readonly isNondeterministic: boolean;
  /** Formats a state or an input for an error. */
  describe(value: unknown): string;
}
