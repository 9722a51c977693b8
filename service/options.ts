/** The service's settings and limits. */

import type { PruneRule } from '../series/prune.ts';
import type { JudgeNames } from '../trial/imported/import-options.ts';
import type { Definitions } from '../trial/spec/definitions.ts';
import type { SystemOffer } from './offers.ts';

export interface ServiceOptions {
  /** The results folder, which holds the results database and the reports. */
  readonly store: string;
  readonly host: string;
  /** Use 0 to pick any free port. */
  readonly port: number;
  /** Required for non-loopback addresses. Null disables authentication; so does "", which a public name forbids. */
  readonly token: string | null;
  /** Host names to accept in addition to this machine's own. */
  readonly hostNames: readonly string[];
  /** Whether the badge may be seen without the token, so that a README on another site can show it. */
  readonly publicBadge: boolean;
  readonly limits: ServiceLimits;
  /** The configuration file, unless it is the default. It decides which failures block nightly runs. */
  readonly config?: string | undefined;
  /** The project's systems, with their files loaded. The first is the default. */
  readonly offers?: readonly SystemOffer[];
  /** The user's files that requests may name. */
  readonly definitions?: Definitions | undefined;
  /** The project's checker settings, which apply to an upload that names no model or workload. */
  readonly project?: JudgeNames;
  /** Which old trials to delete. Default: none. */
  readonly prune?: PruneRule | undefined;
}

/**
 * Limits that a deployment may want to change. Timeouts that only guard against hangs are defined where they are used.
 */
export interface ServiceLimits {
  /** How many trials may run at the same time. */
  readonly trialsAtOnce: number;
  /** How many trials may wait in the queue. */
  readonly waitingTrialsMax: number;
  /** How many uploads and rechecks may wait in the queue. */
  readonly waitingChecksMax: number;
  /** Size of one uploaded history or bundle. */
  readonly uploadBytesMax: number;
  /** Total size of queued uploads. */
  readonly waitingBytesMax: number;
  /** Rate limits per client address. One covers all requests; the other covers only requests that change state. */
  readonly requestsPerMinute: number;
  readonly changesPerMinute: number;
  readonly connectionsMax: number;
  readonly streamsMax: number;
  /** How long child processes get to finish when the service stops or a trial is cancelled. */
  readonly graceMs: number;
}

export const DEFAULT_SERVICE_LIMITS: ServiceLimits = {
  trialsAtOnce: 1,
  waitingTrialsMax: 100,
  waitingChecksMax: 20,
  uploadBytesMax: 64 * 2 ** 20,
  waitingBytesMax: 512 * 2 ** 20,
  requestsPerMinute: 1200,
  changesPerMinute: 120,
  connectionsMax: 256,
  streamsMax: 64,
  graceMs: 15_000,
};
