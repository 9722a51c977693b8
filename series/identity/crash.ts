/**
 * The identity of a crash or a sanitizer's report: the text that it printed, and then its digests, as in
 * "SyntaxError: … at log.js | load [stackDigest 5e0c…]". Records up to 0.4.0 have only the text.
 */

import type { Anomaly } from '../../checker/verdict.ts';
import type { CrashDigests } from '../../history/crashes/digest.ts';
import { CRASH_DIGESTS } from '../../history/crashes/digest-names.ts';
import { parseLegacyReason } from '../../history/reasons/legacy-sentences.ts';
import type { Reason } from '../../history/reasons/reason.ts';
import type { Fingerprint } from '../../history/store/nightly-run.ts';

/** Why a node crashed. Earlier releases stored only the sentence. */
export const crashReasonOf = ({ facts }: Anomaly): Reason => facts.codedReason ?? parseLegacyReason(facts.reason ?? '');

export const crashDigestsOf = (anomaly: Anomaly): CrashDigests =>
  ({ ...anomaly.facts, ...crashReasonOf(anomaly).data }) as CrashDigests;

/** What follows the text in an identity. */
export function formatDigests(anomaly: Anomaly): string {
  const digests = crashDigestsOf(anomaly);
  return CRASH_DIGESTS.map((name) =>
    typeof digests[name] === 'number' ? ` [${name} ${digests[name].toString(16)}]` : '',
  ).join('');
}

const DIGEST = new RegExp(String.raw` \[(?:${CRASH_DIGESTS.join('|')}) [\da-f]+\]`, 'g');

/** Any other identity is all text. */
export const splitIdentity = (identity: string): { text: string; digests: string[] } => ({
  text: identity.replace(DIGEST, ''),
  digests: identity.match(DIGEST) ?? [],
});

export const findFunctionDigest = (identity: string): string | undefined =>
  splitIdentity(identity).digests.find((digest) => digest.includes('functionDigest'));

export const findNativeDigest = (identity = ''): string | undefined =>
  splitIdentity(identity).digests.find((digest) => digest.includes('nativeDigest'));

/** Whether this is a crash that printed no stack, so that only gdb can tell it from others. */
export const lacksPrintedStack = (identity = ''): boolean =>
  splitIdentity(identity).digests.some((digest) => /exitDigest|messageDigest/.test(digest));

/**
 * Whether a rerun shows the same failure. A crash also recurs if it prints the same text after an edit of its callers,
 * or if only one of the runs has a native stack. Excusing is stricter: it takes the deciding digest alone.
 */
export function isSameIdentity(one: string, other: string): boolean {
  const functions = [one, other].map(findFunctionDigest);
  if (functions.every(Boolean) && functions[0] !== functions[1]) return false;
  const a = splitIdentity(one);
  const b = splitIdentity(other);
  return a.text === b.text || a.digests.some((digest) => digest !== functions[0] && b.digests.includes(digest));
}

/** Undefined for other anomalies, and for the records of earlier releases. */
export function findIdentityBasis(anomaly: Anomaly): Fingerprint['identifiedBy'] {
  if (anomaly.violation !== 'crash') return undefined;
  const { nativeDigest, stackDigest, messageDigest, exitDigest } = crashDigestsOf(anomaly);
  if ((nativeDigest ?? stackDigest) !== undefined) return 'stack';
  if (messageDigest !== undefined) return 'message';
  return exitDigest === undefined ? undefined : 'exit';
}
