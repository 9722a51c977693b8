/**
 * Election rules that each node must follow regardless of the network (Raft paper, figure 2, rules for servers):
 *
 * - overdue campaign: a voter must campaign if it has neither heard from its term's leader nor granted a vote for two
 *   election timeouts (the longest randomized timeout). Only those two events reset the election timer.
 * - leader followed: a node that hears from the leader of its own term must follow it.
 *
 * Both checks use only one node's inputs and actions, so they hold despite lost, late or duplicated messages. A node is
 * excused only by changes to its own process, clock, disk or membership.
 */

import type { SimulatorState } from '../../world/simulator/state.ts';
import type { PeerFrame } from '../raft/types.ts';
import type { RaftProtocol } from '../replica/host.ts';
import type { Heard, Shared } from './invariant.ts';
import type { Observed } from './observed.ts';

const MILLION = 1_000_000;
const OVERDUE_TIMEOUTS = 2;
/**
 * Slack: a campaign is visible only when its first message is sent, which may wait for syncs, and timers count whole
 * ticks.
 */
const SYNCS = 4;
const TICKS = 3;

export class ElectionDuties {
  private readonly core: SimulatorState<RaftProtocol>;
  private readonly shared: Pick<Shared, 'reportViolation'>;
  private readonly nodes: readonly Observed[];
  private readonly electionNs: number;
  private readonly slackNs: number;
  /** For each node, when it last campaigned, heard the leader of its term, voted, or changed its role. */
  private readonly excusedAt: number[];
  /** For each node, whether it received a removal notice, after which it need not campaign. */
  private readonly sentAway: boolean[];
  private nextLookAt = 0;

  constructor(core: SimulatorState<RaftProtocol>, shared: Pick<Shared, 'reportViolation'>, nodes: readonly Observed[]) {
    this.core = core;
    this.shared = shared;
    this.nodes = nodes;
    const { settings, disk } = core.options;
    this.electionNs = settings.tickNs * settings.electionTicks;
    this.slackNs = TICKS * settings.tickNs + SYNCS * disk.syncNs.max;
    this.excusedAt = nodes.map(() => 0);
    this.sentAway = nodes.map(() => false);
  }

  started(node: Observed): void {
    this.excusedAt[node.node.index] = this.core.now;
    this.sentAway[node.node.index] = false;
  }

  /** The node is about to handle a frame. */
  hears(node: Observed, type: string, frame: PeerFrame): void {
    if (isOfLeader(type) && frame.term >= node.view.term) this.excusedAt[node.node.index] = this.core.now;
    if (type === 'removed') this.sentAway[node.node.index] = true;
  }

  sent(node: Observed, type: string): void {
    if (type === 'pre-vote' || type === 'vote') this.excusedAt[node.node.index] = this.core.now;
  }

  /** The node has handled an event; its mirror still shows the previous state. */
  afterEvent(node: Observed, cause: Heard | null): void {
    const { now } = this.core;
    const { view } = node;
    const { index } = node.node;
    if (view.role !== node.role || view.membershipIndex !== node.membershipIndex) this.excusedAt[index] = now;
    if (cause !== null && view.role !== 'leader' && cause.frame.term === view.term) {
      const { from, frame } = cause;
      if (frame.type === 'vote' && view.vote === from) this.excusedAt[index] = now;
      if ((view.role === 'candidate' || view.role === 'pre-candidate') && isOfLeader(frame.type))
        this.shared.reportViolation(
          'leader followed',
          `${node.id} has heard from ${from}, the leader of its term ${view.term}, and is still a ${view.role}`,
          [node.id, from],
          { term: view.term, role: view.role, frame: frame.type },
        );
    }
    if (now >= this.nextLookAt) this.look(now);
  }

  private look(now: number): void {
    this.nextLookAt = now + Math.floor(this.electionNs / 8);
    // Slow syncs can delay messages for so long that a campaign goes unseen.
    if (this.core.options.disk.slowSyncPpm > 0) return;
    for (const node of this.nodes) {
      const { index, clock, diskFault, state } = node.node;
      if (node.replica === null || state !== 'running' || node.excused || diskFault.disk !== 'healthy') continue;
      const { view } = node;
      if (view.role === 'leader' || view.role === 'learner' || this.sentAway[index]) continue;
      const since = Math.max(this.excusedAt[index] as number, this.core.conditions.nodeSince[index] as number);
      // A slow clock lengthens its node's timeouts.
      const slowness = MILLION / (MILLION + Math.min(0, clock.ratePpm));
      const bound = Math.ceil((OVERDUE_TIMEOUTS * this.electionNs + this.slackNs) * slowness);
      if (now - since <= bound) continue;
      const { events } = this.core;
      this.core.reportViolation({
        invariant: 'overdue campaign',
        kind: 'liveness',
        summary:
          `${node.id} has not started an election, although it has neither voted nor heard from a leader of term ${view.term} for ` +
          `${((now - since) / 1e9).toFixed(3)} s`,
        nodes: [node.id],
        event: events,
        at: now,
        facts: { term: view.term, waitedNs: now - since, boundNs: bound, electionNs: this.electionNs },
      });
    }
  }
}

/** Frames that only the leader of their term sends to its followers. */
function isOfLeader(type: string): boolean {
  return type === 'append' || type === 'snapshot';
}
