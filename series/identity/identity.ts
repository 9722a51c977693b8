/**
 * The identity of a failure: what stays the same when a bug recurs. It is made from an anomaly's coded fields, and
 * leaves out seeds, keys, times, line numbers and wording. A trial's *symptoms* are the identities of its anomalies.
 *
 * Corpus entries store identities, and the ids of nightly runs hash them, so their codes must not change.
 */

import { z } from 'zod';
import type { Anomaly } from '../../checker/verdict.ts';
import type { CrashDigests } from '../../history/crashes/digest.ts';
import { CRASH_DIGESTS } from '../../history/crashes/digest-names.ts';

export interface Identity {
  /** The check that failed, such as "linearizability" or "crash". */
  readonly check: string;
  /** A code, such as "never-written" or an invariant's name. For a crash, its error and place without any values. */
  readonly kind: string;
  /** For the kind "no-order": the names of the operations in its proof, sorted. */
  readonly operations?: readonly string[] | undefined;
  /** For a crash or a sanitizer's report. */
  readonly digests?: CrashDigests | undefined;
}

export const identitySchema: z.ZodType<Identity> = z.object({
  check: z.string(),
  kind: z.string(),
  operations: z.array(z.string()).optional(),
  digests: z.partialRecord(z.enum(CRASH_DIGESTS), z.number()).optional(),
});

export type TimeSpan = readonly [from: number, to: number];

export interface IdentifiedAnomaly {
  readonly anomaly: Anomaly;
  readonly identity: Identity;
  /** It looked like a loss, but only replicas that were behind missed the write. */
  readonly isOnlyOnReplicas?: true;
  /** For a loss: when it happened. */
  readonly span?: TimeSpan;
}

const wrongAnswer = (kind: string): Identity => ({ check: 'linearizability', kind });

export const STALE_READ = wrongAnswer('write-seen-late');
export const READS_DISAGREE = wrongAnswer('reads-disagree');
/** A value, a count, or whatever else is neither of the next two. */
export const LOST_WRITE = wrongAnswer('write-lost');
/** Of a set, list, queue or log. */
export const LOST_ELEMENT = wrongAnswer('lost-element');
/** A lock, a token or a unique id that the store forgot it had given out. */
export const LOST_GRANT = wrongAnswer('grant-lost');
/** The trial stopped before the final reads, which would have told the two apart. */
export const STALE_OR_LOST = wrongAnswer('write-missed');
