/** Log replication (the paper, section 5.3): AppendEntries, its reply, and what a leader sends when. */

import { advanceChange } from './change.ts';
import { advanceCommit } from './commit.ts';
import type { Core } from './core.ts';
import type { Append, AppendReply } from './messages.ts';
import { beginRound, confirmReads, forwardReads } from './reading.ts';
import type { Entry } from './ready.ts';
import { becomeFollower, followLeader } from './roles.ts';
import { retryLost, type SharedRun, sendTo } from './sending.ts';
import { handOverIfReady } from './transfer.ts';
import type { NodeId } from './types.ts';

/** Sends all messages that have become due since the last flush. This is where entries are batched. */
export function flush(core: Core): void {
  if (!core.flushNeeded) return;
  core.flushNeeded = false;
  if (core.role === 'leader') sendAll(core);
  else if (!core.rules.sendsOnlyAsLeader && core.progress.size > 0) {
    // Planted bug: resend all unacknowledged entries after stepping down.
    for (const progress of core.progress.values())
      progress.becomeProbe(Math.min(progress.match, core.log.lastIndex) + 1);
    sendAll(core);
    core.progress.clear();
  }
  if (core.role !== 'leader') forwardReads(core);
}

function sendAll(core: Core): void {
  const broadcast = beginRound(core, core.reads.waiting.length > 0 && hasNewEntries(core));
  const shared: SharedRun = { from: 0, to: 0, entries: [] };
  // Appends to every follower double as a heartbeat, unless the lease needs a new round or a follower needs a retry.
  let replacesHeartbeat = broadcast || core.rules.readMode(core.options.reads) !== 'lease';
  for (const [node, progress] of core.progress) {
    if (core.heartbeatDue) retryLost(core, progress);
    const sent = sendTo(core, node, progress, broadcast, shared);
    replacesHeartbeat &&= sent && progress.state === 'replicate';
  }
  if (replacesHeartbeat) core.heartbeatElapsed = 0;
  core.heartbeatDue = false;
}

function hasNewEntries(core: Core): boolean {
  for (const progress of core.progress.values())
    if (progress.state === 'replicate' && progress.next <= core.log.lastIndex) return true;
  return false;
}

export function handleAppend(core: Core, from: NodeId, request: Append): void {
  if (!followLeader(core, from, request.term)) {
    if (request.term < core.term) {
      if (core.rules.staleAppendResetsTimer) core.restartTimer();
      // Rejecting tells the old leader about the new term, so that it steps down.
      reject(core, from, request);
    }
    return;
  }
  const { log } = core;
  const matches = core.rules.logMatches({
    prevIndex: request.prevIndex,
    prevTerm: request.prevTerm,
    ownTerm: log.termAt(request.prevIndex),
    entryCount: request.entries.length,
    lastIndex: log.lastIndex,
  });
  if (matches) place(core, from, request, request.prevIndex, request.entries);
  else if (request.prevIndex < log.baseIndex) {
    // Compacted entries were committed, so they match. Only the entries after them matter.
    core.mark('compacted-prefix');
    const known = log.baseIndex - request.prevIndex;
    place(core, from, request, log.baseIndex, request.entries.slice(known));
  } else reject(core, from, request);
}

function place(core: Core, from: NodeId, request: Append, prevIndex: number, received: readonly Entry[]): void {
  const { log, rules } = core;
  const lastNew = prevIndex + received.length;
  const entries = rules.placedEntries(received, log.lastIndex);
  const cut = rules.truncateAt(firstConflict(core, entries), prevIndex, lastNew, log.lastIndex);
  if (cut !== null && cut <= log.lastIndex) core.truncateFrom(cut);
  let missing = 0;
  while (missing < entries.length && (entries[missing] as Entry).index <= log.lastIndex) missing++;
  if (missing < entries.length) core.append(missing === 0 ? entries : entries.slice(missing));
  core.commit = Math.max(core.commit, rules.followerCommit(request.commit, lastNew, log.lastIndex));
  core.promise(from, {
    type: 'append-reply',
    term: core.term,
    round: request.round,
    accepted: true,
    prevIndex: request.prevIndex,
    index: lastNew,
    indexTerm: 0,
  });
}

/** Returns the index of the first entry whose term conflicts with this node's log, or null. */
function firstConflict(core: Core, entries: readonly Entry[]): number | null {
  for (const entry of entries) {
    if (entry.index > core.log.lastIndex) return null;
    if (core.log.termAt(entry.index) !== entry.term) return entry.index;
  }
  return null;
}

/**
 * The round to acknowledge in a reply; 0 if the request is from an earlier term. Its sender may be leader again by now,
 * and round numbers restart in each term, so a high round from an old term would wrongly confirm every read at once.
 */
export function acknowledgedRound(core: Core, request: { readonly term: number; readonly round: number }): number {
  return request.term === core.term ? request.round : 0;
}

/**
 * Rejects with a hint: the last entry up to prevIndex whose term is at most prevTerm. The hint is never below the
 * commit index.
 */
function reject(core: Core, from: NodeId, request: Append): void {
  const { log } = core;
  const index = Math.max(log.lastIndexWithTermAtMost(request.prevIndex, request.prevTerm), core.commit);
  core.tell(from, {
    type: 'append-reply',
    term: core.term,
    round: acknowledgedRound(core, request),
    accepted: false,
    prevIndex: request.prevIndex,
    index,
    indexTerm: log.termAt(index) ?? 0,
  });
}

export function handleAppendReply(core: Core, from: NodeId, reply: AppendReply): void {
  if (reply.term > core.term) {
    becomeFollower(core, reply.term, null);
    return;
  }
  const progress = core.role === 'leader' && reply.term === core.term ? core.progress.get(from) : undefined;
  if (progress === undefined) {
    core.mark('stale-reply');
    return;
  }
  heardFrom(core, from, reply.round);
  if (reply.accepted) acknowledged(core, from, reply.index);
  else rejected(core, from, reply);
}

/** Any reply in this term, even a rejection, shows that the sender still followed this leader as of that round. */
export function heardFrom(core: Core, from: NodeId, round: number): void {
  const progress = core.progress.get(from);
  if (progress === undefined) return;
  if (!progress.active) {
    progress.active = true;
    if (progress.state !== 'replicate') core.flushNeeded = true;
  }
  if (round <= progress.ackedRound) return;
  progress.ackedRound = round;
  confirmReads(core);
}

/** Records that a follower's log durably matches the leader's up to `acked`. */
export function acknowledged(core: Core, from: NodeId, acked: number): void {
  const progress = core.progress.get(from);
  if (progress === undefined) return;
  const { log, rules } = core;
  const index = rules.countedMatch(acked, log.termAt(acked), core.term, log.lastIndex);
  const news = progress.acknowledged(index);
  const agreed =
    (progress.state === 'probe' && index >= progress.match) ||
    (progress.state === 'snapshot' && progress.match >= log.baseIndex && news);
  if (agreed) progress.becomeReplicate();
  if (!news && !agreed) return;
  if (progress.next <= log.lastIndex) core.flushNeeded = true;
  if (!news) return;
  advanceCommit(core);
  if (core.role !== 'leader') return;
  handOverIfReady(core, from);
  if (core.catchUp !== null) advanceChange(core);
}

function rejected(core: Core, from: NodeId, reply: AppendReply): void {
  const progress = core.progress.get(from);
  if (progress === undefined || progress.state === 'snapshot') return;
  const { log, rules } = core;
  const stale =
    rules.rejectionIsStale(reply.prevIndex, progress.match) ||
    (progress.state === 'probe' && reply.prevIndex !== progress.next - 1);
  if (stale) {
    core.mark('stale-reply');
    return;
  }
  const hint = log.lastIndexWithTermAtMost(reply.index, reply.indexTerm) + 1;
  const next = rules.nextAfterRejection(Math.min(hint, reply.prevIndex), progress.match);
  if (next < reply.prevIndex) core.mark('fast-backtrack');
  progress.becomeProbe(next);
  core.flushNeeded = true;
}
