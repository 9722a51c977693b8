/** A search decides which job of a hunt comes next. ../seeds.ts runs every search in the same loop. */

import type { TrialSummary } from '../../summary.ts';
import type { SeedBatch } from '../seed-spec.ts';

export interface Search {
  /** Null if no job is left, or none can be chosen before a running one has ended. */
  next(): SeedBatch | null;
  /** Takes the trials of a job that has ended after `ms`. Returns them as the hunt should count them. */
  learn?(job: SeedBatch, trials: readonly TrialSummary[], ms: number): readonly TrialSummary[];
  /** Whether the follow-up of finds should wait, because it would use up the time that the search needs. */
  readonly isUrgent?: boolean;
}

export interface SeedRange {
  readonly from: number;
  /** Exclusive. */
  readonly end: number;
}

/** Takes the seeds in numerical order, `size` in each job. */
export function searchInOrder({ from, end }: SeedRange, size: number): Search {
  let next = from;
  return {
    next() {
      const job = { from: next, count: Math.min(size, end - next) };
      next += job.count;
      return job.count > 0 ? job : null;
    },
  };
}
