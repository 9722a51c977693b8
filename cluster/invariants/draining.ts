/**
 * Checks that each of transient-states.ts ends in time. A leak or a stuck queue harms clients only after longer than a
 * trial runs. Looking only at the end would miss most of them, because a restart or an election clears them.
 */

import type { CommittedHistory } from '../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../world/simulator/state.ts';
import type { RaftProtocol } from '../replica/host.ts';
import { segmentNumber } from '../replica/log-format.ts';
import type { Invariant, Shared } from './invariant.ts';
import type { Observed } from './observed.ts';
import { type NodeState, TRANSIENT_STATES } from './transient-states.ts';

const MILLION = 1_000_000;

export function draining(shared: Shared, _history: CommittedHistory, core: SimulatorState<RaftProtocol>): Invariant {
  const electionNs = core.options.settings.tickNs * core.options.settings.electionTicks;
  const nextLookAt = core.nodes.map(() => 0);
  /** For each node and state, the occurrence at the last look, and when it was first seen. */
  const lastLooks = core.nodes.map((): { occurrence: unknown; since: number }[] => []);

  const look = ({ id, node, view }: Observed, state: NodeState): void => {
    const { now, conditions } = core;
    const seen = lastLooks[node.index] ?? [];
    // A slow clock lengthens its node's timeouts.
    const timeoutNs = (electionNs * MILLION) / (MILLION + Math.min(0, node.clock.ratePpm));
    TRANSIENT_STATES.forEach(({ invariant, what, timeouts, occurrence: occurrenceIn }, at) => {
      const occurrence = occurrenceIn(state) ?? false;
      const last = seen[at];
      const current = last?.occurrence === occurrence ? last : { occurrence, since: now };
      seen[at] = current;
      if (occurrence === false) return;
      // After a fault, the same value may name a new occurrence.
      if (current.since <= (conditions.nodeSince[node.index] as number)) current.since = now;
      const waitedNs = now - current.since;
      if (waitedNs < timeouts * timeoutNs) return;
      const { term, commit, lastIndex } = view;
      const { backlog, unanswered } = state;
      const facts = { term, commit, lastIndex, pending: backlog.pending, unanswered: unanswered.length, waitedNs };
      const howLong = timeouts === 0 ? '' : ` (for ${(waitedNs / 1e9).toFixed(3)} s)`;
      shared.reportViolation(invariant, `${id} ${what}${howLong}`, [id], facts);
    });
  };

  return {
    afterEvent(observed) {
      const { now, conditions } = core;
      const { index } = observed.node;
      // A node that has just resumed has yet to handle its timers and completed syncs.
      if (now < (nextLookAt[index] as number) || now <= (conditions.nodeSince[index] as number)) return;
      nextLookAt[index] = now + electionNs;
      const state = stateOf(observed, now);
      if (state !== null) look(observed, state);
    },
  };
}

function stateOf({ node: { incarnation: life, files }, view, replica }: Observed, now: number): NodeState | null {
  if (life === null || replica === null) return null;
  return {
    view,
    backlog: replica.backlog(),
    unanswered: [...life.unanswered.values()] as unknown as NodeState['unanswered'],
    isDiskIdle: life.diskFreeAt < now,
    logSegments: files.list().filter((name) => segmentNumber(name) !== null).length,
  };
}
