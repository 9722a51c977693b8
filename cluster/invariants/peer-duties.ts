/**
 * A node must act on what its peers tell it. A history shows no lapse of this kind, because senders retry elsewhere.
 *
 * - A request for a pre-vote or a read index, and a chunk of a snapshot, get a reply.
 * - A node halts when it hears that a membership newer than its own has left it out.
 */

import type { Message, Removed } from '../raft/messages.ts';
import type { NodeId } from '../raft/types.ts';
import type { Invariant, Shared } from './invariant.ts';
import type { Observed } from './observed.ts';

const REPLY_TO = { 'pre-vote': 'pre-vote-reply', read: 'read-reply', snapshot: 'snapshot-reply' } as const;
type Request = keyof typeof REPLY_TO;

interface Unanswered {
  readonly from: NodeId;
  readonly type: Request;
}

export function peerDuties(shared: Shared): Invariant {
  const unanswered = shared.nodes.map((): Unanswered[] => []);
  return {
    frames: {
      hears: Object.keys(REPLY_TO) as Message['type'][],
      heard: ['removed'],
      sent: [...Object.values(REPLY_TO), 'removed'],
    },
    started({ node }) {
      unanswered[node.index] = [];
    },
    // A leader that steps down drops its followers' reads. They ask the next leader.
    statusChanged({ node, role, view }) {
      if (role === 'leader' && view.role !== 'leader') unanswered[node.index] = [];
    },
    hears({ node }, from, { type }) {
      // A node that starts for the first time ignores all messages until its disk holds its identity.
      if (node.hasReported) unanswered[node.index]?.push({ from: from.id, type: type as Request });
    },
    sent({ node }, to, frame) {
      const isAnswered = ({ from, type }: Unanswered): boolean =>
        from === to && (frame.type === 'removed' || frame.type === REPLY_TO[type]);
      unanswered[node.index] = unanswered[node.index]?.filter((request) => !isAnswered(request)) ?? [];
    },
    afterEvent(seen) {
      const { id, node, view } = seen;
      const oldest = unanswered[node.index]?.[0];
      if (oldest === undefined || mayStillReply(seen, oldest.type)) return;
      const summary = `${id} never replied to the "${oldest.type}" message of ${oldest.from}`;
      shared.reportViolation('ignored message', summary, [id, oldest.from], { term: view.term, role: view.role });
    },
    // This is not called for a node that has halted.
    heard({ id, node, view: { term, lastIndex, lastTerm } }, from, frame) {
      const { index, indexTerm } = frame as Removed;
      const isNewer = indexTerm > lastTerm || (indexTerm === lastTerm && index >= lastIndex);
      if (!isNewer || !node.hasReported) return;
      const summary = `${id} keeps running, although ${from} has told it of its removal`;
      shared.reportViolation('ignored message', summary, [id, from], { term, lastIndex, index });
    },
  };
}

function mayStillReply({ replica }: Observed, type: Request): boolean {
  if (replica === null) return true;
  const { awaitsDisk, unbatchedRead, raft } = replica.backlog();
  return awaitsDisk || (type === 'read' && (raft.leaderReads > 0 || unbatchedRead !== undefined));
}
