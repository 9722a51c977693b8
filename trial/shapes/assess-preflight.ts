/**
 * What a preflight of shapes means for its trial, apart from a violation. After any trouble there the trial still runs,
 * and may show more, but it cannot pass.
 */

import type { Verdict } from '../../checker/verdict.ts';
import { isClientFailure } from '../../history/reasons/client-failures.ts';
import { because, hasReason, type Reason, reasonsOf } from '../../history/reasons/reason.ts';
import { truncate } from '../../runtime/text.ts';
import type { DriveResult } from '../phases/driver.ts';
import type { StoreLimits } from './limits.ts';

export interface ShapeAssessment {
  /** What the store takes. Undefined if not even plain data worked. */
  readonly limits?: StoreLimits | undefined;
  readonly doubt?: Reason | undefined;
}

export function assessShapePreflight(verdict: Verdict, drive: DriveResult | null | undefined): ShapeAssessment {
  const { limits, isStuck, trouble, isTryingText } = drive?.shaped ?? {};
  if (isStuck) return { limits, doubt: because('shapes-stopped-store') };
  if (trouble !== undefined)
    return { limits, doubt: because('shape-preflight-broken', { name: 'call-failed', failure: trouble }) };
  const [reason] = reasonsOf(verdict);
  // Without a main phase the run is vacuous at best. Its time need not suffice for reading all bulk keys.
  const hasServed = typeof drive?.recoveredAfterNs === 'number' && !drive.finalReads?.unreadable;
  const isClean = hasServed && (verdict.outcome === 'vacuous' || reason?.code === 'bulk-unchecked');
  if (isClean || verdict.outcome === 'violation' || reason === undefined) return { limits };
  if (reason.code === 'store-may-be-full' || reason.code === 'answer-too-large') return { limits, doubt: reason };
  const failure = truncate(reason.text, 300);
  // The client takes no text at all, or the simulator lacks a system call that the store now needs.
  const isUntried = (isTryingText && isClientFailure(reason)) || reason.code === 'program-unfit';
  if (limits !== undefined && isUntried && !hasReason(verdict, 'contradiction-untrusted'))
    return { limits: { ...limits, endedBy: failure } };
  return { limits, doubt: because('shape-preflight-broken', { name: reason.code, failure }) };
}
