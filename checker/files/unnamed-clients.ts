/**
 * Where a file names no clients, each operation is a session of its own, and every promise about sessions would hold by
 * default.
 */

import type { Notation } from '../../history/notation.ts';
import { because, buildVerdictReasons, reasonsOf } from '../../history/reasons/reason.ts';
import { boundsOf, type Expectation, isIsolationPromise, isWeakerPromise } from '../expectations.ts';
import type { Verdict } from '../verdict.ts';

const isAboutSessions = (level: Expectation): boolean =>
  isWeakerPromise(level) || (isIsolationPromise(level) && boundsOf(level).stronger.startsWith('strong-session'));

/**
 * Takes back what a verdict says in favour of such promises. A violation stands, because sessions could only add to it.
 */
export function withoutSessions(verdict: Verdict, notation: Notation = {}): Verdict {
  const unnamed = notation.traits?.unnamed ?? (notation.anonymous ? 'the file names no clients' : null);
  if (unnamed === null) return verdict;
  const { promises, isolation, outcome, judging } = verdict;
  const expected = judging?.expect?.find(isAboutSessions);
  const rest = { ...verdict, ...(promises && { promises: { ...promises, holds: [] } }) };
  if (expected !== undefined && (outcome === 'pass' || outcome === 'vacuous')) {
    const { isolation: _, ...undecided } = rest;
    const why = `${expected} is a promise about each client's session, but ${unnamed}`;
    return {
      ...undecided,
      outcome: 'unknown',
      valid: 'unknown',
      ...buildVerdictReasons([because('levels-undecided', { why })]),
    };
  }
  if (isolation?.holds.includes('strict-serializable') || !isolation?.holds.some(isAboutSessions)) return rest;
  return {
    ...rest,
    ...buildVerdictReasons([...reasonsOf(verdict), `the levels with sessions were not put to the test: ${unnamed}`]),
  };
}
