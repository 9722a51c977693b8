/**
 * A node needs a reason to give up its role within a term:
 *
 * - a leader: no quorum has replied for an election timeout (dissertation, section 6.2), or its removal has committed.
 *   Unlike "needless election", this also judges leaders that last only a moment;
 * - a candidate or pre-candidate: it was refused, or has heard from the leader of its term.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator. A node's `view` is its state
 * after the event, and its other fields, such as `role` and `term`, are from before it.
 */

import type { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { RaftMessage } from '../../raft/messages.ts';
import type { RaftFrame, RaftNodeId } from '../../raft/types.ts';
import type { RaftProtocol } from '../../replica/host.ts';
import type { Invariant, InvariantContext } from '../invariant.ts';
import type { ObservedReplica } from '../observed-replica.ts';
import { isQuorum } from '../quorum.ts';
import { NEVER, TimerBounds } from '../timers/bounds.ts';

export function stepDownPreconditions(
  context: InvariantContext,
  _history: CommittedHistory,
  simulator: SimulatorState<RaftProtocol>,
): Invariant {
  const bounds = new TimerBounds(context, simulator);
  const { electionTicks } = simulator.options.settings;
  /** For each leader, when each follower last replied under the current term and membership. */
  const repliedAt = context.nodes.map(() => new Map<RaftNodeId, number>());
  const electedAt = context.nodes.map(() => NEVER);

  const whyMustKeepRole = (observed: ObservedReplica, frame: RaftFrame | undefined): string | null => {
    const { id, node, view, role, term } = observed;
    if (role === 'follower' || role === 'learner') return null;
    if (role !== 'leader') {
      const hasGivenUp = view.role === 'follower' || view.role === 'learner';
      return hasGivenUp && !mayEndCampaign(frame, term)
        ? 'neither a refusal nor a leader had ended its campaign'
        : null;
    }
    const { voters, outgoing } = view.membership;
    if (!voters.includes(id) && outgoing === null && view.membershipIndex <= view.commit) return null;
    const isRecent = (time = NEVER): boolean => bounds.hasWaitedLess(observed, time, electionTicks);
    if (isQuorum(view.membership, (voter) => voter === id || isRecent(repliedAt[node.index]?.get(voter))))
      return 'a majority had just replied to it';
    return isRecent(electedAt[node.index]) ? 'it had just been elected' : null;
  };

  return {
    // Only messages of these types reach the `afterMessage` hook.
    frames: { afterMessage: ['append-reply', 'snapshot-reply'] },
    afterMessage({ node, view }, from, { term }) {
      if (view.role === 'leader' && term === view.term) repliedAt[node.index]?.set(from, simulator.now);
    },
    becameLeader({ node }) {
      electedAt[node.index] = simulator.now;
    },
    statusChanged(observed, cause) {
      const { id, node, view, role, term } = observed;
      const objection = view.role !== role && view.term === term ? whyMustKeepRole(observed, cause?.frame) : null;
      repliedAt[node.index]?.clear();
      if (objection === null) return;
      const summary = `${id} stopped being ${role} of term ${term}, although ${objection}`;
      context.reportViolation('justified step-down', summary, [id], { term });
    },
  };
}

function mayEndCampaign(frame: RaftFrame | undefined, term: number): boolean {
  const message = frame as RaftMessage | undefined;
  switch (message?.type) {
    case 'append':
    case 'snapshot':
      return message.term === term;
    case 'vote-reply':
      return !message.granted && message.term === term;
    case 'pre-vote-reply':
      return !message.granted && message.forTerm === term + 1;
    default:
      return false;
  }
}
