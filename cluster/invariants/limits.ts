/**
 * Each limit must hold from both sides. A history shows neither, because a refused operation contradicts nothing.
 *
 * - limit kept: no message, queue or table exceeds its limit;
 * - justified error: a node refuses a request as over a limit, or as invalid, only if it is.
 */

import type { Json } from '../../history/operation.ts';
import type { CommittedHistory } from '../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../world/simulator/state.ts';
import { jsonBytes } from '../raft/log.ts';
import { MEMBERS_MAX } from '../raft/membership.ts';
import type { Append, SnapshotChunk } from '../raft/messages.ts';
import type { RaftView } from '../raft/raft.ts';
import type { Entry } from '../raft/ready.ts';
import type { ClientRequest, ClientResponse } from '../replica/client-protocol.ts';
import type { RaftProtocol } from '../replica/host.ts';
import { AT_BOUNDS, asksOneOf, BEYOND_BOUNDS } from './fixed-bounds.ts';
import type { Invariant, Shared } from './invariant.ts';
import type { Observed } from './observed.ts';

type Failed = Extract<ClientResponse, { readonly ok: false }>;

export function limitsKept(shared: Shared, _history: CommittedHistory, core: SimulatorState<RaftProtocol>): Invariant {
  const { limits, snapshotChunkBytes } = core.options.settings;

  const check = ({ id }: Observed, size: number, limit: number, what: string): void => {
    if (size > limit)
      shared.reportViolation('limit kept', `${id} has ${size} ${what}, but the limit is ${limit}`, [id], {
        size,
        limit,
      });
  };

  const isJustified = (
    { view, node, replica }: Observed,
    request: ClientRequest,
    { error, definite }: Failed,
  ): boolean => {
    switch (error) {
      case 'overloaded':
        return (
          (node.incarnation?.unanswered.size ?? 0) >= limits.pendingMax ||
          view.lastIndex - view.commit >= limits.uncommittedMax
        );
      case 'too-large':
        return commandBytes(request) > limits.commandBytesMax || appends(request);
      case 'bad-session':
        // A session is closed only to make room for another, so the table stays full.
        return (replica?.backlog().sessions ?? 0) >= limits.sessionsMax;
      case 'bad-request':
        // Only a command that its session has already passed is refused with an unknown outcome.
        if (request.kind === 'command' && !definite)
          return replica?.inspect().machine.hasApplied(request.session, request.sequence) ?? true;
        if (asksOneOf(AT_BOUNDS, request)) return false;
        return !isValidOrder(
          request,
          view,
          core.nodes.map(({ id }) => id),
        );
      default:
        return ['not-leader', 'lost-leadership', 'busy', 'unavailable'].includes(error);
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
      if (response.ok && asksOneOf(BEYOND_BOUNDS, request))
        shared.reportViolation('limit kept', `${node.id} accepted a command beyond its bounds`, [node.id], {
          request: request.id,
        });
      if (response.ok)
        check(
          node,
          'command' in request ? textBytes(request.command) : 0,
          limits.commandBytesMax,
          'bytes in an accepted command',
        );
      else if (!isJustified(node, request, response)) {
        const summary = `${node.id} answered "${response.error}", although the request was valid and within its limits`;
        shared.reportViolation('justified error', summary, [node.id], {
          request: request.id,
          message: response.message,
        });
      }
    },
  };
}

const commandBytes = (request: ClientRequest): number =>
  'command' in request ? jsonBytes(request.command as unknown as Json) : 0;

const dataBytes = (entries: readonly Entry[]): number =>
  entries.reduce((sum, entry) => sum + (entry.kind === 'command' ? textBytes(entry.data) : 0), 0);

/** A lower bound on a value's size that does not rely on the replica's own estimate. */
function textBytes(value: unknown): number {
  if (typeof value === 'string') return value.length;
  let bytes = 0;
  if (typeof value === 'object' && value !== null) for (const part of Object.values(value)) bytes += textBytes(part);
  return bytes;
}

/** Whether this is an admin request that is certainly valid. */
function isValidOrder(request: ClientRequest, view: RaftView, nodes: readonly string[]): boolean {
  if (request.kind !== 'admin') return false;
  const order = request.request;
  if (order.admin === 'transfer-leadership') return order.to !== view.id && view.membership.voters.includes(order.to);
  if (order.admin !== 'change-members') return order.admin === 'compact';
  const members = [...order.voters, ...order.learners];
  const known = nodes.filter((node) => members.includes(node));
  return order.voters.length > 0 && members.length === known.length && members.length <= MEMBERS_MAX;
}

/** A small append may make its value too large. */
function appends(request: ClientRequest): boolean {
  if (request.kind !== 'command') return false;
  const { command } = request;
  return (command.f === 'txn' ? command.steps : [command]).some(({ f }) => f === 'append');
}
