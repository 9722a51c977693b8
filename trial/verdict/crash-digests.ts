/** Notes in a verdict what identifies its crashes. The outcome and the anomalies themselves stay as they are. */

import type { Anomaly, Verdict } from '../../checker/verdict.ts';
import { type CrashDigests, computeDigest } from '../../history/crashes/digest.ts';
import { CRASH_DIGESTS } from '../../history/crashes/digest-names.ts';
import { formatCrashText, formatSanitizerText } from '../../history/crashes/text.ts';

export function addCrashDigests(
  verdict: Verdict,
  digest: (anomaly: Anomaly, index: number) => CrashDigests | { readonly isStackUnread: true } | undefined,
): Verdict {
  const anomalies = verdict.anomalies.map((anomaly, index) => {
    const digests = digest(anomaly, index);
    return digests ? { ...anomaly, facts: { ...anomaly.facts, ...digests } } : anomaly;
  });
  return { ...verdict, anomalies };
}

/** Sanitizers' reports, and crashes that have no digest yet, are identified by their text. Call it before masking. */
export function digestCrashText({ shape, facts }: Anomaly): CrashDigests | undefined {
  const reason = shape === 'crash' ? facts.codedReason : undefined;
  if (CRASH_DIGESTS.some((name) => name in { ...facts, ...reason?.data })) return undefined;
  const text = shape === 'sanitizer-report' ? formatSanitizerText(facts) : reason && formatCrashText(reason);
  return text ? { messageDigest: computeDigest(text) } : undefined;
}
