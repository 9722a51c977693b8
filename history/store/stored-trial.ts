/** A trial (one run of a system under a workload and faults) as the `trials` table of the results database holds it. */

import type { z } from 'zod';
import type { newTrialSchema, trialRowSchema } from '../schemas/trial.ts';
import type { TrialOutcome } from '../trial-records.ts';

/** `unfinished`: the process that recorded it died before the end. Its record is a prefix, and can be judged. */
export type TrialState = TrialRow['state'];

/** The fields that are known before a trial runs. */
export type NewTrial = Readonly<z.output<typeof newTrialSchema>>;

export type TrialRow = Readonly<z.output<typeof trialRowSchema>>;

/** The fields that are set when a trial ends. */
export interface TrialEnd {
  readonly durationNs: number;
  readonly outcome: TrialOutcome;
  readonly traceHash?: string | null;
  readonly marks?: { readonly [name: string]: number };
  /** When copying a trial, pass the original digest so that it is not recomputed from the current rows. */
  readonly historyDigest?: string | null;
}

/** The id of the trial that this one was shrunk from, if any. That trial may be in another database. */
export function originalOf({ provenance: { historyOf, shrunkFrom } }: Pick<TrialRow, 'provenance'>): string | null {
  const original = historyOf ?? shrunkFrom;
  return typeof original === 'string' ? original : null;
}
