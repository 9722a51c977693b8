/**
 * Corrects the verdict on a file that names no clients. Each operation is then a session of its own, so every session
 * guarantee holds trivially, and must not be reported as checked.
 */

import type { Notation } from '../../history/notation.ts';
import { because, buildVerdictReasons, reasonsOf } from '../../history/reasons/reason.ts';
import { boundsOf, type Expectation, isIsolationExpectation, isWeakConsistency } from '../expectations.ts';
import type { Verdict } from '../verdict.ts';

const isSessionGuarantee = (level: Expectation): boolean =>
  isWeakConsistency(level) || (isIsolationExpectation(level) && boundsOf(level).stronger.startsWith('strong-session'));

/** Strict serializability implies all session levels, whoever the clients are. */
const claimsSessionLevel = ({ isolation }: Verdict): boolean =>
  isolation !== undefined &&
  !isolation.holds.includes('strict-serializable') &&
  isolation.holds.some(isSessionGuarantee);

/**
 * If the clients are unnamed, a pass of an expected session guarantee becomes unknown. A violation stands, because
 * sessions could only add constraints.
 */
export function retractSessionGuarantees(verdict: Verdict, notation: Notation = {}): Verdict {
  const whyUnnamed = notation.traits?.unnamed ?? (notation.anonymous ? 'the file names no clients' : null);
  if (whyUnnamed === null) return verdict;
  const { promises: consistencyResults, outcome, judging: judgeOptions } = verdict;
  const expected = judgeOptions?.expect?.find(isSessionGuarantee);
  const retracted = { ...verdict, ...(consistencyResults && { promises: { ...consistencyResults, holds: [] } }) };
  if (expected !== undefined && (outcome === 'pass' || outcome === 'vacuous')) {
    const { isolation: _, ...undecided } = retracted;
    const why = `${expected} is a guarantee about each client's session, but ${whyUnnamed}`;
    return {
      ...undecided,
      outcome: 'unknown',
      valid: 'unknown',
      ...buildVerdictReasons([because('levels-undecided', { why })]),
    };
  }
  if (!claimsSessionLevel(verdict)) return retracted;
  return {
    ...retracted,
    ...buildVerdictReasons([...reasonsOf(verdict), `the levels with sessions were not put to the test: ${whyUnnamed}`]),
  };
}
