/** Messages between the nightly runner and its worker process. */

import type { Fingerprint, Measures } from '../../history/store/night-records.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import type { GivenFile } from '../../trial/spec/definitions.ts';
import type { PlanItem } from './plan.ts';

/** Where an item's results go. */
export interface Places {
  /** Directory of the store. */
  readonly store: string;
  /** Directory of the night, for reports and bundles. */
  readonly out: string;
}

export type ToWorker =
  | {
      readonly type: 'run';
      readonly item: PlanItem;
      readonly places: Places;
      readonly budgetMs: number;
      readonly files: readonly GivenFile[];
    }
  /** Ends the item early; the partial record is still judged. */
  | { readonly type: 'stop' };

export type FromWorker =
  | { readonly type: 'ready' }
  | { readonly type: 'progress'; readonly text: string }
  | { readonly type: 'done'; readonly results: readonly ItemResult[] };

/** An item's result. A hunt also returns an extra result for each failure, with its own `id`. */
export interface ItemResult {
  readonly id: string;
  readonly title: string;
  readonly outcome: TrialOutcome;
  readonly sentence: string;
  readonly fingerprint: Fingerprint | null;
  readonly trial: string | null;
  readonly seed: number | null;
  /** Relative to the night's directory. */
  readonly report: string | null;
  readonly bundle: string | null;
  readonly again: string | null;
  readonly measures: Measures;
  /** How long it took on another machine, without the wait in the queue. */
  readonly wallMs?: number;
}
