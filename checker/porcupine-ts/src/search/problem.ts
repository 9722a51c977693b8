/**
 * The input of a just-in-time linearizability search. general.ts builds it once, and all searches of that history share
 * it, with its caches.
 */

import type { Timeline } from '../timeline.ts';
import type { Effects } from './effects.ts';
import type { DeadEndCheck } from './search.ts';
import type { StepTable } from './step-table.ts';

export interface SearchProblem<S, I, O> {
  readonly method: string;
  readonly timeline: Timeline<I, O>;
  readonly table: StepTable<S, I, O>;
  readonly effects: Effects<I, O>;
  /** By operation: whether the model says that it never changes the state. */
  readonly isObserver: readonly boolean[];
  /**
   * Whether to detect operations that leave the current state unchanged, for a model that does not name its observers.
   */
  readonly findsIdle: boolean;
  readonly initial: S;
  /** By operation: 1 if it need not take effect, although it returned. */
  readonly optional: Uint8Array | undefined;
  /** The model's lookahead for pruning, if it has one. */
  readonly deadEnds: DeadEndCheck<S> | null;
}
