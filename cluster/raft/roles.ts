/**
 * Role transitions (Raft paper, figure 4), and the state that each one resets. `core.rules` holds the decisions that a
 * planted bug may replace, and `core.mark` only counts rare states for coverage.
 */

import type { Core } from './core.ts';
import { FollowerProgress } from './progress.ts';
import { sendHeartbeat } from './sending.ts';
import type { RaftNodeId } from './types.ts';

/** Becomes a follower in `term`, which must be at least the current term. `leader` is null if not yet known. */
export function becomeFollower(core: Core, term: number, leader: RaftNodeId | null): void {
  const previousRole = core.role;
  if (term > core.term) {
    core.term = term;
    core.vote = null;
    core.statusChanged = true;
  } else if (leader !== null) {
    core.vote = core.rules.voteAfterYielding(core.vote, previousRole);
  }
  if (previousRole === 'leader') endLeadership(core);
  if (previousRole !== 'follower') {
    core.role = 'follower';
    core.statusChanged = true;
    core.resetElectionTimer();
  }
  core.setLeader(leader);
}

function endLeadership(core: Core): void {
  // Refuse this node's own reads, which have no sender. Followers retry theirs or time out.
  for (const read of core.reads.close()) if (read.from === null) core.refuseRead(read.context);
  core.transferTo = null;
  core.handedOver = false;
  core.catchUp = null;
  core.removalNoticesLeft.clear();
  if (core.rules.sendsOnlyAsLeader) {
    core.progress.clear();
    core.heartbeatDue = false;
    core.flushNeeded = false;
  } else {
    // Planted bug: keep sending after stepping down.
    core.heartbeatDue = true;
    core.flushNeeded = true;
  }
}

/** Starts PreVote for the next term; term and vote are unchanged. */
export function becomePreCandidate(core: Core): void {
  core.role = 'pre-candidate';
  core.preVoteRounds++;
  core.votes.clear();
  core.campaignIsTransfer = false;
  core.statusChanged = true;
  core.setLeader(null);
}

/** Becomes a candidate in the next term and votes for itself. */
export function becomeCandidate(core: Core, transfer: boolean): void {
  core.role = 'candidate';
  core.term++;
  core.vote = core.id;
  core.votes.clear();
  core.campaignIsTransfer = transfer;
  core.statusChanged = true;
  core.setLeader(null);
}

/** Becomes leader and appends a no-op, whose commit also commits all earlier entries (dissertation, section 6.4). */
export function becomeLeader(core: Core): void {
  core.role = 'leader';
  core.vote = core.rules.voteAfterWinning(core.id);
  core.statusChanged = true;
  core.setLeader(core.id);
  core.votes.clear();
  core.reads.close();
  core.heartbeatElapsed = 0;
  core.quorumElapsed = 0;
  core.transferTo = null;
  core.handedOver = false;
  core.catchUp = null;
  core.removalNoticesLeft.clear();
  core.progress.clear();
  core.termStart = core.log.lastIndex + 1;
  if (core.membership.outgoing !== null) core.mark('joint-inherited');
  syncProgressWithPeers(core, core.termStart);
  if (core.rules.beginsTermWithNoop) core.append([{ index: core.termStart, term: core.term, kind: 'noop' }]);
  else for (const [node, progress] of core.progress) sendHeartbeat(core, node, progress);
  core.flushNeeded = true;
}

/**
 * Updates a leader's list of followers to match the membership. New followers are probed at `next`, the entry being
 * appended. They probably have all earlier entries, and if not, their reply shows what they have.
 */
export function syncProgressWithPeers(core: Core, next: number): void {
  for (const node of core.progress.keys()) if (!core.peers.includes(node)) core.progress.delete(node);
  for (const node of core.peers) if (!core.progress.has(node)) core.progress.set(node, new FollowerProgress(next));
}

/**
 * Follows the sender of an AppendEntries or InstallSnapshot. Returns false if `term` is stale, or if a planted bug
 * makes this node refuse to yield.
 */
export function followLeader(core: Core, from: RaftNodeId, term: number): boolean {
  if (term < core.term) {
    core.mark('stale-request');
    return false;
  }
  if (term === core.term && (core.role === 'leader' || !core.rules.yieldsToLeader(core.role))) return false;
  becomeFollower(core, term, from);
  core.electionElapsed = 0;
  core.ticksSinceLeader = 0;
  return true;
}
