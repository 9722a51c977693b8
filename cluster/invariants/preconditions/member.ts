/**
 * Committed entries determine membership (Raft paper, section 6; dissertation, sections 4.2.2 and 5.1):
 *
 * - membership of a snapshot: a snapshot holds the last membership committed at or before its index;
 * - justified removal: a node halts as removed only if it is excluded by a committed membership at least as new as its
 *   own;
 * - only voters campaign: a node asks for votes only if it is a voter in its latest or its committed membership;
 * - leader left out: a leader steps down after committing a membership in which it is not a voter.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator. A node's `view` is its state
 * after the event, and its other fields, such as `role` and `term`, are from before it.
 */

import type { Json } from '../../../history/operation.ts';
import type { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { SnapshotChunk } from '../../raft/messages.ts';
import type { Membership } from '../../raft/ready.ts';
import type { RaftNodeId } from '../../raft/types.ts';
import type { RaftProtocol } from '../../replica/host.ts';
import type { Invariant, InvariantContext } from '../invariant.ts';
import { isSameMembership } from '../membership-from-log.ts';
import type { ObservedReplica } from '../observed-replica.ts';
import { isMember, isVoter } from '../quorum.ts';

interface CommittedMembership {
  readonly index: number;
  readonly term: number;
  readonly membership: Membership;
}

export function memberPreconditions(
  context: InvariantContext,
  history: CommittedHistory,
  simulator: SimulatorState<RaftProtocol>,
): Invariant {
  const initial: CommittedMembership = {
    index: 0,
    term: 0,
    membership: { voters: simulator.options.founders, outgoing: null, learners: [] },
  };
  /** All memberships that ever committed, by index. */
  const committed: CommittedMembership[] = [];

  const recordCommitted = ({ view }: ObservedReplica, from: number): void => {
    const lastKnownIndex = committed.at(-1)?.index ?? 0;
    if (view.membershipIndex <= Math.max(from, lastKnownIndex)) return;
    for (let index = Math.max(from, lastKnownIndex, view.baseIndex) + 1; index <= view.commit; index++) {
      const entry = view.entryAt(index);
      if (entry?.kind === 'membership') committed.push({ index, term: entry.term, membership: entry.membership });
    }
  };

  const checkSnapshot = (id: RaftNodeId, index: number, membership: Membership, verb: string): void => {
    const last = committed.findLast((configuration) => configuration.index <= index) ?? initial;
    // A node that joins is not told the initial voters, so its snapshots name no members until the first change.
    if (last === initial && membership.voters.length === 0 && simulator.nodes.length > last.membership.voters.length)
      return;
    if (isSameMembership(last.membership, membership)) return;
    context.reportViolation(
      'membership of a snapshot',
      `${id} ${verb} a snapshot at ${index} whose membership differs from ${last === initial ? 'the initial one' : `the one committed in entry ${last.index}`}`,
      [id],
      { index, members: membership as unknown as Json, committed: last.membership as unknown as Json },
    );
  };

  return {
    frames: { sent: ['snapshot'] },
    started({ id, view }) {
      if (view.baseIndex > 0 && view.membershipIndex <= view.baseIndex)
        checkSnapshot(id, view.baseIndex, view.membership, 'restarted from');
    },
    // A node also falls back on its snapshot's membership when a later one is truncated.
    changed({ id, view, baseIndex, membership }) {
      const isNew = view.baseIndex !== baseIndex || view.membership !== membership;
      if (isNew && view.baseIndex > 0 && view.membershipIndex <= view.baseIndex)
        checkSnapshot(id, view.baseIndex, view.membership, 'uses');
    },
    statusChanged({ id, view, role, term }) {
      if (view.role !== 'pre-candidate' && view.role !== 'candidate') return;
      if (view.role === role && view.term === term) return;
      const last = committed.findLast(({ index }) => index <= view.commit) ?? initial;
      if (isVoter(view.membership, id) || isVoter(last.membership, id)) return;
      context.reportViolation('only voters campaign', `${id} asks for votes, although it is not a voter`, [id], {
        term: view.term,
        members: view.membership as unknown as Json,
        committed: last.membership as unknown as Json,
      });
    },
    sent({ id }, _to, frame) {
      const { index, offset, membership } = frame as SnapshotChunk;
      if (offset === 0) checkSnapshot(id, index, membership, 'sent');
    },
    committed(node, from) {
      recordCommitted(node, from);
      const { id, view } = node;
      const { membership, membershipIndex, commit, term } = view;
      if (view.role !== 'leader' || membershipIndex > commit || view.termAt(commit) !== term) return;
      if (membership.outgoing !== null || membership.voters.includes(id)) return;
      context.reportViolation(
        'leader left out',
        `${id} is still leader of term ${term}, although it has committed a membership in which it has no vote`,
        [id],
        { term, membershipIndex, commit, voters: [...membership.voters] },
      );
    },
    ended(observed) {
      const { id, node, view } = observed;
      // A leader that removes itself halts in the same event in which the removal commits.
      recordCommitted(observed, observed.commit);
      if (node.lastExit?.code !== 'removed') return;
      const { membership, membershipIndex, commit } = view;
      if (membershipIndex <= commit && !isMember(membership, id)) return;
      const ownTerm = view.termAt(membershipIndex);
      // A snapshot labels its membership with its own last entry. So compare memberships by the last entry committed
      // under each.
      const isNewer = (configuration: CommittedMembership, next: CommittedMembership | undefined): boolean => {
        const index = next === undefined ? Math.max(configuration.index, history.lastIndex) : next.index - 1;
        const term = Math.max(configuration.term, history.at(index).entryTerm);
        return ownTerm === null || term === ownTerm ? index >= membershipIndex : term > ownTerm;
      };
      // With `initial` in front, `committed[at]` is each configuration's successor.
      const isRemovalCommitted = [initial, ...committed].some(
        (configuration, at) => isNewer(configuration, committed[at]) && !isMember(configuration.membership, id),
      );
      if (isRemovalCommitted) return;
      context.reportViolation(
        'justified removal',
        `${id} shut down as if removed, although every membership committed since it joined includes it`,
        [id],
        { membershipIndex, commit, voters: [...membership.voters], learners: [...membership.learners] },
      );
    },
  };
}
