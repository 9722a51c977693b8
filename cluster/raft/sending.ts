/**
 * Sends a leader's entries, heartbeats and snapshot chunks to one follower. As in etcd, the follower's progress is in
 * the state probe (one message at a time), replicate (pipelined) or snapshot. It is `active` if it has replied since
 * the last quorum check.
 */

import type { Core } from './core.ts';
import type { FollowerProgress } from './progress.ts';
import type { Entry } from './ready.ts';
import type { RaftNodeId } from './types.ts';

const NO_ENTRIES: readonly Entry[] = [];

/** Heartbeats to wait for the reply to a snapshot chunk before resending it. */
const CHUNK_RESEND_HEARTBEATS = 3;

/** Caches the last slice of entries sent, since followers usually need the same one. */
export interface EntrySliceCache {
  from: number;
  to: number;
  entries: readonly Entry[];
}

function entriesFrom(core: Core, from: number, cache: EntrySliceCache): readonly Entry[] {
  const { appendEntriesMax, appendBytesMax } = core.options.limits;
  if (cache.from === from && cache.entries.length > 0) return cache.entries;
  cache.to = core.log.lastWithin(from, appendEntriesMax, appendBytesMax, core.rules.sendsOversizedEntry);
  cache.from = from;
  cache.entries = cache.to < from ? NO_ENTRIES : core.log.slice(from, cache.to);
  return cache.entries;
}

/** Sends AppendEntries whose new entries follow `prevIndex`, which the log must still hold. */
function sendAppend(
  core: Core,
  node: RaftNodeId,
  progress: FollowerProgress,
  prevIndex: number,
  entries: readonly Entry[],
): void {
  const prevTerm = core.log.termAt(prevIndex);
  if (prevTerm === null) throw new RangeError(`${core.id} has no entry ${prevIndex} to send after`);
  progress.hasSentAppend = true;
  progress.sentCommit = Math.max(progress.sentCommit, Math.min(core.commit, prevIndex + entries.length));
  core.send(node, {
    type: 'append',
    term: core.term,
    prevIndex,
    prevTerm,
    entries,
    commit: core.commit,
    round: core.reads.round,
  });
}

/** Sends an empty AppendEntries, which serves as heartbeat, probe and commit index update. */
export function sendHeartbeat(core: Core, node: RaftNodeId, progress: FollowerProgress): void {
  const prevIndex = Math.min(Math.max(progress.next - 1, core.log.baseIndex), core.log.lastIndex);
  sendAppend(core, node, progress, prevIndex, NO_ENTRIES);
}

/**
 * Sends what the follower needs and its window allows. `heartbeat` forces a heartbeat. Returns true if it sent an
 * AppendEntries.
 */
export function sendTo(
  core: Core,
  node: RaftNodeId,
  progress: FollowerProgress,
  heartbeat: boolean,
  cache: EntrySliceCache,
): boolean {
  if (progress.state !== 'snapshot' && progress.next <= core.log.baseIndex) beginSnapshot(core, progress);
  let sent = false;
  if (progress.state === 'snapshot') sendChunk(core, node, progress);
  // The entries were compacted, and no snapshot could be started yet.
  else if (progress.next <= core.log.baseIndex) sent = false;
  else if (progress.state === 'replicate') sent = sendPipelined(core, node, progress, cache);
  else sent = sendProbe(core, node, progress, heartbeat, cache);
  if (heartbeat && !sent) sendHeartbeat(core, node, progress);
  return heartbeat || sent;
}

function sendPipelined(core: Core, node: RaftNodeId, progress: FollowerProgress, cache: EntrySliceCache): boolean {
  let sent = false;
  while (progress.next <= core.log.lastIndex && progress.inflight < core.options.limits.inflightMax) {
    const entries = entriesFrom(core, progress.next, cache);
    if (entries.length === 0) break;
    sendAppend(core, node, progress, progress.next - 1, entries);
    progress.recordSent(progress.next + entries.length - 1);
    sent = true;
  }
  return sent;
}

function sendProbe(
  core: Core,
  node: RaftNodeId,
  progress: FollowerProgress,
  heartbeat: boolean,
  cache: EntrySliceCache,
): boolean {
  if (progress.paused) return false;
  if (progress.next > core.log.lastIndex && !heartbeat) return false;
  const includesEntries = progress.next <= core.log.lastIndex && (progress.active || !progress.hasSentAppend);
  sendAppend(
    core,
    node,
    progress,
    progress.next - 1,
    includesEntries ? entriesFrom(core, progress.next, cache) : NO_ENTRIES,
  );
  progress.paused = true;
  return true;
}

function beginSnapshot(core: Core, progress: FollowerProgress): void {
  if (core.heldSnapshot === null || core.heldSnapshot.index < core.log.baseIndex || !progress.active) return;
  core.mark('snapshot-sent');
  progress.becomeSnapshot(core.heldSnapshot);
}

function sendChunk(core: Core, node: RaftNodeId, progress: FollowerProgress): void {
  const { transfer } = progress;
  if (transfer === null || transfer.outstanding || !progress.active) return;
  const { snapshot, offset } = transfer;
  transfer.outstanding = true;
  transfer.heartbeatsWaited = 0;
  core.send(node, {
    type: 'snapshot',
    term: core.term,
    index: snapshot.index,
    indexTerm: snapshot.term,
    membership: snapshot.membership,
    offset,
    total: snapshot.data.length,
    chunk: snapshot.data.slice(offset, offset + core.options.snapshotChunkBytes),
    round: core.reads.round,
  });
}

/** Called when a heartbeat is due: allows overdue probes and chunks to be resent, since they may have been lost. */
export function allowResend(core: Core, progress: FollowerProgress): void {
  progress.paused = false;
  const { transfer } = progress;
  if (transfer === null || !transfer.outstanding || ++transfer.heartbeatsWaited < CHUNK_RESEND_HEARTBEATS) return;
  core.mark('snapshot-resumed');
  transfer.outstanding = false;
}
