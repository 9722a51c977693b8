/**
 * The snapshot on disk: one file, `snapshot`, replaced atomically (Disk.replace). It is framed like a batch of the log:
 * a header with checksums, one line of metadata, then the serialized state machine. State and index are in one file, so
 * a crash can't separate them.
 */

import type { Snapshot, SnapshotMeta } from '../raft/ready.ts';
import { encodeBatch, judgeBatch } from './log-format.ts';

export const SNAPSHOT_FILE = 'snapshot';
const FORMAT = 'ordeal-snapshot-1';

export function encodeSnapshot({ index, term, membership, data }: Snapshot): Uint8Array {
  return encodeBatch(0, `${JSON.stringify({ format: FORMAT, index, term, membership })}\n${data}\n`);
}

/** Decodes a snapshot file, or returns why it is invalid. */
export function decodeSnapshot(bytes: Uint8Array): Snapshot | { readonly reason: string } {
  // The file is a single batch, at offset 0 and with number 0. This verifies its checksums.
  const batch = judgeBatch(bytes, 0, 0);
  if (batch.kind !== 'batch') return { reason: batch.kind === 'end' ? 'the file is empty' : batch.reason };
  if (batch.end !== bytes.length) return { reason: `${bytes.length - batch.end} bytes too many` };
  const lineEnd = batch.records.indexOf('\n');
  const { format, ...meta } = JSON.parse(batch.records.slice(0, lineEnd)) as SnapshotMeta & { format: string };
  if (format !== FORMAT) return { reason: `its format is ${JSON.stringify(format)}, not ${FORMAT}` };
  return { ...meta, data: batch.records.slice(lineEnd + 1, -1) };
}
