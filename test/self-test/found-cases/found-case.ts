/** This folder has a case for each wrong verdict that Ordeal once gave, with only the fields that matter. */

import type { Case } from '../case.ts';
import type { EXIT } from '../run-case.ts';

export interface FoundCase {
  readonly fields: Partial<Case>;
  /**
   * The suite tries a case once. Without faults, a trial lasts half a second times this, and a busy machine needs more
   * than that.
   */
  readonly patience?: number;
  /**
   * The properties allow several outcomes. These two show that the command got as far as the decision that was wrong.
   */
  readonly outcome: keyof typeof EXIT;
  readonly says: RegExp;
}

export type FoundCases = { readonly [what: string]: FoundCase };

export const SIMULATED = { world: 'simulator' } as const;
export const CUT_IN_BOTH_WORLDS = {
  ...SIMULATED,
  description: 'javascript',
  faults: ['power'],
  inBothWorlds: true,
} as const;
export const CHANGES_ROLE = {
  ...SIMULATED,
  description: 'javascript',
  flaws: ['stale'],
  quirks: ['changes-role'],
  faults: [],
} as const;
