/** The resources available to a running nightly item. */

import type { Store } from '../../history/store/store.ts';
import type { Defined } from '../../trial/spec/definitions.ts';
import type { Hunters } from '../hunt/hunt.ts';
import type { Places } from './worker-messages.ts';

export interface ItemContext extends Defined {
  readonly places: Places;
  readonly store: Store;
  /** Wall-clock milliseconds available to a hunt. Other items have their own limits. */
  readonly budgetMs: number;
  readonly hunters: () => Hunters;
  readonly progress: (text: string) => void;
  readonly signal: AbortSignal;
}
