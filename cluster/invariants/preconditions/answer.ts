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
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator. A node's `view` is its state
 * after the event, and its other fields, such as `role` and `term`, are from before it.
 */

import type { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import type { SimulatedIncarnation } from '../../../world/simulator/node.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { AdminRequest, ClientRequest } from '../../replica/client-protocol.ts';
import type { RaftProtocol } from '../../replica/host.ts';
import type { Invariant, InvariantContext } from '../invariant.ts';
import type { ObservedReplica } from '../observed-replica.ts';

/**
 * A membership change or transfer must end within this many election timeouts. New voters get 30 of them to catch up.
 */
const CHANGE_TIMEOUTS_MAX = 35;

export function answerPreconditions(
  context: InvariantContext,
  _history: CommittedHistory,
  simulator: SimulatorState<RaftProtocol>,
): Invariant {
  const { tickNs, electionTicks } = simulator.options.settings;
  /** For each node, when it last changed role, advanced a membership change or answered an operator request. */
  const lastActivityAt = context.nodes.map(() => 0);

  const checkBusy = ({ id, node, view }: ObservedReplica, incarnation: SimulatedIncarnation | null): void => {
    const isUnderWay =
      view.role !== 'leader' ||
      view.termAt(view.commit) !== view.term ||
      view.membershipIndex > view.commit ||
      view.membership.outgoing !== null ||
      [...(incarnation?.requests.values() ?? [])].some(({ request }) => request.kind === 'admin');
    const lastFaultAt = simulator.conditions.nodeDisturbedAt[node.index] as number;
    const waitedNs = simulator.now - Math.max(lastActivityAt[node.index] as number, lastFaultAt);
    if (isUnderWay || waitedNs <= CHANGE_TIMEOUTS_MAX * tickNs * electionTicks) return;
    context.reportViolation(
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

  const checkFailure = (
    { id, view, backlog }: ObservedReplica,
    adminRequest: AdminRequest,
    isDefinite: boolean,
  ): void => {
    const isStillTransferring =
      adminRequest.admin === 'transfer-leadership' && backlog.raft.transferTo === adminRequest.to;
    if (!isDefinite && !isStillTransferring) return;
    const summary = `${id} reported that an admin request had failed, although it may still take effect`;
    context.reportViolation('justified error', summary, [id], { order: adminRequest.admin, term: view.term });
  };

  return {
    statusChanged({ id, node, role, view, membershipIndex }) {
      if (view.membershipIndex !== membershipIndex || view.role !== role) lastActivityAt[node.index] = simulator.now;
      if (role !== 'leader' || view.role === 'leader' || node.incarnation === null) return;
      const unanswered = [...node.incarnation.requests.values()].filter(
        ({ request }) => request.kind === 'command' || request.kind === 'open-session',
      );
      if (unanswered.length === 0) return;
      context.reportViolation(
        'forgotten requests',
        `${id} stopped being leader and left ${unanswered.length} requests without an answer`,
        [id],
        { term: view.term, requests: unanswered.map(({ request }) => request.id) },
      );
    },
    responded(observed, { request, incarnation, reachedAt }, response) {
      // A refusal comes at once, so an admin request that fails later had been accepted.
      if (request.kind === 'admin' && !response.ok && simulator.now > reachedAt)
        checkFailure(observed, request.request, response.definite);
      if (request.kind === 'admin' && request.request.admin !== 'compact') {
        if (!response.ok && response.error === 'busy') checkBusy(observed, incarnation);
        else lastActivityAt[observed.node.index] = simulator.now;
      }
      if (!response.ok || observed.replica === null || hasTakenEffect(observed, request)) return;
      const { id, view } = observed;
      const what =
        request.kind === 'command' ? 'a command that it had not applied' : 'a membership change that had not committed';
      context.reportViolation('justified answer', `${id} answered ${what}`, [id], {
        ...(request.kind === 'command' ? { session: request.session, sequence: request.sequence } : {}),
        request: request.id,
        term: view.term,
        commit: view.commit,
      });
    },
  };
}

function hasTakenEffect({ view, replica }: ObservedReplica, request: ClientRequest): boolean {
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
