/**
 * The identity of a failure: what stays the same when a bug recurs. It is made from an anomaly's coded fields, and
 * leaves out seeds, keys, times, line numbers and wording. A trial's *symptoms* are the identities of its anomalies.
 *
 * Corpus entries store identities, and the ids of nightly runs hash them, so their codes must not change.
 */

import { z } from 'zod';
import type { CrashDigests } from '../../history/crashes/digest.ts';
import { CRASH_DIGESTS } from '../../history/crashes/digest-names.ts';

export interface Identity {
  /** The check that failed, such as "linearizability" or "crash". */
  readonly check: string;
  /** A code, such as "never-written" or an invariant's name. For a crash, its error and place without any values. */
  readonly kind: string;
  /** For the kind "no-order": the names of the operations in its proof, sorted. */
  readonly operations?: readonly string[] | undefined;
  /** For a crash or a sanitizer's report. Records up to 0.4.0 have none. */
  readonly digests?: CrashDigests | undefined;
}

export const identitySchema: z.ZodType<Identity> = z.object({
  check: z.string(),
  kind: z.string(),
  operations: z.array(z.string()).optional(),
  digests: z.partialRecord(z.enum(CRASH_DIGESTS), z.number()).optional(),
});

export const wrongAnswer = (kind: string): Identity => ({ check: 'linearizability', kind });

export const STALE_READ = wrongAnswer('write-seen-late');
export const READS_DISAGREE = wrongAnswer('reads-disagree');
export const LOST_WRITE = wrongAnswer('write-lost');
export const LOST_ELEMENT = wrongAnswer('lost-element');
/** The trial stopped before the final reads, which would have told the two apart. */
export const STALE_OR_LOST = wrongAnswer('write-missed');
