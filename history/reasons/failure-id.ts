/**
 * Computes the id of a failure's fingerprint, by which the same failure is recognised across nightly runs. The id
 * hashes the outcome, the system, and those parts of the failure's reason that do not vary between runs.
 */

import { createHash } from 'node:crypto';
import { parseLegacyReason } from './legacy-sentences.ts';
import type { Reason } from './reason.ts';

const TITLE_CHARS_MAX = 160;
/** Fingerprints of earlier versions kept only this much of a cause in their titles, so no more is hashed. */
const CAUSE_CHARS_MAX = 80;

export function computeFailureId(outcome: string, system: string | null, parts: readonly string[]): string {
  return createHash('sha256')
    .update(JSON.stringify([outcome, system, ...parts]))
    .digest('hex')
    .slice(0, 12);
}

/** The parts of a reason that stay the same when a failure recurs. Its sentence is left out, as it may be reworded. */
export function stablePartsOf({ code, data: { name = '', cause = '' } }: Reason): string[] {
  const maskedCause = maskVaryingParts(String(cause)).trimEnd();
  return code === 'other'
    ? [maskedCause]
    : [code, maskVaryingParts(String(name)), maskedCause.slice(0, CAUSE_CHARS_MAX)];
}

/**
 * Earlier versions hashed a reason's sentence. Gives such a fingerprint the id that the same failure gets today. This
 * happens whenever a nightly run is read, so it covers result files and read-only databases too.
 */
export function migrateFingerprint<F extends { id: string; outcome: string; title: string; code?: string | undefined }>(
  stored: F,
): F {
  const { outcome, title, code } = stored;
  // A title has the form "label: sentence (system)".
  const [, label, sentence = '', system = ''] = /^(\w+): (.*) \(((?:[^()]|\([^()]*\))*)\)$/.exec(title) ?? [];
  // A fingerprint with a code is current. One that is labelled with an anomaly, not an outcome or a crash, keeps its
  // id.
  if (code !== undefined || (label !== outcome && label !== 'Crash')) return stored;
  const reason = parseLegacyReason(sentence);
  // An error from merging a sharded nightly run is hashed without a system, and its id has not changed.
  if (stored.id === computeFailureId(outcome, null, [title.slice(label.length + 2)])) return stored;
  return {
    ...stored,
    code: reason.code,
    id: computeFailureId(outcome, system, [...(label === 'Crash' ? ['crash'] : []), ...stablePartsOf(reason)]),
  };
}

/** Masks the parts of an error that vary between runs: paths, node names, and decimal and hexadecimal numbers. */
export function maskVaryingParts(reason: string): string {
  return reason
    .replace(/(?:\.{0,2}\/)?(?:[\w.@+-]+\/)+[\w.@+-]*/g, '…')
    .replace(/\bn\d+\b/g, 'n#')
    .replace(/\b0x[0-9a-f]+\b|\b[0-9a-f]{8,}\b/gi, '#')
    .replace(/\d+(?:[.,]\d+)*/g, '#')
    .replace(/\s+/g, ' ')
    .trim()
    .slice(0, TITLE_CHARS_MAX);
}
