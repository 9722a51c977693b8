/** At most one leader is elected per term (Raft paper, figure 3). The check remembers the leader of every past term. */

import type { NodeId } from '../world.ts';
import type { ViolationReporter } from './rule.ts';

/** A message that only leaders send, from a node whose own state does not show it as the leader of that term. */
export interface StrayMessage {
  readonly type: string;
  readonly senderRole: string;
  readonly senderTerm: number;
}

interface LeaderClaim {
  readonly node: NodeId;
  readonly at: number;
  readonly message: StrayMessage | undefined;
}

/** Returns the function to call whenever a node acts as the leader of a term. */
export function oneLeaderPerTerm(
  reporter: ViolationReporter,
): (node: NodeId, term: number, message?: StrayMessage) => void {
  const firstClaims = new Map<number, LeaderClaim>();
  return (node, term, message) => {
    const first = firstClaims.get(term);
    if (first?.node === node) return;
    const claim = { node, at: reporter.now, message };
    if (first === undefined) firstClaims.set(term, claim);
    else reportConflict(reporter, term, first, claim);
  };
}

function reportConflict(reporter: ViolationReporter, term: number, first: LeaderClaim, second: LeaderClaim): void {
  const messages = [first, second].flatMap(({ message }) => message ?? []);
  const invariant = messages.some(({ senderTerm }) => senderTerm !== term) ? 'message term' : 'election safety';
  const summary =
    messages.length === 0
      ? `${first.node} and ${second.node} were both leader of term ${term}`
      : `${describeClaim(second, term)}, but ${describeClaim(first, term)}`;
  reporter.reportViolation(invariant, summary, [first.node, second.node], { term, sinceAt: first.at });
}

function describeClaim({ node, message }: LeaderClaim, term: number): string {
  if (message === undefined) return `${node} was leader of term ${term}`;
  return `${node} sent “${message.type}” with term ${term} as ${message.senderRole} in term ${message.senderTerm}`;
}
