/**
 * Checks that a node leaves each transient state of transient-states.ts in time, such as a pending transfer or an
 * unanswered read. A leak or a stuck queue harms clients only after longer than a trial runs. Checking only at the end
 * would miss most of them, because a restart or an election clears them.
 *
 * InvariantChecker calls the hook after each simulated event. It samples each node once per election timeout.
 */

import type { CommittedHistory } from '../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../world/simulator/state.ts';
import type { RaftProtocol } from '../replica/host.ts';
import { segmentNumber } from '../replica/log-format.ts';
import type { Invariant, InvariantContext } from './invariant.ts';
import type { ObservedReplica } from './observed-replica.ts';
import { type ReplicaSample, TRANSIENT_STATES } from './transient-states.ts';

const MILLION = 1_000_000;

export function transientStatesEnd(
  context: InvariantContext,
  _history: CommittedHistory,
  simulator: SimulatorState<RaftProtocol>,
): Invariant {
  const electionNs = simulator.options.settings.tickNs * simulator.options.settings.electionTicks;
  const nextCheckAt = simulator.nodes.map(() => 0);
  /**
   * For each node and transient state, the value that identified its occurrence at the last check (false if the node
   * was not in that state), and when that value was first seen.
   */
  const lastOccurrences = simulator.nodes.map((): { occurrence: unknown; since: number }[] => []);

  const checkNode = ({ id, node, view }: ObservedReplica, state: ReplicaSample): void => {
    const { now, conditions } = simulator;
    const occurrences = lastOccurrences[node.index] ?? [];
    // A slow clock lengthens its node's timeouts.
    const timeoutNs = (electionNs * MILLION) / (MILLION + Math.min(0, node.clock.ratePpm));
    TRANSIENT_STATES.forEach(({ invariant, description, timeoutsMax, occurrence: occurrenceIn }, stateIndex) => {
      const occurrence = occurrenceIn(state) ?? false;
      const last = occurrences[stateIndex];
      const current = last?.occurrence === occurrence ? last : { occurrence, since: now };
      occurrences[stateIndex] = current;
      if (occurrence === false) return;
      // Restart the time limit after the node's last fault: the same value may now identify a new
      // occurrence.
      if (current.since <= (conditions.nodeDisturbedAt[node.index] as number)) current.since = now;
      const waitedNs = now - current.since;
      if (waitedNs < timeoutsMax * timeoutNs) return;
      const { term, commit, lastIndex } = view;
      const { backlog, unanswered } = state;
      const facts = { term, commit, lastIndex, pending: backlog.pending, unanswered: unanswered.length, waitedNs };
      const durationText = timeoutsMax === 0 ? '' : ` (for ${(waitedNs / 1e9).toFixed(3)} s)`;
      const text = typeof description === 'string' ? description : description(state);
      context.reportViolation(invariant, `${id} ${text}${durationText}`, [id], facts);
    });
  };

  return {
    afterEvent(observed) {
      const { now, conditions } = simulator;
      const { index } = observed.node;
      // A node that has just resumed has yet to handle its timers and completed syncs.
      if (now < (nextCheckAt[index] as number) || now <= (conditions.nodeDisturbedAt[index] as number)) return;
      nextCheckAt[index] = now + electionNs;
      const state = inspectNode(observed, now);
      if (state !== null) checkNode(observed, state);
    },
  };
}

function inspectNode(
  { node: { incarnation, files }, view, backlog }: ObservedReplica,
  now: number,
): ReplicaSample | null {
  if (incarnation === null) return null;
  return {
    view,
    backlog,
    unanswered: [...incarnation.unanswered.values()] as unknown as ReplicaSample['unanswered'],
    isDiskIdle: incarnation.diskFreeAt < now,
    logSegments: files.list().filter((name) => segmentNumber(name) !== null).length,
  };
}
