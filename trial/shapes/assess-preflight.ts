/**
 * What a preflight of shapes means for its trial, apart from a violation. A client or a simulator that fails on long
 * data sets a limit. Any other trouble counts: the trial runs, and may show more, but it cannot pass.
 */

import type { Verdict } from '../../checker/verdict.ts';
import { isClientFailure } from '../../history/reasons/client-failures.ts';
import { because, hasReason, type Reason, reasonsOf } from '../../history/reasons/reason.ts';
import { truncate } from '../../runtime/text.ts';
import type { ShapeFindings } from './findings.ts';
import type { StoreLimits } from './limits.ts';

export interface ShapeAssessment {
  /** What the store takes. Undefined if not even plain data worked. */
  readonly limits?: StoreLimits | undefined;
  readonly doubt?: Reason | undefined;
}

export function assessShapePreflight(verdict: Verdict, findings: ShapeFindings | undefined): ShapeAssessment {
  const { limits, isStuck } = findings ?? {};
  if (isStuck) return { limits, doubt: because('shapes-stopped-store') };
  const [reason] = reasonsOf(verdict);
  if (verdict.outcome !== 'broken' || reason === undefined) return { limits };
  const failure = truncate(reason.text, 300);
  const isLimit = isClientFailure(reason) || reason.code === 'program-unfit';
  if (limits === undefined || !isLimit || hasReason(verdict, 'contradiction-untrusted'))
    return { limits, doubt: because('shape-preflight-broken', { name: reason.code, failure }) };
  return { limits: { ...limits, endedBy: failure } };
}
