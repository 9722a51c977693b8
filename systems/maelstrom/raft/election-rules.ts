/** The two rules of Raft that messages alone can show to be broken: a node votes once in a term, and a term has one leader. */

import type { InvariantViolation } from '../../../world/simulator/watch.ts';
import type { NodeId } from '../../../world/world.ts';

/** Identifies a recorded message. */
export type Sent = { readonly from: NodeId; readonly to: NodeId; readonly sentAt: number };

export class ElectionRules {
  readonly #broken: (violation: InvariantViolation) => void;
  /** The first AppendEntries of each term. */
  readonly #leads = new Map<number, Sent>();
  /** Each node's first RequestVote and first granted vote, by node and term. */
  readonly #campaigns = new Map<string, Sent>();
  readonly #votes = new Map<string, Sent>();
  readonly #told = new Set<string>();

  /** `broken` hears of each rule once. */
  constructor(broken: (violation: InvariantViolation) => void) {
    this.#broken = broken;
  }

  campaigned(term: number, request: Sent): void {
    const name = `${request.from} ${term}`;
    if (!this.#campaigns.has(name)) this.#campaigns.set(name, request);
  }

  voted(term: number, vote: Sent): void {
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
    if (first.from === append.from) return;
    const summary = `two nodes led term ${term}: ${first.from} and ${append.from}`;
    this.#break('election safety', summary, [first.from, append.from], term, [first, append], append.sentAt);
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

  #break(invariant: string, summary: string, nodes: NodeId[], term: number, messages: Sent[], at: number): void {
    if (this.#told.has(invariant)) return;
    this.#told.add(invariant);
    const facts = { term, sinceAt: Math.min(...messages.map(({ sentAt }) => sentAt)), messages };
    this.#broken({ invariant, kind: 'safety', summary, nodes, event: null, at, facts });
  }
}
