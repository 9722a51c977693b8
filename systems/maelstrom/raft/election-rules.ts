/**
 * The rules of Raft that messages alone can show to be broken: a node votes once in a term, and a term has one leader,
 * with a majority.
 */

import type { NodeId } from '../../../world/world.ts';
import type { BreakRule, Sent } from './broken-rules.ts';

export class ElectionRules {
  readonly #break: BreakRule;
  /** The first AppendEntries of each term. */
  readonly #leads = new Map<number, Sent>();
  /** Each node's first RequestVote and first granted vote, by node and term. */
  readonly #campaigns = new Map<string, Sent>();
  readonly #votes = new Map<string, Sent>();
  /**
   * By candidate and term: the nodes that were asked for their vote. False stands for those that have only refused it.
   */
  readonly #askedFor = new Map<string, Map<NodeId, boolean | null>>();
  readonly #nodes: number;

  constructor(nodes: number, broken: BreakRule) {
    this.#nodes = nodes;
    this.#break = broken;
  }

  campaigned(term: number, request: Sent): void {
    const name = `${request.from} ${term}`;
    if (!this.#campaigns.has(name)) this.#campaigns.set(name, request);
  }

  /**
   * A request has reached the voter. Until it refuses, it may have granted its vote in a way that we do not recognise.
   */
  asked(term: number, candidate: NodeId, voter: NodeId): void {
    const voters = this.#askedFor.get(`${candidate} ${term}`) ?? new Map<NodeId, boolean | null>();
    // A second request may get another answer.
    this.#askedFor.set(`${candidate} ${term}`, voters.set(voter, voters.has(voter) ? true : null));
  }

  refused(term: number, { from: voter, to: candidate }: Sent): void {
    const voters = this.#askedFor.get(`${candidate} ${term}`);
    if (voters?.get(voter) === null) voters.set(voter, false);
  }

  voted(term: number, vote: Sent): void {
    this.#askedFor.get(`${vote.to} ${term}`)?.set(vote.from, true);
    const name = `${vote.from} ${term}`;
    const leader = this.#leads.get(term)?.from;
    // A vote for the node that has already won changes nothing.
    if (vote.to === leader && this.#votes.has(name)) return;
    const first = this.#votes.get(name) ?? vote;
    this.#votes.set(name, first);
    if (first.to !== vote.to) this.#votedTwice(term, first, first.to, vote);
    // A candidate's vote for itself counts only if it wins: it may give up.
    else if (vote.from === leader && vote.to !== leader) this.#votedForItselfToo(term, vote);
  }

  led(term: number, append: Sent): void {
    const first = this.#leads.get(term) ?? append;
    this.#leads.set(term, first);
    const vote = first === append ? this.#votes.get(`${append.from} ${term}`) : undefined;
    if (vote !== undefined && vote.to !== vote.from) this.#votedForItselfToo(term, vote, append.sentAt);
    if (first === append) this.#checkMajority(term, append);
    if (first.from === append.from) return;
    const summary = `two nodes led term ${term}: ${first.from} and ${append.from}`;
    this.#break('election safety', summary, [first.from, append.from], term, [first, append], append.sentAt);
  }

  #checkMajority(term: number, append: Sent): void {
    const { from: leader } = append;
    const campaign = this.#campaigns.get(`${leader} ${term}`);
    const asked = [...(this.#askedFor.get(`${leader} ${term}`) ?? [])];
    const votes = 1 + asked.filter(([voter, mayHaveVoted]) => voter !== leader && mayHaveVoted !== false).length;
    if (campaign === undefined || 2 * votes > this.#nodes) return;
    const summary = `${leader} led term ${term} with at most ${votes} of ${this.#nodes} votes`;
    this.#break('justified leader', summary, [leader], term, [campaign, append], append.sentAt);
  }

  #votedForItselfToo(term: number, vote: Sent, at = vote.sentAt): void {
    const campaign = this.#campaigns.get(`${vote.from} ${term}`);
    if (campaign !== undefined) this.#votedTwice(term, campaign, vote.from, vote, at);
  }

  #votedTwice(term: number, first: Sent, chosen: NodeId, second: Sent, at = second.sentAt): void {
    const { from: voter, to: other } = second;
    const summary = `${voter} voted twice in term ${term}: for ${chosen === voter ? 'itself' : chosen} and for ${other}`;
    this.#break('one vote per term', summary, [...new Set([voter, chosen, other])], term, [first, second], at);
  }
}
