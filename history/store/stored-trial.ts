/** A trial (one run of a system under a workload and faults) as the `trials` table of the results database holds it. */

import type { Json } from '../operation.ts';
import type { TrialOutcome } from '../trial-records.ts';

/** `unfinished`: the process that recorded it died before the end. Its record is a prefix, and can be judged. */
export type TrialState = 'running' | 'finished' | 'unfinished';

/** The fields that are known before a trial runs. */
export interface NewTrial {
  readonly spec: Json;
  readonly seed: number | null;
  readonly system: string | null;
  readonly world: string | null;
  readonly workload: string | null;
  readonly nodes: readonly string[];
  /** Milliseconds since 1970. */
  readonly startedAt: number;
  /** Where the trial came from: the commit, versions, host, CPU and so on. */
  readonly provenance: { readonly [name: string]: Json };
}

export interface TrialRow extends NewTrial {
  /** The user-facing id, e.g. "2026-11-21-0403-register-s42". */
  readonly id: string;
  readonly state: TrialState;
  readonly durationNs: number | null;
  readonly outcome: TrialOutcome | null;
  /** The Verdict as stored, or null while there is none. */
  readonly verdict: Json;
  /** The title of a violation's report, such as "Stale read". Null until this version has written the report. */
  readonly anomaly: string | null;
  /** Coverage counters: how often each named situation occurred. */
  readonly marks: { readonly [name: string]: number };
  /** A hash of a simulated execution, which shows whether a rerun was identical. */
  readonly traceHash: string | null;
  readonly reportPath: string | null;
  /**
   * The history's SHA-256 (`historyDigest`), taken when recording ended. Null until then, and for trials from older
   * versions.
   */
  readonly historyDigest: string | null;
}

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
