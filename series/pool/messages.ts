/** What the pool and its processes tell each other. */

import type { Reason } from '../../history/reasons/reason.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import type { GivenFile } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import type { Oracle } from '../../trial/verdict/oracle.ts';

export interface Request {
  readonly spec: CompleteSpec;
  readonly files: readonly GivenFile[];
  /** Only start the system, to learn which operations its client has. */
  readonly onlyStart: boolean;
}

export interface TrialSummary {
  readonly outcome: TrialOutcome;
  readonly oracle: Oracle | null;
  readonly shape: string | null;
  readonly summary: string;
  readonly reason?: Reason | undefined;
  readonly operations: number;
  readonly durationNs: number;
  /** The whole trial as a bundle, in base64. Not for a pass or a vacuous trial. */
  readonly bundle?: string;
  /** The answer to `onlyStart`. */
  readonly methods?: readonly string[];
}

export function withoutTrial(outcome: TrialOutcome, summary: string): TrialSummary {
  return { outcome, oracle: null, shape: null, summary, operations: 0, durationNs: 0 };
}
