/** What all just-in-time searches of one history share. */

import type { Timeline } from '../timeline.ts';
import type { Effects } from './effects.ts';
import type { DeadEndCheck } from './search.ts';
import type { StepTable } from './steps.ts';

export interface Problem<S, I, O> {
  readonly method: string;
  readonly timeline: Timeline<I, O>;
  readonly table: StepTable<S, I, O>;
  readonly effects: Effects<I, O>;
  readonly isObserver: readonly boolean[];
  /** Whether to look for idle operations: see `configuration.ts`. */
  readonly findsIdle: boolean;
  readonly initial: S;
  readonly optional: Uint8Array | undefined;
  readonly deadEnds: DeadEndCheck<S> | null;
}
