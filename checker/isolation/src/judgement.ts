/** The findings for a list or register history. */

import type { Anomaly } from './anomalies.ts';
import type { Certify } from './certificate.ts';
import type { Faults } from './faults.ts';
import type { Edges } from './graph/edges.ts';
import { type BrokenFrom, type LevelName, UNBROKEN } from './levels.ts';

export interface Judgement {
  readonly faults: Faults;
  /** The levels proven broken and proven to hold, considering only cycles. */
  readonly brokenFrom: BrokenFrom;
  readonly heldBelow: BrokenFrom;
  /** Cyclic anomalies only. */
  readonly anomalies: () => readonly Anomaly[];
  /** Finds a cycle for a broken level that `isPartial`. */
  readonly partialAnomaly: (breaks: LevelName) => Anomaly | null;
  /** Finds an order for a level that holds. */
  readonly certify: Certify;
}

export interface Goals {
  /** The levels that may use the whole budget. */
  readonly levels: readonly LevelName[];
  /** The most time for the other levels after that. Without it, they may use the whole budget too. */
  readonly othersMs?: number | undefined;
  /** Looks for the cycles of a level even if a fault breaks it anyway. */
  readonly ignoresFaults?: true;
}

/** The finding for one level. */
export type Decision =
  /** `events` orders the snapshots and commits of all transactions, as in a certificate. */
  | { readonly outcome: 'holds'; readonly events?: Int32Array }
  /** `edges` has a forbidden cycle. It may assume a write order, but then every other order has one too. */
  | { readonly outcome: 'broken'; readonly edges: Edges }
  | { readonly outcome: 'unknown' };

export const withoutCircles = (faults: Faults, certify: Certify): Judgement => ({
  faults,
  brokenFrom: UNBROKEN,
  heldBelow: UNBROKEN,
  anomalies: () => [],
  partialAnomaly: () => null,
  certify,
});
