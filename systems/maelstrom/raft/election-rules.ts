/**
 * Checks Raft's election rules from messages alone, for a Maelstrom node whose state is hidden: a node votes once in a
 * term, a term has one leader, and that leader may have had a majority of votes. A node counts as the leader of a term
 * once it sends AppendEntries in it. monitor.ts classifies the messages and calls the methods here.
 */

import type { NodeId } from '../../../world/world.ts';
import type { MessageRef, ReportRuleViolation } from './violations.ts';

type VoterState = 'unanswered' | 'refused' | 'may-have-granted';

export class ElectionRules {
  readonly #reportViolation: ReportRuleViolation;
  /** The first AppendEntries of each term. */
  readonly #firstAppends = new Map<number, MessageRef>();
  /** Each node's first RequestVote and first granted vote, by node and term. */
  readonly #campaigns = new Map<string, MessageRef>();
  readonly #votes = new Map<string, MessageRef>();
  /**
   * By candidate and term, the nodes that received its RequestVote. A voter is 'unanswered' until a reply is
   * recognised, 'refused' if it refused its only request, and 'may-have-granted' if it granted the vote or was asked
   * again.
   */
  readonly #possibleVoters = new Map<string, Map<NodeId, VoterState>>();
  readonly #nodeCount: number;

  constructor(nodeCount: number, reportViolation: ReportRuleViolation) {
    this.#nodeCount = nodeCount;
    this.#reportViolation = reportViolation;
  }

  onVoteRequestSent(term: number, request: MessageRef): void {
    const key = `${request.from} ${term}`;
    if (!this.#campaigns.has(key)) this.#campaigns.set(key, request);
  }

  /**
   * A request has reached the voter. Until it refuses, it may have granted its vote in a way that we do not recognise.
   */
  onVoteRequestReceived(term: number, candidate: NodeId, voter: NodeId): void {
    const voters = this.#possibleVoters.get(`${candidate} ${term}`) ?? new Map<NodeId, VoterState>();
    // A second request may get another answer.
    this.#possibleVoters.set(
      `${candidate} ${term}`,
      voters.set(voter, voters.has(voter) ? 'may-have-granted' : 'unanswered'),
    );
  }

  onVoteRefused(term: number, { from: voter, to: candidate }: MessageRef): void {
    const voters = this.#possibleVoters.get(`${candidate} ${term}`);
    if (voters?.get(voter) === 'unanswered') voters.set(voter, 'refused');
  }

  onVoteGranted(term: number, vote: MessageRef): void {
    this.#possibleVoters.get(`${vote.to} ${term}`)?.set(vote.from, 'may-have-granted');
    const key = `${vote.from} ${term}`;
    const leader = this.#firstAppends.get(term)?.from;
    // A vote for the node that has already won changes nothing.
    if (vote.to === leader && this.#votes.has(key)) return;
    const first = this.#votes.get(key) ?? vote;
    this.#votes.set(key, first);
    if (first.to !== vote.to) this.#reportDoubleVote(term, first, first.to, vote);
    // A candidate's vote for itself counts only if it wins: it may give up.
    else if (vote.from === leader && vote.to !== leader) this.#reportLeaderDoubleVote(term, vote);
  }

  onAppendEntries(term: number, append: MessageRef): void {
    const first = this.#firstAppends.get(term) ?? append;
    this.#firstAppends.set(term, first);
    const vote = first === append ? this.#votes.get(`${append.from} ${term}`) : undefined;
    if (vote !== undefined && vote.to !== vote.from) this.#reportLeaderDoubleVote(term, vote, append.sentAt);
    if (first === append) this.#checkMajority(term, append);
    if (first.from === append.from) return;
    const summary = `two nodes sent AppendEntries for term ${term}: ${first.from} and ${append.from}`;
    this.#reportViolation('election safety', summary, [first.from, append.from], term, [first, append], append.sentAt);
  }

  #checkMajority(term: number, append: MessageRef): void {
    const { from: leader } = append;
    const campaign = this.#campaigns.get(`${leader} ${term}`);
    const possibleVoters = [...(this.#possibleVoters.get(`${leader} ${term}`) ?? [])];
    const votesMax = 1 + possibleVoters.filter(([voter, state]) => voter !== leader && state !== 'refused').length;
    if (campaign === undefined || 2 * votesMax > this.#nodeCount) return;
    const summary = `${leader} led term ${term} with at most ${votesMax} of ${this.#nodeCount} votes`;
    this.#reportViolation('justified leader', summary, [leader], term, [campaign, append], append.sentAt);
  }

  /** Reports a node that won a term, and so voted for itself, but also voted for another node in it. */
  #reportLeaderDoubleVote(term: number, vote: MessageRef, at = vote.sentAt): void {
    const campaign = this.#campaigns.get(`${vote.from} ${term}`);
    if (campaign !== undefined) this.#reportDoubleVote(term, campaign, vote.from, vote, at);
  }

  #reportDoubleVote(
    term: number,
    first: MessageRef,
    firstChoice: NodeId,
    second: MessageRef,
    at = second.sentAt,
  ): void {
    const { from: voter, to: secondChoice } = second;
    const summary = `${voter} voted twice in term ${term}: for ${firstChoice === voter ? 'itself' : firstChoice} and for ${secondChoice}`;
    this.#reportViolation(
      'one vote per term',
      summary,
      [...new Set([voter, firstChoice, secondChoice])],
      term,
      [first, second],
      at,
    );
  }
}
