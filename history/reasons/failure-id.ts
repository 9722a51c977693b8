/**
 * Computes the id of a failure's fingerprint, by which the same failure is recognised across nightly runs. The id
 * hashes the outcome, the system, and those parts of the failure's reason that do not vary between runs.
 */

import { createHash } from 'node:crypto';
import type { Reason } from './reason.ts';

const TITLE_CHARS_MAX = 160;
/** Only this much of a cause is hashed. Ids are stored, so it must not change. */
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
