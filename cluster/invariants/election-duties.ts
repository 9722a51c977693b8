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
import type { RaftFrame } from '../raft/types.ts';
import type { RaftProtocol } from '../replica/host.ts';
import type { InvariantContext, ReceivedMessage } from './invariant.ts';
import type { ObservedReplica } from './observed-replica.ts';

const MILLION = 1_000_000;
const OVERDUE_TIMEOUTS = 2;
/**
 * Slack: a campaign is visible only when its first message is sent, which may wait for syncs, and timers count whole
 * ticks.
 */
const SLACK_SYNCS = 4;
const SLACK_TICKS = 3;

/** InvariantChecker passes it the events of every simulated node. */
export class ElectionDutyChecker {
  private readonly simulator: SimulatorState<RaftProtocol>;
  private readonly context: Pick<InvariantContext, 'reportViolation'>;
  private readonly nodes: readonly ObservedReplica[];
  private readonly electionNs: number;
  private readonly slackNs: number;
  /** For each node, when it last campaigned, heard the leader of its term, voted, or changed its role. */
  private readonly timerResetAt: number[];
  /** For each node, whether it received a removal notice, after which it need not campaign. */
  private readonly hasRemovalNotice: boolean[];
  private nextCheckAt = 0;

  constructor(
    simulator: SimulatorState<RaftProtocol>,
    context: Pick<InvariantContext, 'reportViolation'>,
    nodes: readonly ObservedReplica[],
  ) {
    this.simulator = simulator;
    this.context = context;
    this.nodes = nodes;
    const { settings, disk } = simulator.options;
    this.electionNs = settings.tickNs * settings.electionTicks;
    this.slackNs = SLACK_TICKS * settings.tickNs + SLACK_SYNCS * disk.syncNs.max;
    this.timerResetAt = nodes.map(() => 0);
    this.hasRemovalNotice = nodes.map(() => false);
  }

  onStart(node: ObservedReplica): void {
    this.timerResetAt[node.node.index] = this.simulator.now;
    this.hasRemovalNotice[node.node.index] = false;
  }

  /** The node is about to handle a frame. */
  beforeMessage(node: ObservedReplica, type: string, frame: RaftFrame): void {
    if (isLeaderMessage(type) && frame.term >= node.view.term) this.timerResetAt[node.node.index] = this.simulator.now;
    if (type === 'removed') this.hasRemovalNotice[node.node.index] = true;
  }

  onSend(node: ObservedReplica, type: string): void {
    if (type === 'pre-vote' || type === 'vote') this.timerResetAt[node.node.index] = this.simulator.now;
  }

  /** The node has handled an event. `node.view` is its new state, and its other fields are from before the event. */
  afterEvent(node: ObservedReplica, cause: ReceivedMessage | null): void {
    const { now } = this.simulator;
    const { view } = node;
    const { index } = node.node;
    if (view.role !== node.role || view.membershipIndex !== node.membershipIndex) this.timerResetAt[index] = now;
    if (cause !== null && view.role !== 'leader' && cause.frame.term === view.term) {
      const { from, frame } = cause;
      if (frame.type === 'vote' && view.vote === from) this.timerResetAt[index] = now;
      if ((view.role === 'candidate' || view.role === 'pre-candidate') && isLeaderMessage(frame.type))
        this.context.reportViolation(
          'leader followed',
          `${node.id} has heard from ${from}, the leader of its term ${view.term}, and is still a ${view.role}`,
          [node.id, from],
          { term: view.term, role: view.role, frame: frame.type },
        );
    }
    if (now >= this.nextCheckAt) this.checkOverdueCampaigns(now);
  }

  private checkOverdueCampaigns(now: number): void {
    this.nextCheckAt = now + Math.floor(this.electionNs / 8);
    // Slow syncs can delay messages for so long that a campaign goes unseen.
    if (this.simulator.options.disk.slowSyncPpm > 0) return;
    for (const node of this.nodes) {
      const { index, clock, diskFault, state } = node.node;
      if (node.replica === null || state !== 'running' || node.hasDamagedDisk || diskFault.disk !== 'healthy') continue;
      const { view } = node;
      if (view.role === 'leader' || view.role === 'learner' || this.hasRemovalNotice[index]) continue;
      const lastFaultAt = this.simulator.conditions.nodeDisturbedAt[index] as number;
      const since = Math.max(this.timerResetAt[index] as number, lastFaultAt);
      // A slow clock lengthens its node's timeouts.
      const slowness = MILLION / (MILLION + Math.min(0, clock.ratePpm));
      const boundNs = Math.ceil((OVERDUE_TIMEOUTS * this.electionNs + this.slackNs) * slowness);
      if (now - since <= boundNs) continue;
      const { events } = this.simulator;
      this.simulator.reportViolation({
        invariant: 'overdue campaign',
        kind: 'liveness',
        summary:
          `${node.id} has not started an election, although it has neither voted nor heard from a leader of term ${view.term} for ` +
          `${((now - since) / 1e9).toFixed(3)} s`,
        nodes: [node.id],
        event: events,
        at: now,
        facts: { term: view.term, waitedNs: now - since, boundNs, electionNs: this.electionNs },
      });
    }
  }
}

/** Frames that only the leader of their term sends to its followers. */
function isLeaderMessage(type: string): boolean {
  return type === 'append' || type === 'snapshot';
}
