/** Reads what identifies a crash or a sanitizer's report from its anomaly. */

import type { Anomaly } from '../../checker/verdict.ts';
import type { CrashDigests } from '../../history/crashes/digest.ts';
import { CRASH_DIGESTS } from '../../history/crashes/digest-names.ts';
import { type Reason, reasonFor } from '../../history/reasons/reason.ts';

/** Why a node crashed. */
export const crashReasonOf = ({ facts }: Anomaly): Reason => facts.codedReason ?? reasonFor(facts.reason ?? '');

export function crashDigestsOf(anomaly: Anomaly): CrashDigests {
  const fields: { readonly [name: string]: unknown } = { ...anomaly.facts, ...crashReasonOf(anomaly).data };
  return Object.fromEntries(
    CRASH_DIGESTS.filter((name) => typeof fields[name] === 'number').map((name) => [name, fields[name]]),
  );
}
