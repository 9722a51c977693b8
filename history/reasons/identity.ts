/** The id by which a failure is recognised from night to night. */

import { createHash } from 'node:crypto';
import type { Reason } from './reason.ts';
import { storedReason } from './stored-sentences.ts';

const TITLE_CHARS_MAX = 160;
/** A title of an earlier night holds this much of a cause, after the sentence's own words. */
const CAUSE_CHARS_MAX = 80;

export function failureId(outcome: string, system: string | null, parts: readonly string[]): string {
  return createHash('sha256')
    .update(JSON.stringify([outcome, system, ...parts]))
    .digest('hex')
    .slice(0, 12);
}

/** What stays the same when a failure recurs. The sentence is no part of it. */
export function identityOf({ code, data: { name = '', cause = '' } }: Reason): string[] {
  const said = withoutParticulars(String(cause)).trimEnd();
  return code === 'other' ? [said] : [code, withoutParticulars(String(name)), said.slice(0, CAUSE_CHARS_MAX)];
}

/**
 * Gives the fingerprint of an earlier version, which hashed a reason's sentence, the id that the same failure gets
 * today. This happens whenever a night is read, so it covers result files and read-only stores too.
 */
export function migrated<F extends { id: string; outcome: string; title: string; code?: string | undefined }>(
  stored: F,
): F {
  const { outcome, title, code } = stored;
  const [, label, sentence = '', system = ''] = /^(\w+): (.*) \(((?:[^()]|\([^()]*\))*)\)$/.exec(title) ?? [];
  if (code !== undefined || (label !== outcome && label !== 'Crash')) return stored;
  const reason = storedReason(sentence);
  // Only the problems of merging shards have no system, and their ids have not changed.
  if (stored.id === failureId(outcome, null, [title.slice(label.length + 2)])) return stored;
  return {
    ...stored,
    code: reason.code,
    id: failureId(outcome, system, [...(label === 'Crash' ? ['crash'] : []), ...identityOf(reason)]),
  };
}

/** Masks the parts of an error that vary between runs: paths, node names, and decimal and hexadecimal numbers. */
export function withoutParticulars(reason: string): string {
  return reason
    .replace(/(?:\.{0,2}\/)?(?:[\w.@+-]+\/)+[\w.@+-]*/g, '…')
    .replace(/\bn\d+\b/g, 'n#')
    .replace(/\b0x[0-9a-f]+\b|\b[0-9a-f]{8,}\b/gi, '#')
    .replace(/\d+(?:[.,]\d+)*/g, '#')
    .replace(/\s+/g, ' ')
    .trim()
    .slice(0, TITLE_CHARS_MAX);
}
