/**
 * The interface between check.ts and the checkers for list-append and rw-register histories: which levels to decide,
 * and what was found. Examples and certificates are costly, so they are computed on demand.
 */

import type { Anomaly } from './anomalies/anomalies.ts';
import type { NonCycleAnomalies } from './anomalies/non-cycle.ts';
import type { Certify } from './certificate/certificate.ts';
import type { Edges } from './graph/edges.ts';
import { type LevelBounds, type LevelName, NO_LEVEL_BROKEN } from './levels/levels.ts';

export interface Judgement {
  readonly nonCycleAnomalies: NonCycleAnomalies;
  /**
   * For each isolation level, the lowest strength at which cycles violate it: 0 is plain, 1 adds session order, 2 real
   * time too, and 3 means never.
   */
  readonly brokenFromStrength: LevelBounds;
  /**
   * On the same scale, the strength below which the level is proven to have no such cycle. Between the two, it is
   * undecided.
   */
  readonly heldBelowStrength: LevelBounds;
  /** Finds an example of each kind of cycle that occurs. */
  readonly findCycles: () => readonly Anomaly[];
  /** Finds a cycle that breaks prefix consistency, causal or read atomic, which those of `findCycles` need not do. */
  readonly findSpecificCycle: (breaks: LevelName) => Anomaly | null;
  /** Finds an order for a level that holds. */
  readonly certify: Certify;
}

export interface Goals {
  /** The levels that may use the whole budget. */
  readonly levels: readonly LevelName[];
  /**
   * The time limit for all other levels, which are decided afterwards. Without it, they may use the whole budget too.
   */
  readonly othersMs?: number | undefined;
  /** Looks for the cycles of a level even if a non-cycle anomaly breaks it anyway. */
  readonly ignoresNonCycleAnomalies?: true;
}

/** The finding for one level. */
export type Decision =
  /** `events` orders the snapshots and commits of all transactions, as in a certificate. */
  | { readonly outcome: 'holds'; readonly events?: Int32Array }
  /** `edges` has a forbidden cycle. It may assume a write order, but then every other order has one too. */
  | { readonly outcome: 'broken'; readonly edges: Edges }
  | { readonly outcome: 'unknown' };

export const createAcyclicJudgement = (nonCycleAnomalies: NonCycleAnomalies, certify: Certify): Judgement => ({
  nonCycleAnomalies,
  brokenFromStrength: NO_LEVEL_BROKEN,
  heldBelowStrength: NO_LEVEL_BROKEN,
  findCycles: () => [],
  findSpecificCycle: () => null,
  certify,
});
