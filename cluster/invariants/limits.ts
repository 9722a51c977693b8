/**
 * Each limit must hold from both sides. A history shows neither, because a refused operation contradicts nothing.
 *
 * - limit kept: no message, queue or table exceeds its limit;
 * - justified error: a node refuses a request because of a limit only if it has reached that limit.
 */

import type { Json } from '../../history/operation.ts';
import type { CommittedHistory } from '../../world/raft-rules/committed-history.ts';
import type { Core } from '../../world/simulator/core.ts';
import { jsonBytes } from '../raft/log.ts';
import type { Append, SnapshotChunk } from '../raft/messages.ts';
import type { Entry } from '../raft/ready.ts';
import type { ClientRequest, ErrorCode } from '../replica/client-protocol.ts';
import type { RaftProtocol } from '../replica/host.ts';
import type { Invariant, Shared } from './invariant.ts';
import type { Observed } from './observed.ts';

export function limitsKept(shared: Shared, _history: CommittedHistory, core: Core<RaftProtocol>): Invariant {
  const { limits, snapshotChunkBytes } = core.options.settings;

  const check = ({ id }: Observed, size: number, limit: number, what: string): void => {
    if (size > limit)
      shared.broken('limit kept', `${id} has ${size} ${what}, but the limit is ${limit}`, [id], { size, limit });
  };

  const isJustified = ({ view, node, replica }: Observed, request: ClientRequest, error: ErrorCode): boolean => {
    switch (error) {
      case 'overloaded':
        return (
          (node.life?.unanswered.size ?? 0) >= limits.pendingMax ||
          view.lastIndex - view.commit >= limits.uncommittedMax
        );
      case 'too-large':
        return commandBytes(request) > limits.commandBytesMax || appends(request);
      case 'bad-session':
        // A session is closed only to make room for another, so the table stays full.
        return (replica?.backlog().sessions ?? 0) >= limits.sessionsMax;
      default:
        return true;
    }
  };

  return {
    frames: { sent: ['append', 'snapshot'] },
    sent(node, _to, frame) {
      const message = frame as Append | SnapshotChunk;
      if (message.type === 'snapshot') {
        check(node, message.chunk.length, snapshotChunkBytes, 'bytes in a chunk of a snapshot');
      } else if (message.entries.length > 1) {
        check(node, message.entries.length, limits.appendEntriesMax, 'entries in a message');
        check(node, dataBytes(message.entries), limits.appendBytesMax, 'bytes of commands in a message');
      }
    },
    logChanged(node) {
      const { view, replica } = node;
      if (view.role !== 'leader' || replica === null) return;
      const { pending, sessions, raft } = replica.backlog();
      check(node, pending, limits.pendingMax, 'pending requests');
      check(node, sessions, limits.sessionsMax, 'open sessions');
      for (const { inflight } of raft.followers.values())
        check(node, inflight, limits.inflightMax, 'messages in flight to a follower');
      // Only commands are refused at this limit.
      if (view.lastIndex > node.lastIndex && view.entryAt(view.lastIndex)?.kind === 'command')
        check(node, view.lastIndex - view.commit, limits.uncommittedMax, 'uncommitted entries');
    },
    responded(node, { request }, response) {
      if (response.ok) check(node, commandBytes(request), limits.commandBytesMax, 'bytes in an accepted command');
      else if (!isJustified(node, request, response.error)) {
        const summary = `${node.id} answered "${response.error}", although it had not reached the limit`;
        shared.broken('justified error', summary, [node.id], { request: request.id, message: response.message });
      }
    },
  };
}

const commandBytes = (request: ClientRequest): number =>
  'command' in request ? jsonBytes(request.command as unknown as Json) : 0;

const dataBytes = (entries: readonly Entry[]): number =>
  entries.reduce((sum, entry) => sum + (entry.kind === 'command' ? jsonBytes(entry.data) : 0), 0);

/** A small append may make its value too large. */
function appends(request: ClientRequest): boolean {
  if (request.kind !== 'command') return false;
  const { command } = request;
  return (command.f === 'txn' ? command.steps : [command]).some(({ f }) => f === 'append');
}
