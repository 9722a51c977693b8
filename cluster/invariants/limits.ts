/**
 * A replica must keep its limits, and must not refuse what is within them. The clients' history shows neither, because
 * a refused operation contradicts nothing.
 *
 * - limit kept: no message, queue or table exceeds its limit;
 * - justified error: a node refuses a request as over a limit, or as invalid, only if it is.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator. A node's `view` is its state
 * after the event, and its other fields, such as `role` and `term`, are from before it.
 */

import type { Json } from '../../history/operation.ts';
import type { CommittedHistory } from '../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../world/simulator/state.ts';
import { estimateJsonBytes } from '../raft/log.ts';
import { MEMBERS_MAX } from '../raft/membership.ts';
import type { AppendEntries, SnapshotChunk } from '../raft/messages.ts';
import type { RaftView } from '../raft/raft.ts';
import type { Entry } from '../raft/ready.ts';
import type { ClientRequest, ClientResponse } from '../replica/client-protocol.ts';
import type { RaftProtocol } from '../replica/host.ts';
import { COMMANDS_AT_BOUNDS, COMMANDS_BEYOND_BOUNDS, isRequestForAny } from './fixed-bounds.ts';
import type { Invariant, InvariantContext } from './invariant.ts';
import type { ObservedReplica } from './observed-replica.ts';

type ErrorResponse = Extract<ClientResponse, { readonly ok: false }>;

export function limitsKept(
  context: InvariantContext,
  _history: CommittedHistory,
  simulator: SimulatorState<RaftProtocol>,
): Invariant {
  const { limits, snapshotChunkBytes } = simulator.options.settings;

  const checkLimit = ({ id }: ObservedReplica, size: number, limit: number, what: string): void => {
    if (size > limit)
      context.reportViolation('limit kept', `${id} has ${size} ${what}, but the limit is ${limit}`, [id], {
        size,
        limit,
      });
  };

  const isErrorJustified = (
    { view, node, replica, backlog }: ObservedReplica,
    request: ClientRequest,
    { error, definite }: ErrorResponse,
  ): boolean => {
    switch (error) {
      case 'overloaded':
        return (
          (node.incarnation?.unanswered.size ?? 0) >= limits.pendingMax ||
          view.lastIndex - view.commit >= limits.uncommittedMax
        );
      case 'too-large':
        return commandBytes(request) > limits.commandBytesMax || hasAppend(request);
      case 'bad-session':
        // A session is closed only to make room for another, so the table stays full.
        return backlog.sessions >= limits.sessionsMax;
      case 'bad-request':
        // Only a command that its session has already passed is refused with an unknown outcome.
        if (request.kind === 'command' && !definite)
          return replica?.inspect().machine.hasApplied(request.session, request.sequence) ?? true;
        if (isRequestForAny(COMMANDS_AT_BOUNDS, request)) return false;
        return !isValidAdminRequest(
          request,
          view,
          simulator.nodes.map(({ id }) => id),
        );
      default:
        return ['not-leader', 'lost-leadership', 'busy', 'unavailable'].includes(error);
    }
  };

  return {
    frames: { sent: ['append', 'snapshot'] },
    sent(node, _to, frame) {
      const message = frame as AppendEntries | SnapshotChunk;
      if (message.type === 'snapshot') {
        checkLimit(node, message.chunk.length, snapshotChunkBytes, 'bytes in a chunk of a snapshot');
      } else if (message.entries.length > 1) {
        checkLimit(node, message.entries.length, limits.appendEntriesMax, 'entries in a message');
        checkLimit(node, dataBytes(message.entries), limits.appendBytesMax, 'bytes of commands in a message');
      }
    },
    logChanged(node) {
      const { view, backlog } = node;
      if (view.role !== 'leader') return;
      const { pending, sessions, raft } = backlog;
      checkLimit(node, pending, limits.pendingMax, 'pending requests');
      checkLimit(node, sessions, limits.sessionsMax, 'open sessions');
      for (const { inflight } of raft.followers.values())
        checkLimit(node, inflight, limits.inflightMax, 'messages in flight to a follower');
      // Only commands are refused at this limit.
      if (view.lastIndex > node.lastIndex && view.entryAt(view.lastIndex)?.kind === 'command')
        checkLimit(node, view.lastIndex - view.commit, limits.uncommittedMax, 'uncommitted entries');
    },
    responded(node, { request }, response) {
      if (response.ok && isRequestForAny(COMMANDS_BEYOND_BOUNDS, request))
        context.reportViolation('limit kept', `${node.id} accepted a command beyond its bounds`, [node.id], {
          request: request.id,
        });
      if (response.ok)
        checkLimit(
          node,
          'command' in request ? textBytes(request.command) : 0,
          limits.commandBytesMax,
          'bytes in an accepted command',
        );
      else if (!isErrorJustified(node, request, response)) {
        const summary = `${node.id} answered "${response.error}", although the request was valid and within its limits`;
        context.reportViolation('justified error', summary, [node.id], {
          request: request.id,
          message: response.message,
        });
      }
    },
  };
}

const commandBytes = (request: ClientRequest): number =>
  'command' in request ? estimateJsonBytes(request.command as unknown as Json) : 0;

const dataBytes = (entries: readonly Entry[]): number =>
  entries.reduce((sum, entry) => sum + (entry.kind === 'command' ? textBytes(entry.data) : 0), 0);

/** A lower bound on a value's size that does not rely on the replica's own estimate. */
function textBytes(value: unknown): number {
  if (typeof value === 'string') return value.length;
  let bytes = 0;
  if (Array.isArray(value)) for (const part of value) bytes += textBytes(part);
  else if (typeof value === 'object') for (const name in value) bytes += textBytes(value[name as keyof object]);
  return bytes;
}

/** Whether this is an admin request that is certainly valid. */
function isValidAdminRequest(request: ClientRequest, view: RaftView, nodes: readonly string[]): boolean {
  if (request.kind !== 'admin') return false;
  const adminRequest = request.request;
  if (adminRequest.admin === 'transfer-leadership')
    return adminRequest.to !== view.id && view.membership.voters.includes(adminRequest.to);
  if (adminRequest.admin !== 'change-members') return adminRequest.admin === 'compact';
  const members = [...adminRequest.voters, ...adminRequest.learners];
  const known = nodes.filter((node) => members.includes(node));
  return adminRequest.voters.length > 0 && members.length === known.length && members.length <= MEMBERS_MAX;
}

/** A small append may make its value too large. */
function hasAppend(request: ClientRequest): boolean {
  if (request.kind !== 'command') return false;
  const { command } = request;
  return (command.f === 'txn' ? command.steps : [command]).some(({ f }) => f === 'append');
}
