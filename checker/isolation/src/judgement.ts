/** The findings for a list or register history. */

import type { Anomaly } from './anomalies.ts';
import type { Certify } from './certificate.ts';
import type { Faults } from './faults.ts';
import { type BrokenFrom, type LevelName, UNBROKEN } from './levels.ts';

export interface Judgement {
  readonly faults: Faults;
  /** The levels proven broken and proven to hold, considering only cycles. */
  readonly brokenFrom: BrokenFrom;
  readonly heldBelow: BrokenFrom;
  /** Cyclic anomalies only. */
  readonly anomalies: readonly Anomaly[];
  /** Finds a cycle for a broken level that `isPartial`. */
  readonly partialAnomaly: (breaks: LevelName) => Anomaly | null;
  /** Finds an order for a level that holds. */
  readonly certify: Certify;
}

/** Receives the levels that are proven to hold before the searches begin. */
export type OnHeld = (faults: Faults, heldBelow: BrokenFrom) => void;

export const withoutCircles = (faults: Faults, certify: Certify): Judgement => ({
  faults,
  brokenFrom: UNBROKEN,
  heldBelow: UNBROKEN,
  anomalies: [],
  partialAnomaly: () => null,
  certify,
});
