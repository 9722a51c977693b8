/**
 * Each election step must be justified by messages that the node received (Raft paper, sections 5.1, 5.2 and 5.4.1;
 * PreVote: dissertation, section 9.6). An unjustified step is a bug, even if it happened to do no harm:
 *
 * - justified term: a term rises only to that of a message, or by one with a campaign;
 * - higher term followed: a node adopts any higher term it sees; only vote requests and similar messages may be
 *   ignored;
 * - justified campaign: in any role, a node campaigns only after a quorum granted pre-votes for that term, or after a
 *   TimeoutNow from the leader of its own term;
 * - justified vote: a node votes only for a candidate that asked in this term and whose log is at least as up to date
 *   as its own;
 * - justified leader: a leader has the votes of a quorum in its term;
 * - justified hand-over: a leader hands over only to the target of a transfer, once that has its whole log
 *   (dissertation, section 3.10), unless the leader is leaving;
 * - election won: a candidate with a quorum of votes (its own counts once on disk) becomes leader.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator. A node's `view` is its state
 * after the event, and its other fields, such as `role` and `term`, are from before it.
 */

import type { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import { rulesFor } from '../../bugs/catalogue.ts';
import type { RequestVote } from '../../raft/messages.ts';
import { CORRECT_RULES } from '../../raft/rules.ts';
import type { RaftFrame, RaftNodeId } from '../../raft/types.ts';
import type { RaftProtocol } from '../../replica/host.ts';
import type { Invariant, InvariantContext } from '../invariant.ts';
import type { ObservedReplica } from '../observed-replica.ts';
import { isQuorum } from '../quorum.ts';

/** A vote or pre-vote reply. */
interface Reply extends RaftFrame {
  readonly granted?: boolean;
  readonly forTerm?: number;
}

/** Frames whose term every receiver must adopt if it is higher than its own. */
const TERM_RAISING_FRAMES: ReadonlySet<string> = new Set([
  'append',
  'append-reply',
  'snapshot',
  'snapshot-reply',
  'vote-reply',
  'read',
  'read-reply',
]);

const mustRaiseTerm = ({ type, granted }: Reply): boolean =>
  TERM_RAISING_FRAMES.has(type) || (type === 'pre-vote-reply' && !granted);

/**
 * Whether a candidate's log is at least as up to date as another one: the last term counts, then the length (Raft
 * paper, 5.4.1).
 */
export function isUpToDate(
  { lastTerm, lastIndex }: Pick<RequestVote, 'lastTerm' | 'lastIndex'>,
  voter: Pick<RequestVote, 'lastTerm' | 'lastIndex'>,
): boolean {
  return lastTerm > voter.lastTerm || (lastTerm === voter.lastTerm && lastIndex >= voter.lastIndex);
}

/** Tracks which nodes granted a vote. Only the newest term with a grant is kept. */
class Grants {
  #term = -1;
  readonly #voters = new Set<RaftNodeId>();

  add(term: number, voter: RaftNodeId): void {
    if (term < this.#term) return;
    if (term > this.#term) this.#voters.clear();
    this.#term = term;
    this.#voters.add(voter);
  }

  has(term: number, voter: RaftNodeId): boolean {
    return term === this.#term && this.#voters.has(voter);
  }
}

/** Whether a voter has granted a node its vote, or pre-vote, for that node's current term. */
type HasGranted = (voter: RaftNodeId) => boolean;

/** The event may have changed the members after it decided the election. */
const hasQuorumOfGrants = ({ view, membership }: ObservedReplica, hasGranted: HasGranted): boolean =>
  isQuorum(view.membership, hasGranted) || isQuorum(membership, hasGranted);

/** "2 of the 3 votes that it needed (from n1 and n2)". A joint membership is described by the half that falls short. */
function describeShortfall({ view }: ObservedReplica, hasGranted: HasGranted, noun: string): string {
  const { voters, outgoing } = view.membership;
  const lacksOldVoters = outgoing !== null && isQuorum({ ...view.membership, outgoing: null }, hasGranted);
  const asked = lacksOldVoters ? outgoing : voters;
  const granted = asked.filter(hasGranted);
  const among = outgoing === null ? '' : ` among the ${lacksOldVoters ? 'old' : 'new'} voters`;
  const names = granted.length === 0 ? '' : ` (from ${granted.join(', ')})`;
  return `${granted.length} of the ${Math.floor(asked.length / 2) + 1} ${noun} that it needed${among}${names}`;
}

export function electionPreconditions(
  context: InvariantContext,
  _history: CommittedHistory,
  simulator: SimulatorState<RaftProtocol>,
): Invariant {
  // Planted bugs that turn PreVote off, or miscount majorities, skip the role of pre-candidate. Other invariants report
  // them, and stored failures carry those names.
  const rules = rulesFor(simulator.options.settings.bugs).raft;
  const maySkipPreVote = !rules.preVote || rules.majority !== CORRECT_RULES.majority;
  const votes = context.nodes.map(() => new Grants());
  const preVotes = context.nodes.map(() => new Grants());
  /** For each node, the highest term in which it has stopped. */
  const highestTerms = context.nodes.map(() => 0);

  const preVotesOf =
    ({ id, node, view }: ObservedReplica): HasGranted =>
    (voter) =>
      voter === id || (preVotes[node.index] as Grants).has(view.term, voter);
  /** A node's own vote counts once it is on disk. */
  const votesOf =
    ({ id, node, view, durable }: ObservedReplica): HasGranted =>
    (voter) =>
      voter === id
        ? durable.term === view.term && durable.vote === id
        : (votes[node.index] as Grants).has(view.term, voter);
  const isElected = (observed: ObservedReplica): boolean => hasQuorumOfGrants(observed, votesOf(observed));

  return {
    frames: { sent: ['timeout-now'] },
    started({ id, node, view: { role, term }, started, hasDamagedDisk }) {
      if (role === 'leader' || role === 'candidate') {
        const invariant = role === 'leader' ? 'justified leader' : 'justified campaign';
        context.reportViolation(invariant, `${id} started as ${role} of term ${term}, not as a follower`, [id], {
          term,
        });
      }
      const before = highestTerms[node.index] as number;
      if (!started || hasDamagedDisk || term <= before) return;
      const summary = `${id} restarted in term ${term}, although it had reached only term ${before}`;
      context.reportViolation('justified term', summary, [id], { before, term });
    },
    ended({ node, view }) {
      highestTerms[node.index] = Math.max(highestTerms[node.index] as number, view.term);
    },
    afterMessage(observed, from, frame) {
      const { index } = observed.node;
      const { type, term } = frame;
      // On its first start, a node ignores messages until its identity is durable.
      if (term > observed.view.term && mustRaiseTerm(frame) && observed.node.hasReported)
        context.reportViolation(
          'higher term followed',
          `${observed.id} received term ${term} from ${from} but stayed in term ${observed.view.term}`,
          [observed.id, from],
          { frame: type, term, ownTerm: observed.view.term, role: observed.view.role },
        );
      if (type !== 'pre-vote-reply' && type !== 'vote-reply') return;
      const { forTerm, granted } = frame as Reply;
      if (granted !== true) return;
      if (type === 'pre-vote-reply') (preVotes[index] as Grants).add(forTerm ?? term, from);
      if (type !== 'vote-reply') return;
      (votes[index] as Grants).add(term, from);
      const { id, view } = observed;
      // A node that just resumed may not have handled its completed syncs yet.
      if (view.role !== 'candidate' || view.term !== term || simulator.conditions.resumedAt === simulator.now) return;
      if (!isElected(observed)) return;
      context.reportViolation(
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
    statusChanged(observed, cause) {
      const { id, view, term } = observed;
      const hasStartedCampaign = view.term > term && (view.role === 'candidate' || view.role === 'leader');
      if (view.term > (hasStartedCampaign ? term + 1 : term) && cause?.frame.term !== view.term)
        context.reportViolation(
          'justified term',
          `${id} went from term ${term} to ${view.term} without receiving that term from any node`,
          [id],
          {
            before: term,
            term: view.term,
            cause: cause?.frame.type ?? null,
          },
        );
      const isTransfer = cause?.frame.type === 'timeout-now';
      // TimeoutNow replaces the pre-votes, but only if it is of the node's own term.
      const needsPreVotes = isTransfer
        ? cause.frame.term !== term
        : observed.role === 'pre-candidate' || !maySkipPreVote;
      if (hasStartedCampaign && needsPreVotes && !hasQuorumOfGrants(observed, preVotesOf(observed)))
        context.reportViolation(
          'justified campaign',
          `${id} started an election in term ${view.term} with ${describeShortfall(observed, preVotesOf(observed), 'pre-votes')}`,
          [id],
          { term: view.term, voters: [...view.membership.voters], cause: cause?.frame.type ?? null },
        );
      // The rest checks only a new vote for another node.
      if (view.vote === null || view.vote === id || (view.vote === observed.vote && view.term === term)) return;
      const request = cause?.frame as RequestVote | undefined;
      const wasRequested = request?.type === 'vote' && request.term === view.term && cause?.from === view.vote;
      if (wasRequested && isUpToDate(request, observed)) return;
      context.reportViolation(
        'justified vote',
        wasRequested
          ? `${id} voted for ${view.vote} in term ${view.term}, although the candidate's log is behind its own`
          : `${id} voted for ${view.vote} in term ${view.term} without being asked`,
        [id, view.vote],
        {
          term: view.term,
          ownLastTerm: observed.lastTerm,
          ...(wasRequested && { index: observed.lastIndex }),
          lastTerm: request?.lastTerm ?? null,
          lastIndex: request?.lastIndex ?? null,
        },
      );
    },
    sent({ id, view, lastIndex, backlog }, to) {
      if (!view.membership.voters.includes(id)) return;
      if (backlog.raft.transferTo !== to) {
        const summary = `${id} told ${to} to take over, although no transfer to it was under way`;
        context.reportViolation('justified hand-over', summary, [id, to], { term: view.term });
        return;
      }
      const target = context.find(to);
      // The event may have added an entry after it decided to hand over.
      const targetHolds = (index: number): boolean => target?.durable.holds(index, view.termAt(index)) ?? false;
      if (target === undefined || target.hasDamagedDisk || targetHolds(view.lastIndex) || targetHolds(lastIndex))
        return;
      context.reportViolation(
        'justified hand-over',
        `${id} started a leadership transfer to ${to}, which does not have its whole log`,
        [id, to],
        {
          term: view.term,
          lastIndex: view.lastIndex,
          heirLastIndex: target.durable.lastIndex,
        },
      );
    },
    becameLeader(observed) {
      if (isElected(observed)) return;
      const { id, view } = observed;
      context.reportViolation(
        'justified leader',
        `${id} became leader of term ${view.term} with ${describeShortfall(observed, votesOf(observed), 'votes')}`,
        [id],
        { term: view.term, voters: [...view.membership.voters] },
      );
    },
  };
}
