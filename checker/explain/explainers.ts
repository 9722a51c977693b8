/** How a model names its violations. Without any of these, each is reported as "No possible order". */

import type { Value } from '../porcupine-ts/src/model.ts';
import type { Timeline } from '../porcupine-ts/src/timeline.ts';
import type { Call, Found, Part } from './part.ts';

type Scan<Result> = (part: Part, timeline: Timeline<unknown, Value>) => Result;

/** `why` is the whole argument, in one sentence. */
export type Recount = Found & { readonly why: string };

export interface Explainers {
  /** These scan a whole partition and yield anomalies with proofs. They scale no worse than the check itself. */
  readonly inWhole?: readonly Scan<Iterable<Found>>[];
  /** Confirms a wrong count by adding up, where no search would end in time. */
  readonly byRecounting?: Scan<Recount | null>;
  /** Finds an answer that contradicts the order of the store's own revisions. */
  readonly byRevisions?: Scan<Found | null>;
  /** Classifies a small core that is already confirmed. Returns null if no kind fits. */
  readonly ofCore?: (part: Part, core: readonly Call[]) => Found | null;
}
