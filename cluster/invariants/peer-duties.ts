/**
 * A node must not ignore its peers' messages. The clients' history would not show it, because senders retry elsewhere.
 *
 * - A request for a pre-vote or a read index, and a chunk of a snapshot, get a reply.
 * - A node halts when it hears that a membership newer than its own has left it out.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator. A node's `view` is its state
 * after the event, and its other fields, such as `role` and `term`, are from before it.
 */

import type { RaftMessage, RemovalNotice } from '../raft/messages.ts';
import type { RaftNodeId } from '../raft/types.ts';
import type { Invariant, InvariantContext } from './invariant.ts';
import type { ObservedReplica } from './observed-replica.ts';

const REPLY_TYPES = { 'pre-vote': 'pre-vote-reply', read: 'read-reply', snapshot: 'snapshot-reply' } as const;
type RequestType = keyof typeof REPLY_TYPES;

interface UnansweredRequest {
  readonly from: RaftNodeId;
  readonly type: RequestType;
}

export function peerDuties(context: InvariantContext): Invariant {
  const unanswered = context.nodes.map((): UnansweredRequest[] => []);
  return {
    frames: {
      beforeMessage: Object.keys(REPLY_TYPES) as RaftMessage['type'][],
      afterMessage: ['removed'],
      sent: [...Object.values(REPLY_TYPES), 'removed'],
    },
    started({ node }) {
      unanswered[node.index] = [];
    },
    // A leader that steps down drops its followers' reads. They ask the next leader.
    statusChanged({ node, role, view }) {
      if (role === 'leader' && view.role !== 'leader') unanswered[node.index] = [];
    },
    beforeMessage({ node }, from, { type }) {
      // A node that starts for the first time ignores all messages until its disk holds its identity. It then reports
      // its first status.
      if (node.hasReported) unanswered[node.index]?.push({ from: from.id, type: type as RequestType });
    },
    sent({ node }, to, frame) {
      const isAnswered = ({ from, type }: UnansweredRequest): boolean =>
        from === to && (frame.type === 'removed' || frame.type === REPLY_TYPES[type]);
      unanswered[node.index] = unanswered[node.index]?.filter((request) => !isAnswered(request)) ?? [];
    },
    afterEvent(observed) {
      const { id, node, view } = observed;
      const oldest = unanswered[node.index]?.[0];
      if (oldest === undefined || mayStillReply(observed, oldest.type)) return;
      const summary = `${id} never replied to the "${oldest.type}" message of ${oldest.from}`;
      context.reportViolation('ignored message', summary, [id, oldest.from], { term: view.term, role: view.role });
    },
    // This is not called for a node that has halted.
    afterMessage({ id, node, view: { term, lastIndex, lastTerm } }, from, frame) {
      const { index, indexTerm } = frame as RemovalNotice;
      const isNewer = indexTerm > lastTerm || (indexTerm === lastTerm && index >= lastIndex);
      if (!isNewer || !node.hasReported) return;
      const summary = `${id} keeps running, although ${from} has told it of its removal`;
      context.reportViolation('ignored message', summary, [id, from], { term, lastIndex, index });
    },
  };
}

/** A reply may wait for the disk. That to a read may also wait for the next batch, or for a quorum's confirmation. */
function mayStillReply({ backlog }: ObservedReplica, type: RequestType): boolean {
  if (type === 'read' && (backlog.unbatchedRead !== undefined || backlog.raft.leaderReads > 0)) return true;
  return backlog.awaitsDisk;
}
