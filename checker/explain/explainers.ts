/**
 * The hooks with which a model classifies its violations of linearizability. explain.ts tries them in this order on a
 * rejected partition. Without any of them, each violation is reported as "No possible order".
 */

import type { Value } from '../porcupine-ts/src/model.ts';
import type { Timeline } from '../porcupine-ts/src/timeline.ts';
import type { CheckedCall, ClassifiedAnomaly, RejectedPartition } from './detection.ts';

type Scan<Result> = (part: RejectedPartition, timeline: Timeline<unknown, Value>) => Result;

/** An anomaly that was confirmed by counting. `why` is the whole argument, in one sentence. */
export type Recount = ClassifiedAnomaly & { readonly why: string };

export interface Explainers {
  /**
   * These scan a whole partition and yield suspected anomalies, each with a few operations for explain.ts to confirm.
   * They scale no worse than the check itself.
   */
  readonly scanners?: readonly Scan<Iterable<ClassifiedAnomaly>>[];
  /** Confirms a wrong count by adding up, where no search would end in time. */
  readonly byRecounting?: Scan<Recount | null>;
  /** Finds an answer that contradicts the order of the store's own revisions. */
  readonly byRevisions?: Scan<ClassifiedAnomaly | null>;
  /** Classifies a core, a small subhistory that is confirmed not to be linearizable. Returns null if no kind fits. */
  readonly classifyCore?: (part: RejectedPartition, core: readonly CheckedCall[]) => ClassifiedAnomaly | null;
}
