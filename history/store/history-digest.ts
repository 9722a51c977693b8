/**
 * The SHA-256 of a history, stored with each trial when recording ends. It detects later changes, such as manual edits
 * or disk corruption. It is not tamper-proof: anyone who can change the history can also change the digest.
 */

import { createHash } from 'node:crypto';
import type { Operation } from '../operation.ts';

const CHUNK_CHARS = 1 << 16;

/** The hexadecimal digest of the operations, in the given order. */
export function historyDigest(operations: Iterable<Operation>): string {
  const hash = createHash('sha256');
  let chunk = '';
  for (const { index, process, f, key, value, outcome, result, error, invokedAt, completedAt, node } of operations) {
    const cells = [index, process, f, key, value, outcome, result, error, invokedAt, completedAt, node];
    chunk += `${JSON.stringify(cells)}\n`;
    if (chunk.length < CHUNK_CHARS) continue;
    hash.update(chunk);
    chunk = '';
  }
  return hash.update(chunk).digest('hex');
}
