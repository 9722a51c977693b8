/** An oracle names the check that detected a failure. Different failures may share one: see series/identity/. */

import { z } from 'zod';
import type { Anomaly, Verdict } from '../../checker/verdict.ts';
import { VIOLATION_KINDS } from '../../checker/verdict-schema.ts';

export const oracleSchema = z.strictObject({
  violation: z.enum(VIOLATION_KINDS),
  /** The name of the invariant, liveness property or sanitizer's report. Null for kinds with only one check. */
  invariant: z.string().nullable(),
});

export type Oracle = Readonly<z.output<typeof oracleSchema>>;

/** The oracle of a verdict's first anomaly, or null where nothing was found. */
export function oracleOf(verdict: Verdict): Oracle | null {
  const [first] = verdict.anomalies;
  return first === undefined ? null : oracleOfAnomaly(first);
}

export function oracleOfAnomaly({ violation, shape, facts }: Anomaly): Oracle {
  if (shape === 'sanitizer-report') return { violation, invariant: String(facts.name) };
  const hasInvariantName = violation === 'invariant' || (violation === 'liveness' && shape !== 'no-progress');
  return { violation, invariant: hasInvariantName ? String(facts.invariant) : null };
}

export function isSameOracle(a: Oracle | null, b: Oracle | null): boolean {
  return a !== null && b !== null && a.violation === b.violation && a.invariant === b.invariant;
}

/** Names an oracle for display, e.g. "linearizability" or "invariant election safety". */
export function describeOracle({ violation, invariant }: Oracle): string {
  return invariant === null ? violation : `${violation} ${invariant}`;
}
