/**
 * Membership changes by joint consensus (Raft paper, section 6), one at a time. New voters first catch up as learners.
 * The leader then appends the joint configuration, whose `outgoing` holds the old voters, and, once it commits, the new
 * one. When that commits, a leader that is no longer a voter steps down.
 *
 * `core.rules` holds the decisions that a planted bug may replace, and `core.mark` only counts rare states for
 * coverage.
 */

import type { CatchUp, Core } from './core.ts';
import { isMember, isSameNodeSet, membersOf, whyInvalidMembership } from './membership.ts';
import type { Membership, ProposalResult } from './ready.ts';
import { notifyIfRemoved } from './removal.ts';
import { becomeFollower, syncProgressWithPeers } from './roles.ts';
import { handOver } from './transfer.ts';
import type { RaftNodeId } from './types.ts';

export interface WantedMembership {
  readonly voters: readonly RaftNodeId[];
  readonly learners: readonly RaftNodeId[];
}

/** Time allowed for new voters to catch up, in election timeouts. */
const CATCH_UP_TIMEOUTS = 30;

/** How many times a removed node is notified, one election timeout apart. */
const REMOVAL_NOTICES = 5;

export function proposeMembership(core: Core, wanted: WantedMembership): ProposalResult {
  if (core.role !== 'leader') return { accepted: false, refusal: 'not-leader', leader: core.leader };
  const refuse = (
    refusal: 'transferring' | 'not-committed-in-term' | 'change-in-progress' | 'invalid',
  ): ProposalResult => ({
    accepted: false,
    refusal,
    leader: core.id,
  });
  if (whyInvalidMembership(wanted.voters, wanted.learners) !== null) return refuse('invalid');
  if (core.transferTo !== null) return refuse('transferring');
  if (core.rules.changesAwaitOwnTerm && !core.committedInTerm) return refuse('not-committed-in-term');
  const latest = core.configurations.latest;
  if (core.catchUp !== null || core.membership.outgoing !== null || latest.index > core.commit)
    return refuse('change-in-progress');

  const { voters, learners } = core.membership;
  const newcomers = wanted.voters.filter((node) => !voters.includes(node) && !learners.includes(node));
  core.catchUp = { voters: wanted.voters, learners: wanted.learners, ticks: 0 };
  if (newcomers.length > 0) appendMembership(core, { voters, outgoing: null, learners: [...learners, ...newcomers] });
  else if (!appendWantedIfCaughtUp(core)) {
    // All new voters are already learners but are lagging, so append an unchanged membership to mark the start of the
    // change.
    appendMembership(core, core.membership);
  }
  return { accepted: true, index: core.log.lastIndex, term: core.term };
}

function appendMembership(core: Core, membership: Membership): void {
  const before = membersOf(core.membership);
  core.append([{ index: core.log.lastIndex + 1, term: core.term, kind: 'membership', membership }]);
  for (const node of before) if (!isMember(membership, node)) core.removalNoticesLeft.set(node, REMOVAL_NOTICES);
  for (const node of membersOf(membership)) core.removalNoticesLeft.delete(node);
  syncProgressWithPeers(core, core.log.lastIndex);
  core.flushNeeded = true;
}

/** Takes the next step of a change if everything it needs has happened. Called after commits and acknowledgements. */
export function advanceChange(core: Core, hasJustCommitted = false): void {
  if (core.role !== 'leader' || (core.rules.changesAwaitOwnTerm && !core.committedInTerm)) return;
  const latest = core.configurations.latest;
  if (latest.index > core.commit) return;
  if (core.membership.outgoing !== null) {
    if (!core.rules.leavesJoint(hasJustCommitted)) return;
    core.mark('joint-left');
    const { voters, learners } = core.membership;
    appendMembership(core, { voters, outgoing: null, learners });
  } else if (core.catchUp !== null) {
    if (appendWantedIfCaughtUp(core)) core.mark('learner-caught-up');
  } else if (!core.membership.voters.includes(core.id)) stepDownAsNonVoter(core);
}

/**
 * Appends the requested configuration once its new voters have nearly caught up. If the voters change, it is a joint
 * one.
 */
function appendWantedIfCaughtUp(core: Core): boolean {
  const { catchUp, membership } = core;
  if (catchUp === null) return false;
  const caughtUp = catchUp.voters.every((node) => membership.voters.includes(node) || hasCaughtUp(core, node));
  if (!caughtUp) return false;
  core.catchUp = null;
  const { voters, learners } = catchUp;
  const joint = core.rules.needsJoint(membership.voters, voters);
  if (joint) core.mark('joint-entered');
  appendMembership(core, { voters, outgoing: joint ? membership.voters : null, learners });
  return true;
}

function hasCaughtUp(core: Core, node: RaftNodeId): boolean {
  const progress = core.progress.get(node);
  if (progress === undefined || progress.state !== 'replicate') return false;
  const lag = core.log.lastIndex - progress.match;
  return progress.match >= core.configurations.latest.index && lag <= core.options.limits.appendEntriesMax;
}

/** Hands over leadership, because this leader is not a voter in the committed configuration (the paper, section 6). */
function stepDownAsNonVoter(core: Core): void {
  core.mark('leader-removed-itself');
  let successor: RaftNodeId | null = null;
  let successorMatch = -1;
  for (const node of core.membership.voters) {
    const match = core.progress.get(node)?.match ?? -1;
    if (match > successorMatch) {
      successor = node;
      successorMatch = match;
    }
  }
  notifyRemovedNodes(core);
  for (const [node, progress] of core.progress) {
    // Tell followers that the change has committed, since this node will send no more heartbeats.
    if (progress.state === 'replicate' && progress.match === core.log.lastIndex) sendCommit(core, node);
  }
  if (successor !== null) handOver(core, successor);
  if (!core.isMember(core.id)) core.removed = true;
  becomeFollower(core, core.term, null);
}

function sendCommit(core: Core, node: RaftNodeId): void {
  core.send(node, {
    type: 'append',
    term: core.term,
    prevIndex: core.log.lastIndex,
    prevTerm: core.log.lastTerm,
    entries: [],
    commit: core.commit,
    round: core.reads.round,
  });
}

/** Notifies removed nodes, and forgets each one after its last notification. */
export function notifyRemovedNodes(core: Core): void {
  for (const [node, noticesLeft] of core.removalNoticesLeft) {
    if (!notifyIfRemoved(core, node)) continue;
    if (noticesLeft <= 1) core.removalNoticesLeft.delete(node);
    else core.removalNoticesLeft.set(node, noticesLeft - 1);
  }
}

/** Leader tick: abandons the change if the new voters do not catch up in time. They remain learners. */
export function tickChange(core: Core, count: number): void {
  if (core.catchUp === null) return;
  core.catchUp.ticks += count;
  if (ticksUntilChangeDue(core, core.catchUp) > 0) return;
  core.mark('change-abandoned');
  core.catchUp = null;
}

/** Ticks until a change that waits for new voters is abandoned. */
export function ticksUntilChangeDue(core: Core, catchUp: CatchUp): number {
  return CATCH_UP_TIMEOUTS * core.options.electionTicks - catchUp.ticks;
}

/** Whether the change is complete: the membership equals the requested one and is not joint. */
export function isChangeComplete(membership: Membership, wanted: WantedMembership): boolean {
  return (
    membership.outgoing === null &&
    isSameNodeSet(membership.voters, wanted.voters) &&
    isSameNodeSet(membership.learners, wanted.learners)
  );
}
