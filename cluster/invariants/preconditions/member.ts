/**
 * Committed entries determine membership (Raft paper, section 6; dissertation, sections 4.2.2 and 5.1):
 *
 * - membership of a snapshot: a snapshot holds the last membership committed at or before its index;
 * - justified removal: a node halts as removed only if it is excluded by a committed membership at least as new as its
 *   own;
 * - only voters campaign: a node asks for votes only if it is a voter in its latest or its committed membership;
 * - leader left out: a leader steps down after committing a membership in which it is not a voter.
 */

import type { Json } from '../../../history/operation.ts';
import type { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { SnapshotChunk } from '../../raft/messages.ts';
import type { Membership } from '../../raft/ready.ts';
import type { NodeId } from '../../raft/types.ts';
import type { RaftProtocol } from '../../replica/host.ts';
import type { Invariant, Shared } from '../invariant.ts';
import { sameMembership } from '../membership-from-log.ts';
import type { Observed } from '../observed.ts';

interface Committed {
  readonly index: number;
  readonly term: number;
  readonly membership: Membership;
}

export function memberReasons(
  shared: Shared,
  history: CommittedHistory,
  core: SimulatorState<RaftProtocol>,
): Invariant {
  const founding: Committed = {
    index: 0,
    term: 0,
    membership: { voters: core.options.founders, outgoing: null, learners: [] },
  };
  /** All memberships that ever committed, by index. */
  const committed: Committed[] = [];

  const remember = ({ view }: Observed, from: number): void => {
    const known = committed.at(-1)?.index ?? 0;
    if (view.membershipIndex <= Math.max(from, known)) return;
    for (let index = Math.max(from, known, view.baseIndex) + 1; index <= view.commit; index++) {
      const entry = view.entryAt(index);
      if (entry?.kind === 'membership') committed.push({ index, term: entry.term, membership: entry.membership });
    }
  };

  const checkSnapshot = (id: NodeId, index: number, membership: Membership, how: string): void => {
    const last = committed.findLast((one) => one.index <= index) ?? founding;
    // A node that joins is not told the founders, so its snapshots name no members until the first change.
    if (last === founding && membership.voters.length === 0 && core.nodes.length > last.membership.voters.length)
      return;
    if (sameMembership(last.membership, membership)) return;
    shared.reportViolation(
      'membership of a snapshot',
      `${id} ${how} a snapshot at ${index} whose membership differs from ${last === founding ? 'the initial one' : `the one committed in entry ${last.index}`}`,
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
      const last = committed.findLast(({ index }) => index <= view.commit) ?? founding;
      if (isVoter(view.membership, id) || isVoter(last.membership, id)) return;
      shared.reportViolation('only voters campaign', `${id} asks for votes, although it is not a voter`, [id], {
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
      remember(node, from);
      const { id, view } = node;
      const { membership, membershipIndex, commit, term } = view;
      if (view.role !== 'leader' || membershipIndex > commit || view.termAt(commit) !== term) return;
      if (membership.outgoing !== null || membership.voters.includes(id)) return;
      shared.reportViolation(
        'leader left out',
        `${id} is still leader of term ${term}, although it has committed a membership in which it has no vote`,
        [id],
        { term, membershipIndex, commit, voters: [...membership.voters] },
      );
    },
    ended(seen) {
      const { id, node, view } = seen;
      // A leader that removes itself halts in the same event in which the removal commits.
      remember(seen, seen.commit);
      if (node.lastExit?.code !== 'removed') return;
      const { membership, membershipIndex, commit } = view;
      if (membershipIndex <= commit && !isMember(membership, id)) return;
      const ownTerm = view.termAt(membershipIndex);
      // A snapshot labels its membership with its own last entry. So compare memberships by the last entry committed
      // under each.
      const isNewer = (one: Committed, next: Committed | undefined): boolean => {
        const index = next === undefined ? Math.max(one.index, history.lastIndex) : next.index - 1;
        const term = Math.max(one.term, history.at(index).committedTerm);
        return ownTerm === null || term === ownTerm ? index >= membershipIndex : term > ownTerm;
      };
      if ([founding, ...committed].some((one, at) => isNewer(one, committed[at]) && !isMember(one.membership, id)))
        return;
      shared.reportViolation(
        'justified removal',
        `${id} shut down as if removed, although every membership committed since it joined includes it`,
        [id],
        { membershipIndex, commit, voters: [...membership.voters], learners: [...membership.learners] },
      );
    },
  };
}

function isVoter({ voters, outgoing }: Membership, id: NodeId): boolean {
  return voters.includes(id) || (outgoing?.includes(id) ?? false);
}

function isMember(membership: Membership, id: NodeId): boolean {
  return isVoter(membership, id) || membership.learners.includes(id);
}
