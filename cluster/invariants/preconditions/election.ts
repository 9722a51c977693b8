/**
 * Each election step must be justified by messages that the node received (Raft paper, sections 5.1, 5.2 and 5.4.1;
 * PreVote: dissertation, section 9.6). An unjustified step is a bug, even if it happened to do no harm:
 *
 * - justified term: a term rises only to that of a message, or by one with a campaign;
 * - higher term followed: a node adopts any higher term it sees; only vote requests and similar messages may be
 *   ignored;
 * - justified campaign: a pre-candidate campaigns only after a quorum granted pre-votes for that term; TimeoutNow
 *   starts a campaign only if it came from the leader of the node's own term;
 * - justified vote: a node votes only for a candidate that asked in this term and whose log is at least as up to date
 *   as its own;
 * - justified leader: a leader has the votes of a quorum in its term;
 * - justified hand-over: a leader hands over only to a node with its whole log (dissertation, section 3.10), unless it
 *   is leaving;
 * - election won: a candidate with a quorum of votes (its own counts once on disk) becomes leader.
 */

import type { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { Vote } from '../../raft/messages.ts';
import type { NodeId, PeerFrame } from '../../raft/types.ts';
import type { RaftProtocol } from '../../replica/host.ts';
import type { Invariant, Shared } from '../invariant.ts';
import type { Observed } from '../observed.ts';
import { isQuorum } from '../quorum.ts';

/** A vote or pre-vote reply. */
interface Reply extends PeerFrame {
  readonly granted?: boolean;
  readonly forTerm?: number;
}

/** Frames whose term every receiver must adopt if it is higher than its own. */
const ANNOUNCING: ReadonlySet<string> = new Set([
  'append',
  'append-reply',
  'snapshot',
  'snapshot-reply',
  'vote-reply',
  'read',
  'read-reply',
]);

/**
 * Whether a candidate's log is at least as up to date as another one: the last term counts, then the length (Raft
 * paper, 5.4.1).
 */
export function isUpToDate(
  { lastTerm, lastIndex }: Pick<Vote, 'lastTerm' | 'lastIndex'>,
  own: Pick<Vote, 'lastTerm' | 'lastIndex'>,
): boolean {
  return lastTerm > own.lastTerm || (lastTerm === own.lastTerm && lastIndex >= own.lastIndex);
}

/** Tracks which nodes granted a vote. Only the newest term with a grant is kept. */
class Grants {
  #term = -1;
  readonly #by = new Set<NodeId>();

  add(term: number, by: NodeId): void {
    if (term < this.#term) return;
    if (term > this.#term) this.#by.clear();
    this.#term = term;
    this.#by.add(by);
  }

  has(term: number, by: NodeId): boolean {
    return term === this.#term && this.#by.has(by);
  }
}

export function electionReasons(
  shared: Shared,
  _history: CommittedHistory,
  core: SimulatorState<RaftProtocol>,
): Invariant {
  const votes = shared.nodes.map(() => new Grants());
  const preVotes = shared.nodes.map(() => new Grants());

  /** `own` says whether the candidate's own vote counts. */
  const backedBy = (grants: readonly Grants[], own: boolean, { id, node, view, membership }: Observed): boolean => {
    const backs = (voter: NodeId): boolean =>
      voter === id ? own : (grants[node.index] as Grants).has(view.term, voter);
    // The event may have changed the members after it decided the election.
    return isQuorum(view.membership, backs) || isQuorum(membership, backs);
  };
  /** A node's own vote counts once it is on disk. */
  const isElected = (seen: Observed): boolean =>
    backedBy(votes, seen.durable.term === seen.view.term && seen.durable.vote === seen.id, seen);

  return {
    frames: { sent: ['timeout-now'] },
    heard(seen, from, frame) {
      const { index } = seen.node;
      const { type, term } = frame;
      // On its first start, a node ignores messages until its identity is durable.
      if (term > seen.view.term && ANNOUNCING.has(type) && seen.node.hasReported)
        shared.reportViolation(
          'higher term followed',
          `${seen.id} received term ${term} from ${from} but stayed in term ${seen.view.term}`,
          [seen.id, from],
          { frame: type, term, ownTerm: seen.view.term, role: seen.view.role },
        );
      if (type !== 'pre-vote-reply' && type !== 'vote-reply') return;
      const { forTerm, granted } = frame as Reply;
      if (granted !== true) return;
      if (type === 'pre-vote-reply') (preVotes[index] as Grants).add(forTerm ?? term, from);
      if (type !== 'vote-reply') return;
      (votes[index] as Grants).add(term, from);
      const { id, view } = seen;
      // A node that just resumed may not have handled its completed syncs yet.
      if (view.role !== 'candidate' || view.term !== term || core.conditions.resumedAt === core.now) return;
      if (!isElected(seen)) return;
      shared.reportViolation(
        'election won',
        `${id} has the votes of a majority in term ${term}, but has not become leader`,
        [id],
        {
          term,
          voters: [...view.membership.voters],
          outgoing: view.membership.outgoing === null ? null : [...view.membership.outgoing],
        },
      );
    },
    statusChanged(seen, cause) {
      const { id, view, term } = seen;
      if (view.term > term + 1 && cause?.frame.term !== view.term)
        shared.reportViolation(
          'justified term',
          `${id} went from term ${term} to ${view.term} without receiving that term from any node`,
          [id],
          {
            before: term,
            term: view.term,
            cause: cause?.frame.type ?? null,
          },
        );
      const campaigns = view.term === term + 1 && (view.role === 'candidate' || view.role === 'leader');
      const told = cause?.frame.type === 'timeout-now';
      const needsBacking = told ? cause.frame.term !== term : seen.role === 'pre-candidate';
      if (campaigns && needsBacking && !backedBy(preVotes, true, seen))
        shared.reportViolation(
          'justified campaign',
          `${id} started an election in term ${view.term} without a majority of pre-votes`,
          [id],
          { term: view.term, voters: [...view.membership.voters], cause: cause?.frame.type ?? null },
        );
      if (view.vote === null || view.vote === id || (view.vote === seen.vote && view.term === term)) return;
      const request = cause?.frame as Vote | undefined;
      const asked = request?.type === 'vote' && request.term === view.term && cause?.from === view.vote;
      if (asked && isUpToDate(request, seen)) return;
      shared.reportViolation(
        'justified vote',
        asked
          ? `${id} voted for ${view.vote} in term ${view.term}, although the candidate's log is behind its own`
          : `${id} voted for ${view.vote} in term ${view.term} without being asked`,
        [id, view.vote],
        {
          term: view.term,
          ownLastTerm: seen.lastTerm,
          ownLastIndex: seen.lastIndex,
          lastTerm: request?.lastTerm ?? null,
          lastIndex: request?.lastIndex ?? null,
        },
      );
    },
    sent({ id, view, lastIndex }, to) {
      if (!view.membership.voters.includes(id)) return;
      const heir = shared.find(to);
      // The event may have added an entry after it decided to hand over.
      const holds = (index: number): boolean => heir?.durable.holds(index, view.termAt(index)) ?? false;
      if (heir === undefined || heir.excused || holds(view.lastIndex) || holds(lastIndex)) return;
      shared.reportViolation(
        'justified hand-over',
        `${id} started a leadership transfer to ${to}, which does not have its whole log`,
        [id, to],
        {
          term: view.term,
          lastIndex: view.lastIndex,
          heirLastIndex: heir.durable.lastIndex,
        },
      );
    },
    becameLeader(seen) {
      if (isElected(seen)) return;
      const { id, view } = seen;
      shared.reportViolation(
        'justified leader',
        `${id} became leader of term ${view.term} without the votes of a majority in that term`,
        [id],
        { term: view.term, voters: [...view.membership.voters] },
      );
    },
  };
}
