/**
 * Responses to clients and operators must be justified, and no request may be forgotten:
 *
 * - justified answer: a command is answered only after it is applied, and a membership change only after it commits;
 *   before that, either may still fail;
 * - justified error: an accepted admin request never fails definitely, and a transfer not while it is under way;
 * - stuck change: an operator gets "busy" only while a change or transfer is in progress, and those end in bounded
 *   time;
 * - forgotten requests: a leader that steps down responds to all pending commands, since it will never learn their
 *   outcome.
 */

import type { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import type { SimulatedIncarnation } from '../../../world/simulator/node.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { AdminRequest, ClientRequest } from '../../replica/client-protocol.ts';
import type { RaftProtocol } from '../../replica/host.ts';
import type { Invariant, Shared } from '../invariant.ts';
import type { Observed } from '../observed.ts';

/**
 * A membership change or transfer must end within this many election timeouts. New voters get 30 of them to catch up.
 */
const OVER_TIMEOUTS = 35;

export function answerReasons(
  shared: Shared,
  _history: CommittedHistory,
  core: SimulatorState<RaftProtocol>,
): Invariant {
  const { tickNs, electionTicks } = core.options.settings;
  /** For each node, when it last changed role, advanced a membership change or answered an operator request. */
  const busyAt = shared.nodes.map(() => 0);

  const checkBusy = ({ id, node, view }: Observed, life: SimulatedIncarnation | null): void => {
    const isUnderWay =
      view.role !== 'leader' ||
      view.termAt(view.commit) !== view.term ||
      view.membershipIndex > view.commit ||
      view.membership.outgoing !== null ||
      [...(life?.requests.values() ?? [])].some(({ request }) => request.kind === 'admin');
    const waitedNs = core.now - Math.max(busyAt[node.index] as number, core.conditions.nodeSince[node.index] as number);
    if (isUnderWay || waitedNs <= OVER_TIMEOUTS * tickNs * electionTicks) return;
    shared.reportViolation(
      'stuck change',
      `${id} still rejects admin requests because of a change that should have finished long ago`,
      [id],
      {
        term: view.term,
        membershipIndex: view.membershipIndex,
        waitedNs,
      },
    );
  };

  const checkFailure = ({ id, view, replica }: Observed, order: AdminRequest, isDefinite: boolean): void => {
    const goesOn = order.admin === 'transfer-leadership' && replica?.backlog().raft.transferTo === order.to;
    if (!isDefinite && !goesOn) return;
    const summary = `${id} reported that an admin request had failed, although it may still take effect`;
    shared.reportViolation('justified error', summary, [id], { order: order.admin, term: view.term });
  };

  return {
    statusChanged({ id, node, role, view, membershipIndex }) {
      if (view.membershipIndex !== membershipIndex || view.role !== role) busyAt[node.index] = core.now;
      if (role !== 'leader' || view.role === 'leader' || node.incarnation === null) return;
      const left = [...node.incarnation.requests.values()].filter(
        ({ request }) => request.kind === 'command' || request.kind === 'open-session',
      );
      if (left.length === 0) return;
      shared.reportViolation(
        'forgotten requests',
        `${id} stopped being leader and left ${left.length} requests without an answer`,
        [id],
        { term: view.term, requests: left.map(({ request }) => request.id) },
      );
    },
    responded(seen, { request, incarnation: life, reachedAt }, response) {
      // A refusal comes at once, so an order that fails later had been accepted.
      if (request.kind === 'admin' && !response.ok && core.now > reachedAt)
        checkFailure(seen, request.request, response.definite);
      if (request.kind === 'admin' && request.request.admin !== 'compact') {
        if (!response.ok && response.error === 'busy') checkBusy(seen, life);
        else busyAt[seen.node.index] = core.now;
      }
      if (!response.ok || seen.replica === null || isDone(seen, request)) return;
      const { id, view } = seen;
      const what =
        request.kind === 'command' ? 'a command that it had not applied' : 'a membership change that had not committed';
      shared.reportViolation('justified answer', `${id} answered ${what}`, [id], {
        ...(request.kind === 'command' ? { session: request.session, sequence: request.sequence } : {}),
        request: request.id,
        term: view.term,
        commit: view.commit,
      });
    },
  };
}

function isDone({ view, replica }: Observed, request: ClientRequest): boolean {
  if (request.kind === 'command')
    return replica?.inspect().machine.hasApplied(request.session, request.sequence) ?? true;
  if (request.kind !== 'admin' || request.request.admin !== 'change-members') return true;
  const { voters, outgoing } = view.membership;
  const wanted = request.request.voters;
  return (
    view.membershipIndex <= view.commit &&
    outgoing === null &&
    voters.length === wanted.length &&
    voters.every((voter) => wanted.includes(voter))
  );
}
