/**
 * Justified message: what a message says about its sender must be true. Receivers believe it, and so do the invariants
 * that judge them, so a false field would excuse a wrong step.
 *
 * Other invariants cover granted votes (../durable-before-visible.ts), a snapshot's members (member.ts), the contents
 * of entries and snapshots, and the fields that a reply copies from its request (../refusals/).
 */

import type { AppendEntries, RaftMessage, RequestVote, SnapshotChunk } from '../../raft/messages.ts';
import type { RaftView } from '../../raft/raft.ts';
import type { RaftNodeId } from '../../raft/types.ts';
import type { Invariant, InvariantContext } from '../invariant.ts';
import type { ObservedReplica } from '../observed-replica.ts';
import { isMember } from '../quorum.ts';

type LogEnd = Pick<RequestVote, 'lastIndex' | 'lastTerm'>;

/** Continues "n1 sent n2 a message …". Null if the field is true. */
type Falsehood = string | null;

/** A message may wait for the disk while its sender moves on. This keeps what such messages are compared with. */
class SenderHistory {
  /** The node's state as it began to campaign, by term. */
  readonly campaigns = new Map<number, LogEnd & Pick<RequestVote, 'transfer'>>();
  /** The highest round and entry that the leader has sent it, by term. */
  readonly received = new Map<number, { round: number; index: number }>();
  /** Its term when its disk was last idle. In that term only votes and acknowledgements wait. */
  syncedTerm = -1;
}

export function messagePreconditions(context: InvariantContext): Invariant {
  const histories: SenderHistory[] = [];
  const historyOf = ({ node }: ObservedReplica) => histories[node.index] as SenderHistory;

  return {
    frames: { beforeMessage: ['append', 'snapshot'] },
    started({ node }) {
      histories[node.index] = new SenderHistory();
    },
    beforeMessage(observed, _from, frame) {
      const message = frame as AppendEntries | SnapshotChunk;
      const { received } = historyOf(observed);
      const highest = received.get(message.term) ?? { round: 0, index: 0 };
      highest.round = Math.max(highest.round, message.round);
      if (message.type === 'append')
        highest.index = Math.max(highest.index, message.prevIndex + message.entries.length);
      received.set(message.term, highest);
    },
    statusChanged(observed, cause) {
      const { id, view, term, lastIndex, lastTerm } = observed;
      if (view.term === term || view.vote !== id) return;
      const transfer = cause?.frame.type === 'timeout-now' && cause.frame.term === term;
      historyOf(observed).campaigns.set(view.term, { lastIndex, lastTerm, transfer });
    },
    afterEvent(observed) {
      const history = historyOf(observed);
      if (history.syncedTerm !== observed.term && !observed.backlog.awaitsDisk) history.syncedTerm = observed.term;
    },
    sent(sender, to, frame) {
      const falsehood = findFalsehood(frame as RaftMessage, sender, to, historyOf(sender));
      if (falsehood === null) return;
      const { type, term } = frame;
      const summary = `${sender.id} sent ${to} the message "${type}" of term ${term} ${falsehood}`;
      context.reportViolation('justified message', summary, [sender.id, to], { frame: type, term });
    },
  };
}

function findFalsehood(
  message: RaftMessage,
  sender: ObservedReplica,
  to: RaftNodeId,
  history: SenderHistory,
): Falsehood {
  const { view } = sender;
  const { term } = message;
  if (term < history.syncedTerm) return `while it was in term ${view.term}`;
  const isSentAtOnce = term === history.syncedTerm;
  switch (message.type) {
    case 'pre-vote':
      if (message.forTerm !== term + 1) return `for term ${message.forTerm}, which is not the next one`;
      return isSentAtOnce ? checkLogEnd(message, view) : null;
    case 'pre-vote-reply':
      return message.granted && message.forTerm <= term
        ? `with a yes for term ${message.forTerm}, which it had already reached`
        : null;
    case 'vote':
      return checkCampaign(message, history);
    case 'vote-reply':
      return null;
    case 'append':
      return checkLeadership(term, sender) ?? checkOwnRound(message.round, sender) ?? checkAppend(message, sender);
    case 'append-reply':
      if (message.accepted) return checkAcknowledged(message, message.index, view, history);
      return (
        checkAcknowledged(message, 0, view, history) ??
        (isSentAtOnce ? checkEntry(message.index, message.indexTerm, view) : null)
      );
    case 'snapshot':
      return (
        checkLeadership(term, sender) ??
        checkOwnRound(message.round, sender) ??
        checkCommitted(message.index, view) ??
        checkEntry(message.index, message.indexTerm, view)
      );
    case 'snapshot-reply':
      return checkAcknowledged(message, message.match, view, history);
    case 'timeout-now':
      return checkLeadership(term, sender);
    case 'read': {
      const awaited = sender.backlog.raft.forwardedBatch ?? message.batch;
      return isSentAtOnce && message.batch !== awaited
        ? `as request ${message.batch}, although it waits for request ${awaited}`
        : null;
    }
    case 'read-reply':
      return message.index === null ? null : (checkLeadership(term, sender) ?? checkCommitted(message.index, view));
    case 'removed':
      if (isMember(message.membership, to)) return `with a membership that still has ${to}`;
      return checkCommitted(message.index, view) ?? checkEntry(message.index, message.indexTerm, view);
  }
}

function checkCampaign(request: RequestVote, { campaigns }: SenderHistory): Falsehood {
  const campaign = campaigns.get(request.term);
  // The event that began the campaign may also have ended its term.
  if (campaign === undefined) return null;
  if (request.transfer === campaign.transfer) return checkLogEnd(request, campaign);
  return request.transfer
    ? 'marked as a leadership transfer, although no leader had told it to take over'
    : 'without marking it as a leadership transfer, although its leader had told it to take over';
}

function checkLogEnd(claimed: LogEnd, { lastIndex, lastTerm }: LogEnd): Falsehood {
  if (claimed.lastIndex === lastIndex && claimed.lastTerm === lastTerm) return null;
  return `with last entry ${claimed.lastIndex} of term ${claimed.lastTerm}, although its log ended with entry ${lastIndex} of term ${lastTerm}`;
}

/** The event may have begun or ended the leadership. */
function checkLeadership(term: number, sender: ObservedReplica): Falsehood {
  const { view } = sender;
  const hasLed = (view.role === 'leader' && view.term === term) || (sender.role === 'leader' && sender.term === term);
  return hasLed ? null : 'without leading that term';
}

function checkOwnRound(round: number, { view, backlog: { raft } }: ObservedReplica): Falsehood {
  return view.role === 'leader' && round > raft.round
    ? `with round ${round}, although it was in round ${raft.round}`
    : null;
}

function checkAppend({ prevIndex, prevTerm, entries, commit }: AppendEntries, sender: ObservedReplica): Falsehood {
  const { view } = sender;
  if (commit < Math.min(sender.commit, prevIndex + entries.length))
    return `with commit index ${commit}, although it had committed up to ${sender.commit}`;
  let falsehood = checkCommitted(commit, view) ?? checkEntry(prevIndex, prevTerm, view);
  for (const { index, term } of entries) falsehood ??= checkEntry(index, term, view);
  return falsehood;
}

function checkCommitted(index: number, { commit }: RaftView): Falsehood {
  return index > commit ? `with entry ${index} as committed, although its commit index was ${commit}` : null;
}

/** A compacted entry has no term to compare. */
function checkEntry(index: number, term: number, view: RaftView): Falsehood {
  return index < view.baseIndex || view.termAt(index) === term
    ? null
    : `with entry ${index} of term ${term}, which is not in its log`;
}

/** Committed entries match those of every leader, so a node may acknowledge them unasked. */
function checkAcknowledged(
  { term, round }: Pick<AppendEntries, 'term' | 'round'>,
  index: number,
  view: RaftView,
  { received }: SenderHistory,
): Falsehood {
  const highest = received.get(term) ?? { round: 0, index: 0 };
  if (round > highest.round) return `as a reply to round ${round}, which it had not received in that term`;
  return index > Math.max(highest.index, view.commit)
    ? `to acknowledge entry ${index}, which no message of that term had covered`
    : null;
}
