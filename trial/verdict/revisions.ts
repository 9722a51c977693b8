/**
 * conclude.ts judges one run by itself. This table has every change that other runs, or the circumstances of a rerun,
 * may make to that verdict afterwards. A revision keeps the outcome or makes it unknown, so none can give a pass.
 */

import type { Blame, CrossWorldResult, Verdict } from '../../checker/verdict.ts';
import { buildVerdictReasons, type Reason, reasonsOf } from '../../history/reasons/reason.ts';

/** What later runs have shown. */
export interface Revision {
  /** A variable that the recorded trial needed is unset here. */
  readonly missingVariable?: Reason;
  /** A further run of the same spec showed a violation, which did not repeat. */
  readonly chanceFailure?: Reason | undefined;
  /** Another run of the same spec differed. */
  readonly nondeterminism?: Reason | null;
  readonly worlds?: CrossWorldResult | undefined;
  readonly blame?: Blame | undefined;
  /** Machine load or the simulator may have caused the failure. */
  readonly withdrawal?: Reason | undefined;
}

type Changes = Partial<Omit<Verdict, 'outcome'>> & { readonly outcome?: 'unknown' };

/** A series can pass beside a vacuous trial, so a doubt changes that too. */
const preventPass = ({ outcome }: Verdict, doubt: Reason | undefined): Changes | false | undefined =>
  doubt && (outcome === 'pass' || outcome === 'vacuous') && { outcome: 'unknown', ...buildVerdictReasons([doubt]) };

/** Each rule returns its changes, or a falsy value if it does not apply. */
const REVISIONS: readonly ((verdict: Verdict, revision: Revision) => Changes | false | null | undefined)[] = [
  // Such a rerun does not show that a failure is gone.
  (verdict, { missingVariable }) => preventPass(verdict, missingVariable),
  (verdict, { chanceFailure }) => preventPass(verdict, chanceFailure),
  // What the clients saw stands, even if it cannot be reproduced.
  (verdict, { nondeterminism }) => nondeterminism && buildVerdictReasons([nondeterminism, ...reasonsOf(verdict)]),
  (_, { withdrawal }) =>
    withdrawal && {
      outcome: 'unknown',
      valid: 'unknown',
      anomalies: [],
      keys: [],
      ...buildVerdictReasons([withdrawal]),
    },
  (_, { worlds }) => worlds && { worlds },
  ({ outcome }, { blame }) => outcome === 'violation' && blame && { blame },
];

/** The reasons for which a comparison of the worlds withdraws a violation. */
export const SIMULATOR_DOUBTS = ['worlds-disagree', 'failed-after-refusal'] as const;

export function reviseVerdict(verdict: Verdict, revision: Revision): Verdict {
  let revised = verdict;
  for (const rule of REVISIONS) revised = { ...revised, ...rule(revised, revision) };
  return revised;
}
